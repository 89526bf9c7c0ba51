import CSystemCalls
import Glibc
package import GuardedFiles

/// The directory in which an agent keeps its state.
package enum DataDirectory {
    /// The user that the package creates for the agent.
    private static let userName = "pipam"

    /// Opens the directory for writing, and creates it if it is missing; if root does so, for the
    /// agent's user if that exists. What root writes there belongs to the owner of the directory.
    package static func open(
        _ path: String,
        step: @escaping GuardedDirectory.Step = { _ throws(OperationError) in }
    ) throws(OperationError) -> GuardedDirectory {
        var manner = GuardedDirectory.Manner()
        manner.step = step
        if geteuid() == 0 { manner.owner = agentOwner() }
        let ownership = try GuardedDirectory.make(path: path, manner: manner).ownership()
        guard ownership.mode & 0o022 == 0 else {
            throw .refused(
                reason: "users other than its owner can write to \(path)",
                remedy: "chmod 0700 \(path)")
        }
        guard geteuid() == 0 || ownership.owner.user == geteuid() else {
            throw .refused(
                reason: "\(path) belongs to another user",
                remedy: "run this as its owner or as root")
        }
        manner.owner = geteuid() == 0 ? ownership.owner : nil
        return try GuardedDirectory.make(path: path, manner: manner)
    }

    /// The non-root owner of the directory, or of the symlink to it, who could replace its files.
    /// `nil` if there is none, or if this process does not run as root.
    package static func otherOwner(of path: String) -> GuardedDirectory.Owner? {
        guard geteuid() == 0 else { return nil }
        // Whoever owns a link to the directory can make it lead elsewhere.
        for statusOf in [pipam_status_of_path, pipam_status_of_name] {
            var status = pipam_file_status()
            if statusOf(path, &status) == 0, status.user != 0 {
                return GuardedDirectory.Owner(user: status.user, group: status.group)
            }
        }
        return nil
    }

    /// Drops root's privileges for good, switching to the directory's owner and that user's groups.
    /// Root would follow links that the owner left there, and leave files that the owner cannot
    /// open.
    package static func becomeOwner(of path: String) throws(OperationError) {
        guard let owner = otherOwner(of: path) else { return }
        let account = getpwuid(owner.user)?.pointee
        let group = account?.pw_gid ?? owner.group
        let groups = account.map { initgroups($0.pw_name, group) } ?? setgroups(0, nil)
        guard groups == 0, setgid(group) == 0, setuid(owner.user) == 0 else {
            throw OperationError("switch to the user who owns", path)
        }
    }

    private static func agentOwner() -> GuardedDirectory.Owner? {
        guard let user = getpwnam(userName) else { return nil }
        return GuardedDirectory.Owner(user: user.pointee.pw_uid, group: user.pointee.pw_gid)
    }
}
