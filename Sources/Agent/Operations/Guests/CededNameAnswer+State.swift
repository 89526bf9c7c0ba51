import ClusterState
import Control
import Inventory
import Zones

extension CededNameAnswer {
    /// The most characters of the old name kept in a proposed one, so that a suffix like "-vm"
    /// fits.
    private static let stemCharacters = 50

    /// Describes the name that the operator gave away, and proposes another for the guest; `nil`
    /// unless that is why the guest has no name.
    init?(_ nameless: MissingName?, of id: GuestID, in state: borrowing ReplicatedState) {
        guard let ceded = nameless?.reassigned, let domain = ceded.name.parent else { return nil }
        let stem = "\(ceded.name)".prefix { $0 != "." }.prefix(Self.stemCharacters)
        let usual = "\(stem)-\(state.guests[id]?.guest.kind == .lxc ? "ct" : "vm")"
        let isTaken = HostLabel(usual)?.name(in: domain).map { state.zones.hasRecords(at: $0) }
        self.init(
            name: "\(ceded.name)", leadsTo: ceded.targets,
            proposal: isTaken == false ? usual : "\(stem)-\(id.vmid)")
    }
}
