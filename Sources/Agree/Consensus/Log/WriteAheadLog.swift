import Glibc

/// The owner of a log, written into it so that no other replica uses the log.
package struct LogIdentity: Hashable, Sendable {
    /// The cluster's identifier.
    package let cluster: String
    /// The Raft ID of the replica that owns the log.
    package let replica: ReplicaID

    package init(cluster: String, replica: ReplicaID) {
        self.cluster = cluster
        self.replica = replica
    }

    private static let version: UInt8 = 1

    var encoded: [UInt8] {
        var writer = OctetWriter()
        writer.put(Self.version)
        writer.put(cluster)
        writer.put(replica.number)
        return writer.octets
    }

    init?(_ octets: [UInt8]) {
        var reader = OctetReader(octets)
        guard let version = try? reader.u8(), version == Self.version,
            let cluster = try? reader.blob(), let replica = try? reader.id()
        else { return nil }
        self.cluster = String(decoding: cluster, as: UTF8.self)
        self.replica = replica
    }
}

/// A replica's log on the disk: etcd's write-ahead log, with the snapshots beside it.
///
///     <directory>/wal/         segments
///     <directory>/snapshots/   states and what the engine knows of them
///     <directory>/synced       how far the log was on the disk
///     <directory>/lock         held while it is open
///
/// An incomplete record at the very end is cut off: it was never confirmed to anybody. Any other
/// damage is refused, since a replica that forgot what it confirmed could undo what the cluster
/// decided.
package final class WriteAheadLog: ReplicaLog {
    /// The size, in bytes, at which a new segment file begins.
    package static let segmentOctets = 8 << 20

    package let directory: String
    /// The snapshot files that belong to this log.
    package let snapshots: SnapshotStore
    private let identity: LogIdentity
    private let isOnlyRead: Bool
    private let lock: File
    /// The file `synced`, which stores the `SyncMark`.
    private let markFile: File
    private var mark = SyncMark()
    /// The commit index in the last state written.
    private var committed: UInt64 = 0
    /// A leader's snapshot that is recorded, but not valid before its state is written.
    private var installing: LogPosition?
    private var disk: DiskBox?

    /// Holds the noncopyable `DiskLog` by reference.
    private final class DiskBox {
        let log: DiskLog
        init(_ log: consuming DiskLog) { self.log = log }
    }

    /// Whether the directory has a log. A replica that had one must not continue without it.
    package static func exists(in directory: String) -> Bool {
        Files.exists(directory + "/wal")
    }

    /// Makes an empty log for a new replica. The directory has to exist.
    package static func create(
        in directory: String, identity: LogIdentity
    ) throws(ConsensusError) {
        guard !exists(in: directory) else {
            throw .storageFailed(
                operation: "create", path: directory + "/wal", reason: "there is one already")
        }
        DiskLog.setSegmentOctets(segmentOctets)
        try Files.makeDirectory(directory + "/snapshots")
        try Files.remove(directory + "/synced")
        try DiskLog.create(
            directory + "/wal", replica: identity.replica, metadata: identity.encoded)
        try Files.syncDirectory(directory)
    }

    /// Opens a log that exists; only one process can. Call `load` next.
    ///
    /// - Parameter isOnlyRead: no file is changed, and `append` fails.
    package init(
        in directory: String, identity: LogIdentity, isOnlyRead: Bool = false
    ) throws(ConsensusError) {
        self.directory = directory
        self.identity = identity
        self.isOnlyRead = isOnlyRead
        let flags = isOnlyRead ? O_RDONLY : O_RDWR | O_CREAT
        lock = try File(directory + "/lock", flags: flags)
        guard try lock.lock() else { throw .logLocked(path: directory) }
        markFile = try File(directory + "/synced", flags: flags)
        snapshots = try SnapshotStore(
            directory: directory + "/snapshots", isOnlyRead: isOnlyRead)
        DiskLog.setSegmentOctets(Self.segmentOctets)
    }

    /// Makes sure that what is in a log is on the disk, after a failed write. The log must not be
    /// open.
    static func renew(in directory: String) throws(ConsensusError) {
        try DiskLog.renew(directory + "/wal")
    }

    /// Reads and checks the whole log.
    package func load() throws(ConsensusError) -> LogContents {
        let path = directory + "/wal"
        if let mark = SyncMark(try markFile.read(upTo: 64)) { self.mark = mark }
        let found = try DiskLog.inspect(path, marked: mark.last)
        guard found.metadata == identity.encoded else {
            let other = LogIdentity(found.metadata)
            throw .logForeign(
                path: path,
                reason: other.map { "replica \($0.replica) of cluster \($0.cluster)" }
                    ?? "its identity cannot be read")
        }
        if let missing = mark.missing(in: found) {
            throw .logDamaged(reason: "\(found.segment) at byte \(found.end): \(missing)")
        }
        let snapshot = try newestSnapshot(found)
        let log = try DiskLog(
            path, replica: identity.replica,
            after: snapshot?.position ?? LogPosition(index: 0, term: 0), found: found,
            isOnlyRead: isOnlyRead)
        let contents = LogContents(snapshot: snapshot, state: log.state, log.entries, found)
        guard !isOnlyRead else { return contents }
        let disk = DiskBox(log)
        self.disk = disk
        committed = found.state.commit
        // A process that was killed may have written records without syncing them. This replica now
        // relies on them, so they are synced first.
        try disk.log.save([], state: nil, mustSync: true)
        try snapshots.remove { !found.counts($0.position) }
        try advanceMark(to: found.last, state: found.state)
        return contents
    }

    /// The newest snapshot whose record is in the log, whose entries were committed and whose file
    /// is complete. A snapshot beyond the commit index was recorded right before a crash and never
    /// installed (see etcd's `ValidSnapshotEntries`).
    private func newestSnapshot(
        _ found: LogFindings
    ) throws(ConsensusError) -> SnapshotDescriptor? {
        var reason = "there is none"
        for descriptor in try snapshots.descriptors().reversed()
        where found.counts(descriptor.position) && found.goesOn(behind: descriptor.position) {
            do throws(ConsensusError) {
                try snapshots.verify(descriptor)
                return descriptor
            } catch {
                reason = "\(error)"
            }
        }
        guard found.goesOn(behind: nil) else {
            throw .logDamaged(reason: "\(snapshots.directory): no usable snapshot: \(reason)")
        }
        return nil
    }

    /// Writes entries, then the hard state, and syncs if `mustSync`. See `ReplicaLog.append`.
    package func append(
        _ entries: [LogEntry], state: HardState?, mustSync: Bool
    ) throws(ConsensusError) {
        let disk = try openDisk()
        if let installing, let state, !entries.isEmpty, installing.index <= state.commit {
            // A snapshot becomes valid with its state. If a crash left entries after it but no
            // state, they would follow nothing.
            let first = HardState(term: state.term, vote: state.vote, commit: installing.index)
            try disk.log.save([], state: first, mustSync: true)
        }
        try disk.log.save(entries, state: state, mustSync: mustSync)
        if let state { committed = state.commit }
        guard mustSync else { return }
        let installed = installing.flatMap { $0.index <= committed ? $0 : nil }
        let last = entries.last.map { LogPosition(index: $0.index, term: $0.term) }
        try advanceMark(to: last ?? installed ?? mark.last, state: state)
        if installed != nil {
            installing = nil
            try forgetOlder(disk)
        }
    }

    /// Records a snapshot in the log, and keeps one older snapshot with the entries since then.
    /// Nothing is removed before the new one is valid, so a crash in between leaves a usable log.
    package func recordSnapshot(_ descriptor: SnapshotDescriptor) throws(ConsensusError) {
        let disk = try openDisk()
        try snapshots.writeDescriptor(descriptor)
        try disk.log.save(descriptor)
        guard descriptor.index <= committed else {
            installing = descriptor.position
            return
        }
        try forgetOlder(disk)
    }

    /// Returns the on-disk log that is already open for writing. Throws if the log is read-only or
    /// has not been loaded.
    private func openDisk() throws(ConsensusError) -> DiskBox {
        if let disk { return disk }
        throw isOnlyRead
            ? .diskFull(operation: "write", path: directory, reason: "the log is only read")
            : .engineFailed(reason: "the log was not loaded")
    }

    /// Removes old snapshots, and the log segments that the oldest remaining snapshot covers.
    private func forgetOlder(_ disk: DiskBox) throws(ConsensusError) {
        if let oldest = try snapshots.prune().first {
            try disk.log.release(through: oldest.index)
        }
    }

    /// Records in the `SyncMark` file how far the log has been synced.
    private func advanceMark(
        to last: LogPosition, state: HardState?
    ) throws(ConsensusError) {
        mark.last = last
        if let state {
            mark.term = state.term
            mark.vote = state.vote
        }
        try markFile.overwrite(mark.encoded())
    }
}
