package import Inventory
package import Records

/// All zones, derived from the claims of the guests. A change of one guest affects only the names
/// and addresses that it touches; the outcome is the same as if all zones were derived anew.
package struct ZoneSet: Sendable {
    package internal(set) var zones: [DomainName: Zone] = [:]
    /// The serial of every zone that ever existed: if a zone returns, its serial must not go back.
    package internal(set) var serials: [DomainName: SerialNumber]

    /// The latest changes of each zone.
    package internal(set) var journals: [DomainName: ZoneJournal] = [:]

    /// The signed version of each zone that is to be signed.
    package internal(set) var signed: [DomainName: SignedZone] = [:]

    /// The state of the brake, which limits mass removals and changes, for each zone in which it
    /// has counted or held back a change.
    package internal(set) var brakes: [DomainName: ZoneBrake] = [:]

    private(set) var settings = ZoneSettings()
    /// The rules that the zones follow from.
    package var rules: DerivationRules { settings.rules }
    /// The zones that the settings name.
    private(set) var configuredApexes: Set<DomainName> = []
    /// The catalog zone (RFC 9432), if there is one.
    package private(set) var catalog: DomainName?
    private(set) var fixed = FixedRecords()
    /// Static records and zones.
    package internal(set) var statics = StaticRecords()
    /// Records for provisioned hosts.
    package internal(set) var provisioned = ProvisionedRecords()
    /// The keys whose TXT records are ACME challenges at any name.
    var acmeKeys: Set<String> = []
    /// The number of record sets that do not come from guests, keyed by zone apex.
    var fixedCounts: [DomainName: Int] = [:]
    /// The direct child zones of each zone, keyed by the parent's apex.
    private(set) var innerZones: [DomainName: [DomainName]] = [:]
    /// The delegations to child zones, keyed by the parent's apex.
    var zoneCuts: [DomainName: ZoneCuts] = [:]
    /// The names that have a placeholder against a wildcard, keyed by zone apex.
    var placeholders: [DomainName: Set<DomainName>] = [:]
    private var reverseZones = ReverseIndex([])
    var index = ClaimIndex()
    /// PTR reservations: a guest gets an address's PTR record only with a MAC address listed here.
    package internal(set) var keptPointers: [ScopedAddress: [MACAddress]] = [:]
    var touched = TouchedNames()
    /// What changed since the last commit because guests were seen with other addresses.
    var guestChanges = GuestChanges()
    /// What changed since the last commit because guests were renamed or destroyed.
    var evidentChanges = EvidentChanges()
    /// Why record sets changed the last time.
    package internal(set) var origins = ChangeOrigins()
    /// How many record sets the last commit compared. Tests use this to measure a commit's cost.
    package private(set) var lastTouchedCount = 0

    /// Creates an empty set. Zones that are added later continue from their serial in `serials`.
    package init(serials: [DomainName: SerialNumber] = [:]) {
        self.serials = serials
    }

    /// Changes what one guest claims. Takes effect at `commit`.
    package mutating func setClaims(_ claims: [StampedClaim], of guest: GuestID) {
        let previous = index.claims(of: guest)
        guard previous != claims else { return }
        guestChanges.recordChange(from: previous, to: claims)
        evidentChanges.recordChange(from: previous, to: claims)
        touch(previous)
        index.replace(of: guest, with: claims)
        touch(claims)
    }

    /// Updates the zones with what changed since the last time, as far as the brake allows. Each
    /// zone that changes gets the next serial, and is returned once, in canonical order.
    package mutating func commit(atSeconds seconds: UInt64) -> [ZoneChange] {
        touchBelowDivisions()
        touchDependents()
        award()
        var open: [DomainName: [HeldSet]] = [:]
        for (key, wanted) in wantedSets() where wanted != nil || !hasPlaceholder(key) {
            guard let apex = apex(of: key.owner), !staysHeld(key, wanted, in: apex) else {
                continue
            }
            let set = HeldSet(key: key, current: zones[apex]?.set(key), wanted: wanted)
            open[apex, default: []].append(set)
            count(set, in: apex)
        }
        let isOperators = touched.isOperators
        let divided = touched.outerZones
        origins = ChangeOrigins(sightings: touched.keyedSets)
        if !isOperators {
            markSightings(in: &open)
            markEvidentChanges(in: &open)
        }
        reportReturnsToBrakes(atSeconds: seconds)
        guestChanges = GuestChanges()
        evidentChanges = EvidentChanges()
        lastTouchedCount = open.values.reduce(0) { $0 + $1.count }
        touched = TouchedNames()
        // Collect only the names. A second reference to `brakes` would trigger copy-on-write of all
        // held record sets.
        let holding = brakes.compactMap { $0.value.held.isEmpty ? nil : $0.key }
        let apexes = Set(open.keys).union(holding)
        return update(apexes, dividing: divided, reviewing: open, atSeconds: seconds) {
            zones, apex in
            zones.settle(apex, open[apex] ?? [], isOperators: isOperators, atSeconds: seconds)
        }
    }

    /// Whether the brake keeps holding a record set during an edit by the operator. It does if the
    /// edit changed only other sets at that name.
    private func staysHeld(
        _ key: RecordSetKey, _ wanted: RecordSet?, in apex: DomainName
    ) -> Bool {
        guard touched.isOperators, let held = brakes[apex]?.held[key] else {
            return false
        }
        return held.wanted == wanted && !isOwn(key)
            && obstacle(at: key.owner, to: key.type) == nil
    }

    /// Updates the zone's count of record sets that do not come from guests.
    private mutating func count(_ set: HeldSet, in apex: DomainName) {
        guard let former = touched.formerTypes[set.key.owner] else { return }
        let wasOwn = former.contains(set.key.type)
        let before = wasOwn && set.current != nil ? 1 : 0
        let after = isOwn(set.key) && set.wanted != nil ? 1 : 0
        fixedCounts[apex, default: 0] += after - before
    }

    /// Marks the next commit as the operator's decision about a guest, so the brake lets it pass.
    package mutating func followOperator() { touched.isAboutGuest = true }

    /// Gives every zone a serial that is later than both its current one and the one in `others`.
    package mutating func raiseSerials(
        above others: [DomainName: SerialNumber], atSeconds seconds: UInt64
    ) {
        for apex in zones.keys.sorted() {
            let own = serials[apex] ?? SerialNumber(0)
            if let other = others[apex], other.isLater(than: own) { serials[apex] = other }
            let authority = advance(apex, atSeconds: seconds)
            review(authority.map(\.key), in: apex)
        }
    }

    /// Gives a zone its next serial; returns its new SOA set.
    mutating func advance(_ apex: DomainName, atSeconds seconds: UInt64) -> [RecordSet] {
        let serial = serials[apex, default: SerialNumber(0)].next(atSeconds: seconds)
        setSerial(serial, of: apex)
        return (zones[apex]?.soa).map { [$0] } ?? []
    }

    mutating func setSerial(_ serial: SerialNumber, of apex: DomainName) {
        serials[apex] = serial
        zones[apex]?.serial = serial
    }
}

