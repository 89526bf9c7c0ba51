/// The voters and learners as of one entry of the log.
package struct ReplicaConfiguration: Hashable, Sendable {
    /// The members whose votes count, sorted.
    package let voters: [ReplicaID]
    /// The members that receive the log and do not vote, sorted.
    package let learners: [ReplicaID]

    /// Creates a configuration from members in any order.
    package init(voters: [ReplicaID] = [], learners: [ReplicaID] = []) {
        self.voters = voters.sorted()
        self.learners = learners.sorted()
    }

    /// Voters and learners, sorted.
    package var members: [ReplicaID] { (voters + learners).sorted() }
}

/// One Raft membership change, which concerns one replica. Joint consensus is not used.
package enum ConfigurationChange: Hashable, Sendable {
    /// Adds a replica as a voter, or promotes a learner.
    case addVoter(ReplicaID)
    /// Adds a replica as a learner, or demotes a voter.
    case addLearner(ReplicaID)
    /// Removes a replica, unless it is the only voter.
    case remove(ReplicaID)

    /// The replica that is added or removed.
    package var replica: ReplicaID {
        switch self {
        case .addVoter(let id), .addLearner(let id), .remove(let id): id
        }
    }
}
