import Inventory
import Zones

/// The guests and entries whose names a change of the settings can affect. Deriving only these
/// again has the outcome of deriving all.
struct SettingsReach {
    /// How much of the zones has to be derived again.
    let extent: RebuildExtent
    /// The guests, sorted.
    let guests: [GuestID]
    /// The addresses of the entries, sorted.
    let entries: [ScopedAddress]

    /// All guests and entries of a state.
    init(allOf state: borrowing ReplicatedState) {
        extent = .everything
        guests = state.guests.keys.sorted()
        entries = state.entries.all.keys.sorted()
    }

    /// - Parameter joined: the new settings with the added networks.
    /// - Parameter state: before the change.
    init(of joined: ClusterSettings, in state: ReplicatedState) {
        let old = state.settings
        guard state.rebuildExtent == .affected, joined.graceSeconds == old.graceSeconds,
            let change = NamingChange(from: old.naming, to: joined.naming)
        else {
            self.init(allOf: state)
            return
        }
        let new = joined.withRoutingDomains(from: state.sdnLayout)
        self.init(change, of: Self.poolsWithOtherDomains(from: old, to: new, change), in: state)
    }

    /// - Parameter declared: networks whose entries may get another domain, though their guests
    ///   do not.
    private init(_ change: NamingChange, of declared: Set<ClaimPool>, in state: ReplicatedState) {
        var ids = Set(state.guestsDue(bySeconds: state.clockSeconds))
        for pool in change.pools { ids.formUnion(state.guestAddresses.guests(in: pool)) }
        if !change.domains.isEmpty {
            for entry in state.guests.values where change.isMentioned(by: entry.guestWithLastName) {
                ids.insert(entry.guest.id)
            }
        }
        let inside = change.pools.union(declared).flatMap(state.entries.addresses)
        // An entry without a domain goes with another one of its name.
        let namesakes = inside.compactMap { state.entries.all[$0]?.name }
            .flatMap(state.entries.named).map(\.address)
        extent = .affected
        guests = ids.sorted()
        entries = Set(inside + namesakes).sorted()
    }

    /// The declared networks whose `domain` is another one, or may have gained or lost its zone.
    private static func poolsWithOtherDomains(
        from old: ClusterSettings, to new: ClusterSettings, _ change: NamingChange
    ) -> Set<ClaimPool> {
        let domains = { (settings: ClusterSettings) in
            Dictionary(grouping: settings.networks.filter { $0.domain != nil }, by: \.pool)
                .mapValues { $0.compactMap(\.domain) }
        }
        let present = domains(new)
        let inChanged = present.filter { _, texts in
            texts.compactMap { DomainName($0) }.contains {
                change.domains.contains(where: $0.isAtOrBelow)
            }
        }
        return present.keys(differentFrom: domains(old)).union(inChanged.keys)
    }
}

extension ReplicatedState {
    /// How much a change of the settings, the hosts or the zones derives again.
    var rebuildExtent: RebuildExtent {
        rules.derivesAffectedOnly && !derivesEverything ? .affected : .everything
    }
}