// MARK: - Wanted record sets

extension ZoneSet {
    private func wantedSets() -> [RecordSetKey: RecordSet?] {
        var wanted: [RecordSetKey: RecordSet?] = [:]
        // Most names have an entry for A, AAAA and CNAME.
        wanted.reserveCapacity(3 * touched.names.count + touched.addresses.count)
        for name in touched.names {
            for (type, set) in wantedSets(at: name) {
                wanted[RecordSetKey(owner: name, type: type)] = .some(set)
            }
        }
        for address in touched.addresses {
            guard let owner = pointerOwner(of: address) else { continue }
            let key = RecordSetKey(owner: owner, type: .ptr)
            guard !isOwn(key) else { continue }
            wanted[key] = .some(pointer(key, of: address))
        }
        return wanted
    }

    /// Returns the record sets that a name should have, keyed by type. A `nil` value means that no
    /// set of that type should exist.
    private func wantedSets(at name: DomainName) -> [RecordType: RecordSet?] {
        var sets: [RecordType: RecordSet] = [:]
        var types: [RecordType] = [.a, .aaaa, .cname]
        if isOwn(name) {
            sets = ownSets(at: name)
            types.append(.ptr)
        }
        for (type, set) in forwardSets(of: name)
        where sets[type] == nil && obstacle(at: name, to: type) == nil {
            sets[type] = set
        }
        addProvisioned(at: name, to: &sets)
        for (set, cover) in keyedSets(at: name) {
            let type = set.records.key.type
            types.append(type)
            if cover == nil { sets[type] = set.records.joined(to: sets[type]) }
        }
        types += touched.ownTypes[name] ?? []
        var wanted: [RecordType: RecordSet?] = [:]
        for type in types { wanted[type] = .some(sets[type]) }
        // Sets that a static CNAME had replaced come back when it is removed.
        for (type, set) in sets { wanted[type] = .some(set) }
        for type in FixedRecords.types where touched.formerTypes[name] != nil {
            wanted[type] = .some(sets[type])
        }
        return wanted
    }

