package import Inventory
import Records
import Zones

/// Decides which of a guest's names the operator has deliberately given to something else. Putting
/// a record or an alias at a guest's existing name needs `--replace`, so it is deliberate. A clash
/// with a guest that appears later is not.
package struct NameCessions {
    /// Beyond this many labels, a guest forgets those of its former names.
    private static let labelLimit = 64

    private let state: ReplicatedState
    /// The guests that the operator has given each alias, also those that have no address yet.
    private var aliasHolders: [DomainName: [GuestID]] = [:]

    package init(_ state: ReplicatedState) {
        self.state = state
        for (id, entry) in state.guests where !entry.guest.overrides.aliases.isEmpty {
            for name in entry.assignedAliases(in: state) {
                aliasHolders[name, default: []].append(id)
            }
        }
    }

    /// The new `cededLabels` of the guests that claim these names.
    static func after(editing names: Set<DomainName>, in state: ReplicatedState)
        -> [GuestID: Set<String>]
    {
        let claimants = Set(names.flatMap { state.zones.guests(claiming: $0) })
        guard !claimants.isEmpty else { return [:] }
        let cessions = NameCessions(state)
        return claimants.reduce(into: [:]) { labels, id in
            labels[id] = state.guests[id].map { cessions.labels(of: $0, afterEditing: names) }
        }
    }

    /// The guest's `cededLabels` after the operator has edited records or aliases at these names.
    private func labels(of entry: GuestEntry, afterEditing names: Set<DomainName>) -> Set<String> {
        let taken = takenNames(of: entry)
        let edited = Set(entry.nameStamps.keys.filter(names.contains))
        let takenLabels = taken.map(CededName.label)
        let returned = Set(edited.map(CededName.label)).subtracting(takenLabels)
        let given = edited.intersection(taken).map(CededName.label)
        let labels = entry.cededLabels.subtracting(returned).union(given)
        return labels.count > Self.labelLimit ? labels.intersection(takenLabels) : labels
    }

    /// The guest's names that the operator's records or another guest's aliases lead elsewhere.
    package func takenNames(of entry: GuestEntry) -> [DomainName] {
        entry.nameStamps.keys.filter { name in
            if aliasHolders[name]?.contains(where: { $0 != entry.guest.id }) == true { return true }
            let data = CededName.keys(at: name).flatMap { state.zones.statics.sets[$0]?.data ?? [] }
            return !data.allSatisfy { octets in
                entry.addressStamps.keys.contains { $0.address.octets == octets }
            }
        }
    }
}
