import CSystemCalls
import Glibc
import GuardedFiles

/// An open file, closed at the end of its life. Each error names the file and the kernel's reason.
struct File: ~Copyable {
    let path: String
    private let descriptor: Int32

    init(_ path: String, flags: Int32, mode: mode_t = 0o600) throws(ConsensusError) {
        let descriptor = open(path, flags | O_CLOEXEC, mode)
        guard descriptor >= 0 else { throw File.failure("open", path) }
        self.path = path
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    /// Writes all octets at the current position.
    borrowing func write(_ octets: [UInt8]) throws(ConsensusError) {
        var done = 0
        while done < octets.count {
            let count = octets.withUnsafeBytes {
                Glibc.write(descriptor, $0.baseAddress?.advanced(by: done), octets.count - done)
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw File.failure("write", path) }
            done += count
        }
    }

    /// Writes the octets at the beginning of the file.
    borrowing func overwrite(_ octets: [UInt8]) throws(ConsensusError) {
        guard pwrite(descriptor, octets, octets.count, 0) == octets.count else {
            throw File.failure("write", path)
        }
    }

    /// The next octets; empty at the end.
    borrowing func read(upTo count: Int) throws(ConsensusError) -> [UInt8] {
        var octets = [UInt8](repeating: 0, count: count)
        while true {
            let got = Glibc.read(descriptor, &octets, count)
            if got < 0, errno == EINTR { continue }
            guard got >= 0 else { throw File.failure("read", path) }
            octets.removeLast(count - got)
            return octets
        }
    }

    /// Returns when what was written is on the disk.
    borrowing func sync() throws(ConsensusError) {
        guard fsync(descriptor) == 0 else { throw File.failure("sync", path) }
    }

    borrowing func size() throws(ConsensusError) -> UInt64 {
        var status = pipam_file_status()
        guard pipam_status_of_descriptor(descriptor, &status) == 0 else {
            throw File.failure("look at", path)
        }
        return status.octets
    }

    /// Locks the file until it is closed. `false` if another process has the lock.
    borrowing func lock() throws(ConsensusError) -> Bool {
        if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { return true }
        guard errno == EWOULDBLOCK else { throw File.failure("lock", path) }
        return false
    }

    /// The error for the current `errno`, which tells a full or failing disk from other failures.
    static func failure(_ operation: String, _ path: String) -> ConsensusError {
        let code = errno
        let reason = String(cString: strerror(code))
        switch code {
        case ENOSPC, EDQUOT:
            return .diskFull(operation: operation, path: path, reason: reason)
        case EIO, EROFS, ENODEV, ENXIO, ESTALE, EUCLEAN, EREMOTEIO, ETIMEDOUT, ESHUTDOWN:
            return .diskFailing(operation: operation, path: path, reason: reason)
        default:
            return .storageFailed(operation: operation, path: path, reason: reason)
        }
    }
}

/// Operations on files by path.
enum Files {
    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// The free octets on the file system of this path; 0 if they cannot be read.
    static func roomOctets(at path: String) -> UInt64 {
        var room = statvfs()
        guard statvfs(path, &room) == 0 else { return 0 }
        return UInt64(room.f_bavail) * UInt64(room.f_frsize)
    }

    static func makeDirectory(_ path: String) throws(ConsensusError) {
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else {
            throw File.failure("make", path)
        }
    }

    /// Returns when the directory's entries are on the disk.
    static func syncDirectory(_ path: String) throws(ConsensusError) {
        try File(path, flags: O_RDONLY | O_DIRECTORY).sync()
    }

    static func move(_ path: String, to target: String) throws(ConsensusError) {
        guard rename(path, target) == 0 else { throw File.failure("move", path) }
    }

    static func remove(_ path: String) throws(ConsensusError) {
        guard unlink(path) == 0 || errno == ENOENT else { throw File.failure("remove", path) }
    }

    /// The names in a directory, sorted, without `.` and `..`.
    static func names(in path: String) throws(ConsensusError) -> [String] {
        guard let names = FolderListing.names(in: path) else { throw File.failure("list", path) }
        return names
    }
}
