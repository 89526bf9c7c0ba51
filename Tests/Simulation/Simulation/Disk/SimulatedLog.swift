import Consensus

/// A replica's log on a simulated disk. Records are only ever appended; which of them still count
/// is worked out when the log is read, as with etcd's.
final class SimulatedLog: ReplicaLog {
    private let disk: SimulatedDisk
    private let watch: ([LogEntry]) -> Void

    /// `watch` sees each entry before it is written.
    init(disk: SimulatedDisk, watch: @escaping ([LogEntry]) -> Void) {
        self.disk = disk
        self.watch = watch
    }

    /// Reads the log by the rules of the real one, and syncs it first: records that a killed
    /// process had written and not synced are still there, and once the replica acts on them, a
    /// later loss of power must not take them.
    func load() throws(ConsensusError) -> LogContents {
        try disk.sync()
        let beginning = LogRecord.snapshot(LogPosition(index: 0, term: 0))
        let found = try LogFindings(
            of: [beginning] + disk.log.records.map(LogRecord.init), marked: disk.mark)
        guard found.holdsMarked else {
            throw .logDamaged(reason: "\(disk.mark) was on the disk, and it ends at \(found.last)")
        }
        let snapshot = snapshots.filter { found.counts($0.position) }
            .max { $0.position < $1.position }
        guard found.goesOn(behind: snapshot?.position) else {
            throw .logDamaged(reason: "nothing is left before entry \(found.base)")
        }
        let entries = try entries(behind: snapshot?.index ?? 0)
        disk.noteLoaded(found)
        return LogContents(snapshot: snapshot, state: found.state, entries, found)
    }

    /// The snapshots whose file exists.
    private var snapshots: [SnapshotDescriptor] {
        disk.log.records.compactMap { record in
            guard case .snapshot(let descriptor) = record else { return nil }
            return disk.snapshot(descriptor.file) == nil ? nil : descriptor
        }
    }

    /// The entries as etcd's `ReadAll` has them: each one removes those at its index and behind.
    private func entries(behind start: UInt64) throws(ConsensusError) -> [LogEntry] {
        var entries: [LogEntry] = []
        for case .entry(let entry) in disk.log.records where entry.index > start {
            let place = Int(entry.index - start - 1)
            guard place <= entries.count else {
                throw .logDamaged(reason: "entry \(entry.index) follows \(entries.count) others")
            }
            entries.replaceSubrange(place..., with: [entry])
        }
        return entries
    }

    func append(
        _ entries: [LogEntry], state: HardState?, mustSync: Bool
    ) throws(ConsensusError) {
        watch(entries)
        var records = entries.map {
            (SimulatedDisk.Record.entry($0), octets: $0.octets.count + Self.headerOctets)
        }
        if let state { records.append((.state(state), octets: Self.headerOctets)) }
        try disk.write(records, mustSync: mustSync)
    }

    func recordSnapshot(_ descriptor: SnapshotDescriptor) throws(ConsensusError) {
        try disk.write([(.snapshot(descriptor), octets: 3 * Self.headerOctets)], mustSync: true)
    }

    /// A run is too short to need the space.
    func release(through index: UInt64) throws(ConsensusError) {}

    private static let headerOctets = 32
}

extension LogRecord {
    fileprivate init(_ record: SimulatedDisk.Record) {
        switch record {
        case .entry(let entry): self = .entry(entry)
        case .state(let state): self = .state(state)
        case .snapshot(let descriptor): self = .snapshot(descriptor.position)
        }
    }
}
