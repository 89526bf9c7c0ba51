package import Inventory
import Records
import Zones

extension ReplicatedState {
    /// Whether an upgrade may have given a guest the name. A provider's zone belongs to somebody
    /// else, who has approved other names: there, it waits for `pipamctl plan apply`.
    package func isAddedByUpgrade(_ name: DomainName) -> Bool {
        let holders = zones.occupants(of: name).compactMap { guests[$0] }
        return !holders.isEmpty && holders.allSatisfy(\.isNamedByUpgrade)
    }
}

// MARK: - Zones of added networks

extension ReplicatedState {
    /// The forward zones that exist only for added networks.
    private var addedZones: [DomainName] {
        settings.naming.zones.filter { !configuredSettings.naming.zones.contains($0) }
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
    package func abandonedZones(at provider: String) -> Set<String> {
        guard let ledger = providers[provider] else { return [] }
        let abandoned = ledger.zones.filter { name, zone in
            !zone.isEmptied && !ledger.isLeaving(name) && !mayHoldOurRecords(name, at: provider)
        }
        return Set(abandoned.keys)
    }

    /// Requires approval for the zones that a provider gets only because of an upgrade.
    /// Called before `new` is put in force.
    mutating func requireApprovalOfAddedZones(under new: ClusterSettings) {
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
    mutating func markLeavingZones(under new: ClusterSettings, _ resolved: ZoneSettings) {
        guard let all = try? settings.resolvedZones(by: rules),
            let file = try? fileSettings.resolvedZones(by: rules)
        else { return }
        let apexes = { (zones: ZoneSettings) in Set(zones.forward + zones.reverse.map(\.apex)) }
        let staying = apexes(resolved)
        let isByCommand = new.addedNetworks != configuredSettings.addedNetworks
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
    mutating func pruneLeavingZones(at provider: String) {
        guard let ledger = providers[provider], !ledger.leavingZones.isEmpty else { return }
        providers[provider]?.leavingZones = ledger.leavingZones.filter { apex in
            ledger.pending.keys.contains { $0.owner.isAtOrBelow(apex) }
        }
        for zone in abandonedZones(at: provider) where ledger.isLeaving(zone) {
            providers[provider]?.zones[zone]?.isEmptied = true
        }
    }
}
