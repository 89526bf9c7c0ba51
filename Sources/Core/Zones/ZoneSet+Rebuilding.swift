package import Inventory
import Records

// New settings, hosts or static zones. Only the names that they can affect are derived again; the
// outcome is the same as if all were.

/// How much is derived again when settings, hosts or zones change.
package enum RebuildExtent: Sendable {
    case everything
    /// What the change can affect, which is everything if the rules or the TTLs change.
    case affected
}

/// Which zones there are, and what they hold whatever guests and the operator add.
private struct ZoneLayout {
    let settings: ZoneSettings
    let servers: [ZoneSettings.NameServer]
    let reverse: ReverseIndex
    let configuredApexes: Set<DomainName>
    /// Those of all zones but the catalog.
    let apexes: Set<DomainName>
    let fixed: FixedRecords

    init(_ settings: ZoneSettings, hosts: [ZoneSettings.NameServer], statics: StaticRecords) {
        let standIns = settings.publishesHosts ? hosts.filter(\.isAnswering) : []
        self.settings = settings
        servers = settings.nameServers.isEmpty ? standIns : settings.nameServers
        reverse = ReverseIndex(settings.reverse)
        configuredApexes = Set(settings.forward + settings.reverse.map(\.apex))
        apexes = configuredApexes.union(statics.zones.keys)
        fixed = FixedRecords(
            servers: servers, hosts: hosts, settings: settings, reverse: reverse, apexes: apexes)
    }
}

extension ZoneSet {
    /// Rebuilds the zones with new settings. A remaining zone gets its next serial only if its
    /// content changed.
    ///
    /// - Parameter hosts: the hosts' names and addresses. Unless the settings exclude hosts, they
    ///   are published, and serve as name servers if none are configured.
    /// - Parameter isOperators: only static records changed, which the brake lets through.
    /// - Parameter change: the change to the cluster's settings; `nil` if they are unchanged.
    package mutating func configure(
        _ settings: ZoneSettings, hosts: [ZoneSettings.NameServer], isOperators: Bool = false,
        after change: SettingsChange? = nil, deriving extent: RebuildExtent = .everything,
        atSeconds seconds: UInt64
    ) -> [ZoneChange] {
        let before = zones
        let fixedNames = fixed.names.union(cutOwners).union(placeholders.values.joined())
        let extent = possibleExtent(extent, under: settings)
        origins = ChangeOrigins()
        rebuild(settings, hosts: hosts, extent)
        if let change {
            origins.sightings.formUnion(excused(by: change, since: before))
        }
        hold(since: before, fixedNames: fixedNames, isOperators: isOperators, atSeconds: seconds)
        divideAll()
        addAllPlaceholders()
        return changes(since: before, extent, atSeconds: seconds)
    }

    /// Rebuilds the zones without new serials, for claims already published under the present ones.
    ///
    /// - Parameter brakes: their state at these serials.
    /// - Parameter journals: how the zones came to their serials.
    package mutating func restore(
        _ settings: ZoneSettings, hosts: [ZoneSettings.NameServer],
        brakes: [DomainName: ZoneBrake] = [:], journals: [DomainName: ZoneJournal] = [:]
    ) {
        rebuild(settings, hosts: hosts, .everything)
        restore(brakes)
        divideAll()
        addAllPlaceholders()
        restore(journals)
        for apex in signed.keys { openAll(of: apex) }
    }

    /// The zones as other settings would make them without a brake. They serve to find out which
    /// names would go, so no PTR record is reserved in them, and no key is an ACME client's.
    package consuming func trial(
        of settings: ZoneSettings, hosts: [ZoneSettings.NameServer], deriving extent: RebuildExtent
    ) -> [DomainName: Zone] {
        keptPointers = [:]
        acmeKeys = []
        rebuild(settings, hosts: hosts, possibleExtent(extent, under: settings))
        divideAll()
        addAllPlaceholders()
        return zones
    }

