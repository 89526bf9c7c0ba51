package import Inventory
import Zones

// Level 3 gives names to guests that had none. A provider's zone belongs to somebody else, who has
// approved other names: there, the added ones wait for `pipamctl plan apply`.

extension ReplicatedState {
    /// Marks the guests that the new level gives a name, and those that have none yet, since their
    /// next report may have a NIC that was left out so far. Called after the level rose.
    mutating func awaitAddedNames() {
        var isAwaited = false
        for name in providers.keys.sorted() {
            for (zone, known) in providers[name]?.zones ?? [:] where known.approvedAtSeconds != nil
            {
                providers[name]?.zones[zone]?.awaitsAddedNames = true
                isAwaited = true
            }
        }
        guard isAwaited else { return }
        for id in guests.keys.sorted() {
            guard let entry = guests[id] else { continue }
            let former = formerNames(of: entry)
            guests[id]?.isNamedByUpgrade =
                former.isEmpty || !former.isSuperset(of: entry.nameStamps.keys)
        }
    }

    /// Whether a guest that existed before the cluster rose to level 3 has the name only by the new
    /// rules.
    package func isAddedByUpgrade(_ name: DomainName) -> Bool {
        let holders = zones.occupants(of: name).compactMap { guests[$0] }
        return !holders.isEmpty
            && holders.allSatisfy { $0.isNamedByUpgrade && !formerNames(of: $0).contains(name) }
    }

    /// The names that a guest would claim at level 2.
    private func formerNames(of entry: GuestEntry) -> Set<DomainName> {
        var entry = entry
        entry.guest = entry.guest.judgedByNames
        return Set(entry.publication(under: settings.naming, .levelTwo).claims.map(\.name))
    }
}
