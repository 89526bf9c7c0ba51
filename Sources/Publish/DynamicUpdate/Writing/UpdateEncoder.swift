import ForeignZones
import Inventory
import Planning
import Records

/// Encodes groups of a plan for updates. What the plan is based on is a prerequisite of the update,
/// so that the server changes nothing if somebody made or changed a record set or mark since.
struct UpdateEncoder {
    /// Our cluster, whose mark is written.
    let cluster: ClusterID
    /// The TXT ownership marks, or what occupies their names, keyed by the marked record set.
    let registry: [RecordSetKey: RegistryEntry]
    let entries: [RecordSetKey: FoundEntry<RecordSet>]
    /// The server signs the zone.
    let isSigned: Bool

    /// Encodes a group; `nil` if there is nothing to do any more.
    func encode(
        _ group: Plan<RecordSetKey, RecordSet>.Group
    ) throws(ProviderError) -> UpdateGroup? {
        var update = UpdateGroup(keys: group.steps.map(\.key))
        var removed: Set<RecordSetKey> = []
        // Removals come first: a server omits what conflicts with records that are still there (RFC
        // 2136 section 3.4.2.2).
        for case .remove(let key, let set) in group.steps {
            remove(key, set, &update)
            removed.insert(key)
        }
        for step in group.steps {
            switch step {
            case .remove: break
            case .create(let key, let set):
                try set.checkWritable(to: "other servers")
                update.demandNone(key)
                demandRoom(for: key, removed, &update)
                update.add(key, ttlSeconds: set.ttlSeconds, set.data)
                try mark(set, &update)
                if isSigned, key.type == .cname, !removed.isEmpty {
                    update.repairs.append(repair(set))
                }
            case .change(let key, let old, let new):
                try new.checkWritable(to: "other servers")
                update.demand(key, old.data)
                update.replace(key, ttlSeconds: new.ttlSeconds, new.data)
                try mark(new, &update)
            case .adopt(let key, let set):
                try set.checkWritable(to: "other servers")
                update.demand(key, set.data)
                try mark(set, &update)
            }
        }
        guard update.octets <= UpdateQueue.maximumOctets else {
            throw ProviderError(
                "it is too large for one update: \(update.octets) bytes, and the limit is "
                    + "\(UpdateQueue.maximumOctets); publish fewer addresses under the name")
        }
        return update.changes.isEmpty ? nil : update
    }

    /// Record types that must be absent when a CNAME replaces an address. The common ones are
    /// listed, since no prerequisite says "nothing but these". If another type is added in the same
    /// instant, our set is removed and the CNAME omitted, which the next plan reports.
    private static let neighbours: [RecordType] =
        [.a, .aaaa, .ptr, .ns, .dname, .mx, .txt, .srv, .caa]
        // HINFO, RP, LOC, NAPTR, DS, SSHFP, TLSA, SMIMEA, OPENPGPKEY, SVCB, HTTPS, SPF, URI
        + [13, 17, 29, 35, 43, 44, 52, 53, 61, 64, 65, 99, 256].map(RecordType.init(rawValue:))

    /// Adds prerequisites that rule out a CNAME conflict for a new set. A server would silently
    /// ignore the conflicting records (RFC 2136 section 3.4.2.2).
    private func demandRoom(
        for key: RecordSetKey, _ removed: Set<RecordSetKey>, _ update: inout UpdateGroup
    ) {
        let alias = RecordSetKey(owner: key.owner, type: .cname)
        if key.type != .cname {
            if !removed.contains(alias) { update.demandNone(alias) }
        } else if removed.isEmpty {
            update.demandNothing(at: key.owner)
        } else {
            for type in Self.neighbours {
                let other = RecordSetKey(owner: key.owner, type: type)
                if !removed.contains(other) { update.demandNone(other) }
            }
        }
    }

    /// Builds a follow-up UPDATE that adds a CNAME again if its name is still empty. In a signed
    /// zone, Knot omits a CNAME that replaces addresses in the same update, because it still sees
    /// their signatures.
    private func repair(_ alias: RecordSet) -> UpdateGroup {
        var repair = UpdateGroup(keys: [])
        repair.demandNothing(at: alias.key.owner)
        if let mark = alias.key.markKey {
            repair.demand(mark, [MarkRecords.data(MarkRecords.text(alias, of: cluster))])
        }
        repair.add(alias.key, ttlSeconds: alias.ttlSeconds, alias.data)
        return repair
    }

    private func remove(_ key: RecordSetKey, _ set: RecordSet, _ update: inout UpdateGroup) {
        if key.type == .txt {
            // A mark stays if the set that it marks exists by now.
            guard let marked = key.markedKey, entries[marked] == nil else { return }
            update.demandNone(marked)
        }
        update.demand(key, set.data)
        update.remove(key)
        guard key.type != .txt, let mark = key.markKey, let data = registry[key]?.ownData else {
            return
        }
        update.demand(mark, [data])
        update.remove(mark)
    }

    /// Adds the prerequisite and the change that write a set's TXT ownership mark.
    private func mark(_ set: RecordSet, _ update: inout UpdateGroup) throws(ProviderError) {
        let mark = try registry.markKey(for: set.key)
        let data = MarkRecords.data(MarkRecords.text(set, of: cluster))
        if let old = registry[set.key]?.ownData {
            update.demand(mark, [old])
            update.replace(mark, ttlSeconds: set.ttlSeconds, [data])
        } else {
            update.demandNone(mark)
            update.add(mark, ttlSeconds: set.ttlSeconds, [data])
        }
    }
}

extension RegistryEntry {
    /// The RDATA of our TXT mark at the server; `nil` if the entry is not ours.
    fileprivate var ownData: [UInt8]? {
        switch self {
        case .ours(_, let text, _): MarkRecords.data(text)
        case .another, .foreign: nil
        }
    }
}
