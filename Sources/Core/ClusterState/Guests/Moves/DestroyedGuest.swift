package import Inventory
import Zones

/// What went with a destroyed guest. It is remembered, so that it can be offered to a successor.
package struct DestroyedGuest: Hashable, Sendable {
    /// How long after the guest's end another one counts as its successor.
    static let successorWindowSeconds: UInt64 = 7 * 86_400
    /// The most guests that are remembered. The oldest make room, those without edits first.
    fileprivate static let limit = 256

    package let vmid: VMID
    /// The guest's own names, sorted.
    let names: [DomainName]
    /// The destroyed guest's aliases that no other guest has taken over, sorted.
    package fileprivate(set) var aliases: [DomainName]
    let goneAtSeconds: UInt64
    /// All else that was known of it; `nil` before level 9.
    var remains: GuestRemains?
    /// Whether another guest has taken its place.
    package internal(set) var isMoved = false

    /// Its id, as far as that is known.
    package var id: GuestID { GuestID(vmid: vmid, incarnation: remains?.incarnation ?? "") }

    fileprivate var isEdited: Bool { !aliases.isEmpty || remains?.isEdited == true }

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

extension DestroyedGuest {
    /// What a guest leaves behind; `nil` if there is nothing that another one could get.
    init?(of entry: GuestEntry, in state: ReplicatedState) {
        let guest = entry.guest
        let naming = state.settings.naming
        let remains = state.rules.movesGuests && guest.isSettled ? GuestRemains(entry) : nil
        let isKept =
            remains.map { entry.movedTo != nil || state.hasBelongings(guest.id, $0) } ?? false
        guard isKept || !guest.overrides.aliases.isEmpty || !guest.settings.aliases.isEmpty
        else { return nil }
        let claims = entry.publication(under: naming, state.rules).claims
        let all = entry.assignedAliases(in: state) + claims.filter { $0.target != nil }.map(\.name)
        let aliases = Set(all).filter { state.zones.occupants(of: $0).isSubset(of: [guest.id]) }
        guard isKept || !aliases.isEmpty else { return nil }
        var names = claims.filter(\.isHost).map(\.name)
        // A guest without an address has no domain.
        if names.isEmpty,
            let label = (guest.overrides.name ?? guest.name).flatMap({ HostLabel($0) })
        {
            names = naming.mappings.compactMap { label.name(in: $0.domain) }
        }
        self.init(
            vmid: guest.id.vmid, names: Set(names).sorted(), aliases: aliases.sorted(),
            goneAtSeconds: entry.goneAtSeconds ?? state.clockSeconds, remains: remains,
            isMoved: entry.movedTo != nil)
    }
}

extension [DestroyedGuest] {
    mutating func record(_ guest: DestroyedGuest?) {
        guard let guest else { return }
        append(guest)
        if count > DestroyedGuest.limit { remove(at: firstIndex { !$0.isEdited } ?? 0) }
    }

    /// Forgets the aliases that a guest has taken over.
    mutating func removeAliases(takenBy entry: GuestEntry) {
        guard !isEmpty, entry.goneAtSeconds == nil, entry.nameStamps.count > 1 else { return }
        for index in indices { self[index].aliases.removeAll { entry.nameStamps[$0] != nil } }
        removeAll { $0.aliases.isEmpty && $0.remains == nil }
    }
}

extension GuestEntry {
    /// The names of the aliases that the operator has set.
    package func assignedAliases(in state: ReplicatedState) -> [DomainName] {
        state.assignedNames(of: self).filter { guest.overrides.aliases.contains($0.text) }
            .map(\.name)
    }
}
