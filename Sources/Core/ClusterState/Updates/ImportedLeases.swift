package import Inventory
package import Records
import Zones

/// The DHCP leases among the record sets of a zone file: names with a DHCP server's mark, and the
/// PTR records of their addresses.
package struct ImportedLeases {
    /// The result of giving the leases to a key.
    package struct Handover {
        /// The file's sets that stay the operator's.
        package fileprivate(set) var rest: [RecordSet] = []
        /// The changes of the key's sets, and of the operator's in reverse zones.
        package fileprivate(set) var steps: [EditStep] = []
        /// The names that are the key's afterwards, sorted.
        package fileprivate(set) var given: [DomainName] = []
        /// The names that the key may not write, sorted.
        package fileprivate(set) var forbidden: [DomainName] = []
    }

    /// The sets of each lease in the file, keyed by name.
    package private(set) var byName: [DomainName: [RecordSet]] = [:]
    private let file: [RecordSet]
    private let apex: DomainName
    private let state: ReplicatedState

    private var zones: ZoneSet { state.zones }

    package init(_ sets: [RecordSet], in apex: DomainName, _ state: ReplicatedState) {
        file = sets
        self.apex = apex
        self.state = state
        let names = Set(sets.filter { $0.isLeaseMark || $0.key.type == .ptr }.map(\.key.owner))
        let parts = sets.filter { $0.isLeasePart && names.contains($0.key.owner) }
        byName = Dictionary(grouping: parts, by: \.key.owner).filter { name, sets in
            name != apex && !name.isWildcard && !belongsToOperator(name, sets)
                && sets.contains { $0.isLeaseMark || pointsToLease($0) }
        }
    }

    /// Whether the name is an entry's, or a merge has joined the operator's address to the lease's.
    private func belongsToOperator(_ name: DomainName, _ sets: [RecordSet]) -> Bool {
        let statics = zones.statics.sets(at: name)
        return sets.contains { set in
            !state.entries.named(set.pointee ?? name).isEmpty
                || set.data.count > 1 && statics.contains { $0.key == set.key }
                    && !statics.contains(where: \.isLeaseMark)
        }
    }

    /// Whether a PTR set belongs to a DHCP lease. ISC dhcpd does not mark PTR records, so this
    /// checks the name that they point to.
    private func pointsToLease(_ set: RecordSet) -> Bool {
        guard let name = set.pointee,
            let address = IPAddress(reverseName: set.key.owner, by: zones.rules)
        else {
            return false
        }
        let keyed = zones.provisioned.keyed.byName[name] ?? []
        let sets = (byName[name] ?? []) + zones.statics.sets(at: name) + keyed.map(\.records)
        return sets.contains(where: \.isLeaseMark)
            && (sets.contains { $0.gives(address) } || isOutdated(set))
    }

    /// Whether a client has given the name in a PTR record another address.
    private func isOutdated(_ set: RecordSet) -> Bool {
        guard let name = set.pointee,
            let address = IPAddress(reverseName: set.key.owner, by: zones.rules)
        else {
            return false
        }
        let keyed = zones.provisioned.keyed[RecordSetKey(owner: name, type: address.recordType)]
        return !keyed.isEmpty && keyed.allSatisfy { !$0.isImported && !$0.records.gives(address) }
    }

    /// Gives the leases to a key, with their PTR records from earlier imports. Throws if there is
    /// no such key, or it has no room.
    package func handover(to keyName: String) throws(Refusal) -> Handover {
        guard let key = state.updateKeys[keyName] else { throw .unknownKey(name: keyName) }
        let apexes = key.apexes(in: zones)
        let mayWrite = { (sets: [RecordSet], zone: DomainName) in
            (apexes.contains(zone) || key.subtrees.contains(where: zone.isAtOrBelow))
                && sets.map(\.key).allSatisfy {
                    key.mayWrite($0.type, at: $0.owner, in: zone, by: zones.rules)
                        && !state.isReservedFromUpdates($0.owner)
                }
        }
        var given = byName.filter { mayWrite($0.value, apex) }
        var result = Handover(
            rest: file.filter { given[$0.key.owner] == nil || !$0.isLeasePart },
            forbidden: byName.keys.filter { given[$0] == nil })
        let pointers = zones.statics.sets.filter {
            $0.pointee.flatMap { given[$0] } != nil && pointsToLease($0)
        }
        for name in pointers.map(\.key.owner).sorted() where !name.isAtOrBelow(apex) {
            guard let zone = zones.apex(of: name) else { continue }
            let sets = zones.statics.sets(at: name).filter(\.isLeasePart)
            guard mayWrite(sets, zone) else {
                result.forbidden.append(name)
                continue
            }
            given[name] = sets
            result.steps += sets.map(\.key).sorted().map {
                .record(StaticKey($0), from: state.record(at: StaticKey($0)), to: nil)
            }
        }
        result.given = given.keys.sorted()
        result.forbidden.sort()
        result.steps += given.flatMap { steps(giving: $1, at: $0, to: keyName) }
            .sorted { $0.key < $1.key }.map(EditStep.keyed)
        if let refusal = state.quotaRefusal(of: result.steps) { throw refusal }
        return result
    }

    /// The steps that give one imported lease to an update key. They replace what an earlier import
    /// gave, but nothing that the client wrote. A lease that the client renewed while the
    /// operator's records hid it gets the sets that it lacks.
    private func steps(giving sets: [RecordSet], at name: DomainName, to keyName: String)
        -> [DynamicRecordStep]
    {
        let present = zones.provisioned.keyed.sets(at: name, of: keyName)
        let written = present.filter { !$0.isImported }.map(\.records)
        guard !written.contains(where: { $0.isLeaseMark || [.ptr, .cname].contains($0.key.type) }),
            !sets.contains(where: isOutdated)
        else { return [] }
        return sets.compactMap { set in
            var new = KeyedSet(keyName: keyName, records: set, sinceSeconds: state.clockSeconds)
            new.writtenSeconds = state.clockSeconds
            new.isImported = true
            guard let former = present.first(where: { $0.records.key == set.key }) else {
                return DynamicRecordStep(new).reversed
            }
            return former.isImported && former.records != set
                ? DynamicRecordStep(former, to: new) : nil
        }
    }
}
