package import Control
package import Glibc
import GuardedFiles
import TerminalText

/// A small file that is replaced as a whole.
package struct SettingsFile {
    /// The path of the file; a symbolic link is followed.
    package let path: String
    /// Its content when it was read; `nil` if it did not exist.
    let before: [UInt8]?

    private static let maximumOctets = 1 << 20

    /// `before` as text; see `TextFile.utf8`.
    var utf8: [UInt8] { TextFile.utf8(before ?? []) }

    package init(path: String) throws(ControlError) {
        self.path = path
        before = try Self.read(path)
    }

    /// `nil` if there is no such file.
    static func read(_ path: String) throws(ControlError) -> [UInt8]? {
        let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard file >= 0 else {
            if errno == ENOENT { return nil }
            throw failure("reading", path)
        }
        defer { close(file) }
        guard let octets = OpenFile.read(file, limit: maximumOctets) else {
            throw failure("reading", path)
        }
        if octets.count <= maximumOctets { return octets }
        throw .conflict(
            "\(path) is longer than \(maximumOctets) bytes",
            remedy: "check that it is the right file")
    }

    /// Replaces the file. After a crash, it has either the old or the new content. Mode and owner
    /// stay. Throws if somebody changed the file since it was read.
    ///
    /// - Parameter isForAgent: gives the file `mode` in any case, and the group in which only the
    ///   agent is, or without the package the group of its folder.
    package func replace(
        with octets: [UInt8], mode: mode_t = 0o644, isForAgent: Bool = false
    ) throws(ControlError) {
        guard try Self.read(path) == before else {
            throw .conflict(
                "somebody changed \(path) meanwhile", remedy: "run the command again")
        }
        let target = realpath(path, nil).map { resolved in
            defer { free(resolved) }
            return String(cString: resolved)
        }
        let folder = path.split(separator: "/").dropLast().map { "/\($0)" }.joined()
        var status = stat()
        var group: gid_t?
        if isForAgent, stat(folder, &status) == 0 {
            group = getgrnam("pipam-agent")?.pointee.gr_gid ?? status.st_gid
        }
        try Self.write(octets, to: target ?? path, mode: mode, group: group)
    }

    /// Gives the file the content that it had when it was read, or removes it if it is new.
    func restore() throws(ControlError) {
        guard let before else {
            unlink(path)
            return
        }
        try SettingsFile(path: path).replace(with: before)
    }

    /// Creates the file's directory if that is missing.
    package func makeFolder() throws(ControlError) {
        let folder = path.split(separator: "/").dropLast().joined(separator: "/")
        try Self.makeFolder("/\(folder)", mode: 0o755)
    }

    /// Creates a directory if it is missing, but not its parents, so that no tree is built under an
    /// empty mount point.
    static func makeFolder(_ path: String, mode: mode_t) throws(ControlError) {
        guard mkdir(path, mode) == 0 || errno == EEXIST else { throw failure("making", path) }
    }

    private static func write(
        _ octets: [UInt8], to path: String, mode: mode_t, group: gid_t?
    ) throws(ControlError) {
        let temporary = "\(path).tmp"
        unlink(temporary)
        let file = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
        guard file >= 0 else { throw failure("making", temporary) }
        defer { close(file) }
        do throws(ControlError) {
            guard OpenFile.write(octets, to: file) else { throw failure("writing", temporary) }
            // Errors are ignored, since Proxmox's file system sets owner and mode itself.
            var old = stat()
            if stat(path, &old) == 0 {
                _ = fchown(file, old.st_uid, group ?? old.st_gid)
                _ = fchmod(file, group == nil ? old.st_mode & 0o7777 : mode)
            } else {
                if let group { _ = fchown(file, geteuid(), group) }
                // The umask of a hardened host would keep the agent from reading it.
                _ = fchmod(file, mode)
            }
            guard fsync(file) == 0 else { throw failure("syncing", temporary) }
            guard rename(temporary, path) == 0 else { throw failure("renaming", temporary) }
        } catch {
            unlink(temporary)
            throw error
        }
    }

    private static func failure(_ verb: String, _ path: String) -> ControlError {
        let reason = String(cString: strerror(errno))
        return .unavailable("\(verb) \(path): \(reason)", remedy: "check that root can write there")
    }
}
