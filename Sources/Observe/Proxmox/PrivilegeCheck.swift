package import Problems

/// The Proxmox API token's privileges, compared with those that pipam needs.
package struct PrivilegeCheck: Hashable, Sendable {
    /// A privilege that the token lacks, and what goes unseen without it.
    package struct Gap: Hashable, Sendable {
        /// The ACL path on which the privilege is needed, such as "/vms".
        package let path: String
        /// The missing privileges; granting any one of them is enough.
        package let privileges: [String]
        /// What pipam cannot see without the privilege, worded for the operator.
        package let unseen: String
        /// Why operators may not want to grant the privilege; `nil` if it only allows reading.
        package let objection: String?

        fileprivate var hidesGuests: Bool { privileges == ["VM.Audit"] }
    }

    /// The version of Proxmox VE, such as "9.2.11".
    package let version: String
    /// The Proxmox cluster's name; `nil` for a single host, and if the token may not see it.
    package let clusterName: String?
    /// The names of the Proxmox nodes, sorted; empty if the token may not see them.
    package let nodes: [String]
    /// The missing privileges, in the order of their paths.
    package let gaps: [Gap]
    /// Warnings that are not about privileges, such as trusted tags that anybody can set.
    var notes: [Problem] = []
    /// `pipamctl setup` made the token, and grants what it lacks.
    var isTokenOfSetup = false

    /// The missing privileges that must be granted; first those that hide guests altogether.
    package var problems: [Problem] {
        let gaps = gaps.filter { $0.objection == nil }
        return gaps.filter(\.hidesGuests).map(problem).sorted()
            + gaps.filter { !$0.hidesGuests }.map(problem).sorted()
    }

    /// Warnings about what the operator may have chosen on purpose, such as withholding a risky
    /// privilege. Those that the token of `pipamctl setup` lacks are omitted: they were declined.
    package var cautions: [Problem] {
        (gaps.filter { $0.objection != nil && !isTokenOfSetup }.map(problem) + notes).sorted()
    }

    private func problem(_ gap: Gap) -> Problem {
        let wanted = gap.privileges.joined(separator: " or ")
        var grant: Remedy =
            """
            grant \(gap.privileges[0]) on \(gap.path) to the token and to its user, with propagation
            """
        if let objection = gap.objection { grant.steps.append("\(prose: objection)") }
        return Problem(
            gap.objection == nil ? .tokenLacksPrivilege : .apiCaution, .api,
            "the token lacks \(wanted) on \(gap.path): \(gap.unseen)",
            remedies: [isTokenOfSetup ? grant.prefixed("run `pipamctl setup`, or ") : grant],
            items: ["\(gap.privileges[0]) \(gap.path)"])
    }
}

/// The privileges that pipam needs.
enum RequiredPrivileges {
    private struct Need {
        let path: String
        let privileges: [String]
        let unseen: String
        var objection: String?
    }

    /// The privileges that are missing. `version` is that of `/version`: guest agents are read with
    /// VM.Monitor before Proxmox VE 9, and with privileges of their own since. `pools` are those
    /// that the settings name: without Pool.Audit on a pool, the list does not show who is in it.
    static func gaps(
        _ permissions: Permissions, version: String, pools: Set<String> = []
    ) -> [PrivilegeCheck.Gap] {
        needs(major: majorNumber(version)).flatMap { gaps(permissions, $0) }
            + poolGaps(permissions, pools)
    }

    private static func needs(major: Int) -> [Need] {
        let unseen = "pipam cannot see the addresses and host names inside VMs"
        let agent =
            major >= 9
            ? Need(
                path: "/vms", privileges: ["VM.GuestAgent.Audit", "VM.GuestAgent.Unrestricted"],
                unseen: unseen)
            : Need(
                path: "/vms", privileges: ["VM.Monitor"], unseen: unseen,
                objection: "before Proxmox VE 9 that also lets the token set passwords and run "
                    + "commands in guests")
        return [
            Need(
                path: "/", privileges: ["Sys.Audit"],
                unseen:
                    "pipam cannot see the hosts and the cluster's state, so deleted guests keep "
                    + "their names"),
            Need(
                path: "/sdn/zones", privileges: ["SDN.Audit"],
                unseen: "pipam cannot see bridges and vnets, or their VLANs and zones"),
            Need(path: "/vms", privileges: ["VM.Audit"], unseen: "pipam cannot see guests"),
            agent,
        ]
    }

    private static func gaps(_ permissions: Permissions, _ need: Need) -> [PrivilegeCheck.Gap] {
        let path = need.path
        let privileges = need.privileges
        let gap = { (path: String, unseen: String) in
            PrivilegeCheck.Gap(
                path: path, privileges: privileges, unseen: unseen, objection: need.objection)
        }
        guard privileges.contains(where: { permissions.holds($0, on: path) }) else {
            return [gap(path, need.unseen)]
        }
        // The paths below "/" are those of the other needs, or do not matter here.
        guard path != "/" else { return [] }
        let exceptions = privileges.map { Set(permissions.exceptions(to: $0, below: path)) }
        let common = exceptions.dropFirst().reduce(exceptions[0]) { $0.intersection($1) }
        return common.sorted().map { gap($0, "\(need.unseen) there") }
    }

    private static func poolGaps(
        _ permissions: Permissions, _ pools: Set<String>
    ) -> [PrivilegeCheck.Gap] {
        pools.sorted().map { "/pool/\($0)" }.filter { !permissions.reaches("Pool.Audit", on: $0) }
            .map { path in
                PrivilegeCheck.Gap(
                    path: path, privileges: ["Pool.Audit"],
                    unseen: "pipam cannot see the pool's guests, so trusted_pools trusts none of "
                        + "them, only_pools publishes none, and skip_pools leaves none out",
                    objection: nil)
            }
    }

    /// 9 for "9.2.11"; a text that is no version counts as the newest known.
    private static func majorNumber(_ version: String) -> Int {
        version.split(separator: ".").first.flatMap { Int($0) } ?? 9
    }
}
