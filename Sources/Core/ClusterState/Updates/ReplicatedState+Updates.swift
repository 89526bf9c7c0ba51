import ClusterMessages
import Inventory
import Records
import Zones

// Dynamic updates (RFC 2136 section 3). A key changes its own sets alone, all or none of them.

extension ReplicatedState {
    /// The sets of one key at some names, by type.
    private typealias SetsByName = [DomainName: [RecordType: RecordSet]]

    /// Applies a dynamic update. Returns the refusal, or `nil` on success.
    mutating func apply(_ update: ZoneUpdate, with key: UpdateKey) -> Refusal? {
        if let refusal = refusal(of: update, with: key) { return refusal }
        let now = clockSeconds
        recentUpdates.removeAll {
            $0.seconds > now || now - $0.seconds > RecentUpdate.retentionSeconds
        }
        let digest = Digest128(hashing: Wire.encode(update.message)).octets
        guard !recentUpdates.contains(where: { $0.digest == digest }) else { return nil }
        let names = Set(update.steps.map(\.key.owner)).sorted()
        var former = SetsByName()
        for name in names {
            for set in zones.provisioned.keyed.byName[name] ?? [] where set.keyName == key.name {
                former[name, default: [:]][set.records.key.type] = set.records
            }
        }
        if let refusal = unmetPrerequisite(of: update, former) { return refusal }
        var wanted = former
        for step in update.steps { Self.applyStep(step, in: &wanted[step.key.owner, default: [:]]) }
        let changes = names.flatMap { name in
            let old = former[name] ?? [:]
            let new = wanted[name] ?? [:]
            return Set(old.keys).union(new.keys).sorted().filter { old[$0] != new[$0] }.map {
                SetChange(key: RecordSetKey(owner: name, type: $0), old: old[$0], new: new[$0])
            }
        }
        if let refusal = quotaRefusal(of: changes, for: key) { return refusal }
        store(changes, for: key)
        for written in update.renewedSets.union(changes.map(\.key)).sorted()
        where rules.replay.managesLeases {
            zones.renew(written, of: key.name, atSeconds: now)
        }
        guard !changes.isEmpty else { return nil }
        if names.count <= RecentUpdate.nameLimit, update.steps.contains(where: { !$0.isChange }) {
            recentUpdates.append(RecentUpdate(digest: digest, seconds: now, names: names))
            recentUpdates.removeFirst(max(0, recentUpdates.count - RecentUpdate.limit))
        }
        return nil
    }

    private struct SetChange {
        let key: RecordSetKey
        let old: RecordSet?
        let new: RecordSet?
    }

    private mutating func store(_ changes: [SetChange], for key: UpdateKey) {
        for change in changes {
            let former = zones.provisioned.keyed[change.key].first { $0.keyName == key.name }
            let since = former?.sinceSeconds ?? clockSeconds
            let set = change.new.map {
                KeyedSet(keyName: key.name, records: $0, sinceSeconds: since)
            }
            zones.setKeyed(set, at: change.key, of: key.name)
        }
        let changed = Set(changes.map(\.key.owner))
        recentUpdates.removeAll { !changed.isDisjoint(with: $0.names) }
    }

    /// Refuses an update that leaves its zone, exceeds the key's rights or has malformed data.
    package func refusal(of update: ZoneUpdate, with key: UpdateKey) -> Refusal? {
        guard zones.apex(of: update.zone) == update.zone else {
            return .noSuchZone(update.zone)
        }
        guard key.apexes(in: zones).contains(update.zone) else {
            return .beyondRights(.zoneNotGranted(update.zone))
        }
        for step in update.steps {
            let name = step.key.owner
            guard zones.apex(of: name) == update.zone else {
                return .outsideZone(.foreignName(name, zone: update.zone))
            }
            guard step.isChange else { continue }
            let type = step.kind == .deleteName ? nil : step.key.type
            guard key.mayWrite(type, at: name, in: update.zone, by: rules) else {
                return .beyondRights(.nameNotGranted(name, type: type))
            }
            guard step.kind == .add else { continue }
            if isReservedFromUpdates(name) { return .beyondRights(.reservedName(name)) }
            // Only what does not fit its type is written in the generic form.
            if step.record.presentations.contains(where: { $0.hasPrefix("\\#") }) {
                return .unusableRecord(.malformedData(step.key))
            }
        }
        return nil
    }

