/// An entry that a majority has stored. Every replica applies these entries in the same order.
package struct CommittedEntry: Hashable, Sendable {
    /// The kinds of entries.
    package enum Content: Hashable, Sendable {
        /// A proposed command.
        case command([UInt8])
        /// A membership change and its result, `now`. One that would leave no voter has no effect.
        case configuration(
            change: ConfigurationChange, context: [UInt8], now: ReplicaConfiguration,
            tookEffect: Bool)
        /// The first entry of a new leader, or a change of the configuration that came too early.
        case empty
    }

    /// The position in the Raft log, counted from 1 without gaps.
    package let index: UInt64
    /// The term of the leader that wrote it.
    package let term: UInt64
    package let content: Content

    /// Creates an entry without Raft, for the simulation and for tests of state machines.
    package init(index: UInt64, term: UInt64, content: Content) {
        self.index = index
        self.term = term
        self.content = content
    }
}

/// A command in this replica's log, which a majority may or may not have.
package struct StoredCommand: Hashable, Sendable {
    /// Its position in the Raft log.
    package let index: UInt64
    package let octets: [UInt8]
}

/// The index and term that identify an entry of the Raft log.
package struct LogPosition: Hashable, Comparable, Sendable {
    /// The index of an entry; 0 before the first.
    package let index: UInt64
    package let term: UInt64

    package init(index: UInt64, term: UInt64) {
        self.index = index
        self.term = term
    }

    /// Orders by term, then index: the greater log is more up to date (Raft paper section 5.4.1).
    package static func < (left: LogPosition, right: LogPosition) -> Bool {
        (left.term, left.index) < (right.term, right.index)
    }
}
