package import Inventory
package import Records
import Zones

/// Selects records written with an update key for removal. They are chosen when the command is
/// applied, so a lease that was renewed just before does not count as old.
package struct DynamicRecordRemoval: Hashable, Sendable {
    package let keyName: String
    /// The names that lose all their records.
    package var names: Set<DomainName> = []
    /// Single records; their TTLs are ignored.
    package var records: [RecordSet] = []
    /// Without `names` and `records`, all names at and below this one are selected.
    package var zone = DomainName.root
    /// Spares the names that were written after this time, in seconds since 1970.
    package var untilSeconds: UInt64?

    package init(keyName: String) { self.keyName = keyName }

    /// What it removes, sorted: the selected records, and the PTR records that lead to them.
    package func steps(in state: ReplicatedState) -> [DynamicRecordStep] {
        let all = state.zones.provisioned.keyed.byName.values.joined().filter {
            $0.keyName == keyName
        }
        let sets = Dictionary(uniqueKeysWithValues: all.map { ($0.records.key, $0) })
        let stale = Set(sets.keys.filter { isStaleBesideOtherFamily($0, among: sets) })
        let fresh = freshNames(among: sets.filter { !stale.contains($0.key) }, by: state.rules)
        let isOld = { (key: RecordSetKey) in !fresh.contains(key.owner) || stale.contains(key) }
        let isSelected = { (name: DomainName) in
            names.isEmpty && records.isEmpty ? name.isAtOrBelow(zone) : names.contains(name)
        }
        let losesAllRecords = { (name: DomainName) in !fresh.contains(name) && isSelected(name) }
        var removed = sets.filter { isOld($0.key) && isSelected($0.key.owner) }
            .mapValues(\.records.data)
        for set in records where isOld(set.key) {
            removed[set.key, default: []] += set.data
        }
        for (key, set) in sets where key.type == .ptr && !fresh.contains(key.owner) {
            guard let address = IPAddress(reverseName: key.owner, by: state.rules) else { continue }
            let data = set.records.data.filter { data in
                guard let name = DomainName(wire: data) else { return false }
                let forward = RecordSetKey(owner: name, type: address.recordType)
                return losesAllRecords(name) || removed[forward]?.contains(address.octets) == true
            }
            removed[key, default: []] += data
            let mark = RecordSetKey(owner: key.owner, type: .dhcid)
            if data == set.records.data { removed[mark] = sets[mark]?.records.data }
        }
        return removed.compactMap { key, data in sets[key]?.step(removing: data) }
            .sorted { $0.key < $1.key }
    }

    /// Whether an A or AAAA set is stale while the name's set of the other IP version, which has a
    /// lease of its own, is fresh.
    private func isStaleBesideOtherFamily(_ key: RecordSetKey, among sets: [RecordSetKey: KeyedSet])
        -> Bool
    {
        guard key.type == .a || key.type == .aaaa else { return false }
        let other = RecordSetKey(owner: key.owner, type: key.type == .a ? .aaaa : .a)
        return sets[key].map(isFresh) == false && sets[other].map(isFresh) == true
    }

    /// Whether the set was written after `untilSeconds`; an unknown time counts as after.
    private func isFresh(_ set: KeyedSet) -> Bool {
        (set.writtenSeconds ?? .max) > (untilSeconds ?? .max)
    }

    /// The names to spare because they were written after `untilSeconds`. Clients renew only part
    /// of a lease, so one fresh set keeps both a name and the reverse names of its addresses.
    private func freshNames(among sets: [RecordSetKey: KeyedSet], by rules: DerivationRules)
        -> Set<DomainName>
    {
        guard untilSeconds != nil else { return [] }
        var names = Set(sets.values.filter(isFresh).map(\.records.key.owner))
        let pairs = sets.flatMap { key, set -> [(name: DomainName, pointer: DomainName)] in
            guard key.type == .ptr, let address = IPAddress(reverseName: key.owner, by: rules)
            else {
                return []
            }
            return set.records.data.compactMap { DomainName(wire: $0) }.filter {
                sets[RecordSetKey(owner: $0, type: address.recordType)]?.records.gives(address)
                    ?? false
            }.map { ($0, key.owner) }
        }
        names.formUnion(pairs.filter { names.contains($0.pointer) }.map(\.name))
        return names.union(pairs.filter { names.contains($0.name) }.map(\.pointer))
    }
}

extension KeyedSet {
    /// The step that removes these records from the set; `nil` if it has none of them.
    fileprivate func step(removing data: [[UInt8]]) -> DynamicRecordStep? {
        let rest = Set(records.data).subtracting(data)
        guard rest.count < records.data.count else { return nil }
        guard let kept = records.replacing(Array(rest)) else { return DynamicRecordStep(self) }
        var new = self
        new.records = kept
        return DynamicRecordStep(self, to: new)
    }
}