    private func possibleExtent(_ wanted: RebuildExtent, under new: ZoneSettings) -> RebuildExtent {
        new.rules == settings.rules && new.times == settings.times && !zones.isEmpty
            ? wanted : .everything
    }

    /// Makes the zones what they should be, but for the brake, delegations and placeholders.
    private mutating func rebuild(
        _ settings: ZoneSettings, hosts: [ZoneSettings.NameServer], _ extent: RebuildExtent
    ) {
        let layout = ZoneLayout(settings, hosts: hosts, statics: statics)
        switch extent {
        case .everything:
            zones = [:]
            fixedCounts = [:]
            adopt(layout)
            awardEverything()
            let others = Set(index.names).union(provisioned.owners).union(fixed.names)
                .union(statics.services.names)
            fill(statics.owners.filter { !others.contains($0) } + others)
            fillPointers(of: Set(index.addresses.map(\.address)))
        case .affected:
            touchAffected(by: layout)
            clearTouched()
            adopt(layout)
            award()
            fill(Array(touched.names))
            fillPointers(of: touched.addresses.filter(index.isClaimed))
        }
        touched = TouchedNames()
        guestChanges = GuestChanges()
        evidentChanges = EvidentChanges()
    }

    /// Takes over the settings and their zones. A zone that stays keeps its record sets.
    private mutating func adopt(_ layout: ZoneLayout) {
        settings = layout.settings
        reindexAddresses()
        reverseZones = layout.reverse
        configuredApexes = layout.configuredApexes
        fixed = layout.fixed
        placeholders = [:]
        if let catalog {
            zones[catalog] = nil
            fixedCounts[catalog] = nil
        }
        catalog = nil
        zones = layout.apexes.reduce(into: [:]) { new, apex in
            let authority = authority(of: apex, servers: layout.servers)
            new[apex] =
                zones[apex]
                ?? Zone(apex: apex, serial: serials[apex] ?? SerialNumber(0), authority: authority)
            new[apex]?.authority = authority
        }
        fixedCounts = zones.mapValues { fixedCounts[$0.apex] ?? 0 }
        apexOctetCounts = Set(layout.apexes.map(\.wire.count)).sorted(by: >)
        findInnerZones()
        if let listed = listZones() {
            zones[listed.apex] = listed
            fixedCounts[listed.apex] = listed.count
            catalog = listed.apex
        }
    }

    private func authority(of apex: DomainName, servers: [ZoneSettings.NameServer])
        -> Zone.Authority
    {
        let hostmaster = DomainName(label: "hostmaster".utf8, in: apex)
        let usual = Zone.Authority(
            primary: servers.first?.name ?? .serverPlaceholder(in: apex),
            contact: settings.contact?.name(in: apex) ?? hostmaster ?? apex,
            times: settings.times)
        let own = isStaticZone(apex) ? statics.zones[apex] : nil
        return own?.authority(usual: usual) ?? usual
    }

    private mutating func findInnerZones() {
        zoneCuts = [:]
        innerZones = [:]
        for inner in zones.keys {
            guard let outer = inner.parent.flatMap(apex) else { continue }
            innerZones[outer, default: []].append(inner)
        }
        innerZones = innerZones.mapValues { $0.sorted() }
    }

    /// Gives names their record sets. The zones have none at them.
    private mutating func fill(_ names: [DomainName]) {
        for name in names {
            guard let apex = apex(of: name) else { continue }
            let sets: [RecordSet]
            if let own = plainStaticSets(at: name) {
                sets = own
                fixedCounts[apex, default: 0] += own.count
            } else {
                let own = isOwn(name) ? ownSets(at: name) : [:]
                sets = derivedSets(at: name, besides: own).values.sorted { $0.key < $1.key }
                if !own.isEmpty { fixedCounts[apex, default: 0] += own.count }
            }
            if !sets.isEmpty { zones[apex]?.replace(at: name, with: sets) }
        }
    }

