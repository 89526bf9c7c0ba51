/// A replica as its engine sees itself.
package struct ReplicaStatus: Hashable, Sendable {
    /// The states of a replica in Raft.
    package enum Role: UInt8, Sendable {
        /// Receives entries from the leader.
        case follower = 0
        /// Asks the others for their votes.
        case candidate = 1
        /// Appends entries and sends them to the others.
        case leader = 2
        /// Asks whether it could win an election, before it begins a new term.
        case preCandidate = 3
    }

    /// What a leader knows of another replica.
    package struct Progress: Hashable, Sendable {
        /// The last entry that this replica is known to have stored.
        package let match: UInt64
        /// The replica answered within the last election time-out.
        package let isRecentlyActive: Bool
        /// The replica is being sent a snapshot.
        package let isSnapshotting: Bool
    }

    package let id: ReplicaID
    /// The latest term that the replica has seen.
    package let term: UInt64
    package let role: Role
    /// The leader of the term, if known.
    package let leader: ReplicaID?
    /// The voter to which leadership is being passed.
    package let successor: ReplicaID?
    /// The last entry known to be committed.
    package let commit: UInt64
    /// The last entry that was handed out as committed.
    package let applied: UInt64
    /// The first entry in memory.
    package let first: UInt64
    /// The last entry in the log.
    package let last: UInt64
    /// The members after entry `applied`.
    package let configuration: ReplicaConfiguration
    /// On a leader, one entry for each member; otherwise empty.
    package let progress: [ReplicaID: Progress]

    /// On a leader: the voters that answer, with the leader itself.
    package var activeVoters: [ReplicaID] { configuration.voters.filter(isActive) }

    /// On a leader: whether this is the leader itself, or a member that has recently answered it.
    package func isActive(_ member: ReplicaID) -> Bool {
        member == id || progress[member]?.isRecentlyActive == true
    }
}
