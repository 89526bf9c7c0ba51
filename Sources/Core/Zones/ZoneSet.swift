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

    var settings = ZoneSettings()
    /// The rules that the zones follow from.
    package var rules: DerivationRules { settings.rules }
    /// The zones that the settings name.
    var configuredApexes: Set<DomainName> = []
    /// The lengths of the zones' names in wire form, the longest first.
    var apexOctetCounts: [Int] = []
    /// The catalog zone (RFC 9432), if there is one.
    package internal(set) var catalog: DomainName?
    var fixed = FixedRecords()
    /// Static records and zones.
    package internal(set) var statics = StaticRecords()
    /// Records for provisioned hosts.
    package internal(set) var provisioned = ProvisionedRecords()
    /// The keys whose TXT records are ACME challenges at any name.
    var acmeKeys: Set<String> = []
    /// The number of record sets that do not come from guests, keyed by zone apex.
    var fixedCounts: [DomainName: Int] = [:]
    /// The direct child zones of each zone, keyed by the parent's apex.
    var innerZones: [DomainName: [DomainName]] = [:]
    /// The delegations to child zones, keyed by the parent's apex.
    var zoneCuts: [DomainName: ZoneCuts] = [:]
    /// The names that have a placeholder against a wildcard, keyed by zone apex.
    var placeholders: [DomainName: Set<DomainName>] = [:]
    var reverseZones = ReverseIndex([])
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
            if let (key, set) = wantedPointer(of: address) { wanted[key] = .some(set) }
        }
        return wanted
    }

    /// The PTR set that an address should have; `nil` if it lies in no reverse zone, or the set is
    /// the operator's or a host's.
    func wantedPointer(of address: IPAddress) -> (key: RecordSetKey, set: RecordSet?)? {
        guard let owner = pointerOwner(of: address) else { return nil }
        let key = RecordSetKey(owner: owner, type: .ptr)
        return isOwn(key) ? nil : (key, pointer(key, of: address))
    }

    /// Returns the record sets that a name should have, keyed by type. A `nil` value means that no
    /// set of that type should exist.
    private func wantedSets(at name: DomainName) -> [RecordType: RecordSet?] {
        let hasOwn = isOwn(name)
        let sets = derivedSets(at: name, besides: hasOwn ? ownSets(at: name) : [:])
        var types: [RecordType] = hasOwn ? [.a, .aaaa, .cname, .ptr] : [.a, .aaaa, .cname]
        types += provisioned.keyed.byName[name]?.map(\.records.key.type) ?? []
        types += touched.ownTypes[name] ?? []
        if touched.formerTypes[name] != nil { types += FixedRecords.types }
        var wanted: [RecordType: RecordSet?] = [:]
        for type in types { wanted[type] = .some(sets[type]) }
        // Sets that a static CNAME had replaced come back when it is removed.
        for (type, set) in sets { wanted[type] = .some(set) }
        return wanted
    }

    /// Adds what guests, Foreman and keys have at a name to the `own` sets there. A guest's PTR set
    /// is not among them.
    func derivedSets(at name: DomainName, besides own: [RecordType: RecordSet]) -> [RecordType:
        RecordSet]
    {
        var sets = own
        for (type, set) in forwardSets(of: name)
        where sets[type] == nil && obstacle(at: name, to: type) == nil {
            sets[type] = set
        }
        addProvisioned(at: name, to: &sets)
        for (set, cover) in keyedSets(at: name) where cover == nil {
            let type = set.records.key.type
            sets[type] = set.records.joined(to: sets[type])
        }
        return sets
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
            for set in zone.sets where !set.key.type.isAuthority && cuts[set.key] == nil {
                contents.append(set)
            }
        }
        return contents
    }

    /// Whether a name lies in one of the zones.
    package func holds(_ name: DomainName) -> Bool { apex(of: name) != nil }

    /// Returns the apex of the closest zone that contains a name. The catalog zone is skipped,
    /// since no ordinary records are put there.
    package func apex(of name: DomainName) -> DomainName? {
        for count in apexOctetCounts {
            guard let suffix = name.suffix(octets: count), let place = zones.index(forKey: suffix),
                suffix != catalog
            else { continue }
            return zones.keys[place]
        }
        return nil
    }
}

// MARK: - Whole zones

extension ZoneSet {
    /// One `.replaced` change for each zone, for loading the zones from scratch. The sets are
    /// unsorted, since the name server sorts them faster.
    package var replacements: [ZoneChange] {
        zones.values.sorted { $0.apex < $1.apex }.map { zone in
            let served = isServedSigned(zone.apex) ? signed[zone.apex]?.sets : nil
            return .replaced(
                apex: zone.apex, sets: served.map { Array($0) } ?? zone.unsortedSets)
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
