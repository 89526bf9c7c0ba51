package import Inventory
import Planning
package import Records
import Zones

// MARK: - What providers should have

extension ReplicatedState {
    /// Every record set that should be at a provider: addresses, aliases and PTR records, of guests
    /// and of the operator. SOA and NS sets are not among them, since a provider has its own, nor
    /// are other types of static sets. Empty for a provider that the settings do not name. PTR
    /// records of translated addresses may lie in zones that are not ours.
    package func wantedSets(for provider: String) -> [RecordSetKey: RecordSet] {
        guard providers[provider] != nil else { return [:] }
        let view = settings.providers[provider]?.view
        let sets = zones.contents
        var wanted: [RecordSetKey: RecordSet] = [:]
        wanted.reserveCapacity(sets.count)
        for set in sets where zones.isForProviders(set.key) {
            wanted[set.key] = applyingView(set, in: view)
            if let key = translatedKey(of: set.key, in: view), wanted[key] == nil {
                wanted[key] = translatedPTRSet(key, in: view)
            }
        }
        return wanted
    }

    /// Some of the `wantedSets` at and below a name, no more than `limit`.
    package func wantedSets(
        for provider: String, below name: DomainName, upTo limit: Int
    ) -> [RecordSetKey: RecordSet] {
        let around = zones.apex(of: name)
        let inside = zones.zones.values.filter { $0.apex.isAtOrBelow(name) || $0.apex == around }
        let sets = inside.lazy.flatMap(\.sets).filter { $0.key.owner.isAtOrBelow(name) }
        return sets.prefix(limit).reduce(into: [:]) { wanted, set in
            wanted[set.key] = wantedSet(set.key, for: provider)
        }
    }

    /// One record set as it should be at a provider; `nil` if it should not be there. Without
    /// `provider`, as it is for one that gets everything.
    package func wantedSet(_ key: RecordSetKey, for provider: String? = nil) -> RecordSet? {
        let view = provider.flatMap { settings.providers[$0]?.view }
        guard zones.isForProviders(key), let set = zones.set(key) else {
            return translatedPTRSet(key, in: view)
        }
        return applyingView(set, in: view)
    }

    /// Whether a zone of a provider may hold records that it gets from us: it is one of our zones,
    /// lies in one or around one, or is a reverse zone for addresses that the provider has in place
    /// of ours.
    ///
    /// - Parameter zone: the provider's name for it.
    package func mayHoldOurRecords(_ zone: String, at provider: String) -> Bool {
        guard let name = DomainName(zone) else { return false }
        if let view = settings.providers[provider]?.view, !view.zones.isEmpty,
            !view.lists(name)
        {
            return false
        }
        return zones.holds(name) || zones.zones.keys.contains { $0.isAtOrBelow(name) }
            || settings.providers[provider]?.view?.hasTranslations(in: name, by: rules) ?? false
    }

    /// Whether a name lies where a provider gets records from us: in the domain of a mapping, or in
    /// a reverse zone. Records of ours elsewhere are left from an earlier domain or network.
    package func isInUse(_ name: DomainName, at provider: String) -> Bool {
        let view = settings.providers[provider]?.view
        guard view?.holds(name) ?? true else { return false }
        guard name.isReverse else { return settings.naming.mapping(holding: name) != nil }
        return zones.holds(name) || view?.isInTranslatedNetwork(name, by: rules) ?? false
    }

    /// Whether a person has approved writing to a zone of a provider, or the settings do.
    ///
    /// - Parameter zone: the provider's name for it.
    package func isApproved(provider: String, zone: String) -> Bool {
        guard let ledger = providers[provider] else { return false }
        let isAutomatic = settings.providers[provider]?.isAutomaticallyApproved ?? false
        return isAutomatic && ledger.zones[zone]?.awaitsAddedNames != true
            || ledger.zones[zone]?.approvedAtSeconds != nil
    }
}

// MARK: - The ledger

extension ReplicatedState {
    /// Marks the record sets in these zone changes as pending for every provider.
    mutating func markPending(_ changes: [ZoneChange]) {
        for change in changes {
            switch change {
            case .updated(let difference), .drafted(let difference):
                markPending(difference.removed)
                markPending(difference.changed.map(\.key))
                markNamedGuestsPending(difference.removed + difference.changed.map(\.key))
            // What signing adds is not for providers.
            case .signed, .replaced, .removed: break
            }
        }
    }