    /// One record set, in whatever zone it lies.
    package func set(_ key: RecordSetKey) -> RecordSet? {
        apex(of: key.owner).flatMap { zones[$0]?.set(key) }
    }

    /// The name of an address's PTR record; `nil` if it lies in no reverse zone.
    package func pointerOwner(of address: IPAddress) -> DomainName? {
        reverseZones.zone(of: address)?.owner(of: address)
    }

    /// The address whose PTR record is at a name; `nil` if there is none.
    package func address(ofPointer name: DomainName) -> IPAddress? {
        IPAddress(reverseName: name).flatMap { pointerOwner(of: $0) == name ? $0 : nil }
    }

    /// Every record set of every zone, without the catalog, SOA and NS sets and the delegations of
    /// inner zones; in no particular order, no key twice.
    package var contents: [RecordSet] {
        var contents: [RecordSet] = []
        contents.reserveCapacity(zones.values.reduce(0) { $0 + $1.count })
        for zone in zones.values where zone.apex != catalog {
            let cuts = zoneCuts[zone.apex]?.sets ?? [:]
            contents += zone.sets.values.lazy.filter { set in
                !set.key.type.isAuthority && cuts[set.key] == nil
            }
        }
        return contents
    }

    /// Whether a name lies in one of the zones.
    package func holds(_ name: DomainName) -> Bool { apex(of: name) != nil }

    /// Returns the apex of the closest zone that contains a name. The catalog zone is skipped,
    /// since no ordinary records are put there.
    package func apex(of name: DomainName) -> DomainName? {
        name.selfAndAncestors.first { zones[$0] != nil && $0 != catalog }
    }
}

