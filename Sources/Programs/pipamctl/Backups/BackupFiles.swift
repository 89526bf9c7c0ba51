import Control
import Glibc
import TerminalText

/// Reads and writes files with backups, and reads keys for them.
enum BackupFiles {
    /// What a file's name ends with while it is being written.
    static let unfinished = ".tmp"

    /// Writes a file that only its owner can read, and replaces one of the same name. After a
    /// crash, there is the old one or the new one.
    static func write(_ octets: [UInt8], to path: String) throws(ControlError) {
        var status = stat()
        guard stat(path, &status) != 0 || status.st_mode & S_IFMT == S_IFREG else {
            throw .invalid(
                "\(path) is not a file",
                remedy: "name a file or a directory, or - for standard output")
        }
        let temporary = path + unfinished
        unlink(temporary)
        let file = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw failure("writing", temporary) }
        defer { close(file) }
        guard OpenFile.write(octets, to: file), fsync(file) == 0, rename(temporary, path) == 0
        else {
            let error = failure("writing", path)
            // An incomplete file is useless, and takes space that the next one needs.
            unlink(temporary)
            throw error
        }
    }

    /// The whole content of a file, or of standard input for "-".
    static func read(_ path: String) throws(ControlError) -> [UInt8] {
        let file = path == "-" ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw failure("reading", path) }
        defer { close(file) }
        let limit = RestoreRequest.maximumOctets
        guard let octets = OpenFile.read(file, limit: limit) else { throw failure("reading", path) }
        if octets.count <= limit { return octets }
        throw .tooLarge("\(path) is larger than any backup", remedy: "name the right file")
    }

    /// The text between the first and the last line of a key in PEM, without line ends.
    static func body(ofPEM path: String, _ label: String) throws(ControlError) -> String {
        let text = String(decoding: try read(path), as: UTF8.self)
        let lines = text.split(whereSeparator: \.isNewline)
        let start = lines.firstIndex { $0 == "-----BEGIN \(label)-----" }
        let end = lines.firstIndex { $0 == "-----END \(label)-----" }
        guard let start, let end, start < end else {
            throw .invalid(
                "\(path) holds no \(label.lowercased()) in PEM",
                remedy: "pipamctl backup --help shows how to make one")
        }
        return lines[(start + 1)..<end].joined()
    }

    /// The error for the system call that has just failed.
    static func failure(_ step: String, _ path: String) -> ControlError {
        let code = errno
        let remedy =
            [ENOSPC, EDQUOT].contains(code)
            ? "free some disk space (see df -h); earlier backups are still there"
            : "check the path and its permissions"
        return .invalid("\(step) \(path): \(String(cString: strerror(code)))", remedy: remedy)
    }
}
