import CSystemCalls
import Glibc

/// The process at the other end of a unix socket, as the kernel noted it at the connection.
package struct SocketPeer: Hashable, Sendable {
    /// The most groups that Linux allows a process.
    private static let maximumGroups = 65_536
    /// The number of groups that the first attempt has room for, enough for nearly every process.
    private static let usualGroups = 64

    package let process: Int32
    /// The UID of the process.
    package let user: UInt32
    /// The GIDs of the process's primary and supplementary groups.
    package let groups: Set<UInt32>
    /// The UID of the user who had logged in when the process was started; `nil` if unknown.
    package var login: UInt32?

    /// A peer whose data is known already.
    package init(process: Int32, user: UInt32, groups: Set<UInt32>, login: UInt32? = nil) {
        self.process = process
        self.user = user
        self.groups = groups
        self.login = login
    }

    /// Reads the peer's credentials from a unix socket; `nil` if the kernel does not report them.
    package init?(socket: Int32) {
        var peer = pipam_unix_peer()
        guard pipam_unix_peer(socket, &peer) == 0,
            let supplementary = Self.supplementaryGroups(socket)
        else { return nil }
        self.init(
            process: peer.process, user: peer.user, groups: supplementary.union([peer.group]))
    }

    private static func supplementaryGroups(_ socket: Int32) -> Set<UInt32>? {
        for capacity in [usualGroups, maximumGroups] {
            var groups = [UInt32](repeating: 0, count: capacity)
            let count = pipam_unix_peer_groups(socket, &groups, UInt32(capacity))
            if count >= 0 { return Set(groups.prefix(Int(count))) }
            guard count == -ERANGE else { return nil }
        }
        return nil
    }
}