// MARK: - Settings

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
        after change: SettingsChange? = nil,
        atSeconds seconds: UInt64
    ) -> [ZoneChange] {
        let before = zones
        let fixedNames = fixed.names.union(cutOwners).union(placeholders.values.joined())
        origins = ChangeOrigins()
        rebuild(settings, hosts: hosts)
        if let change {
            origins.sightings.formUnion(excused(by: change, since: before))
        }
        hold(
            since: before, fixedNames: fixedNames, isOperators: isOperators,
            atSeconds: seconds)
        divideAll()
        addAllPlaceholders()
        return changes(since: before, atSeconds: seconds)
    }

    /// Rebuilds the zones without new serials, for claims already published under the present ones.
    ///
    /// - Parameter brakes: their state at these serials.
    /// - Parameter journals: how the zones came to their serials.
    package mutating func restore(
        _ settings: ZoneSettings, hosts: [ZoneSettings.NameServer],
        brakes: [DomainName: ZoneBrake] = [:], journals: [DomainName: ZoneJournal] = [:]
    ) {
        rebuild(settings, hosts: hosts)
        restore(brakes)
        divideAll()
        addAllPlaceholders()
        restore(journals)
        for apex in signed.keys { openAll(of: apex) }
    }

    private mutating func rebuild(
        _ settings: ZoneSettings, hosts: [ZoneSettings.NameServer]
    ) {
        let standIns = settings.publishesHosts ? hosts.filter(\.isAnswering) : []
        let servers = settings.nameServers.isEmpty ? standIns : settings.nameServers
        self.settings = settings
        reindexAddresses()
        reverseZones = ReverseIndex(settings.reverse)
        configuredApexes = Set(settings.forward + settings.reverse.map(\.apex))
        catalog = nil
        placeholders = [:]
        zones = makeZones(servers: servers)
        fixed = FixedRecords(
            servers: servers, hosts: hosts, settings: settings, reverse: reverseZones,
            apexes: Set(zones.keys))
        let owners = Set(fixed.sets.keys.map(\.owner)).union(statics.owners)
        for name in owners.union(statics.services.names) {
            guard let apex = apex(of: name) else { continue }
            for set in ownSets(at: name).values {
                _ = zones[apex]?.replace(set.key, with: set)
            }
        }
        findInnerZones()
        if let listed = listZones() {
            zones[listed.apex] = listed
            catalog = listed.apex
        }
        fixedCounts = zones.mapValues(\.count)
        touched = TouchedNames()
        touched.names = Set(index.names).union(provisioned.owners)
        touched.addresses = Set(index.addresses.map(\.address))
        awardEverything()
        for (key, set) in wantedSets() {
            if let apex = apex(of: key.owner) {
                _ = zones[apex]?.replace(key, with: set)
            }
        }
        touched = TouchedNames()
        guestChanges = GuestChanges()
        evidentChanges = EvidentChanges()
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

    private func makeZones(servers: [ZoneSettings.NameServer]) -> [DomainName: Zone] {
        configuredApexes.union(statics.zones.keys).reduce(into: [:]) { zones, apex in
            let hostmaster = DomainName(label: "hostmaster".utf8, in: apex)
            let authority = Zone.Authority(
                primary: servers.first?.name ?? .serverPlaceholder(in: apex),
                contact: settings.contact?.name(in: apex) ?? hostmaster ?? apex,
                times: settings.times)
            let own = isStaticZone(apex) ? statics.zones[apex] : nil
            zones[apex] = Zone(
                apex: apex, serial: serials[apex] ?? SerialNumber(0),
                authority: own?.authority(usual: authority) ?? authority)
        }
    }

    private mutating func changes(
        since before: [DomainName: Zone], atSeconds seconds: UInt64
    ) -> [ZoneChange] {
        var changes: [ZoneChange] = []
        for apex in Set(before.keys).union(zones.keys).sorted() {
            guard let zone = zones[apex] else {
                journals[apex] = nil
                forgetSigned(apex)
                changes.append(.removed(apex: apex))
                continue
            }
            guard zone != before[apex] else { continue }
            if isServedSigned(apex) {
                changes.append(draft(apex, since: before[apex]))
                continue
            }
            _ = advance(apex, atSeconds: seconds)
            updateJournal(apex, since: before[apex])
            review(apex, since: before[apex])
            changes.append(.replaced(apex: apex, sets: zones[apex]?.allSets ?? []))
        }
        return changes
    }

    /// One `.replaced` change for each zone, for loading the zones from scratch. The sets are
    /// unsorted, since the name server sorts them faster.
    package var replacements: [ZoneChange] {
        zones.values.sorted { $0.apex < $1.apex }.map { zone in
            let served = isServedSigned(zone.apex) ? signed[zone.apex]?.sets : nil
            return .replaced(
                apex: zone.apex, sets: served.map { Array($0.values) } ?? zone.unsortedSets)
        }
    }
}

extension IPAddress {
    /// The record type for the address: A or AAAA.
    package var recordType: RecordType {
        switch self {
        case .v4: .a
        case .v6: .aaaa
        }
    }
}
