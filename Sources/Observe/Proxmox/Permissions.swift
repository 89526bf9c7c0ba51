import JSON

/// `/access/permissions`: what the token may do. Each path has the privileges in force there, and
/// for each whether it extends to the paths below.
struct Permissions: Hashable {
    /// The privileges, keyed by path and name: true where one propagates.
    let byPath: [String: [String: Bool]]
    /// Whether the answer has any path of `alwaysChecked`. If so, a missing one has no privileges.
    private let isWhole: Bool

    /// Proxmox lists these wherever the token has any privilege on them, also by inheritance, and
    /// leaves them out where it has none, as with the role NoAccess (PVE::RPCEnvironment,
    /// get_effective_permissions).
    private static let alwaysChecked: Set<String> = [
        "/access", "/access/groups", "/nodes", "/pool", "/sdn", "/storage", "/vms",
    ]

    /// Parses the answer; `nil` if it is no map of paths.
    init?(_ data: JSONValue) {
        guard let paths = data.members else { return nil }
        byPath = paths.mapValues { privileges in
            (privileges.members ?? [:]).mapValues { $0.flag ?? false }
        }
        isWhole = !Self.alwaysChecked.isDisjoint(with: paths.keys)
    }

    /// The privilege is in force on the path and on those below it that are not listed.
    func holds(_ privilege: String, on path: String) -> Bool {
        if let own = byPath[path] { return own[privilege] == true }
        if isWhole, Self.alwaysChecked.contains(path) { return false }
        guard path != "/", let slash = path.lastIndex(of: "/") else { return false }
        let parent = path[..<slash]
        return holds(privilege, on: parent.isEmpty ? "/" : String(parent))
    }

    /// The privilege is in force on the path itself, whatever is below.
    func reaches(_ privilege: String, on path: String) -> Bool {
        byPath[path].map { $0[privilege] != nil } ?? holds(privilege, on: path)
    }

    /// The paths below `path` where the privilege is taken away, sorted.
    func exceptions(to privilege: String, below path: String) -> [String] {
        let prefix = path == "/" ? "/" : path + "/"
        return byPath.filter { $0.key.hasPrefix(prefix) && $0.value[privilege] == nil }
            .map(\.key).sorted()
    }

    /// Whether the token may see every zone and vnet.
    var seesSDN: Bool {
        holds("SDN.Audit", on: "/sdn/zones")
            && exceptions(to: "SDN.Audit", below: "/sdn/zones")
                .allSatisfy { $0.hasPrefix("/sdn/zones/localnetwork") }
    }

    /// Whether the token may see any guest.
    var mayShowGuests: Bool {
        holds("VM.Audit", on: "/vms")
            || byPath.contains { path, privileges in
                privileges["VM.Audit"] != nil
                    && (path.hasPrefix("/vms/") || path.hasPrefix("/pool/"))
            }
    }

    /// Names the lost privilege if the token had VM.Audit on /vms and no longer does; otherwise
    /// `nil`. Privileges on a single guest, pool or storage end with it, so their loss hides
    /// nothing.
    func lostSight(since earlier: Permissions) -> String? {
        guard earlier.holds("VM.Audit", on: "/vms"), !holds("VM.Audit", on: "/vms") else {
            return nil
        }
        return "VM.Audit on /vms"
    }
}
