package import ClusterState
package import GuardedFiles

/// `members.json` in the data directory: what the agent knows of the members, for those who cannot
/// wait for the log or read it. These are a starting agent, `pipam enroll` and `pipam reset`.
package struct MemberRoster: Equatable, Sendable {
    /// A member, as the replicated state had it.
    package struct Entry: Codable, Equatable, Sendable {
        package let node: NodeID
        package let name: String
        package let addresses: [String]
        package let isVoter: Bool
        package let isWitness: Bool

        package init(
            node: NodeID, name: String, addresses: [String], isVoter: Bool, isWitness: Bool = false
        ) {
            self.node = node
            self.name = name
            self.addresses = addresses
            self.isVoter = isVoter
            self.isWitness = isWitness
        }
    }

    private struct Start: Codable, Equatable, Sendable {
        let replica: UInt64
        let incarnation: UInt64
    }

    private static let fileName = "members.json"
    /// The file beside it which says that this node is no member any more.
    package static let removedMarkerName = "removed.json"

    package private(set) var version: Int = Self.version
    /// The other sites; `nil` until this node has had one in its state.
    package var sites: KnownSites?
    /// The members at this site. Until this node has joined, those that `pipam reset` found.
    package var members: [Entry] = []
    /// The members that were removed or replaced.
    package var former: [NodeID] = []
    /// The members that were last seen in another Proxmox cluster than this host.
    package var apart: [NodeID] = []
    /// Where the latest terms of this node's log began; `nil` until version 0.9.0 has started.
    package var terms: [TermHistory.TermStart]?
    /// The last start with which each replica has connected, the newest last.
    private var starts: [Start] = []

    package init() {}

    /// The incarnation with which a replica has last connected.
    package func latestStart(of replica: UInt64) -> UInt64? {
        starts.first { $0.replica == replica }?.incarnation
    }

    /// Records the start with which a replica connects. Returns `false`, and records nothing, if it
    /// runs on an old copy of its data directory.
    package mutating func admit(_ history: StartHistory, of replica: UInt64) -> Bool {
        let known = latestStart(of: replica)
        if let known, history.lacks(known) { return false }
        guard known != history.latest else { return true }
        starts = Array(starts.filter { $0.replica != replica }.suffix(PublishedNode.maximumCount))
        starts.append(Start(replica: replica, incarnation: history.latest))
        return true
    }

    /// Reads the file; `nil` if it is missing or damaged. The agent then writes a new one.
    package static func read(in data: GuardedDirectory) -> MemberRoster? {
        try? read(fileName, in: data, remedy: "")
    }

    /// Replaces the file; it is on the disk when this returns.
    package func write(in data: GuardedDirectory) throws(OperationError) {
        try data.replace(Self.fileName, with: octets)
    }
}

extension MemberRoster: VersionedDocument {
    package static let version = 1
    package static let maximumOctets = 1 << 20

    package var validationError: String? { nil }
}
