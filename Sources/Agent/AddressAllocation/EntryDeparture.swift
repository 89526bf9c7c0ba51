import ClusterState
import Inventory

/// An entry that an edit has removed, or moved to another address.
struct EntryDeparture: Sendable {
    /// The entry before the edit.
    let entry: ManualEntry
    /// The entry at its new address; `nil` if it was removed.
    let moved: ManualEntry?
    /// When the edit was made, in seconds since 1970.
    let seconds: UInt64
    /// The order of the edit's revision.
    let order: UInt64

    /// What identifies an entry across a move. One device may have an entry of each IP version.
    private enum Trait: Hashable {
        case name(DomainName, AddressFamily)
        case mac(MACAddress, AddressFamily)
    }

    /// The departures in one revision, whether or not it was undone.
    static func all(in revision: Revision) -> [EntryDeparture] {
        var changes: [(from: ManualEntry?, to: ManualEntry?)] = []
        for case .entry(_, let from, let to) in revision.steps { changes.append((from, to)) }
        guard changes.contains(where: { $0.from != nil }) else { return [] }
        var arrivals: [Trait: ManualEntry] = [:]
        for case (let from, let to?) in changes {
            for trait in traits(of: to) where !traits(of: from).contains(trait) {
                arrivals[trait] = to
            }
        }
        let placed = changes.compactMap(\.to)
        return changes.compactMap { from, to in
            guard let from else { return nil }
            // An entry that moves alone may change its name and MAC address on the way.
            let isAlone = changes.count == 2 && to == nil
            let lost = traits(of: from).filter { !traits(of: to).contains($0) }
            let moved = isAlone ? placed.first : lost.compactMap { arrivals[$0] }.first
            guard to == nil || moved != nil else { return nil }
            return EntryDeparture(
                entry: from, moved: moved, seconds: revision.seconds, order: revision.order)
        }
    }

    private static func traits(of entry: ManualEntry?) -> [Trait] {
        guard let entry else { return [] }
        let family = entry.address.address.family
        return [entry.name.map { .name($0, family) }, entry.mac.map { .mac($0, family) }]
            .compactMap(\.self)
    }
}
