package import Inventory
package import Records

// Static records. A static set replaces a guest's of its type. Static CNAME and NS records leave a
// guest nothing at their name, and delegations nothing below. The brake lets all of this through,
// since the operator decided it.

extension ZoneSet {
    /// The key under which a static set is stored.
    ///
    /// - Parameter zone: the zone that the operator named, which need not exist yet; `nil` if none
    ///   was named. DS records at a zone's name belong to the zone around it.
    package func place(of key: RecordSetKey, in zone: DomainName? = nil) -> StaticKey {
        guard rules.replay.separatesZones, let home = apex(of: key.owner) else {
            return StaticKey(key)
        }
        let parents = key.type == .ds && key.owner == home ? outerZone(of: home) : nil
        guard let given = zone ?? parents, given != home, home.isAtOrBelow(given) else {
            return StaticKey(key)
        }
        return StaticKey(key, outer: given)
    }

    /// The static sets at one name, sorted by type.
    ///
    /// - Parameter zone: as for `place`.
    package func staticSets(at name: DomainName, in zone: DomainName? = nil) -> [RecordSet] {
        let types = Set(statics.types(at: name) + [.a, .ns, .aaaa, .ds]).sorted()
        return types.compactMap { type in
            statics[place(of: RecordSetKey(owner: name, type: type), in: zone)]
        }
    }

    /// Adds or replaces a static set; `nil` removes it. Takes effect at `commit`.
    package mutating func setStatic(_ set: RecordSet?, at place: StaticKey) {
        guard let outer = place.outer else { return setStatic(set, at: place.key) }
        guard statics[place] != set else { return }
        statics.replace(place, with: set)
        touched.outerZones.insert(outer)
    }

    /// Adds or replaces a static set in the innermost zone that holds its name; `nil` removes it.
    package mutating func setStatic(_ set: RecordSet?, at key: RecordSetKey) {
        guard statics.sets[key] != set else { return }
        let name = key.owner
        markOwnSetTouched(key)
        if key.type.isDivision, let apex = apex(of: name), zoneCuts[apex] != nil {
            touched.outerZones.insert(apex)
        }
        if key.type == .ptr {
            for name in ServiceNames.names(following: name) {
                markOwnSetTouched(RecordSetKey(owner: name, type: .ptr))
                touched.names.insert(name)
            }
        }
        let former = statics.divisions.contains(name)
        statics.replace(key, with: set)
        touched.names.insert(name)
        touchHosts(of: name)
        if let address = address(ofPointer: name) { touched.addresses.insert(address) }
        guard former != statics.divisions.contains(name) else { return }
        if zones[name] == nil || key.type == .dname { touched.divisions.insert(name) }
    }

    /// Records for the next commit that a non-guest set is about to change, and what its name had.
    mutating func markOwnSetTouched(_ key: RecordSetKey) {
        let types = Set(ownSets(at: key.owner).keys)
        touched.recordTouched(key, types: types)
    }

    /// The owners of static sets that lie in no zone.
    package var staticOwnersOutsideZones: [DomainName] {
        // Below a parent outside of all zones, only the zones' own names are inside one.
        let apexes = Dictionary(
            grouping: zones.keys.filter(statics.holds).filter(holds), by: \.parent)
        let areInside = statics.parents.counts.allSatisfy { holds($0) || apexes[$0]?.count == $1 }
        return areInside ? [] : statics.sets.owners { !holds($0) }
    }

    /// Replaces all static records and zones, before `restore`.
    package mutating func adopt(_ statics: StaticRecords) {
        self.statics = statics
        reindexAddresses()
    }

    /// Adds or changes a static zone; `nil` removes it. Takes effect at `configure`.
    ///
    /// - Parameter serial: the serial to go on from; ignored for a zone that existed here before.
    package mutating func setStaticZone(
        _ zone: StaticZone?, at apex: DomainName, serial: SerialNumber? = nil
    ) {
        statics.zones[apex] = zone
        if zone != nil, let serial, serials[apex] == nil { serials[apex] = serial }
    }

    /// Whether the zone holds static records only: the settings do not name it.
    package func isStaticZone(_ apex: DomainName) -> Bool {
        statics.zones[apex] != nil && !configuredApexes.contains(apex)
    }

    /// Whether the name has, or is reserved for, records from the operator or the settings.
    func isOwn(_ name: DomainName) -> Bool {
        fixed.names.contains(name) || statics.holds(name) || statics.services.names.contains(name)
    }

    /// Whether the set comes from the operator or the settings, or would if it existed.
    func isOwn(_ key: RecordSetKey) -> Bool {
        isOwn(key.owner) && ownSets(at: key.owner)[key.type] != nil
    }

    /// The PTR set at a name that follows from static service records in its zone (RFC 6763).
    private func serviceSet(at name: DomainName) -> RecordSet? {
        guard let (domain, data) = statics.services.pointers(at: name), apex(of: domain) == domain
        else { return nil }
        return RecordSet(
            owner: name, type: .ptr, ttlSeconds: settings.times.fixed, data: data)
    }

    /// Why no guest can have a set at a name; `nil` if one can.
    ///
    /// - Parameter type: the set's; `nil` for a guest that wants the whole name.
    package func obstacle(at name: DomainName, to type: RecordType? = nil) -> Withholding? {
        if fixed.names.contains(name) || zones[name] != nil { return .reserved(name) }
        if isTaken(name, from: type) { return .staticName(name) }
        if let cut = division(above: name) { return .delegated(name, at: cut) }
        if !statics.zones.isEmpty, let apex = apex(of: name), isStaticZone(apex) {
            return .staticZone(name, zone: apex)
        }
        return nil
    }

