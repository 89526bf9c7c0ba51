/// The Raft state that a replica persists before it sends messages (Raft paper figure 2).
package struct HardState: Hashable, Sendable {
    /// The latest term that the replica has seen.
    package let term: UInt64
    /// The candidate that the replica voted for in `term`; `nil` if it has not voted.
    package let vote: ReplicaID?
    /// The index of the last entry known to be committed.
    package let commit: UInt64

    package init(term: UInt64, vote: ReplicaID?, commit: UInt64) {
        self.term = term
        self.vote = vote
        self.commit = commit
    }
}

/// A Raft log entry as it is stored, in etcd's encoding.
package struct LogEntry: Hashable, Sendable {
    /// The position in the Raft log, counted from 1 without gaps.
    package let index: UInt64
    /// The term of the leader that wrote it.
    package let term: UInt64
    /// The engine's encoding, which includes index and term.
    package let octets: [UInt8]
}

/// Everything that a log holds.
package struct LogContents: Hashable, Sendable {
    /// The newest usable snapshot.
    package var snapshot: SnapshotDescriptor?
    /// The persisted term, vote and commit index; `nil` in a new log.
    package var hardState: HardState?
    /// The entries after the snapshot, without gaps.
    package var entries: [LogEntry]

    package init(
        snapshot: SnapshotDescriptor? = nil, hardState: HardState? = nil, entries: [LogEntry] = []
    ) {
        self.snapshot = snapshot
        self.hardState = hardState
        self.entries = entries
    }

    /// The log is new: nothing was ever written to it.
    package var isEmpty: Bool { snapshot == nil && hardState == nil && entries.isEmpty }
}

/// The storage of a replica's log. Any error ends the replica: after a failed sync it is unknown
/// what is on the disk, and the kernel may report the failure only once.
package protocol ReplicaLog: AnyObject {
    /// Reads the whole log. Called once, before anything else.
    func load() throws(ConsensusError) -> LogContents

    /// Writes entries, then the state. If the index of the first entry is in the log already, that
    /// entry and all after it are replaced. With `mustSync` the call returns when this and all
    /// earlier writes are on the disk; without it, a crash may lose them.
    func append(_ entries: [LogEntry], state: HardState?, mustSync: Bool) throws(ConsensusError)

    /// Records a snapshot whose file is complete and on the disk; returns when the record is too. A
    /// snapshot that is ahead of the entries, or of another term than the entry at its index,
    /// replaces all entries. Entries before it may be removed.
    func recordSnapshot(_ descriptor: SnapshotDescriptor) throws(ConsensusError)
}
