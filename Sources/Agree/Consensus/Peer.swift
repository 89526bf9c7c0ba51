/// Another replica and how to reach it.
package struct Peer: Hashable, Sendable {
    /// The peer's Raft ID.
    package let replica: ReplicaID
    /// The SAN URI of its certificate.
    package let identity: String
    /// The peer's addresses as `host:port`, in the order to try.
    package let addresses: [String]
    /// The name of the site whose CA its certificate has to be from; `nil` for this node's.
    package let site: String?

    package init(replica: ReplicaID, identity: String, addresses: [String], site: String? = nil) {
        self.site = site
        self.replica = replica
        self.identity = identity
        self.addresses = addresses
    }
}

/// Carries Raft messages to peers. It may lose, repeat and reorder them, but never forge them.
package protocol PeerTransport: Sendable {
    /// Queues messages without blocking. Drops those for which the queues have no room.
    func send(_ messages: [OutgoingMessage])

    /// Sends a snapshot: the engine's message and the file that belongs to it. Returns `true` when
    /// the receiver has the whole file on its disk.
    func sendSnapshot(
        to replica: ReplicaID, message: [UInt8], descriptor: SnapshotDescriptor, path: String
    ) async -> Bool
}