    /// Marks the record sets that differ after a rebuild of the zones as pending for providers.
    ///
    /// - Parameter before: the zones before that.
    mutating func markPending(_ changes: [ZoneChange], since before: [DomainName: Zone]) {
        syncProviderLedgers()
        for change in changes {
            if let zone = zones.zones[change.apex] {
                let keys = zone.keys(differentFrom: before[change.apex])
                markNamedGuestsPending(keys)
                // A set that is a host's now may have been a guest's, and providers still have it.
                markPending(
                    keys.filter {
                        zones.isForProviders($0) || before[change.apex]?.set($0) != nil
                    })
                // The new zone may lack a delegation that the zone around it had.
                if before[change.apex] == nil { markPending(zones.delegation(of: change.apex)) }
            } else if let former = before[change.apex] {
                // The zone around it may have had glue at these names, which is published only now.
                markPending(former.keys(differentFrom: nil))
                markRedirectedNamesForRemoval(of: former, at: change.apex)
            }
        }
        dropPendingOutsideZones(since: before)
    }

    /// Has the names that a zone redirected removed at providers, now that it is gone (see
    /// `FormerDomains`). The brake does not count them: their end was announced.
    private mutating func markRedirectedNamesForRemoval(of former: Zone, at apex: DomainName) {
        guard rules.endsFormerNames,
            let next = former.set(RecordSetKey(owner: apex, type: .dname))?.dnameTarget
        else { return }
        let target = zones.finalTarget(ofRedirectionAt: next) ?? next
        let keys = zones.contents.map(\.key).filter(zones.isForProviders).compactMap { key in
            key.owner.moved(from: target, to: apex).map { RecordSetKey(owner: $0, type: key.type) }
        }
        for (name, provider) in settings.providers where !keys.isEmpty {
            let isWritten = apex.selfAndAncestors.contains {
                providers[name]?.zones["\($0)"] != nil
            }
            guard isWritten, provider.getsAddedZones == true || provider.view?.holds(apex) ?? true
            else { continue }
            providers[name]?.leavingZones.insert(apex)
            for key in keys { providers[name]?.markPending(key, since: index, isSighting: true) }
        }
    }

    /// Marks everything as pending for providers that are new or have a new address. Of those that
    /// left the settings, approvals and brake windows are kept: when one comes back, what is there
    /// is compared and not written again, and nobody has to approve it again.
    private mutating func syncProviderLedgers() {
        for name in providers.keys.sorted() where settings.providers[name] == nil {
            formerProviders[name] = providers.removeValue(forKey: name)
            formerProviders[name]?.clearAll()
        }
        for (name, provider) in settings.providers.sorted(by: { $0.key < $1.key })
        where providers[name]?.address != provider.address {
            let former = formerProviders.removeValue(forKey: name)
            var ledger = ProviderLedger()
            if let former, former.address == provider.address { ledger = former }
            ledger.address = provider.address
            providers[name] = ledger
            markPending(zones.contents.map(\.key).filter(zones.isForProviders), to: name)
        }
    }

    /// Drops pending record sets that lie in none of our zones any more: when a zone leaves the
    /// settings, nothing is removed at a provider. PTR records of translated addresses stay
    /// pending, since they need not lie in our zones.
    private mutating func dropPendingOutsideZones(since before: [DomainName: Zone]) {
        for (name, provider) in settings.providers.sorted(by: { $0.key < $1.key }) {
            let foreign = (providers[name]?.pending ?? [:]).keys.filter { key in
                guard !canBePending(key, at: name) else { return false }
                return key.type != .ptr || !(provider.view?.holds(key.owner) ?? true)
                    || before.keys.contains(where: key.owner.isAtOrBelow)
            }
            for key in foreign {
                providers[name]?.clear(key)
            }
        }
    }

    /// Marks changed record sets as pending for every provider that gets them.
    private mutating func markPending(_ keys: some Sequence<RecordSetKey>) {
        // A loop over `providers` itself would hold a second reference to it, and everything that
        // is pending would be copied.
        for (name, provider) in settings.providers.sorted(by: { $0.key < $1.key }) {
            for key in keys {
                let isSighting = zones.origins.isSighting(key)
                if canBePending(key, at: name) {
                    providers[name]?.markPending(key, since: index, isSighting: isSighting)
                }
                if let key = translatedKey(of: key, in: provider.view) {
                    providers[name]?.markPending(key, since: index, isSighting: isSighting)
                }
                markPlaceholdersPending(beside: key, to: name, isSighting: isSighting)
            }
        }
        markAliasesPending(of: keys)
    }

