import Inventory
import Records
import Zones

// As after `setup --domain`, the names of entries move to the new domain, and other records stay
// where they are. The former domain becomes a zone of its own, in which each name that has moved
// gets an alias. A DNAME record would lead "web" to the guest of that name at another site.
extension SiteMerge {
    /// A static set of the site's, as the joint state gets it.
    private struct Arriving {
        let former: StaticKey
        let set: RecordSet
        /// The entry whose name, alias or PTR record it is.
        let entry: ManualEntry?
    }

    /// The comment that marks the alias at a former name.
    static func comment(forFormerNameOf site: SiteID) -> String { "a former name of \(site)" }

    mutating func addRecords(formerNamesEndSeconds end: UInt64) {
        addEntries()
        let arriving = arrivingSets()
        addZones(for: arriving, endSeconds: end)
        for item in arriving { add(item) }
        addDynamicRecords()
        joint.zones.followOperator()
        changes += joint.commitZones()
        addFormerNames()
        joint.reassignStaticsToZones()
        changes += joint.rebuildZones()
        checkAnswers(of: arriving)
    }

    private func arrivingSets() -> [Arriving] {
        var owners: [RecordSetKey: ManualEntry] = [:]
        for entry in own.manualEntries.sorted(by: { $0.address < $1.address }) {
            let pointers = own.zones.statics.addresses[entry.address].filter { $0.type == .ptr }
            for key in entry.recordKeys + pointers { owners[key] = entry }
        }
        let refused = Set(collisions.map(\.own))
        return own.staticIndex.notes.keys.sorted().compactMap { former in
            guard let set = own.zones.statics[former] else { return nil }
            let entry = former.outer == nil ? owners[former.key] : nil
            if let entry, refused.contains(.entry(entry)) { return nil }
            // A separate network has no reverse names.
            if set.key.type == .ptr, let address = own.zones.address(ofPointer: set.key.owner),
                placement.placed(ScopedAddress(address)) != ScopedAddress(address)
            {
                return nil
            }
            let owner = entry == nil ? set.key.owner : moves.moved(set.key.owner)
            let data = set.data.map { retargeted($0, set.key.type, isOfEntry: entry != nil) }
            let new = RecordSet(
                owner: owner, type: set.key.type, ttlSeconds: set.ttlSeconds, data: data)
            return Arriving(former: former, set: new, entry: entry)
        }
    }

    /// Lets a record follow its target, if the target's name is somebody else's from now on, or an
    /// alias, to which only another alias may lead.
    private func retargeted(_ data: [UInt8], _ type: RecordType, isOfEntry: Bool) -> [UInt8] {
        guard let (start, target) = Self.target(in: data, type), let new = successors[target],
            isOfEntry || type != .cname || !isInFormerDomain(target)
        else { return data }
        return data[..<start] + new.wire
    }

    /// The name that a record leads to, and where it begins in the data.
    private static func target(in data: [UInt8], _ type: RecordType) -> (Int, DomainName)? {
        let starts: [RecordType: Int] = [.cname: 0, .ptr: 0, .ns: 0, .mx: 2, .srv: 6]
        guard let start = starts[type] else { return nil }
        return DomainName(wire: Array(data.dropFirst(start))).map { (start, $0) }
    }

    private func isInFormerDomain(_ name: DomainName) -> Bool {
        own.settings.naming.mapping(holding: name).map { formerDomains.contains($0.domain) }
            ?? false
    }
}

// MARK: - Zones

extension SiteMerge {
    /// Keeps each of the site's zones that has anything in it answered.
    private mutating func addZones(for arriving: [Arriving], endSeconds: UInt64) {
        let sets = arriving.map(\.set)
        let targets = arriving.filter { $0.entry == nil }.map(\.set).flatMap { set in
            set.data.compactMap { Self.target(in: $0, set.key.type)?.1 }
        }
        let names =
            sets.map(\.key.owner) + targets + own.zones.provisioned.owners
            + own.updateKeys.values.flatMap(\.subtrees)
        let used = Set(names.compactMap(own.zones.apex))
        let left = Set(formerDomains.compactMap(own.zones.apex))
        for apex in own.zones.zones.keys.sorted() where apex != own.zones.catalog {
            var zone = own.zones.statics.zones[apex] ?? StaticZone()
            if own.zones.isStaticZone(apex) || left.contains(apex) {
                if !used.contains(apex), left.contains(apex) { zone.endsAtSeconds = endSeconds }
            } else if joint.zones.holds(apex) || apex.isReverse && !used.contains(apex) {
                continue
            }
            add(zone, at: apex)
        }
        joint.reassignStaticsToZones()
        changes += joint.rebuildZones()
    }

