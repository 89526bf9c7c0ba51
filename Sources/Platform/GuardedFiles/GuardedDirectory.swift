import CSystemCalls
import Glibc

/// An open directory whose files are small and replaced as a whole, so that after a crash each has
/// either its old content or its new one.
///
/// Every name is looked up in the open directory itself and no symbolic link is followed below it:
/// root writes here into directories of the user that the agent runs as, and must not be led
/// elsewhere by that user.
package final class GuardedDirectory: Sendable {
    /// A hook called with a description of each change; if it throws, the change is not made.
    package typealias Step = @Sendable (String) throws(OperationError) -> Void

    /// How files are written.
    package struct Manner: Sendable {
        /// The owner that new files get; `nil` for the user who writes them.
        package var owner: Owner?
        /// The directory is in Proxmox's replicated file system, which sets owners and modes itself
        /// and does not let anybody set them (pmxcfs(8)).
        package var isReplicated = false
        /// The last component of the directory's path may be a symbolic link.
        package var followsLink = true
        /// Called with a few words before each change; if it throws, the change is not made. It
        /// checks that the writer still holds the lock, and tests use it to stop the work as a
        /// crash would.
        package var step: Step = { _ in }

        /// The defaults: files belong to the user who writes them, in an ordinary file system.
        package init() {}
    }

    /// A user and a group.
    package struct Owner: Equatable, Sendable {
        /// The UID.
        package let user: UInt32
        /// The GID.
        package let group: UInt32

        package init(user: UInt32, group: UInt32) {
            self.user = user
            self.group = group
        }
    }

    /// The content of a file, with its owner and mode.
    package struct Content: Equatable, Sendable {
        package let octets: [UInt8]
        /// The lower twelve bits of the file's mode.
        package let mode: UInt32
        package let owner: Owner
    }

    /// The path, for messages.
    package let path: String
    private let descriptor: Int32
    private let manner: Manner

    /// Opens a directory that exists; `nil` if there is none.
    package convenience init?(
        path: String, manner: Manner = Manner()
    ) throws(OperationError) {
        let flags = manner.followsLink ? 0 : O_NOFOLLOW
        try self.init(at: AT_FDCWD, path, path: path, flags: flags, manner: manner)
    }

    private init?(
        at parent: Int32, _ name: String, path: String, flags: Int32, manner: Manner
    ) throws(OperationError) {
        let opened = openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC | flags)
        guard opened >= 0 else {
            if errno == ENOENT { return nil }
            throw OperationError("open", path)
        }
        self.path = path
        self.manner = manner
        descriptor = opened
    }

    deinit { close(descriptor) }

    /// Opens a directory, and first makes it, for its owner only, if it does not exist. The one
    /// above it has to exist: an empty mount point must not pass for a new installation.
    package static func make(
        path: String, manner: Manner = Manner()
    ) throws(OperationError) -> GuardedDirectory {
        try create(at: AT_FDCWD, path, path: path, manner: manner)
        guard let directory = try GuardedDirectory(path: path, manner: manner) else {
            throw OperationError("open", path)
        }
        return directory
    }

    /// Opens a directory inside this one; `nil` if there is none.
    package func subdirectory(_ name: String) throws(OperationError) -> GuardedDirectory? {
        try GuardedDirectory(
            at: descriptor, name, path: "\(path)/\(name)", flags: O_NOFOLLOW, manner: manner)
    }

    /// Opens a directory inside this one, and first makes it if it does not exist.
    package func makeSubdirectory(_ name: String) throws(OperationError) -> GuardedDirectory {
        if let directory = try subdirectory(name) { return directory }
        try Self.create(at: descriptor, name, path: "\(path)/\(name)", manner: manner)
        guard let directory = try subdirectory(name) else {
            throw OperationError("open", "\(path)/\(name)")
        }
        return directory
    }

    private static func create(
        at parent: Int32, _ name: String, path: String, manner: Manner
    ) throws(OperationError) {
        try manner.step("making \(path)")
        if mkdirat(parent, name, 0o700) != 0 {
            guard errno == EEXIST else { throw OperationError("create", path) }
            return
        }
        guard let owner = manner.owner, !manner.isReplicated else { return }
        guard fchownat(parent, name, owner.user, owner.group, AT_SYMLINK_NOFOLLOW) == 0 else {
            throw OperationError("change the owner of", path)
        }
    }

    /// The directory's owner and the lower twelve bits of its mode.
    package func ownership() throws(OperationError) -> (owner: Owner, mode: UInt32) {
        var status = pipam_file_status()
        guard pipam_status_of_descriptor(descriptor, &status) == 0 else {
            throw OperationError("read", path)
        }
        return (Owner(user: status.user, group: status.group), status.mode)
    }

    /// The room on its disk that users other than root have, in octets.
    package func freeOctets() throws(OperationError) -> UInt64 {
        var room = statvfs()
        guard fstatvfs(descriptor, &room) == 0 else { throw OperationError("read", path) }
        return UInt64(room.f_bavail) * UInt64(room.f_frsize)
    }
}

// MARK: - Files

