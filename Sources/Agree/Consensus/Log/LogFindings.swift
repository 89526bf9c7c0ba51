import CEtcdRaft

/// A record of a log that is kept in memory, as in the simulation.
package enum LogRecord: Hashable, Sendable {
    /// A Raft entry, which replaces the entry at its index and all after it.
    case entry(LogEntry)
    /// A hard state, which replaces the previous one.
    case state(HardState)
    /// A snapshot was noted.
    case snapshot(LogPosition)
}

/// The result of scanning a write-ahead log before it is opened: where it ends, and if intact.
package struct LogFindings: Hashable, Sendable {
    /// The encoded `LogIdentity` that the log was created with.
    let metadata: [UInt8]
    /// The last hard state (term, vote and commit index) in the log.
    package let state: HardState
    /// The last valid entry, or the leader's snapshot that replaced all entries.
    package let last: LogPosition
    /// The index that the first valid entry follows: that of a leader's snapshot, or 0.
    package let base: UInt64
    /// Whether the log holds every entry up to the last one known to have been synced.
    package let holdsMarked: Bool
    /// The last segment ends in an incomplete record.
    let isTorn: Bool
    /// The log's last segment file.
    let segment: String
    /// Where the last complete record ends in `segment`, in octets.
    let end: UInt64
    /// The positions of the snapshots that are recorded in the log.
    private let snapshots: [LogPosition]

    init(_ reader: inout OctetReader) throws(OctetReader.Ended) {
        metadata = try reader.blob()
        state = try reader.hardState()
        last = LogPosition(index: try reader.u64(), term: try reader.u64())
        base = try reader.u64()
        holdsMarked = try reader.flag()
        isTorn = try reader.flag()
        segment = String(decoding: try reader.blob(), as: UTF8.self)
        end = try reader.u64()
        var snapshots: [LogPosition] = []
        for _ in 0..<(try reader.count(ofAtLeast: 16)) {
            snapshots.append(LogPosition(index: try reader.u64(), term: try reader.u64()))
        }
        self.snapshots = snapshots
    }

    /// Reads a log that is kept in memory. Throws `logDamaged` if no replica can have written it.
    ///
    /// - Parameter marked: the last entry that is known to have been synced.
    package init(of records: [LogRecord], marked: LogPosition) throws(ConsensusError) {
        var request = OctetWriter()
        request.put(marked.index)
        request.put(marked.term)
        request.put(UInt32(records.count))
        for record in records { request.put(record) }
        let (code, octets) = copyingOutput { out, count in
            pipam_wal_check(request.octets, Int64(request.octets.count), out, count)
        }
        try DiskLog.check(code, octets, "read", "records")
        self = try decoded(octets, LogFindings.init)
    }

    /// Whether a snapshot is valid: it is recorded in the log, and its entries were committed.
    package func counts(_ snapshot: LogPosition) -> Bool {
        snapshot.index <= state.commit && snapshots.contains(snapshot)
    }

    /// Whether the log has every entry after this snapshot; `nil` stands for the beginning. That is
    /// false if a leader's later snapshot replaced entries in between.
    package func goesOn(behind snapshot: LogPosition?) -> Bool {
        guard let snapshot else {
            // Without a snapshot, the log must never have been shortened.
            return base == 0 && snapshots.contains(LogPosition(index: 0, term: 0))
        }
        return base <= snapshot.index
    }
}

extension LogContents {
    /// The contents of a log after a snapshot.
    ///
    /// - Parameter state: the last one; its term is 0 if there is none.
    /// - Parameter entries: all after the snapshot, perhaps with some that a leader's snapshot
    ///   replaced.
    package init(
        snapshot: SnapshotDescriptor?, state: HardState, _ entries: [LogEntry],
        _ found: LogFindings
    ) {
        self.init(snapshot: snapshot)
        // The first write of a log puts a state after the entries. If the state is missing, that
        // write was cut off: nothing was confirmed to anybody, and the replica starts anew.
        guard state.term > 0 else { return }
        hardState = state
        self.entries = Array(entries.prefix { $0.index <= found.last.index })
    }
}

extension OctetWriter {
    fileprivate mutating func put(_ record: LogRecord) {
        switch record {
        case .entry(let entry):
            put(UInt8(0))
            put(entry.octets)
        case .state(let state):
            put(UInt8(1))
            put(state)
        case .snapshot(let position):
            put(UInt8(2))
            put(position.index)
            put(position.term)
        }
    }
}