    private mutating func add(_ zone: StaticZone, at apex: DomainName) {
        if var known = joint.zones.statics.zones[apex] {
            guard let end = known.endsAtSeconds else { return }
            known.endsAtSeconds = zone.endsAtSeconds.map { max($0, end) }
            return joint.zones.setStaticZone(known, at: apex)
        }
        guard joint.zones.zones[apex] == nil else { return }
        // A new zone would hide or take what the other sites have there. The one around it serves.
        let hasGuests = !joint.displacedGuests(byZone: apex).isEmpty
        let hasRecords = !joint.staticSets(movingTo: apex).isEmpty
        guard !hasGuests, !hasRecords || zone.endsAtSeconds == nil || !joint.zones.holds(apex)
        else {
            return
        }
        var zone = zone
        if hasRecords { zone.endsAtSeconds = nil }
        joint.zones.setStaticZone(zone, at: apex, serial: own.zones.serials[apex])
        joint.staticIndex.version = joint.index
    }
}

// MARK: - Record sets

extension SiteMerge {
    private mutating func add(_ item: Arriving) {
        let set = item.set
        let place =
            item.former.outer.map { joint.zones.place(of: set.key, in: $0) } ?? StaticKey(set.key)
        let comment = own.staticNote(of: item.former)?.comment ?? ""
        if let equal = joint.record(at: place), equal.set.data == set.data {
            let kept = equal.comment.isEmpty ? comment : equal.comment
            return joint.setStatic(equal.set, at: place, comment: kept, by: nil)
        }
        let present = place.outer == nil ? before.zones.set(set.key) : nil
        let isSaid = present.map { set.data.allSatisfy($0.data.contains) } ?? false
        // It is the name of a guest or host of another site, which goes on answering it.
        if isSaid, before.zones.provisioned[set.key] == nil,
            before.zones.provisioned.keyed[set.key].isEmpty,
            joint.zones.statics[place] == nil
        {
            return
        }
        if !isSaid || joint.zones.statics[place] != nil,
            let obstacle = obstacle(to: set, at: place) ?? otherMachine(at: item)
        {
            // An entry does without a PTR record if its address has one.
            guard item.entry == nil || set.key.type != .ptr else { return }
            return collide(item.entry.map { .entry($0) } ?? .record(item.former.key), obstacle)
        }
        joint.setStatic(set, at: place, comment: comment, by: nil)
    }

    private func obstacle(to set: RecordSet, at place: StaticKey) -> String? {
        let name = set.key.owner
        guard joint.zones.statics[place] == nil else {
            return "\(name.undotted) has another record of type \(set.key.type)"
        }
        guard place.outer == nil else { return nil }
        if let guest = before.displacedGuests(by: [set.key: set]).first(where: { $0.site != site })
        {
            return "guest \(guest) has a name at or below \(name.undotted)"
        }
        let alias = RecordSetKey(owner: name, type: .cname)
        let clashes =
            set.key.type == .cname
            ? before.zones.hasRecords(at: name)
            : before.zones.set(alias) != nil
                || set.key.type != .ns && before.zones.set(set.key) != nil
        return clashes ? before.holder(of: name, besides: site) : nil
    }

