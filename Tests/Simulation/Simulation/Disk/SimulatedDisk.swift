import Consensus
import TestSupport

/// What one host keeps over a crash: its log, its snapshots and the count of its lives.
final class SimulatedDisk {
    /// What happens at the next sync, once.
    enum Fault: Hashable {
        case none
        /// The power fails before it is done.
        case powerLoss
        /// The disk says that it failed, and has lost what was not synced.
        case failingSync
    }

    /// What the log is made of.
    enum Record {
        case entry(LogEntry)
        case state(HardState)
        case snapshot(SnapshotDescriptor)
    }

    /// A snapshot's file, as it was written.
    struct SnapshotFile {
        let number: UInt64
        let chunks: [[UInt8]]

        var octets: Int { chunks.reduce(0) { $0 + $1.count } }
    }

    /// How many snapshots are kept.
    static let snapshotLimit = 3
    /// How many marks a loss of power may take back.
    private static let markLimit = 4

    var log = SimulatedFile<Record>()
    private(set) var snapshots: [SnapshotFile] = []
    /// Counts the lives of the process.
    private(set) var incarnation: UInt64 = 0
    var fault = Fault.none
    /// Whether nothing more fits.
    var isFull = false
    /// The fault of the disk that ended the process, if one did.
    private(set) var failure: Fault?
    /// What each loss of power took.
    private(set) var losses: [SimulatedFile<Record>.Loss] = []
    /// How long the disk has worked since the last `consumeElapsed`.
    private(set) var elapsedMicroseconds: Int64 = 0
    var syncMicroseconds: Int64
    /// How many entries replaced one of a later term, which takes two failed leaders in a row.
    private(set) var replacedByEarlier = 0
    private var lastEntry = LogPosition(index: 0, term: 0)
    /// How far the log was synced, as a file beside it notes. That file itself is never synced, so
    /// a loss of power may restore an earlier value.
    private var marks: [LogPosition] = []
    private var lastTerm: UInt64 = 0
    private var hasNewTerm = false
    private var random: SeededRandom

    init(seed: UInt64, slot: Int, syncMicroseconds: Int64) {
        random = .stream(seed: seed, "disk \(slot)")
        self.syncMicroseconds = syncMicroseconds
    }

    /// A new process begins to use the disk.
    func beginLife() {
        incarnation += 1
        failure = nil
    }

    /// The power fails now.
    func losePower() {
        losses.append(log.losePower(&random))
        if !marks.isEmpty { marks = [random.pick(marks)] }
    }

    /// The position of an entry that was in the log when it was synced.
    var mark: LogPosition { marks.last ?? LogPosition(index: 0, term: 0) }

    /// Notes how far the log was read, and removes snapshots that do not count.
    func noteLoaded(_ found: LogFindings) {
        note(found.last)
        snapshots.removeAll { file in
            !log.records.contains { record in
                guard case .snapshot(let descriptor) = record else { return false }
                return descriptor.file == file.number && found.counts(descriptor.position)
            }
        }
    }

    private func note(_ position: LogPosition) {
        marks = marks.suffix(Self.markLimit - 1) + [position]
    }

    /// Whether a new term was written since the last call.
    func consumeNewTerm() -> Bool {
        defer { hasNewTerm = false }
        return hasNewTerm
    }

    /// How long the disk has worked since the last call.
    func consumeElapsed() -> Int64 {
        defer { elapsedMicroseconds = 0 }
        return elapsedMicroseconds
    }

    func write(_ records: [(Record, octets: Int)], mustSync: Bool) throws(ConsensusError) {
        guard !isFull else {
            failure = Fault.none
            throw .diskFull(operation: "write", path: "log", reason: "no space left")
        }
        for (record, octets) in records {
            log.append(record, octets: octets)
            if case .entry(let entry) = record {
                let isEarlier = entry.index <= lastEntry.index && entry.term < lastEntry.term
                replacedByEarlier += isEarlier ? 1 : 0
                lastEntry = LogPosition(index: entry.index, term: entry.term)
            }
            if case .state(let state) = record, state.term > lastTerm {
                lastTerm = state.term
                hasNewTerm = true
            }
        }
        guard mustSync else { return }
        try sync()
        if records.contains(where: { if case .entry = $0.0 { true } else { false } }) {
            note(lastEntry)
        }
    }

    func sync() throws(ConsensusError) {
        elapsedMicroseconds += random.longTailed(mean: syncMicroseconds)
        guard fault == .none else {
            failure = fault
            fault = .none
            losePower()
            throw .storageFailed(operation: "sync", path: "log", reason: "\(fault)")
        }
        log.sync()
    }

    /// Stores a snapshot's file, complete and synced.
    func store(_ file: SnapshotFile) throws(ConsensusError) {
        guard !isFull else {
            failure = Fault.none
            throw .diskFull(operation: "write", path: "snapshot", reason: "no space left")
        }
        elapsedMicroseconds += random.longTailed(mean: 2 * syncMicroseconds)
        guard !snapshots.contains(where: { $0.number == file.number }) else { return }
        snapshots.append(file)
        if snapshots.count > Self.snapshotLimit { snapshots.removeFirst() }
    }

    func snapshot(_ number: UInt64) -> SnapshotFile? {
        snapshots.first { $0.number == number }
    }
}
