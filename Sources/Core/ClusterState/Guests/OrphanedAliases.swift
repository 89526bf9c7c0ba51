package import Inventory
import Zones

/// The aliases that went with a destroyed guest. They are remembered, so that they can be offered
/// to a successor.
package struct OrphanedAliases: Hashable, Sendable {
    /// How long after the guest's end another one that takes its name counts as its successor.
    private static let successorWindowSeconds: UInt64 = 7 * 86_400
    /// The most guests whose aliases are remembered. The oldest make room.
    fileprivate static let limit = 256

    package let vmid: VMID
    /// The guest's own names, sorted.
    let names: [DomainName]
    /// The destroyed guest's aliases that no other guest has taken over, sorted.
    package fileprivate(set) var aliases: [DomainName]
    let goneAtSeconds: UInt64

    /// The guest that has taken one of the names in time, and that name.
    package func successor(in state: ReplicatedState) -> (guest: GuestID, name: DomainName)? {
        for name in names {
            let guest = state.zones.occupants(of: name).sorted().first { id in
                guard let entry = state.guests[id], entry.goneAtSeconds == nil,
                    let since = entry.nameStamps[name]?.seconds
                else { return false }
                return since <= goneAtSeconds.adding(Self.successorWindowSeconds)
            }
            if let guest { return (guest, name) }
        }
        return nil
    }
}

extension OrphanedAliases {
    /// What a guest leaves behind; `nil` if it has no aliases.
    init?(of entry: GuestEntry, in state: ReplicatedState) {
        let guest = entry.guest
        let naming = state.settings.naming
        guard !guest.overrides.aliases.isEmpty || !guest.settings.aliases.isEmpty
        else { return nil }
        let claims = entry.publication(under: naming, state.rules).claims
        let all = entry.assignedAliases(in: state) + claims.filter { $0.target != nil }.map(\.name)
        let aliases = Set(all).filter { state.zones.occupants(of: $0).isSubset(of: [guest.id]) }
        guard !aliases.isEmpty else { return nil }
        var names = claims.filter(\.isHost).map(\.name)
        // A guest without an address has no domain.
        if names.isEmpty,
            let label = (guest.overrides.name ?? guest.name).flatMap({ HostLabel($0) })
        {
            names = naming.mappings.compactMap { label.name(in: $0.domain) }
        }
        self.init(
            vmid: guest.id.vmid, names: Set(names).sorted(), aliases: aliases.sorted(),
            goneAtSeconds: entry.goneAtSeconds ?? state.clockSeconds)
    }
}

extension [OrphanedAliases] {
    mutating func record(_ orphans: OrphanedAliases?) {
        if let orphans { self = suffix(OrphanedAliases.limit - 1) + [orphans] }
    }

    /// Forgets the aliases that a guest has taken over.
    mutating func removeAliases(takenBy entry: GuestEntry) {
        guard !isEmpty, entry.goneAtSeconds == nil, entry.nameStamps.count > 1 else { return }
        for index in indices { self[index].aliases.removeAll { entry.nameStamps[$0] != nil } }
        removeAll(where: \.aliases.isEmpty)
    }
}

extension GuestEntry {
    /// The names of the aliases that the operator has set.
    package func assignedAliases(in state: ReplicatedState) -> [DomainName] {
        state.assignedNames(of: self).filter { guest.overrides.aliases.contains($0.text) }
            .map(\.name)
    }
}
