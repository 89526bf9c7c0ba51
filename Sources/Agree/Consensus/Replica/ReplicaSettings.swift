/// The Raft timing and size limits of one replica. The caller decides how long a tick is.
package struct ReplicaSettings: Hashable, Sendable {
    package var id: ReplicaID
    /// A follower without a leader begins an election after this many to twice as many ticks.
    package var electionTicks: UInt32 = 10
    /// A leader sends a heartbeat every so many ticks.
    package var heartbeatTicks: UInt32 = 1
    /// The largest proposal. With the message around it, it has to fit in a frame of 1 MiB.
    package var maximumEntryOctets = 1 << 20 - 16 << 10
    /// The most bytes of entries batched into one message; further entries go into the next.
    package var maximumMessageOctets: UInt64 = 512 << 10
    /// How many messages with entries may be on their way to one replica.
    package var maximumMessagesInFlight: UInt32 = 64
    /// How many octets of committed entries one round returns.
    package var maximumCommittedOctets: UInt64 = 4 << 20
    /// How many octets may wait for a majority before proposals are refused.
    package var maximumUncommittedOctets: UInt64 = 16 << 20
    /// The seed of the election timeouts; for the simulation, where each replica has its own. With
    /// equal seeds and equal calls, equal messages are sent, whatever else the process does.
    package var electionSeed: UInt64?

    package init(id: ReplicaID) { self.id = id }
}

/// A voter of a new cluster.
package struct FirstMember: Hashable, Sendable {
    package let id: ReplicaID
    /// Opaque data stored with the log entry that adds this voter.
    package let context: [UInt8]

    package init(id: ReplicaID, context: [UInt8]) {
        self.id = id
        self.context = context
    }
}

/// What happened to a proposal so far. `accepted` means that the command was appended or sent to
/// the leader, not that it is or will be committed.
package enum ProposalOutcome: Hashable, Sendable {
    /// The command may be committed.
    case accepted
    /// The command will not be committed: there is no leader, leadership is being passed on, the
    /// command is too large, or too much waits already.
    case noLeader, tooLarge, overloaded
}

/// What happened to a proposed change of the configuration so far.
package enum ChangeOutcome: Hashable, Sendable {
    /// The change may be committed, perhaps as an empty entry.
    case accepted
    /// Only the leader proposes changes.
    case notLeader
    /// Another change is under way, or this leader has not committed an entry of its term yet.
    case busy
    /// The change would leave no voter.
    case impossible
}
