import Glibc
package import GuardedFiles

/// The directory in which an agent keeps its state.
package enum DataDirectory {
    /// The user that the package creates for the agent.
    private static let userName = "pipam"

    /// Opens it for writing, and creates it if it is missing; if root does so, for the agent's user
    /// if that exists. What root writes there belongs to the owner of the directory.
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
                reason: "\(path) is another user's", remedy: "run this as its owner or as root")
        }
        manner.owner = geteuid() == 0 ? ownership.owner : nil
        return try GuardedDirectory.make(path: path, manner: manner)
    }

    private static func agentOwner() -> GuardedDirectory.Owner? {
        guard let user = getpwnam(userName) else { return nil }
        return GuardedDirectory.Owner(user: user.pointee.pw_uid, group: user.pointee.pw_gid)
    }
}
