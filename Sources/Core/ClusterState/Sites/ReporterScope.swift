import Inventory

/// The hosts whose guests and links a member may report: its own, those that it covers for, and
/// those without an agent. All are at its own site, since it cannot see another one's Proxmox.
struct ReporterScope {
    /// `nil` for a command that is applied without a log, which may report everything.
    private let site: SiteID?
    /// The names of the hosts that report for themselves, or that only other sites have.
    private let forbidden: Set<String>

    init(of node: NodeID?, covering covered: [String], in state: borrowing ReplicatedState) {
        let site = node == nil ? nil : state.site(of: node)
        let others = state.members.values.filter { member in
            member.kind == .full && member.successor == nil && member.node != node
                && member.host.site == site
        }
        self.site = site
        var forbidden = Set(others.map(\.host.name)).subtracting(covered)
        if !state.sites.others.isEmpty, let site, !state.hosts(at: site).isEmpty {
            // It may have come into another site's Proxmox cluster, and not know that yet.
            let own = state.hosts(at: site).map(\.name) + state.members(at: site).map(\.host.name)
            forbidden.formUnion(Set(state.hosts.map(\.name)).subtracting(own))
        }
        self.forbidden = forbidden
    }

    func contains(_ host: HostID) -> Bool {
        (site ?? host.site) == host.site && !forbidden.contains(host.name)
    }
}
