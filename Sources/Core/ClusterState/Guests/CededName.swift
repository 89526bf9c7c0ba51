package import Inventory
import Records
import Zones

/// A guest's name that the operator has given to something else, such as a reverse proxy.
package struct CededName: Hashable, Sendable {
    package let name: DomainName
    /// The name or the addresses that it leads to.
    package let targets: [String]

    /// A record or an alias that came after the guest had the name needed `--replace`, so somebody
    /// chose that. `nil` for any other reason, and for a guest that came later.
    init?(_ reason: Withholding, of entry: GuestEntry, in state: ReplicatedState) {
        let stamps: [GuestEntry.Stamp]
        let name: DomainName
        switch reason {
        case .staticName(let taken):
            name = taken
            stamps = Self.keys(at: name).compactMap { state.staticNote(of: $0) }.map {
                .init(order: $0.version + state.orderOffset, seconds: $0.seconds)
            }
        case .nameHeld(let taken, let other):
            guard let holder = state.guests[other], let stamp = holder.nameStamps[taken],
                holder.assignedAliases(in: state).contains(taken)
            else { return nil }
            (name, stamps) = (taken, [stamp])
        default: return nil
        }
        // The time goes first, since a restore gives all records a new order.
        guard let own = entry.nameStamps[name],
            stamps.contains(where: { ($0.seconds, $0.order) > (own.seconds, own.order) })
        else { return nil }
        self.name = name
        targets = Self.keys(at: name).compactMap(state.zones.set).flatMap(\.presentations)
    }

    private static func keys(at name: DomainName) -> [RecordSetKey] {
        [.cname, .a, .aaaa].map { RecordSetKey(owner: name, type: $0) }
    }
}
