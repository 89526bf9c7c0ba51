import Inventory

/// The hosts whose guests and links a member may report: its own, those that it covers for, and
/// those without an agent. All are at its own site, since it cannot see another one's Proxmox.
struct ReporterScope {
    /// `nil` for a command that is applied without a log, which may report everything.
    private let site: SiteID?
    /// The names of the hosts that report for themselves.
    private let forbidden: Set<String>

    init(of node: NodeID?, covering covered: [String], in state: borrowing ReplicatedState) {
        let site = node == nil ? nil : state.site(of: node)
        let others = state.members.values.filter { member in
            member.kind == .full && member.successor == nil && member.node != node
                && member.host.site == site
        }
        self.site = site
        forbidden = Set(others.map(\.host.name)).subtracting(covered)
    }

    func contains(_ host: HostID) -> Bool {
        (site ?? host.site) == host.site && !forbidden.contains(host.name)
    }
}
