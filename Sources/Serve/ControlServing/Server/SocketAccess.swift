import Control
import Glibc
import HTTPServer

/// Decides who may use the control socket: root, the agent's own user, and the members of a group.
struct SocketAccess: Hashable, Sendable {
    let ownUser: UInt32
    /// The group's number; `nil` for no group.
    let group: UInt32?
    /// The group's name, for remedies.
    let groupName: String?

    func admits(_ peer: SocketPeer) -> Bool {
        isOwner(peer) || group.map(peer.groups.contains) == true
    }

    /// Throws if the operation needs more rights than the use of the socket.
    func check(_ endpoint: ControlEndpoint, by peer: SocketPeer) throws(ControlError) {
        guard endpoint.access != .everybody, !isOwner(peer) else { return }
        throw .notPermitted("only root may do this", remedy: "run it as root")
    }

    /// Whether the peer runs as root or as the agent's own user.
    func isOwner(_ peer: SocketPeer) -> Bool { peer.user == 0 || peer.user == ownUser }

    /// The remedy for a user who is not admitted.
    var remedy: String {
        groupName.map {
            "have the user added to the group \($0) (usermod -aG \($0) USER) and log in again"
        } ?? "run this as root"
    }
}

extension SocketAccess {
    /// The longest entry of the group database that is accepted, in octets.
    private static let maximumGroupEntryOctets = 1 << 20

    init(groupName: String?) throws(ControlError) {
        ownUser = geteuid()
        self.groupName = groupName
        group = try groupName.map { name throws(ControlError) in
            guard let number = Self.groupNumber(name) else {
                throw .cannotListen(
                    "there is no group \(name)",
                    remedy: "make it with groupadd --system \(name)")
            }
            return number
        }
    }

    /// `nil` if there is no such group.
    static func groupNumber(_ name: String) -> UInt32? {
        var octets = 1024
        while octets <= maximumGroupEntryOctets {
            var entry = GroupEntry()
            var found: UnsafeMutablePointer<GroupEntry>?
            var room = [CChar](repeating: 0, count: octets)
            let status = getgrnam_r(name, &entry, &room, room.count, &found)
            if status == 0 { return found == nil ? nil : entry.gr_gid }
            guard status == ERANGE else { return nil }
            octets *= 2
        }
        return nil
    }
}

/// The C library's `struct group`; in `SocketAccess`, `group` is a property.
private typealias GroupEntry = Glibc.group
