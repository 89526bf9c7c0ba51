import CSystemCalls
import Glibc

/// A small file, read whole, with the permission bits it had when it was opened.
package struct FileContent {
    /// Why a file was not read, as a sentence for people.
    package struct Failure: Error {
        /// The reason in the system's words, or in ours.
        package let reason: String
        /// There is certainly no file of that name.
        package var isMissing = false
        /// The file exists, or may exist, and this user is not allowed to read it.
        package var isForbidden = false
    }

    /// Whether a file exists, as far as the system can tell.
    package enum Presence: Equatable {
        case there
        case missing
        /// Unknown: a directory above it is closed to this user, or its file system does not
        /// answer.
        case hidden(reason: String)
    }

    /// The whole content of the file.
    package let octets: [UInt8]
    /// The lower twelve bits of the file's mode.
    package let mode: UInt32

    /// The content of a file that a person saved; see `TextFile.utf8`.
    package var utf8: [UInt8] { TextFile.utf8(octets) }

    /// Reads a regular file of at most `maximumOctets`.
    package init(path: String, maximumOctets: Int) throws(Failure) {
        // Without O_NONBLOCK the opening of a FIFO would wait for a writer.
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw Self.failure(errno) }
        defer { close(descriptor) }
        var status = pipam_file_status()
        guard pipam_status_of_descriptor(descriptor, &status) == 0 else {
            throw Self.failure(errno)
        }
        guard status.kind == pipam_file_regular else { throw Failure(reason: "not a regular file") }
        mode = status.mode
        octets = try Self.read(descriptor, maximumOctets: maximumOctets)
    }

    /// The text of a file; empty if it cannot be read, or is too long.
    package static func text(at path: String, maximumOctets: Int) -> String {
        let file = try? Self(path: path, maximumOctets: maximumOctets)
        return String(decoding: file?.octets ?? [], as: UTF8.self)
    }

    /// Whether a file of that name exists, readable or not.
    package static func presence(of path: String) -> Presence {
        guard access(path, F_OK) != 0 else { return .there }
        let failure = failure(errno)
        return failure.isMissing ? .missing : .hidden(reason: failure.reason)
    }

    /// Whether a file of that name exists or may exist: `false` only if the system says that there
    /// is none. While Proxmox's file system restarts, for example, it cannot tell.
    package static func exists(_ path: String) -> Bool { presence(of: path) != .missing }

    /// Reads to the end of the file. Throws as soon as more than `maximumOctets` were read.
    private static func read(_ descriptor: Int32, maximumOctets: Int) throws(Failure) -> [UInt8] {
        var octets: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: min(maximumOctets + 1, 65_536))
        while true {
            let count = buffer.withUnsafeMutableBytes { bytes in
                Glibc.read(descriptor, bytes.baseAddress, bytes.count)
            }
            if count < 0 && errno == EINTR { continue }
            guard count >= 0 else { throw failure(errno) }
            if count == 0 { return octets }
            octets += buffer[..<count]
            guard octets.count <= maximumOctets else {
                throw Failure(reason: "longer than \(maximumOctets) bytes")
            }
        }
    }

    private static func failure(_ code: Int32) -> Failure {
        Failure(
            reason: strerror(code).map { String(cString: $0) } ?? "error \(code)",
            isMissing: code == ENOENT || code == ENOTDIR, isForbidden: code == EACCES)
    }
}
