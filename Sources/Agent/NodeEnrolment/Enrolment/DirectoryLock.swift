import CSystemCalls
import Glibc
package import GuardedFiles

/// The lock on a cluster's directory: a directory that only one process can create. It works on
/// Proxmox's file system across hosts, as Proxmox's own locks do, and in any other directory.
///
/// On Proxmox's file system, a lock expires 120 s after it was made. The file system removes it
/// when another host asks for that by setting its time to 0 (pmxcfs, `memdb.c`; the same steps as
/// `PVE::Cluster::cfs_lock`). Elsewhere, processes that wait remove an expired lock themselves.
package struct DirectoryLock: Sendable {
    /// The time limits of a lock.
    package struct Timing: Sendable {
        package var acquireTimeout = Duration.seconds(60)
        package var retryInterval = Duration.milliseconds(200)
        /// The age at which a lock's holder counts as dead; Proxmox's file system has its own.
        package var staleSeconds = 120
        /// How long a holder may continue to write: well below `staleSeconds`.
        package var maximumHoldTime = Duration.seconds(60)

        package init() {}
    }

    private static let holderName = "lock-holder"
    private static let maximumHolderOctets = 512

    private let clusterDirectory: ClusterDirectory
    private let timing: Timing
    private let step: ClusterDirectory.Step

    /// Prepares the lock without acquiring it. `step` is called before every change.
    package init(
        on clusterDirectory: ClusterDirectory, timing: Timing = Timing(),
        step: @escaping ClusterDirectory.Step = { _ throws(OperationError) in }
    ) {
        self.clusterDirectory = clusterDirectory
        self.timing = timing
        self.step = step
    }

    /// Runs `body` while holding the lock, and releases it afterwards, also after an error. `body`
    /// gets a directory that refuses changes once the lock may have expired.
    ///
    /// - Parameter holder: the text that others are shown while they wait.
    package func withLock<Result: Sendable>(
        holder: String,
        _ body: (GuardedDirectory) async throws(OperationError) -> Result
    ) async throws(OperationError) -> Result {
        try clusterDirectory.checkQuorum()
        // Outside Proxmox, the lock is inside the directory, which has to exist first.
        _ = try clusterDirectory.make(step: step)
        if let root = clusterDirectory.proxmoxRoot {
            _ = try GuardedDirectory.make(
                path: "\(root)/priv/lock", manner: clusterDirectory.manner(step: step))
        }
        let held = try await acquire()
        let deadline = ContinuousClock.now + timing.maximumHoldTime
        let step = step
        let path = clusterDirectory.path
        let directory = try clusterDirectory.make { (what) throws(OperationError) in
            try step(what)
            guard ContinuousClock.now < deadline else {
                throw .unwritable(path: path, reason: "the lock was held for too long")
            }
        }
        do {
            try directory.replace(Self.holderName, with: Array("\(holder)\n".utf8))
            let result = try await body(directory)
            try release(held, directory)
            return result
        } catch {
            // The first error counts. If the lock stays behind, it expires.
            try? release(held, directory)
            throw error
        }
    }

    // MARK: Taking the lock

    private func acquire() async throws(OperationError) -> UInt64 {
        let path = clusterDirectory.lockPath
        let start = ContinuousClock.now
        while true {
            try step("taking \(path)")
            if mkdir(path, 0o700) == 0 { return try lockInode() }
            guard errno == EEXIST else { throw OperationError("create", path) }
            guard ContinuousClock.now < start + timing.acquireTimeout else {
                throw .locked(
                    path: path, holder: try holder(),
                    waitedSeconds: Int(timing.acquireTimeout.components.seconds))
            }
            try removeIfStale()
            do {
                try await Task.sleep(for: timing.retryInterval)
            } catch {
                throw .refused(reason: "interrupted", remedy: "run it again")
            }
        }
    }

    private func holder() throws(OperationError) -> String {
        let directory = try clusterDirectory.open()
        let content = try directory?.read(
            Self.holderName, maximumOctets: Self.maximumHolderOctets)
        let text = content.map { String(decoding: $0.octets, as: UTF8.self) } ?? ""
        let line = text.split(separator: "\n").first.map(String.init) ?? ""
        return line.isEmpty ? "somebody unknown" : line
    }

    /// The inode of the lock, which distinguishes it from the next one.
    private func lockInode() throws(OperationError) -> UInt64 {
        var status = pipam_file_status()
        guard pipam_status_of_name(clusterDirectory.lockPath, &status) == 0 else {
            throw OperationError("read", clusterDirectory.lockPath)
        }
        return status.inode
    }

    // MARK: Releasing the lock

    private func removeIfStale() throws(OperationError) {
        if clusterDirectory.proxmoxRoot != nil {
            // The file system compares its own clocks, and removes the lock if it has expired.
            let asked = [timeval(), timeval()]
            utimes(clusterDirectory.lockPath, asked)
            return
        }
        var now = timespec()
        clock_gettime(CLOCK_REALTIME, &now)
        let oldest = now.tv_sec - timing.staleSeconds
        try remove { $0.changed_seconds < oldest }
    }

    private func release(
        _ held: UInt64, _ directory: GuardedDirectory
    ) throws(OperationError) {
        try directory.remove(Self.holderName)
        if clusterDirectory.proxmoxRoot != nil {
            try step("giving back \(clusterDirectory.lockPath)")
            guard rmdir(clusterDirectory.lockPath) == 0 || errno == ENOENT else {
                throw OperationError("remove", clusterDirectory.lockPath)
            }
            return
        }
        try step("giving back \(clusterDirectory.lockPath)")
        try remove { $0.inode == held }
    }

    /// Removes the lock of a directory outside Proxmox if `isMeant` selects it. A lock of the
    /// kernel is held meanwhile: if two processes find an expired lock, the second must not remove
    /// one that a third has made since.
    private func remove(where isMeant: (pipam_file_status) -> Bool) throws(OperationError) {
        let guarded = open(clusterDirectory.path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard guarded >= 0 else { throw OperationError("open", clusterDirectory.path) }
        defer { close(guarded) }
        while flock(guarded, LOCK_EX) != 0 {
            guard errno == EINTR else { throw OperationError("lock", clusterDirectory.path) }
        }
        var status = pipam_file_status()
        guard pipam_status_of_name(clusterDirectory.lockPath, &status) == 0, isMeant(status) else {
            return
        }
        guard rmdir(clusterDirectory.lockPath) == 0 || errno == ENOENT else {
            throw OperationError("remove", clusterDirectory.lockPath)
        }
    }
}
