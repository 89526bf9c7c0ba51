import ClusterState
import Control
import Inventory
import Zones

extension CededNameAnswer {
    /// Leaves room in a label for the ending.
    private static let stemCharacters = 50

    /// `nil` unless the guest has no name because the operator gave it away.
    init?(_ nameless: Namelessness?, of id: GuestID, in state: ReplicatedState) {
        guard let ceded = nameless?.ceded, let domain = ceded.name.parent else { return nil }
        let stem = "\(ceded.name)".prefix { $0 != "." }.prefix(Self.stemCharacters)
        let usual = "\(stem)-\(state.guests[id]?.guest.kind == .lxc ? "ct" : "vm")"
        let isTaken = HostLabel(usual)?.name(in: domain).map { state.zones.hasRecords(at: $0) }
        self.init(
            name: "\(ceded.name)", leadsTo: ceded.targets,
            proposal: isTaken == false ? usual : "\(stem)-\(id.vmid)")
    }
}
