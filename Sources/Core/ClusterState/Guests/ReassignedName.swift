package import Inventory
package import Records
import Zones

/// A guest's name that the operator has given to something else, such as a reverse proxy.
package struct ReassignedName: Hashable, Sendable {
    package let name: DomainName
    /// The name or the addresses that it leads to.
    package let targets: [String]

    /// The types of the records that take a name from a guest.
    static let recordTypes: [RecordType] = [.cname, .a, .aaaa]

    /// `nil` unless the operator chose the record or alias that withholds the name.
    package init?(_ reason: Withholding, of entry: GuestEntry, in state: ReplicatedState) {
        let name: DomainName
        switch reason {
        case .staticName(let taken): name = taken
        case .nameHeld(let taken, let holder)
        where state.guests[holder]?.assignedAliases(in: state).contains(taken) == true:
            name = taken
        default: return nil
        }
        guard entry.reassignedLabels.contains(Self.label(of: name)) else { return nil }
        self.name = name
        targets = Self.keys(at: name).compactMap(state.zones.set).flatMap(\.presentations)
    }

    /// The name as `GuestEntry.reassignedLabels` has it.
    package static func label(of name: DomainName) -> String { Guest.label(of: "\(name)") }

    /// The record sets that can take a name from a guest.
    package static func keys(at name: DomainName) -> [RecordSetKey] {
        recordTypes.map { RecordSetKey(owner: name, type: $0) }
    }
}