    /// Whether no update key may add records at the name: `wpad`, `isatap` or a reserved name.
    func isReservedFromUpdates(_ name: DomainName) -> Bool {
        name.labels.first?.elementsEqual("wpad".utf8) == true
            || rules.guardsDiscoveryNames && name.isDiscoveryName
            || settings.naming.reservedNames.contains(name)
    }

    /// The refusal for a prerequisite that fails, if any. Prerequisites are checked against the
    /// published records, and the key's own sets even if another owner of the name hides them.
    private func unmetPrerequisite(of update: ZoneUpdate, _ own: SetsByName) -> Refusal? {
        let visibleSets = { (key: RecordSetKey) in
            [zones.set(key), own[key.owner]?[key.type]].compactMap(\.self)
        }
        // Kea renews by removing and adding, so the operator's TXT record would end the name.
        let addsLease =
            rules.replay.managesLeases
            && update.steps.contains { $0.kind == .add && $0.key.type == .dhcid }
        let isInUse = { (name: DomainName) in
            let hasNote =
                addsLease
                && zones.statics.sets(at: name).contains { $0.key.type == .txt && !$0.isLeaseMark }
            return own[name] != nil || zones.hasRecords(at: name, besides: hasNote ? .txt : nil)
        }
        // Others' addresses would keep the client from removing the lease's mark and PTR record.
        let endsLease = rules.replay.managesLeases && update.endsLease
        var values: [RecordSetKey: Set<[UInt8]>] = [:]
        for step in update.steps {
            let key = step.key
            switch step.kind {
            case .nameInUse where !isInUse(key.owner): return .nameMissing(key.owner)
            case .nameNotInUse where isInUse(key.owner): return .nameInUse(key.owner)
            case .setExists where visibleSets(key).isEmpty: return .noRecord(key)
            case .setMissing where endsLease && own[key.owner]?[key.type] == nil: break
            case .setMissing where !visibleSets(key).isEmpty: return .recordsExist(.recordSet(key))
            case .setHas: values[key, default: []].insert(step.data)
            default: break
            }
        }
        let unmet = values.filter { key, data in !visibleSets(key).contains { Set($0.data) == data }
        }
        return unmet.keys.min().map { .noRecord($0) }
    }

    /// Applies one step to the sets at a name. Per RFC 2136 section 3.4.2, an addition that would
    /// put a CNAME beside other records is ignored. The latest TTL applies to the whole set.
    private static func applyStep(_ step: ZoneUpdate.Step, in sets: inout [RecordType: RecordSet]) {
        let owner = step.key.owner
        let type = step.key.type
        switch step.kind {
        case .add:
            guard !sets.keys.contains(where: { $0 != type && $0.clashes(with: type) }) else {
                return
            }
            let kept = type == .cname ? [] : sets[type]?.data ?? []
            sets[type] = RecordSet(
                owner: owner, type: type, ttlSeconds: step.ttlSeconds, data: kept + [step.data])
        case .deleteName: sets = [:]
        case .deleteSet: sets[type] = nil
        case .deleteRecord:
            guard let set = sets[type] else { return }
            sets[type] = set.replacing(set.data.filter { $0 != step.data })
        case .nameInUse, .nameNotInUse, .setExists, .setMissing, .setHas: break
        }
    }

    /// A refusal if the steps would exceed an update key's size limits or quotas; otherwise `nil`.
    func quotaRefusal(of steps: [EditStep]) -> Refusal? {
        Dictionary(grouping: steps.keyed, by: \.keyName).sorted { $0.key < $1.key }
            .compactMap { name, steps in
                let changes = steps.map {
                    SetChange(key: $0.key, old: $0.former?.records, new: $0.new?.records)
                }
                return updateKeys[name].flatMap { quotaRefusal(of: changes, for: $0) }
            }.first
    }

    /// A refusal if the changes would exceed the key's size limits or quotas; otherwise `nil`.
    private func quotaRefusal(of changes: [SetChange], for key: UpdateKey) -> Refusal? {
        let before = zones.provisioned.keyed.usage[key.name] ?? KeyedRecords.Usage()
        var usage = before
        for change in changes {
            guard (change.new?.answerOctets ?? 0) <= UpdateKey.setLimitOctets else {
                return .beyondRights(.setTooLarge(change.key))
            }
            usage.count(change.old, sign: -1)
            usage.count(change.new, sign: 1)
        }
        if usage.sets > max(before.sets, UpdateKey.setLimit) {
            return .beyondRights(.setQuota)
        }
        guard usage.octets > max(before.octets, UpdateKey.dataLimitOctets) else { return nil }
        return .beyondRights(.dataQuota)
    }
}
