import ClusterMembership
import ClusterState
import Inventory

/// What may be reported while the Proxmox cluster is split.
extension OtherSide {
    /// Whether a report is about a guest of that side, or would take the place of one.
    func isTouched(by report: GuestReport, in state: borrowing ReplicatedState) -> Bool {
        if has(report.guest.node) { return true }
        guard let known = state.guest(numbered: report.guest.id.vmid) else { return false }
        return known.goneAtSeconds == nil && has(known.guest.node)
    }

    /// The findings without that side's guests, and without what stands for the whole cluster.
    func spared(in findings: Findings, _ state: borrowing ReplicatedState) -> Findings {
        let guests = state.guests
        var rest = Findings(time: findings.time, links: findings.links)
        rest.gone = findings.gone.filter { guests[$0].map { !has($0.guest.node) } ?? true }
        return rest
    }
}
