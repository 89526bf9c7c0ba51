package import Consensus

/// The sender of a request, as far as its TLS connection authenticates it.
package enum PeerCaller: Hashable, Sendable {
    /// A member of the cluster.
    case member(ReplicaID, identity: String)
    /// A node with a certificate of the cluster's CA that is no member. It may ask to become one,
    /// and nothing else. `site` is the one whose CA that is; `nil` for this node's.
    case certified(identity: String, site: String? = nil)
    /// A node with a certificate of a site that was removed.
    case removed
    /// A node without a certificate. Its request has to carry its own proof.
    case anonymous(address: String)
}

/// Receives the messages, requests and snapshots of other nodes. The transport has checked who sent
/// them, but not their content.
package protocol PeerHandler: Sendable {
    /// Receives an engine's message from a member. Called on the event loop: must not block.
    func received(message: [UInt8], from replica: ReplicaID)

    /// Begins to receive a member's snapshot. Throws if it is not wanted now.
    func beginSnapshot(
        from replica: ReplicaID, descriptor: SnapshotDescriptor
    ) async throws(ConsensusError) -> any SnapshotSink

    /// Answers a request. The answer may have at most 1 MiB less 8 octets.
    func request(_ octets: [UInt8], from caller: PeerCaller) async -> [UInt8]

    /// Reports that a member is connected. Called on the event loop: must not block.
    func reached(_ replica: ReplicaID)

    /// Reports that the connection to a member ended, or could not be made. Called on the event
    /// loop: must not block.
    func lost(_ replica: ReplicaID)

    /// Whether a member may connect that shows these numbers of its present and recent starts. It
    /// may not if its disk is an old copy. Called on the event loop: must not block.
    func accepts(incarnation: UInt64, recent: [UInt64], of replica: ReplicaID) -> Bool
}

/// Receives a snapshot's file part by part.
package protocol SnapshotSink: Sendable {
    /// Appends the next part of the file.
    func write(_ chunk: [UInt8]) async throws(ConsensusError)

    /// Called when the file is complete and matches its descriptor. Returns when the file is on the
    /// disk and the engine will get the message.
    func finish(message: [UInt8]) async throws(ConsensusError)

    /// Removes what was written, after a transfer ended early.
    func abandon() async
}
