import CEtcdRaft

/// etcd's write-ahead log, open for appending.
struct DiskLog: ~Copyable {
    /// Identifies the open log in calls to the Go bridge.
    private let handle: UInt64
    private let directory: String
    /// The last state in the log, and the entries after the snapshot that the log was opened with.
    let state: HardState
    let entries: [LogEntry]

    /// Sets the size at which a log starts a new segment file, for the whole process.
    static func setSegmentOctets(_ octets: Int) { pipam_wal_set_segment_octets(Int64(octets)) }

    static func create(
        _ directory: String, replica: ReplicaID, metadata: [UInt8]
    ) throws(ConsensusError) {
        var request = OctetWriter()
        request.put(directory)
        request.put(replica.number)
        request.put(metadata)
        let (code, text) = copyingOutput { out, count in
            pipam_wal_create(request.octets, Int64(request.octets.count), out, count)
        }
        try check(code, text, "create", directory)
    }

    /// Reads the whole log and changes nothing.
    ///
    /// - Parameter marked: the last entry that is known to have been synced.
    static func inspect(
        _ directory: String, marked: LogPosition
    ) throws(ConsensusError) -> LogFindings {
        var request = OctetWriter()
        request.put(directory)
        request.put(marked.index)
        request.put(marked.term)
        let (code, octets) = copyingOutput { out, count in
            pipam_wal_inspect(request.octets, Int64(request.octets.count), out, count)
        }
        try check(code, octets, "read", directory)
        return try decoded(octets, LogFindings.init)
    }

    /// Writes the last segment again, since what a failed write left of it may be in memory only.
    /// The log must not be open.
    static func renew(_ directory: String) throws(ConsensusError) {
        var request = OctetWriter()
        request.put(directory)
        let (code, text) = copyingOutput { out, count in
            pipam_wal_renew(request.octets, Int64(request.octets.count), out, count)
        }
        try check(code, text, "write", directory)
    }

    /// Opens the log. `found` is the result of `inspect`; an incomplete record at the end is cut
    /// off. With `isOnlyRead` the files stay as they are, and nothing can be written.
    init(
        _ directory: String, replica: ReplicaID, after snapshot: LogPosition, found: LogFindings,
        isOnlyRead: Bool
    ) throws(ConsensusError) {
        var request = OctetWriter()
        request.put(directory)
        request.put(replica.number)
        request.put(snapshot.index)
        request.put(snapshot.term)
        request.put(isOnlyRead)
        request.put(found.isTorn ? found.segment : "")
        request.put(found.end)
        var opened: UInt64 = 0
        let (code, octets) = copyingOutput { out, count in
            pipam_wal_open(request.octets, Int64(request.octets.count), &opened, out, count)
        }
        try Self.check(code, octets, "open", directory)
        let read = try decoded(octets) {
            (reader: inout OctetReader) throws(OctetReader.Ended) in
            (try reader.hardState(), try reader.entries())
        }
        handle = opened
        self.directory = directory
        (state, entries) = read
    }

    deinit { pipam_wal_close(handle) }

    func save(
        _ entries: [LogEntry], state: HardState?, mustSync: Bool
    ) throws(ConsensusError) {
        var batch = OctetWriter()
        batch.put(mustSync)
        batch.put(state != nil)
        if let state { batch.put(state) }
        batch.put(entries)
        let (code, text) = copyingOutput { out, count in
            pipam_wal_save(handle, batch.octets, Int64(batch.octets.count), out, count)
        }
        try Self.check(code, text, "write", directory)
    }

    func save(_ snapshot: SnapshotDescriptor) throws(ConsensusError) {
        var request = OctetWriter()
        request.put(snapshot)
        let (code, text) = copyingOutput { out, count in
            pipam_wal_save_snapshot(
                handle, request.octets, Int64(request.octets.count), out, count)
        }
        try Self.check(code, text, "write", directory)
    }

    /// Removes the segments that hold only entries up to the index.
    func release(through index: UInt64) throws(ConsensusError) {
        let (code, text) = copyingOutput { pipam_wal_release(handle, index, $0, $1) }
        try Self.check(code, text, "clean up", directory)
    }

    /// Throws the `ConsensusError` for a result code of the Go bridge, unless the call succeeded.
    /// `text` is the bridge's error message.
    static func check(
        _ code: Int32, _ text: [UInt8], _ operation: String, _ directory: String
    ) throws(ConsensusError) {
        guard code != PIPAM_RAFT_DONE.code else { return }
        let reason = String(decoding: text, as: UTF8.self)
        switch code {
        case PIPAM_WAL_LOCKED.code: throw .logLocked(path: directory)
        case PIPAM_WAL_FULL.code:
            throw .diskFull(operation: operation, path: directory, reason: reason)
        case PIPAM_WAL_FAILING.code:
            throw .diskFailing(operation: operation, path: directory, reason: reason)
        case PIPAM_WAL_DAMAGED.code:
            throw .logDamaged(reason: reason)
        default:
            throw .storageFailed(operation: operation, path: directory, reason: reason)
        }
    }
}