    /// Static records at a name leave no room there for a guest's set of a type.
    func isTaken(_ name: DomainName, from type: RecordType?) -> Bool {
        guard let type else { return statics.holds(name) }
        return statics.sets(at: name).contains { $0.key.type.leavesNoRoom(for: type) }
    }

    /// The delegation or redirection within the name's zone that the name lies below.
    package func division(above name: DomainName) -> DomainName? {
        let divisions = statics.divisions(above: name)
        guard !divisions.isEmpty, let apex = apex(of: name) else { return nil }
        return divisions.first { division in
            // At the top of the zone, the NS set is the zone's own.
            division != apex && division.isAtOrBelow(apex)
                || division == apex && statics.sets[.init(owner: apex, type: .dname)] != nil
        }
    }

    /// The record sets at a name that come from the operator or the settings, keyed by type.
    ///
    /// Static sets replace those of hosts. In a zone of the settings, static NS records are added
    /// to its name servers.
    func ownSets(at name: DomainName) -> [RecordType: RecordSet] {
        var sets: [RecordType: RecordSet] = [:]
        for type in FixedRecords.types {
            sets[type] = fixed.sets[RecordSetKey(owner: name, type: type)]
        }
        if let set = serviceSet(at: name) { sets[.ptr] = set }
        for set in statics.sets(at: name) {
            if set.key.type == .cname { return [.cname: set] }
            // A zone's DS records are in the zone around it.
            if set.key.type == .ds, zones[name] != nil { continue }
            let ours = set.key.type == .ns && !isStaticZone(name) ? sets[.ns] : nil
            sets[set.key.type] =
                ours.map { ours in
                    RecordSet(
                        owner: name, type: .ns, ttlSeconds: ours.ttlSeconds,
                        data: ours.data + set.data)
                } ?? set
        }
        return sets
    }

    /// The sets of hosts that providers do not get, except those that a static set replaces.
    package var hostsOwnSets: Set<RecordSetKey> {
        fixed.hostSets.filter { statics.sets[$0] == nil }
    }

    /// Whether the record set is written to providers.
    package func isForProviders(_ key: RecordSetKey) -> Bool {
        key.type.isForProviders && (!fixed.hostSets.contains(key) || statics.sets[key] != nil)
    }
}

// MARK: - Guests that would lose records

extension Publication.Claim {
    /// The type of the record set that the claim leads to.
    var recordType: RecordType { address?.address.recordType ?? .cname }
}

extension RecordType {
    /// Whether a static set of this type keeps a guest from having a `guests` set at the same name.
    func leavesNoRoom(for guests: RecordType) -> Bool {
        let own = RecordSetKey(owner: .root, type: self)
        let other = RecordSetKey(owner: .root, type: guests)
        return self == guests || self == .ns || own.excludes(other)
    }
}

extension ZoneSet {
    /// The guests that would lose what is published at a name.
    ///
    /// - Parameter type: the type of the static set that would be added; `nil` for one that leaves
    ///   guests nothing there.
    package func occupants(of name: DomainName, losingTo type: RecordType? = nil) -> Set<GuestID> {
        let isLost = { (guests: RecordType) in
            type?.leavesNoRoom(for: guests) ?? true && self.obstacle(at: name, to: guests) == nil
        }
        if let address = address(ofPointer: name) {
            guard let pointer = pointerSet(of: address, owner: name), isLost(.ptr) else {
                return []
            }
            return [pointer.guest]
        }
        guard let holder = index.holder(of: name),
            forwardSets(of: name).keys.contains(where: isLost)
        else { return [] }
        return holder.isService ? index.guests(claiming: name) : [holder.guest]
    }

    /// The guests that would lose records to a new static zone: at its apex and below, except in
    /// zones inside it.
    package func occupants(ofZone apex: DomainName) -> Set<GuestID> {
        let names = [apex] + claimedNames(below: [apex])
        return names.reduce(into: []) { guests, name in
            let isInside = self.apex(of: name)?.isAtOrBelow(apex) ?? false
            if !isInside { guests.formUnion(occupants(of: name)) }
        }
    }

    /// The guest whose records already have all data of a static set; `nil` if none does.
    package func guest(saying set: RecordSet) -> GuestID? {
        guard RecordType.published.contains(set.key.type),
            let current = self.set(set.key), set.data.allSatisfy({ current.data.contains($0) })
        else { return nil }
        return occupants(of: set.key.owner, losingTo: set.key.type).min()
    }

    /// The guests that would lose what is published below some names.
    package func occupants(below names: Set<DomainName>) -> Set<GuestID> {
        claimedNames(below: names).reduce(into: []) { guests, name in
            guests.formUnion(occupants(of: name))
        }
    }

    /// The names below some others that guests claim or provisioned records have, also of PTR sets.
    func claimedNames(below names: Set<DomainName>) -> [DomainName] {
        guard !names.isEmpty else { return [] }
        let isBelow = { (name: DomainName) in
            names.contains { name != $0 && name.isAtOrBelow($0) }
        }
        let provisioned = self.provisioned.owners.filter(isBelow)
        let forward = names.contains(where: index.hasNames) ? index.names.filter(isBelow) : []
        let reverse = settings.reverse.filter { zone in
            names.contains {
                $0.isReverse && ($0.isAtOrBelow(zone.apex) || zone.apex.isAtOrBelow($0))
            }
        }
        let pointers = index.addresses(in: reverse.map(\.network)).compactMap(pointerOwner)
        return forward + provisioned + pointers.filter(isBelow)
    }

    /// Marks the names and addresses that are claimed below names where a delegation came or went.
    mutating func touchBelowDivisions() {
        for name in claimedNames(below: touched.divisions) {
            touched.names.insert(name)
            touchHosts(of: name)
            if let address = address(ofPointer: name) { touched.addresses.insert(address) }
        }
    }
}
