import Inventory
import Records
import Zones

extension EditPlan {
    /// Moves the names and aliases of entries to the domains that other settings give their
    /// networks. One that is in use there stays as it is.
    ///
    /// - Parameter joined: the settings with the added networks.
    /// - Parameter addresses: those of the entries that may move, sorted.
    /// - Parameter revision: the change that they undo. Older names did not come with it, so they
    ///   stay.
    init(
        following joined: ClusterSettings, at addresses: [ScopedAddress],
        undoing revision: Revision? = nil, _ state: ReplicatedState
    ) {
        self.init(state)
        guard state.rules.replay.keepsEntriesWhole, !addresses.isEmpty else { return }
        var settings = joined.withRoutingDomains(from: state.sdnLayout)
        settings.naming.buildIndex()
        let isUndo = revision != nil
        let hosts = Set(state.hostNames(under: settings).map(\.name))
        for var entry in addresses.compactMap(state.manualEntry) {
            guard let name = entry.name, let change = DomainChange(of: entry, to: settings, state)
            else { continue }
            let renamed = { (name: DomainName, type: RecordType) -> DomainName? in
                let version = state.staticNote(of: RecordSetKey(owner: name, type: type))?.version
                if let revision, (version ?? 0) + state.orderOffset < revision.order { return nil }
                return change.renamed(name: name).flatMap { hosts.contains($0) ? nil : $0 }
            }
            for (index, alias) in entry.aliases.enumerated() {
                guard let new = renamed(alias, .cname) else { continue }
                let source = Self.key(ofAlias: alias)
                let target = Self.key(ofAlias: new)
                if isFree(new, for: entry, as: .cname, overKeys: isUndo),
                    let data = recordSet(source)?.data.first
                {
                    move(data, from: source, to: target)
                }
                // The device's entry for another address may have moved it.
                if renamedFrom[target] == source { entry.aliases[index] = new }
            }
            entry.aliases.sort()
            if let key = entry.reverseNameKey, let new = renamed(key.owner, key.type),
                isFree(new, for: entry, as: key.type, overKeys: isUndo)
            {
                moveReverseName(of: &entry, to: new)
            }
            entries[entry.address] = entry
            let type = entry.address.address.recordType
            if let new = renamed(name, type), isFree(new, for: entry, as: type, overKeys: isUndo) {
                rename(entry, to: new)
            }
        }
    }

    private static func key(ofAlias alias: DomainName) -> RecordSetKey {
        RecordSetKey(owner: alias, type: .cname)
    }

    /// Whether an entry can have a record at a name without taking anything from anybody.
    ///
    /// - Parameter overKeys: it may cover a key's record that leads elsewhere, as it did before.
    func isFree(
        _ name: DomainName, for entry: ManualEntry, as type: RecordType, overKeys: Bool = false
    ) -> Bool {
        let key = RecordSetKey(owner: name, type: type)
        let present = state.zones.statics.sets(at: name).map(\.key.type)
        let conflictingTypes =
            type == .cname ? present + [.a, .aaaa, .cname] : [type, .cname, .ns]
        let isOwn =
            recordSet(key)?.data == [entry.address.address.octets]
            || renamedFrom[key] == entry.recordKey
        let mayShadow = state.zones.keyedSets(at: name).contains { keyed, cover in
            cover == nil && keyed.records.key == key
                && (overKeys || keyed.records.data == [entry.address.address.octets])
        }
        return state.zones.division(above: name) == nil && state.zones.zones[name] == nil
            && state.zones.guests(claiming: name).isEmpty
            && (state.zones.set(key) == nil || present.contains(type) || mayShadow)
            && (isOwn
                || conflictingTypes.allSatisfy {
                    recordSet(RecordSetKey(owner: name, type: $0)) == nil
                })
    }

    /// Gives an entry a name that is free. Its records keep their TTLs and comments.
    mutating func rename(_ entry: ManualEntry, to name: DomainName) {
        guard let key = entry.recordKey else { return }
        move(entry.address.address.octets, from: key, to: RecordSetKey(owner: name, type: key.type))
        retarget(entry, to: name)
    }

    private mutating func moveReverseName(of entry: inout ManualEntry, to name: DomainName) {
        guard let key = entry.reverseNameKey else { return }
        let address = entry.address.address
        move(address.octets, from: key, to: RecordSetKey(owner: name, type: key.type))
        let pointer = RecordSetKey(owner: DomainName(reverseOf: address), type: .ptr)
        if let former = recordSet(pointer) { records[pointer] = former.replacing([name.wire]) }
        entry.reverseName = name
    }

    /// Lets an entry, its aliases and its PTR record lead to another name.
    mutating func retarget(_ entry: ManualEntry, to name: DomainName) {
        for key in ptrKeys(of: entry) + entry.aliases.map(Self.key(ofAlias:)) {
            guard let former = recordSet(key), former.data.first == entry.name?.wire else {
                continue
            }
            records[key] = former.replacing([name.wire])
        }
        var renamed = entry
        renamed.name = name
        entries[entry.address] = renamed
    }

    private mutating func move(_ data: [UInt8], from source: RecordSetKey, to target: RecordSetKey)
    {
        guard let former = recordSet(source) else { return }
        setData(former.data.filter { $0 != data }, at: source)
        if recordSet(target) == nil { renamedFrom[target] = source }
        records[target] = RecordSet(
            owner: target.owner, type: target.type,
            ttlSeconds: (recordSet(target) ?? former).ttlSeconds,
            data: (recordSet(target)?.data ?? []) + [data])
    }
}

/// The domain of an entry's network before and after a change of the settings.
private struct DomainChange {
    private let former: DomainName
    private let new: DomainName
    private let naming: NamingPolicy

    /// `nil` if the network keeps its domain, or gets none.
    init?(of entry: ManualEntry, to settings: ClusterSettings, _ state: ReplicatedState) {
        guard let name = entry.name else { return nil }
        let hasZone = state.zones.holds(name) || settings.naming.zone(of: name) != nil
        // An address without a domain, as IPv6 ones often are, goes with the device's other one.
        let addresses = [entry.address] + state.entries.named(name).map(\.address)
        guard
            let address = addresses.first(where: { state.domain(of: $0, under: settings) != nil }),
            let new = state.domain(of: address, under: settings),
            let former = state.domain(of: address) ?? (hasZone ? nil : name.parent),
            former != new
        else { return nil }
        self.former = former
        self.new = new
        naming = settings.naming
    }

    /// The name moved from the former domain to the new one. `nil` if it is in another domain, or
    /// if the result would be too long or a zone's apex.
    func renamed(name: DomainName) -> DomainName? {
        let innermost = naming.mapping(holding: name)?.domain ?? former
        guard name != former, name.isAtOrBelow(former), former.isAtOrBelow(innermost),
            let moved = DomainName(wire: name.wire.dropLast(former.wire.count) + new.wire)
        else { return nil }
        return naming.zone(of: moved) == moved ? nil : moved
    }
}
