/// A token that lets one host join, once. It is a secret: whoever has it can become a member.
package struct ClusterTokenAnswer: Codable, Hashable, Sendable {
    /// The secret, one line of visible ASCII. It is not stored, so it cannot be shown again.
    package let token: String
    /// When the token expires, in seconds since 1970.
    package let expiresAt: UInt64
    /// Whether the host that joins becomes a witness.
    package let isWitness: Bool

    /// The longest token, in octets.
    package static let maximumOctets = 1024

    package init(token: String, expiresAt: UInt64, isWitness: Bool) {
        self.token = token
        self.expiresAt = expiresAt
        self.isWitness = isWitness
    }
}

/// The answer of `POST /v1/cluster/join`.
package struct ClusterJoinAnswer: Codable, Hashable, Sendable {
    /// The cluster's id.
    package let id: String
    /// The name of the cluster.
    package let name: String?
    /// This node with its new id.
    package let node: ClusterNode
    /// `joining` while it catches up, `awaitingReplace` if a member has its name, else `member`.
    package let standing: ClusterStatusAnswer.Membership

    package init(
        id: String, name: String? = nil, node: ClusterNode, standing: ClusterStatusAnswer.Membership
    ) {
        self.id = id
        self.name = name
        self.node = node
        self.standing = standing
    }
}

/// The cluster after a member was removed.
package struct MembershipAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The member that was removed.
    package let node: ClusterNode
    /// The leader; missing if there is none yet.
    package let leader: ClusterNode?
    /// How many voters there are now; 0 after the last member left.
    package let voters: Int
    /// The number of learners that are left.
    package let learners: Int

    package init(
        index: UInt64, node: ClusterNode, leader: ClusterNode? = nil, voters: Int, learners: Int
    ) {
        self.index = index
        self.node = node
        self.leader = leader
        self.voters = voters
        self.learners = learners
    }
}

/// The answer of `POST /v1/cluster/replace`.
package struct ClusterReplaceAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The node that was replaced.
    package let old: ClusterNode
    /// The node that took its place.
    package let new: ClusterNode

    package init(index: UInt64, old: ClusterNode, new: ClusterNode) {
        self.index = index
        self.old = old
        self.new = new
    }
}

/// The answer of `POST /v1/cluster/transfer`.
package struct ClusterTransferAnswer: Codable, Hashable, Sendable {
    /// The leader before the transfer.
    package let previous: ClusterNode
    /// The leader now.
    package let leader: ClusterNode
    /// The term of the new leader.
    package let term: UInt64

    package init(previous: ClusterNode, leader: ClusterNode, term: UInt64) {
        self.previous = previous
        self.leader = leader
        self.term = term
    }
}

/// The answer of `POST /v1/cluster/recover`: a cluster of one with the data of its node.
package struct ClusterRecoverAnswer: Codable, Hashable, Sendable {
    /// The cluster's id.
    package let id: String
    /// The node that continues alone.
    package let node: ClusterNode
    /// The last entry of the log that the node had.
    package let index: LogIndex
    /// The other nodes, sorted by name. They no longer belong to the cluster, and their hosts have
    /// to join again.
    package let lost: [ClusterNode]

    package init(id: String, node: ClusterNode, index: UInt64, lost: [ClusterNode] = []) {
        self.id = id
        self.node = node
        self.index = index
        self.lost = lost
    }
}
