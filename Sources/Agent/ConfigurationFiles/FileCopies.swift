import Glibc
import GuardedFiles
import Threads

/// Copies of files in Proxmox's file system for an agent that may not read them itself.
///
/// Only root and the group `www-data` can read files there. The agent is not in that group, which
/// can read the keys of Proxmox's web server too. `pipam-files.service` copies the few files that
/// the agent needs, and keeps the copies while the file system is not mounted.
package enum FileCopies {
    /// The directory of the copies.
    package static let directory = "/run/pipam-files"

    /// How long an outdated copy is still accepted after the original changed. Copies are made
    /// every two seconds.
    private static let timeoutSeconds: Int64 = 15

    /// How long a reader waits for a copy that is due.
    private static let copySeconds = 6

    /// The path of the copy of `path`; `nil` if there is none, or if the file changed some time ago
    /// and was not copied.
    static func copy(
        of path: String, in directory: String = directory,
        nowSeconds: Int64 = Int64(WallClock.nowSeconds())
    ) -> String? {
        guard let name = path.split(separator: "/").last else { return nil }
        let copy = "\(directory)/\(name)"
        guard let original = FileStamp(path), let copied = FileStamp(copy) else { return nil }
        let isNew = abs(nowSeconds - original.changedSeconds) < timeoutSeconds
        return original == copied || isNew ? copy : nil
    }

    /// `path`, or its copy if only that can be read.
    package static func readable(_ path: String, in directory: String = directory) -> String {
        guard access(path, R_OK) != 0, errno == EACCES else { return path }
        return copy(of: path, in: directory) ?? path
    }

    /// Whether the file can be read only as a copy, and the copy does not exist yet.
    package static func isAwaited(_ path: String, in directory: String = directory) -> Bool {
        access(path, R_OK) != 0 && errno == EACCES && FileContent.exists(directory)
            && copy(of: path, in: directory) == nil
    }

    /// Waits until the shared settings are copied, if they were written a moment ago. Whoever wrote
    /// them may have the agent read them at once, as `pipamctl setup` does.
    ///
    /// - Parameter path: `nil` for the usual place.
    package static func awaitSharedSettings(at path: String? = nil) async {
        let path = path ?? "\(Configuration.Cluster.proxmoxRoot)/\(SharedSettings.proxmoxName)"
        let deadline = ContinuousClock.now + .seconds(copySeconds)
        while isBeingCopied(path), .now < deadline, !Task.isCancelled {
            await Task.pause(for: .milliseconds(100))
        }
    }

    /// Waits for one round of copying, unless this user can read the file itself. This is for a
    /// file whose time does not show its changes.
    package static func awaitNextCopy(of path: String) async {
        if access(path, R_OK) != 0, errno == EACCES { await Task.pause(for: .seconds(3)) }
    }

    private static func isBeingCopied(_ path: String) -> Bool {
        guard access(path, R_OK) != 0, errno == EACCES, FileContent.exists(directory),
            let name = path.split(separator: "/").last, let original = FileStamp(path)
        else { return false }
        return abs(Int64(WallClock.nowSeconds()) - original.changedSeconds) < timeoutSeconds
            && original != FileStamp("\(directory)/\(name)")
    }

    /// The error message, with remedy, for an unreadable file that has no up-to-date copy.
    package static let absence =
        "this user may not read it, and there is no up-to-date copy of it; check systemctl status "
        + "pipam-files"
}
