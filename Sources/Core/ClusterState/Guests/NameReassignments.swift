package import Inventory
import Records
import Zones

/// Decides which of a guest's names the operator has deliberately given to something else. Putting
/// a record or an alias at a guest's existing name needs `--replace`, so it is deliberate. A clash
/// with a guest that appears later is not.
package struct NameReassignments {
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

    /// The new `reassignedLabels` of the guests that claim these names.
    static func after(editing names: Set<DomainName>, in state: ReplicatedState)
        -> [GuestID: Set<String>]
    {
        let claimants = Set(names.flatMap { state.zones.guests(claiming: $0) })
        guard !claimants.isEmpty else { return [:] }
        let reassignments = NameReassignments(state)
        return claimants.reduce(into: [:]) { labels, id in
            labels[id] = state.guests[id].map { reassignments.labels(of: $0, afterEditing: names) }
        }
    }

    /// The guest's `reassignedLabels` after the operator has edited records or aliases at these
    /// names.
    private func labels(of entry: GuestEntry, afterEditing names: Set<DomainName>) -> Set<String> {
        let taken = reassignedNames(of: entry)
        let edited = Set(entry.nameStamps.keys.filter(names.contains))
        let takenLabels = taken.map(ReassignedName.label)
        let returned = Set(edited.map(ReassignedName.label)).subtracting(takenLabels)
        let newlyReassigned = edited.intersection(taken).map(ReassignedName.label)
        let labels = entry.reassignedLabels.subtracting(returned).union(newlyReassigned)
        return labels.count > Self.labelLimit ? labels.intersection(takenLabels) : labels
    }

    /// The guest's names that the operator's records or another guest's aliases lead elsewhere.
    package func reassignedNames(of entry: GuestEntry) -> [DomainName] {
        entry.nameStamps.keys.filter { name in
            if aliasHolders[name]?.contains(where: { $0 != entry.guest.id }) == true { return true }
            let data = ReassignedName.keys(at: name).flatMap {
                state.zones.statics.sets[$0]?.data ?? []
            }
            return !data.allSatisfy { octets in
                entry.addressStamps.keys.contains { $0.address.octets == octets }
            }
        }
    }
}
