import Glibc

/// Allows only one process to use a data directory: two agents with the same state would undo each
/// other's changes.
final class DataDirectoryLock: Sendable {
    private let descriptor: Int32

    /// Acquires the lock. Throws if another process has it, or if a system call fails.
    init(directory: String) throws(DataDirectoryError) {
        if mkdir(directory, 0o700) != 0, errno != EEXIST {
            throw .init("create the directory", directory)
        }
        let path = "\(directory)/lock"
        var opened = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        // On a disk that became read-only the file exists, and DNS can still be answered.
        if opened < 0, errno == EROFS {
            opened = open(path, O_RDONLY | O_CLOEXEC)
            if opened < 0, errno == ENOENT { errno = EROFS }
        }
        guard opened >= 0 else { throw .init("open", path) }
        guard flock(opened, LOCK_EX | LOCK_NB) == 0 else {
            let error = errno
            close(opened)
            guard error != EWOULDBLOCK else { throw .inUse(directory: directory) }
            errno = error
            throw .init("lock", path)
        }
        descriptor = opened
    }

    deinit { close(descriptor) }
}

/// Why a data directory cannot be used.
package enum DataDirectoryError: Error, Equatable, CustomStringConvertible {
    /// Another agent holds the directory's lock.
    case inUse(directory: String)
    /// A system call failed.
    case failed(operation: String, path: String, reason: String)

    /// Reads the reason from `errno`, so call it right after the failure.
    fileprivate init(_ operation: String, _ path: String) {
        self = .failed(operation: operation, path: path, reason: String(cString: strerror(errno)))
    }

    package var description: String {
        switch self {
        case .inUse(let directory):
            "another pipam runs on \(directory); stop it, or set another data_dir"
        case .failed(let operation, let path, let reason):
            "cannot \(operation) \(path): \(reason); check data_dir, its owner and the free space"
        }
    }
}
