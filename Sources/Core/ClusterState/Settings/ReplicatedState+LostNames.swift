import Inventory
import Records
import Zones

extension ReplicatedState {
    /// The published names that other settings would remove, by zone.
    func lostNames(
        under new: ClusterSettings, _ resolved: ZoneSettings, _ reach: SettingsReach
    ) -> [DomainName: [DomainName]] {
        guard zones.zones.values.contains(where: { $0.hasNames }) else { return [:] }
        let trial = trialZones(under: new, resolved, reach)
        let excused = defaultZoneHostNames.union(
            rules.replay.guardsDerivedNames ? [] : derivedNames)
        let isKept = { (name: DomainName) in
            excused.contains(name)
                || name.selfAndAncestors.contains { trial[$0]?.hasName(name) == true }
        }
        return zones.zones.filter { $0.key != zones.catalog }.compactMapValues { zone in
            let changed = zone.sets.sets(differentFrom: trial[zone.apex]?.sets ?? RecordSetTable())
            var lost = Set(changed.map(\.key).filter { !$0.type.isAuthority }.map(\.owner))
                .filter { !isKept($0) }
            lost.subtract(zones.placeholderNames(in: zone.apex))
            // The brake cannot go on holding a guest's name whose zone leaves.
            lost.subtract(
                zones.heldNames(in: zone.apex).filter {
                    rules.replay.chargesOwnRemovals
                        && (trial[zone.apex] != nil || zones.address(ofPointer: $0) != nil)
                })
            return lost.isEmpty ? nil : lost.sorted()
        }
    }

    /// The zones that other settings would make, if no brake held anything back.
    private func trialZones(
        under new: ClusterSettings, _ resolved: ZoneSettings, _ reach: SettingsReach
    ) -> [DomainName: Zone] {
        var trial = zones
        var naming = new.naming
        naming.buildIndex()
        for (key, set) in EditPlan(following: new, at: reach.entries, self).records {
            trial.setStatic(set, at: key)
        }
        for move in zones.staticMoves(under: resolved) { trial.moveSet(move) }
        if !rules.replay.guardsDerivedNames { trial.adopt(ProvisionedRecords()) }
        for id in reach.guests {
            guard var entry = guests[id] else { continue }
            let claims = entry.deriveClaims(
                under: naming, rules, nowSeconds: clockSeconds, order: order)
            trial.setClaims(claims, of: id)
        }
        return trial.trial(of: resolved, hosts: hostNames(under: new), deriving: reach.extent)
    }

    /// The names of the hosts in the zone that exists before anybody configures networks or a
    /// domain. Nobody chose them, so they go without approval.
    private var defaultZoneHostNames: Set<DomainName> {
        guard rules.replay.letsFirstZoneGo, settings.naming.mappings.isEmpty,
            let privateUse = DomainName("internal")
        else { return [] }
        let names = hostNames(under: settings).map(\.name)
        return Set(names.filter { $0.isAtOrBelow(privateUse) })
    }

    /// The published names, reverse ones too, of the guests whose own name is derived.
    private var derivedNames: Set<DomainName> {
        let derived = guests.filter { _, entry in
            entry.publication(under: settings.naming, rules).claims.contains {
                guard case .host(_, _, _, let evidence) = $0 else { return false }
                return evidence.nameOrigin == .derived
            }
        }
        let names = zones.zones.values.flatMap(\.names)
        return Set(names.filter { zones.occupants(of: $0).contains { derived[$0] != nil } })
    }
}
