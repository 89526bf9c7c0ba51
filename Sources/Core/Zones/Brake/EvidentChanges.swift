import Inventory
import Records

/// What changed since the last commit for a reason that is no mistake: a guest was renamed, was
/// proven to be destroyed, or is seen with only some of its addresses. The brake of our own zones
/// lets it pass. That of a provider counts it.
struct EvidentChanges: Sendable {
    /// Names that may change in any way.
    fileprivate var names: Set<DomainName> = []
    /// Names that may lose addresses, as long as they keep one of the family.
    fileprivate var thinnedNames: Set<DomainName> = []
    /// Addresses whose PTR records may change.
    fileprivate var addresses: Set<IPAddress> = []

    /// Compares a guest's old and new claims, and records the names and addresses affected by a
    /// rename, by its deletion, or by the loss of only some of its addresses.
    mutating func recordChange(from former: [StampedClaim], to present: [StampedClaim]) {
        guard !former.isEmpty else { return }
        let all = former + present
        let before = Set(former.map(\.claim.name))
        let after = Set(present.map(\.claim.name))
        let isDestroyed = all.contains { $0.presence == .gone }
        guard isDestroyed || present.contains(where: \.claim.isHost) else { return }
        let changed = isDestroyed ? before.union(after) : before.symmetricDifference(after)
        names.formUnion(changed)
        let kept = Set(present.compactMap(\.claim.address))
        let seenFamilies = Set(GuestChanges.seenAddresses(of: present).map(\.family))
        for claim in all.map(\.claim) {
            if claim.target.map(changed.contains) ?? false { names.insert(claim.name) }
            guard let address = claim.address else { continue }
            if changed.contains(claim.name) {
                addresses.insert(address.address)
            } else if !kept.contains(address), seenFamilies.contains(address.address.family) {
                thinnedNames.insert(claim.name)
            }
        }
    }
}

extension ZoneSet {
    /// Exempts from the brake the pending changes that `EvidentChanges` explains, and their PTR
    /// sets. `open` has the pending changes, keyed by zone.
    func markEvidentChanges(in open: inout [DomainName: [HeldSet]]) {
        let changes = evidentChanges
        guard !changes.names.isEmpty || !changes.thinnedNames.isEmpty else { return }
        var keys = Set(
            changes.addresses.compactMap(pointerOwner).map { RecordSetKey(owner: $0, type: .ptr) })
        for set in open.values.joined() {
            let isThinned = set.wanted != nil && changes.thinnedNames.contains(set.key.owner)
            guard isThinned || changes.names.contains(set.key.owner) else { continue }
            keys.formUnion([set.key] + pointers(leftBy: set))
        }
        open = open.mapValues { sets in
            sets.map { $0.isCounted && keys.contains($0.key) ? $0.asSighting : $0 }
        }
    }
}
