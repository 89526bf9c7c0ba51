/// The answer of `GET /v1/cluster`: the state of the cluster as this node sees it. The node may be
/// cut off from the others, so fields that depend on them may be missing.
package struct ClusterStatusAnswer: Codable, Hashable, Sendable {
    /// The time on the agent's clock, in seconds since 1970.
    package let time: UInt64
    /// The cluster's id, 32 hexadecimal digits; missing if this node belongs to no cluster.
    package let id: String?
    /// The name of the cluster, for people only.
    package let name: String?
    /// This node.
    package let node: ClusterNode
    /// Whether this node belongs to the cluster.
    package let standing: Membership
    /// The node's role; missing before it joined a cluster.
    package let role: Role?
    /// The leader; missing if there is none, or if this node does not know it.
    package let leader: ClusterNode?
    /// The current term, as far as the node knows; 0 before the first election.
    package let term: UInt64
    /// The last committed entry, as far as the node knows.
    package let commitIndex: LogIndex
    /// The last entry that the node has applied.
    package let appliedIndex: LogIndex
    /// The level of the rules by which zones are derived.
    package let level: UInt32
    /// The highest level that all members know.
    package let highestLevel: UInt32
    /// Whether there is a majority, without which nothing can be changed.
    package let quorum: Quorum
    /// What is still in progress, or waits for a person.
    package let pending: [Pending]
    /// The comparison of the members' states; missing if there is no other member to compare with.
    package let digests: DigestComparison?
    /// What this node keeps of the log.
    package let log: Log
    /// This node's last snapshot; missing before the first.
    package let snapshot: Snapshot?
    /// The errors, as in `GET /v1/status`.
    package let problems: [ReportedProblem]
    /// The notices, as in `GET /v1/status`.
    package let notices: [ReportedProblem]
    /// The codes of the errors that concern the members and their log.
    package let clusterCodes: [String]

    package init(
        time: UInt64, id: String? = nil, name: String? = nil, node: ClusterNode,
        standing: Membership,
        role: Role? = nil, leader: ClusterNode? = nil, term: UInt64, commitIndex: UInt64,
        appliedIndex: UInt64, level: UInt32, highestLevel: UInt32, quorum: Quorum,
        pending: [Pending] = [], digests: DigestComparison? = nil, log: Log,
        snapshot: Snapshot? = nil, problems: [ReportedProblem] = [],
        notices: [ReportedProblem] = [], clusterCodes: [String] = []
    ) {
        self.time = time
        self.id = id
        self.name = name
        self.node = node
        self.standing = standing
        self.role = role
        self.leader = leader
        self.term = term
        self.commitIndex = commitIndex
        self.appliedIndex = appliedIndex
        self.level = level
        self.highestLevel = highestLevel
        self.quorum = quorum
        self.pending = pending
        self.digests = digests
        self.log = log
        self.snapshot = snapshot
        self.problems = problems
        self.notices = notices
        self.clusterCodes = clusterCodes
    }
}

/// The name and id of a node.
package struct ClusterNode: Codable, Hashable, Sendable {
    /// The host's name; a reinstalled host has the name of its earlier node.
    package let name: String
    /// The node's UUID in lower case. No other node ever gets the same one.
    package let id: String

    package init(name: String, id: String) {
        self.name = name
        self.id = id
    }
}

extension ClusterStatusAnswer {
    /// Whether a node belongs to a cluster.
    /// - Name: Standing
    package enum Membership: String, Codable, Hashable, Sendable, CaseIterable {
        /// The node waits for `POST /v1/cluster/join`, or for the cluster's directory to appear.
        case unjoined
        /// The node has asked to join.
        case joining
        /// A member has its name, so it waits for `POST /v1/cluster/replace`.
        case awaitingReplace = "awaiting_replace"
        /// The node is a member.
        case member
        /// The node was removed, and has to join again with another id.
        case removed
    }

    /// The role of a node in its cluster.
    /// - Name: Role
    package enum Role: String, Codable, Hashable, Sendable, CaseIterable {
        /// The node coordinates all changes.
        case leader
        /// The node votes and follows the leader.
        case follower
        /// The node asks to be elected.
        case candidate
        /// The node follows the leader and has no vote.
        case learner
        /// The node votes and keeps the log, and does nothing else. While it is leader or
        /// candidate, its role is `leader` or `candidate`.
        case witness
    }

