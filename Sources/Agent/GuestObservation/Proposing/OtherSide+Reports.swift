import ClusterMembership
import ClusterState
import Inventory

/// What may be reported while the Proxmox cluster is split.
extension OtherSide {
    /// Whether a report is about a guest of that side, or would take the place of one.
    func isAffected(by report: GuestReport, in state: borrowing ReplicatedState) -> Bool {
        if has(report.guest.node) { return true }
        guard let known = state.guest(numbered: report.guest.id.vmid) else { return false }
        return known.goneAtSeconds == nil && has(known.guest.node)
    }

    /// The findings without that side's guests, and without what stands for the whole cluster.
    func excludingThisSide(in findings: Observations, _ state: borrowing ReplicatedState)
        -> Observations
    {
        let guests = state.guests
        var rest = Observations(time: findings.time, links: findings.links)
        rest.gone = findings.gone.filter { guests[$0].map { !has($0.guest.node) } ?? true }
        return rest
    }
}

/// What findings would take away from hosts, and would do wrongly after a split.
struct HostLosses: Sendable {
    /// The hosts that would lose a guest, or their place in the list of hosts.
    private(set) var hosts: Set<String> = []
    /// A living guest would give way to another one on another host, which no migration explains.
    private(set) var replacesGuest = false

    /// - Parameter side: the hosts that are known to be split off, and so lose nothing.
    init(
        _ guests: [Guest], _ findings: Observations, at site: SiteID, in state: ReplicatedState,
        besides side: OtherSide?
    ) {
        if !findings.hosts.isEmpty {
            hosts = Set(state.hosts(at: site).map(\.name)).subtracting(findings.hosts.map(\.name))
        }
        hosts.formUnion(findings.gone.compactMap { state.guests[$0]?.guest.node })
        hosts = hosts.filter { side?.has($0) != true }
        for guest in guests {
            guard let entry = state.guest(numbered: guest.id.vmid), entry.goneAtSeconds == nil,
                entry.guest.node != guest.node, side?.has(entry.guest.node) != true
            else { continue }
            hosts.insert(entry.guest.node)
            let isAnother = entry.guest.id != guest.id || entry.reported.name != guest.name
            if isAnother, state.member(on: entry.guest.host) != nil { replacesGuest = true }
        }
    }
}
