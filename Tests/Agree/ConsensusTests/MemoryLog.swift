@testable import Consensus

/// A log in memory that outlives its replica, so that tests can restart that.
final class MemoryLog: ReplicaLog {
    var contents = LogContents()
    /// The index of the last entry that was written, to compare with what was sent when.
    var written: UInt64 = 0
    var failure: ConsensusError?
    /// Every call, so that a test can repeat it on another log.
    private(set) var writes: [(entries: [LogEntry], state: HardState?, mustSync: Bool)] = []
    /// Is called with entries when they are written.
    var watch: ([LogEntry]) -> Void = { _ in }
    /// The state that is left after a loss of power.
    private(set) var syncedState: HardState?

    func load() throws(ConsensusError) -> LogContents { contents }

    func append(
        _ entries: [LogEntry], state: HardState?, mustSync: Bool
    ) throws(ConsensusError) {
        if let failure { throw failure }
        writes.append((entries, state, mustSync))
        if !entries.isEmpty { watch(entries) }
        if let first = entries.first {
            contents.entries.removeAll { $0.index >= first.index }
            contents.entries += entries
            written = entries[entries.count - 1].index
        }
        if let state { contents.hardState = state }
        if mustSync { syncedState = contents.hardState }
    }

    func recordSnapshot(_ descriptor: SnapshotDescriptor) throws(ConsensusError) {
        let isKnown = contents.entries.contains {
            $0.index == descriptor.index && $0.term == descriptor.term
        }
        contents.snapshot = descriptor
        contents.entries.removeAll { !isKnown || $0.index <= descriptor.index }
    }
}