    /// The static sets at a name, if they are published as they are and nobody else has a say
    /// there. The zone can then share their memory.
    private func plainStaticSets(at name: DomainName) -> [RecordSet]? {
        let sets = statics.sets(at: name)
        guard !sets.isEmpty, sets.count == 1 || !sets.contains(where: { $0.key.type == .cname }),
            !fixed.names.contains(name), !statics.services.names.contains(name),
            index.claimants(of: name).isEmpty, !provisioned.holds(name)
        else { return nil }
        return sets
    }

    /// Gives addresses that guests claim their PTR records.
    private mutating func fillPointers(of addresses: Set<IPAddress>) {
        for address in addresses {
            guard let (key, set) = wantedPointer(of: address), let apex = apex(of: key.owner) else {
                continue
            }
            _ = zones[apex]?.replace(key, with: set)
        }
    }

    private mutating func changes(
        since before: [DomainName: Zone], _ extent: RebuildExtent, atSeconds seconds: UInt64
    ) -> [ZoneChange] {
        var changes: [ZoneChange] = []
        for apex in Set(before.keys).union(zones.keys).sorted() {
            guard let zone = zones[apex] else {
                journals[apex] = nil
                forgetSigned(apex)
                changes.append(.removed(apex: apex))
                continue
            }
            let former = before[apex]
            guard zone != former else { continue }
            if isServedSigned(apex) {
                changes.append(draft(apex, since: former))
                continue
            }
            let authority = advance(apex, atSeconds: seconds)
            updateJournal(apex, since: former)
            review(apex, since: former)
            changes.append(
                extent == .affected && former?.authority == zone.authority
                    ? .updated(zone.difference(from: former, besides: authority))
                    : .replaced(apex: apex, sets: zones[apex]?.unsortedSets ?? []))
        }
        return changes
    }
}

// MARK: - What a change affects

extension ZoneSet {
    /// Adds to the touched names and addresses those whose records a new layout can change, and
    /// those that have something else in the zones than `rebuild` gives them.
    private mutating func touchAffected(by layout: ZoneLayout) {
        let apexes = Set(zones.keys.filter { $0 != catalog }).symmetricDifference(layout.apexes)
            .union(configuredApexes.symmetricDifference(layout.configuredApexes))
        let reverse = Set(settings.reverse).symmetricDifference(layout.settings.reverse)
        let networks = reverse.map(\.network)
        touched.names.formUnion(fixed.names.union(layout.fixed.names))
        touched.names.formUnion(statics.services.names.union(cutOwners))
        touched.names.formUnion(placeholders.values.joined())
        touched.names.formUnion(brakes.values.flatMap(\.held.keys).map(\.owner))
        touched.names.formUnion(statics.owners(below: apexes))
        touched.names.formUnion(claimedNames(below: apexes))
        touched.addresses.formUnion(index.addresses(in: networks))
        touchBelowDivisions()
        for name in touched.names where name.isReverse {
            if let address = IPAddress(reverseName: name) { touched.addresses.insert(address) }
        }
        touchDependents()
        for address in touched.addresses {
            for index in [reverseZones, layout.reverse] {
                guard let owner = index.zone(of: address)?.owner(of: address) else { continue }
                touched.names.insert(owner)
            }
        }
    }

    /// Takes the touched names and all delegations out of the zones.
    private mutating func clearTouched() {
        for (outer, cuts) in zoneCuts {
            for key in cuts.sets.keys { _ = zones[outer]?.replace(key, with: nil) }
            fixedCounts[outer, default: 0] -= cuts.sets.count
        }
        for name in touched.names {
            guard let apex = apex(of: name),
                let former = zones[apex]?.replace(at: name, with: []), !former.isEmpty
            else { continue }
            let own = touched.formerTypes[name] ?? Set(ownSets(at: name).keys)
            fixedCounts[apex, default: 0] -= former.count { own.contains($0.key.type) }
        }
    }
}
