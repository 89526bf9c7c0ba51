import Glibc

/// Why an operation on the files of this host was not done: the system refused it, or their content
/// forbids it.
package enum OperationError: Error, Equatable, Sendable {
    /// The system refused the operation.
    case failed(operation: String, path: String, reason: String)
    /// The directory cannot be written at the moment: no quorum, or mounted read-only.
    case unwritable(path: String, reason: String)
    /// Another host or process held the lock for longer than we wait.
    case locked(path: String, holder: String, waitedSeconds: Int)
    /// The content of a file cannot be right.
    case damaged(path: String, reason: String, remedy: String)
    /// The present state of the files forbids the operation.
    case refused(reason: String, remedy: String)

    /// An error with the reason that `errno` has for the operation that just failed.
    package init(_ operation: String, _ path: String) {
        let code = errno
        let reason = strerror(code).map { String(cString: $0) } ?? "error \(code)"
        // A file system in user space, such as Proxmox's, gives the last two while it restarts.
        let transient = [EROFS, EACCES, EPERM, ENOTCONN, ECONNABORTED]
        self =
            transient.contains(code)
            ? .unwritable(path: path, reason: "cannot \(operation) it: \(reason)")
            : .failed(operation: operation, path: path, reason: reason)
    }

    /// Whether the same operation may succeed later without anybody's help.
    package var isTransient: Bool {
        switch self {
        case .unwritable, .locked: true
        case .failed, .damaged, .refused: false
        }
    }
}

extension OperationError: CustomStringConvertible {
    /// One line with the remedy.
    package var description: String {
        switch self {
        case .failed(let operation, let path, let reason):
            "cannot \(operation) \(path): \(reason); check its owner, its mode and the "
                + "free space on its disk"
        case .unwritable(let path, let reason):
            "\(path) cannot be used now: \(reason); on Proxmox, run this as root while "
                + "pvecm status shows a quorum; elsewhere, check its owner and that its disk "
                + "is writable"
        case .locked(let path, let holder, let seconds):
            "the lock \(path) is held by \(holder), and was not released within "
                + "\(seconds) s; try again: if its holder died, the lock expires after two "
                + "minutes"
        case .damaged(let path, let reason, let remedy):
            "\(path): \(reason); \(remedy)"
        case .refused(let reason, let remedy):
            "\(reason); \(remedy)"
        }
    }
}

extension OperationError {
    /// The disk is full.
    package var isAboutRoom: Bool { isAbout([ENOSPC, EDQUOT]) }

    /// The disk fails, went away or was made read-only.
    package var isAboutDisk: Bool {
        isAbout([EIO, EROFS, ENODEV, ENXIO, ESTALE, EUCLEAN, EREMOTEIO, ETIMEDOUT, ESHUTDOWN])
    }

    /// The system's reason, without the remedy; `nil` if no system call failed.
    package var systemReason: String? {
        switch self {
        case .failed(_, _, let reason), .unwritable(_, let reason): reason
        case .locked, .damaged, .refused: nil
        }
    }

    /// Whether the failure was caused by one of these errno values, judging by its text.
    private func isAbout(_ codes: [Int32]) -> Bool {
        guard let systemReason else { return false }
        return codes.contains { code in
            strerror(code).map { systemReason.hasSuffix(String(cString: $0)) } ?? false
        }
    }
}