    /// Marks the placeholders beside a wildcard as pending for a provider with a view, which gets
    /// them only together with the wildcard.
    private mutating func markPlaceholdersPending(
        beside key: RecordSetKey, to provider: String, isSighting: Bool? = nil
    ) {
        guard key.owner.isWildcard, settings.providers[provider]?.view != nil else { return }
        for other in zones.placeholderKeys(beside: key.owner)
        where zones.hasPlaceholder(other) && canBePending(other, at: provider) {
            providers[provider]?.markPending(other, since: index, isSighting: isSighting)
        }
    }

    /// Whether a record set can be pending for a provider, judged by its type and its zone.
    private func canBePending(_ key: RecordSetKey, at provider: String) -> Bool {
        let view = settings.providers[provider]?.view
        guard key.type.isForProviders else { return false }
        if providers[provider]?.leavingZones.contains(where: key.owner.isAtOrBelow) == true {
            return true
        }
        return view?.holds(key.owner) ?? true
            && (zones.holds(key.owner)
                || key.type == .ptr && view?.isInTranslatedNetwork(key.owner, by: rules) ?? false)
    }
}

// MARK: - Commands

extension ReplicatedState {
    // A command about a provider that the settings do not name changes nothing: the provider may
    // have left the settings while the command was under way.

    /// Clears the record sets that were written and have not changed again since the plan was made.
    mutating func apply(_ report: WriteReport) {
        guard providers[report.provider] != nil else { return }
        awaitedProviders.remove(report.provider)
        for key in report.done {
            guard let pending = providers[report.provider]?.pending[key],
                pending <= report.plannedAtIndex
            else { continue }
            providers[report.provider]?.clear(key)
        }
        if !report.zone.isEmpty, report.counted > 0 || !report.done.isEmpty {
            recordZoneWrite(report)
        }
        pruneLeavingZones(at: report.provider)
    }

    /// Records that a zone was written to. If nobody had to approve that, the zone counts as
    /// approved, and stays so if automatic approval is turned off later.
    private mutating func recordZoneWrite(_ report: WriteReport) {
        var zone = providers[report.provider]?.zones[report.zone] ?? ProviderZone()
        zone.isEmptied = false
        if isApproved(provider: report.provider, zone: report.zone) {
            zone.approvedAtSeconds = zone.approvedAtSeconds ?? clockSeconds
        }
        zone.brakeWindow.add(report.counted, atSeconds: clockSeconds)
        providers[report.provider]?.zones[report.zone] = zone
    }

    /// Marks record sets as pending for one provider.
    mutating func markPending(_ keys: some Sequence<RecordSetKey>, to provider: String) {
        let view = settings.providers[provider]?.view
        for key in keys {
            if canBePending(key, at: provider) {
                providers[provider]?.markPending(key, since: index)
            }
            if let key = translatedKey(of: key, in: view) {
                providers[provider]?.markPending(key, since: index)
            }
            markPlaceholdersPending(beside: key, to: provider)
        }
    }

    /// Resets the mass-change brake's count for a provider's zone, or for an IPAM server.
    mutating func resetBrakeWindow(of zone: String, at provider: String) {
        ipamLedgers[provider]?.zone.brakeWindow.clear()
        providers[provider]?.zones[zone]?.brakeWindow.clear()
    }

    /// Lets a zone of a provider, or an IPAM server, be written to. The time of the first approval
    /// is kept.
    mutating func approve(_ zone: String, at provider: String) {
        if let known = ipamLedgers[provider]?.zone {
            ipamLedgers[provider]?.zone.approvedAtSeconds =
                known.approvedAtSeconds ?? clockSeconds
        }
        guard providers[provider] != nil else { return }
        let known = providers[provider]?.zones[zone]?.approvedAtSeconds
        providers[provider]?.zones[zone, default: ProviderZone()].approvedAtSeconds =
            known ?? clockSeconds
        providers[provider]?.zones[zone]?.awaitsAddedNames = false
    }

    /// Pauses or resumes publishing. Resuming marks everything pending, as providers may differ.
    mutating func pausePublishing(_ isPaused: Bool) {
        isPublishingPaused = isPaused
        if !isPaused { markAllPending() }
    }

    /// Has all record sets and guests compared with what providers have.
    package mutating func markAllPending() {
        let keys = zones.contents.map(\.key).filter(zones.isForProviders)
        for name in settings.providers.keys.sorted() { markPending(keys, to: name) }
        markPendingForIPAM(guests.keys)
    }
}