    /// The number of voters, and whether a majority of them answers.
    package struct Quorum: Codable, Hashable, Sendable {
        /// How many members have a vote.
        package let voters: Int
        /// The number of voters that answer, with the leader itself; only the leader knows it.
        package let reachable: Int?
        /// Whether a majority of the voters answers. A node that does not lead reports whether it
        /// knows a leader.
        package let isHeld: Bool

        package init(voters: Int, reachable: Int? = nil, isHeld: Bool) {
            self.voters = voters
            self.reachable = reachable
            self.isHeld = isHeld
        }

        /// How many more voters may fail; `nil` if that is unknown or if there is no quorum.
        package var spare: Int? {
            guard isHeld, let reachable else { return nil }
            return max(0, reachable - (voters / 2 + 1))
        }
    }

    /// Something that is in progress, or waits for a person.
    package struct Pending: Codable, Hashable, Sendable {
        /// What kind of thing is pending.
        package let kind: PendingKind
        /// The node that it concerns, if any.
        package let node: ClusterNode?
        /// Since when, in seconds since 1970; missing if that is not known.
        package let since: UInt64?
        /// What is pending, in one sentence.
        package let message: String
        /// What to do; missing if nothing needs to be done.
        package let remedy: String?
        /// The problem code under which this item is reported.
        package let code: String?

        package init(
            kind: PendingKind, node: ClusterNode? = nil, since: UInt64? = nil, message: String,
            remedy: String? = nil, code: String? = nil
        ) {
            self.kind = kind
            self.node = node
            self.since = since
            self.message = message
            self.remedy = remedy
            self.code = code
        }
    }

    /// The kinds of things that may be pending.
    /// - Name: PendingKind
    package enum PendingKind: String, Codable, Hashable, Sendable, CaseIterable {
        /// A learner will become a voter once it has caught up.
        case promotion
        /// A voter does not answer and will be replaced by another member.
        case deadVoter = "dead_voter"
        /// A reinstalled host waits for `POST /v1/cluster/replace`.
        case replacement
        /// Settings wait for `POST /v1/plan/apply`.
        case heldSettings = "held_settings"
        /// Members have different versions: the level rises once all of them know the next one.
        case upgrade
    }

    /// The digests of the members' states at one log entry.
    package struct DigestComparison: Codable, Hashable, Sendable {
        /// The log entry at which the states were compared.
        package let index: LogIndex
        /// All known digests are equal.
        package let isEqual: Bool
        /// The digests, sorted by the nodes' names.
        package let nodes: [NodeDigest]

        package init(index: UInt64, isEqual: Bool, nodes: [NodeDigest] = []) {
            self.index = index
            self.isEqual = isEqual
            self.nodes = nodes
        }
    }

    /// The digest of one member's state.
    package struct NodeDigest: Codable, Hashable, Sendable {
        /// The member.
        package let node: ClusterNode
        /// The digest in hexadecimal digits; missing if the member did not answer or was at another
        /// log entry.
        package let digest: String?

        package init(node: ClusterNode, digest: String? = nil) {
            self.node = node
            self.digest = digest
        }
    }

    /// What a node keeps of the log.
    /// - Name: LogSize
    package struct Log: Codable, Hashable, Sendable {
        /// The first entry that the node still has.
        package let firstIndex: LogIndex
        /// The last entry, committed or not.
        package let lastIndex: LogIndex
        /// The size of the log's files.
        package let sizeOctets: UInt64

        package init(firstIndex: UInt64, lastIndex: UInt64, sizeOctets: UInt64) {
            self.firstIndex = firstIndex
            self.lastIndex = lastIndex
            self.sizeOctets = sizeOctets
        }
    }

    /// A snapshot on the disk.
    /// - Name: SnapshotSize
    package struct Snapshot: Codable, Hashable, Sendable {
        /// The last log entry that the snapshot contains.
        package let index: LogIndex
        /// The size of the snapshot's file, in bytes.
        package let sizeOctets: UInt64
        /// When it was made, in seconds since 1970; missing if that is not known.
        package let takenAt: UInt64?

        package init(index: UInt64, sizeOctets: UInt64, takenAt: UInt64? = nil) {
            self.index = index
            self.sizeOctets = sizeOctets
            self.takenAt = takenAt
        }
    }
}