    /// Who has the name with an address of the other family, unless that is the same machine.
    private func otherMachine(at item: Arriving) -> String? {
        let key = item.set.key
        guard item.former.outer == nil, [.a, .aaaa].contains(key.type) else { return nil }
        let family: RecordType = key.type == .a ? .aaaa : .a
        let otherKey = RecordSetKey(owner: key.owner, type: family)
        let ours = own.zones.set(RecordSetKey(owner: item.former.key.owner, type: family))
        guard let theirs = before.zones.set(otherKey), theirs.data != ours?.data else { return nil }
        let macs = before.manualEntries.filter { $0.recordKey == otherKey }.compactMap(\.mac)
        let isSame = item.entry?.mac.map(macs.contains) ?? false
        return isSame ? nil : before.holder(of: key.owner, besides: site)
    }

    /// Adds what Foreman and the clients with keys have written. They go on using the same names.
    private mutating func addDynamicRecords() {
        let obstacle = { [before, site] (key: RecordSetKey, data: [[UInt8]]) in
            let isAddress = RecordType.published.contains(key.type) && key.type != .ptr
            return isAddress && (before.zones.set(key)?.data ?? data) != data
                ? before.holder(of: key.owner, besides: site) : nil
        }
        for (key, note) in own.provisionMetadata.sorted(by: { $0.key < $1.key }) {
            guard let data = own.zones.provisioned[key] else { continue }
            if let obstacle = obstacle(key, data) { collide(.record(key), obstacle) }
            joint.provisionMetadata[key] = note
            joint.zones.setProvisioned(data, at: key, isRequested: true)
        }
        for set in own.zones.provisioned.keyed.all {
            let key = set.records.key
            if own.zones.set(key)?.data == set.records.data,
                let obstacle = obstacle(key, set.records.data)
            {
                collide(.dynamicRecord(key, key: set.keyName), obstacle)
            }
            joint.zones.setKeyed(set, at: key, of: set.keyName)
        }
    }

    /// Gives each name in a former domain an alias, or notes that it is lost.
    private mutating func addFormerNames() {
        let comment = Self.comment(forFormerNameOf: site)
        let ttl = joint.settings.zones.times.guest
        for (name, new) in successors.sorted(by: { $0.key < $1.key })
        where new != name && isInFormerDomain(name) {
            let alias = RecordSet(owner: name, type: .cname, ttlSeconds: ttl, data: [new.wire])
            guard joint.zones.statics.sets[alias.key]?.data != alias.data else { continue }
            let isPlaceFree =
                joint.zones.holds(name) && joint.zones.zones[name] == nil
                && joint.zones.division(above: name) == nil
            let addresses = [RecordType.a, .aaaa].compactMap {
                own.zones.set(RecordSetKey(owner: name, type: $0))
            }
            if isPlaceFree, !joint.zones.hasRecords(at: name) {
                joint.setStatic(alias, at: StaticKey(alias.key), comment: comment, by: nil)
            } else if isPlaceFree, !addresses.isEmpty, before.holder(of: name, besides: site) == nil
            {
                // No alias can stand beside the site's other records at that name.
                fixedNames.append(name)
                for set in addresses where joint.zones.set(set.key) == nil {
                    joint.setStatic(set.unsigned, at: StaticKey(set.key), comment: comment, by: nil)
                }
            } else {
                lostNames.append(name)
            }
        }
        lostNames.sort()
    }

    /// Finds the records that a delegation or a redirection of the other side would hide.
    private mutating func checkAnswers(of arriving: [Arriving]) {
        for item in arriving where item.former.outer == nil {
            let name = item.set.key.owner
            if let cut = before.zones.division(above: name),
                joint.zones.division(above: name) == cut,
                own.zones.division(above: item.former.key.owner) == nil
            {
                let thing = item.entry.map(SiteCollision.Thing.entry) ?? .record(item.former.key)
                collide(thing, "\(cut.undotted) is delegated or redirected")
            }
            guard [.ns, .dname].contains(item.set.key.type), before.zones.set(item.set.key) == nil
            else { continue }
            let hidden = before.zones.statics.owners(below: [name]).filter {
                before.zones.division(above: $0) == nil && joint.zones.division(above: $0) == name
            }
            if let other = hidden.min() {
                collide(
                    .record(item.former.key), "\(other.undotted) has records, which it would hide")
            }
        }
    }
}
