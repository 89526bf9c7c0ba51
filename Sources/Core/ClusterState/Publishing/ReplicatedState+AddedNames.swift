package import Inventory
import Records
import Zones

// Level 3 gives names to guests that had none. A provider's zone belongs to somebody else, who has
// approved other names: there, the added ones wait for `pipamctl plan apply`.

extension ReplicatedState {
    /// Makes the names that the upgrade to level 3 adds wait for approval at providers. Flags the
    /// guests that gain a name, and those without one, since their next report may include a NIC
    /// that was left out so far. Called after the level rose.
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

// MARK: - Zones of added networks

extension ReplicatedState {
    /// The forward zones that exist only for added networks.
    private var addedZones: [DomainName] {
        settings.naming.zones.filter { !givenSettings.naming.zones.contains($0) }
    }

    /// The zones that a provider is written to beside those of its configuration: those of added
    /// networks, and those whose records still have to be removed.
    package func addedZones(at provider: String) -> Set<DomainName> {
        guard settings.providers[provider]?.getsAddedZones == true else { return [] }
        let leaving = (providers[provider]?.leavingZones ?? []).filter {
            !$0.isReverse && isApproved(provider: provider, zone: "\($0)")
        }
        return leaving.union(addedZones)
    }

    /// The zones of a provider that have left the settings, and where our records stay.
    package func zonesLeftBehind(at provider: String) -> Set<String> {
        guard let ledger = providers[provider] else { return [] }
        let left = ledger.zones.filter { name, zone in
            !zone.isEmptied && !ledger.isLeaving(name) && !concernsOurZones(name, at: provider)
        }
        return Set(left.keys)
    }

    /// Requires approval for the zones that a provider gets only because of the upgrade to level 5.
    /// Called before `new` is put in force.
    mutating func awaitAddedZones(under new: ClusterSettings) {
        for (name, provider) in settings.providers
        where provider.getsAddedZones == nil && new.providers[name]?.getsAddedZones == true {
            for zone in addedZones.map(\.description)
            where providers[name]?.zones[zone]?.approvedAtSeconds == nil {
                providers[name]?.zones[zone, default: ProviderZone()].awaitsAddedNames = true
            }
        }
    }

    /// Notes the zones that go with added networks, so that their records are removed at providers.
    /// Those of the file's zones stay there. Called before `new` is put in force.
    mutating func beginLeaving(under new: ClusterSettings, _ resolved: ZoneSettings) {
        guard rules.publishesAddedZones, let all = try? settings.resolvedZones(by: rules),
            let file = try? fileSettings.resolvedZones(by: rules)
        else { return }
        let apexes = { (zones: ZoneSettings) in Set(zones.forward + zones.reverse.map(\.apex)) }
        let staying = apexes(resolved)
        let isByCommand = new.addedNetworks != givenSettings.addedNetworks
        let added = isByCommand ? apexes(all).subtracting(apexes(file)) : []
        for (name, provider) in settings.providers {
            let written = added.filter { apex in
                guard let view = provider.view else { return true }
                return view.holds(apex) || view.zones.contains { $0.isAtOrBelow(apex) }
            }
            let leaving = written.union(providers[name]?.leavingZones ?? [])
            providers[name]?.leavingZones = leaving.filter {
                staying.isDisjoint(with: $0.selfAndAncestors)
            }
        }
    }

    /// Forgets the leaving zones in which nothing is pending.
    mutating func finishLeaving(at provider: String) {
        guard let ledger = providers[provider], !ledger.leavingZones.isEmpty else { return }
        providers[provider]?.leavingZones = ledger.leavingZones.filter { apex in
            ledger.pending.keys.contains { $0.owner.isAtOrBelow(apex) }
        }
        for zone in zonesLeftBehind(at: provider) where ledger.isLeaving(zone) {
            providers[provider]?.zones[zone]?.isEmptied = true
        }
    }
}
