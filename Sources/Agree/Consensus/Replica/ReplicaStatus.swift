/// The Raft status of one replica: its role, term, log indexes and members.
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

    /// A member's replication progress, as the leader tracks it.
    package struct Progress: Hashable, Sendable {
        /// The index of the last entry that the member is known to have stored.
        package let match: UInt64
        /// The replica answered within the last election timeout.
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
    /// The index of the last entry known to be committed.
    package let commit: UInt64
    /// The index of the last committed entry that was handed out to be applied.
    package let applied: UInt64
    /// The index of the first entry in memory.
    package let first: UInt64
    /// The index of the last entry in the log.
    package let last: UInt64
    /// The members after entry `applied`.
    package let configuration: ReplicaConfiguration
    /// On a leader, the replication progress of each member; otherwise empty.
    package let progress: [ReplicaID: Progress]

    /// On a leader: the voters that answer, with the leader itself.
    package var activeVoters: [ReplicaID] { configuration.voters.filter(isActive) }

    /// On a leader: whether this is the leader itself, or a member that has recently answered it.
    package func isActive(_ member: ReplicaID) -> Bool {
        member == id || progress[member]?.isRecentlyActive == true
    }
}