extension GuardedDirectory {
    /// Reads a regular file of at most `maximumOctets`; `nil` if there is none of that name.
    package func read(
        _ name: String, maximumOctets: Int
    ) throws(OperationError) -> Content? {
        // Without O_NONBLOCK the opening of a FIFO would wait for a writer.
        let file = openat(descriptor, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW)
        guard file >= 0 else {
            if errno == ENOENT { return nil }
            throw reading(name)
        }
        defer { close(file) }
        var status = pipam_file_status()
        guard pipam_status_of_descriptor(file, &status) == 0 else { throw reading(name) }
        guard status.kind == pipam_file_regular, status.octets <= maximumOctets else {
            throw .damaged(
                path: "\(path)/\(name)",
                reason: "not a regular file of at most \(maximumOctets) bytes",
                remedy: "restore the file from a backup of that directory, or remove it")
        }
        var octets = [UInt8](repeating: 0, count: maximumOctets + 1)
        var count = 0
        while count < octets.count {
            let got = octets.withUnsafeMutableBytes { buffer in
                Glibc.read(file, buffer.baseAddress?.advanced(by: count), buffer.count - count)
            }
            if got < 0, errno == EINTR { continue }
            guard got >= 0 else { throw reading(name) }
            guard got > 0 else { break }
            count += got
        }
        guard count <= maximumOctets else {
            throw .failed(
                operation: "read", path: "\(path)/\(name)", reason: "it grows while it is read")
        }
        return Content(
            octets: Array(octets[..<count]), mode: status.mode,
            owner: Owner(user: status.user, group: status.group))
    }

    /// Makes a file, or replaces the one of that name; it is on the disk on return.
    package func replace(
        _ name: String, with octets: [UInt8], mode: UInt32 = 0o600
    ) throws(OperationError) {
        let temporary = "\(name).tmp"
        try manner.step("writing \(path)/\(temporary)")
        // Removes what an earlier crash left: a new file has our mode and no other hard link.
        unlinkat(descriptor, temporary, 0)
        try write(octets, to: temporary, mode: mode)
        try rename(temporary, to: name)
    }

    /// Renames a file, and replaces the one that has the new name.
    package func rename(_ name: String, to other: String) throws(OperationError) {
        try manner.step("renaming \(path)/\(name)")
        guard renameat(descriptor, name, descriptor, other) == 0 else {
            throw OperationError("rename", "\(path)/\(name)")
        }
        try synchronise()
    }

    /// Moves a file or directory into another directory of the same file system.
    package func move(
        _ name: String, into other: GuardedDirectory, as newName: String? = nil
    ) throws(OperationError) {
        try manner.step("moving \(path)/\(name)")
        guard renameat(descriptor, name, other.descriptor, newName ?? name) == 0 else {
            throw OperationError("move", "\(path)/\(name)")
        }
        try other.synchronise()
        try synchronise()
    }

    /// Whether a process holds the file of this name with flock(2).
    package func isLocked(_ name: String) -> Bool {
        let file = openat(descriptor, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW)
        guard file >= 0 else { return false }
        defer { close(file) }
        return flock(file, LOCK_SH | LOCK_NB) != 0
    }

    /// Removes a file if it is there.
    package func remove(_ name: String) throws(OperationError) {
        try manner.step("removing \(path)/\(name)")
        guard unlinkat(descriptor, name, 0) == 0 || errno == ENOENT else {
            throw OperationError("remove", "\(path)/\(name)")
        }
        try synchronise()
    }

    /// The names in the directory, sorted, without those that begin with a dot. Throws if there are
    /// more than `maximum`.
    package func names(maximum: Int) throws(OperationError) -> [String] {
        let copy = openat(descriptor, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard copy >= 0, let stream = fdopendir(copy) else { throw OperationError("list", path) }
        defer { closedir(stream) }
        var names: [String] = []
        while let name = FolderListing.nextName(in: stream) {
            if name.hasPrefix(".") { continue }
            guard names.count < maximum else {
                throw .damaged(
                    path: path, reason: "more than \(maximum) entries",
                    remedy: "remove what does not belong there")
            }
            names.append(name)
        }
        // Proxmox's file system may restart in the middle: the rest is unknown, not missing.
        guard errno == 0 else { throw OperationError("list", path) }
        return names.sorted()
    }

    private func write(
        _ octets: [UInt8], to name: String, mode: UInt32
    ) throws(OperationError) {
        let flags = O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW
        let file = openat(descriptor, name, flags, mode)
        guard file >= 0 else { throw OperationError("create", "\(path)/\(name)") }
        defer { close(file) }
        var done = 0
        while done < octets.count {
            let count = octets.withUnsafeBytes { buffer in
                Glibc.write(file, buffer.baseAddress?.advanced(by: done), buffer.count - done)
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw OperationError("write", "\(path)/\(name)") }
            done += count
        }
        if let owner = manner.owner, !manner.isReplicated {
            guard fchown(file, owner.user, owner.group) == 0 else {
                throw OperationError("change the owner of", "\(path)/\(name)")
            }
        }
        guard fsync(file) == 0 else { throw OperationError("sync", "\(path)/\(name)") }
    }

    /// Writes the directory's entries to the disk. Proxmox's file system answers this with an
    /// error, but has notified all hosts before a rename returns.
    private func synchronise() throws(OperationError) {
        guard fsync(descriptor) == 0 || manner.isReplicated else {
            throw OperationError("sync", path)
        }
    }

    /// Makes the error for a failed read from `errno`. It is `failed`, never `unwritable`, since
    /// reading needs no quorum.
    private func reading(_ name: String) -> OperationError {
        let code = errno
        return .failed(
            operation: "read", path: "\(path)/\(name)",
            reason: strerror(code).map { String(cString: $0) } ?? "error \(code)")
    }
}
