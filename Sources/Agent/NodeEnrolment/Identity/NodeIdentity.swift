package import ClusterState
package import GuardedFiles
package import Inventory
import OpenSSL

/// The identity of this node, which lasts as long as its data directory. A host that lost its disk
/// gets a new one: it may have lost what the old node acknowledged, so it must not vote as that.
package struct NodeIdentity: Equatable, Sendable {
    /// Names this node among the members.
    package let node: NodeID
    /// The node's Raft replica ID.
    package private(set) var replica: ReplicaNumber
    /// The cluster that the node belongs to; `nil` before enrolment.
    package private(set) var cluster: ClusterID?
    /// The number of the agent's last start on this data directory: see `StartHistory`.
    package private(set) var incarnation: UInt64
    /// The numbers of its recent starts; `nil` until version 0.8.0 or later has started.
    private(set) var incarnations: [UInt64]?
    /// The member that this host was before `pipam reset`, and whose place it takes.
    package var predecessor: NodeID?
    /// Whether this node ever had a Raft log. If so, a missing log was lost.
    package private(set) var hasLog: Bool
    /// When the identity was created, in seconds since 1970.
    package let createdSeconds: Int64
    package let version: Int

    /// The starts that this data directory knows of.
    package var starts: StartHistory {
        StartHistory(latest: incarnation, recent: incarnations ?? [])
    }

    /// A new identity, in no cluster yet.
    package static func make(nowSeconds: Int64) -> NodeIdentity {
        var octets = RandomOctets.make(16)
        // A random UUID (RFC 9562 section 5.4).
        octets[6] = octets[6] & 0x0F | 0x40
        octets[8] = octets[8] & 0x3F | 0x80
        let half = { (range: Range<Int>) in
            octets[range].reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        }
        return NodeIdentity(
            node: NodeID(high: half(0..<8), low: half(8..<16)), replica: .random(), cluster: nil,
            incarnation: 0, hasLog: false, createdSeconds: nowSeconds, version: version)
    }

    /// Assigns and returns a new random replica ID, as after a recovery. Votes and acknowledgements
    /// under the old ID no longer count.
    package mutating func assignNewReplicaID() -> ReplicaNumber {
        replica = .random()
        return replica
    }

    /// The URI that identifies this node in its certificate.
    package func uri(in cluster: ClusterID) -> String {
        MemberURI(cluster: cluster, node: node).text
    }
}

/// The name that a certificate gives a member: `pipam://<cluster>/node/<uuid>`.
package struct MemberURI: Hashable, Sendable {
    package let cluster: ClusterID
    package let node: NodeID

    package init(cluster: ClusterID, node: NodeID) {
        self.cluster = cluster
        self.node = node
    }

    /// Parses a member URI; `nil` unless it is in canonical form.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 5, let cluster = ClusterID(parts[2]), let node = NodeID(parts[4])
        else { return nil }
        self.init(cluster: cluster, node: node)
        guard self.text == text else { return nil }
    }

    /// The URI as it appears in a certificate.
    package var text: String { "pipam://\(cluster)/node/\(node)" }
}

extension NodeIdentity: VersionedDocument {
    package static let version = 1
    package static let maximumOctets = 4_096

    enum CodingKeys: String, CodingKey {
        case version, node, replica, cluster, incarnation, incarnations, predecessor, hasLog
        case createdSeconds = "created"
    }

    package var validationError: String? { nil }
}

// MARK: - File

extension NodeIdentity {
    /// The name of the identity file in the data directory.
    package static let fileName = "node.json"
    private static let remedy =
        "restore all of this host's data_dir from a backup, or run pipam reset to join "
        + "again as a new member"

    /// Reads the node's identity; `nil` if this data directory has never had one.
    package static func read(
        in directory: GuardedDirectory
    ) throws(OperationError) -> NodeIdentity? {
        try read(fileName, in: directory, remedy: remedy)
    }

    /// Reads the node's identity, or gives the data directory a new one.
    package static func loadOrCreate(in directory: GuardedDirectory, nowSeconds: Int64)
        throws(OperationError) -> NodeIdentity
    {
        if let known = try read(in: directory) { return known }
        let identity = make(nowSeconds: nowSeconds)
        try identity.write(in: directory)
        return identity
    }

    /// Replaces the file; it is on the disk when this returns.
    package func write(in directory: GuardedDirectory) throws(OperationError) {
        try directory.replace(Self.fileName, with: octets)
    }

    /// Records that the node belongs to `cluster`. Throws if it belongs to another one.
    package mutating func recordCluster(
        _ cluster: ClusterID, in directory: GuardedDirectory
    ) throws(OperationError) {
        if let own = self.cluster {
            guard own == cluster else { throw Self.wrongClusterError(own, cluster, directory.path) }
            return
        }
        self.cluster = cluster
        try write(in: directory)
    }

    static func wrongClusterError(
        _ own: ClusterID, _ other: ClusterID, _ path: String
    ) -> OperationError {
        .refused(
            reason: "\(path) belongs to the cluster \(own), and this is the cluster \(other)",
            remedy: "restore the cluster's directory, or run pipam reset to join the other one")
    }

    /// Counts a start of the agent; this is on the disk when it returns. The caller holds the lock
    /// on the data directory.
    package mutating func beginIncarnation(
        in directory: GuardedDirectory
    ) throws(OperationError) {
        guard let next = starts.next() else {
            throw .damaged(
                path: "\(directory.path)/\(Self.fileName)", reason: "no more incarnations",
                remedy: Self.remedy)
        }
        (incarnation, incarnations) = (next.latest, next.recent)
        try write(in: directory)
    }

    /// Records that there is a log now, so that its loss is noticed.
    package mutating func recordLog(
        in directory: GuardedDirectory
    ) throws(OperationError) {
        guard !hasLog else { return }
        hasLog = true
        try write(in: directory)
    }
}

/// What a node has to do about its log when it starts.
package enum StartDecision: Equatable, Sendable {
    /// Continue with the existing log.
    case resume
    /// Found the cluster's log, with this node as its only voter.
    case bootstrap
    /// Ask the members to be added.
    case join
    /// The log was lost, so the host has to join again under a new identity.
    case startOver

    /// Decides whether to resume, bootstrap or join the Raft log, or to start over.
    /// `isBootstrapNode`: the cluster's document names this node as the founder of the log. The
    /// document exists before the log, so after a crash in between, the same node founds the log
    /// and no other.
    package static func decide(
        identity: NodeIdentity, isBootstrapNode: Bool, isLogThere: Bool
    ) -> StartDecision {
        switch (isLogThere, identity.hasLog, isBootstrapNode) {
        case (true, _, _): .resume
        case (false, true, _): .startOver
        case (false, false, true): .bootstrap
        case (false, false, false): .join
        }
    }
}
