import ForeignZones
import Inventory
import JSON
import Planning
import Records

/// The records of one zone as a provider lists them, whoever wrote them.
struct ZoneRecords: Sendable {
    let apex: DomainName
    /// Zones within this one that are listed by themselves.
    private let inner: [DomainName]
    /// The endpoints of each record set. Most providers list one per set, some one per target.
    private(set) var endpoints: [RecordSetKey: [Endpoint]] = [:]
    /// The TXT ownership marks, or what occupies their names, keyed by the marked record set.
    private(set) var registry: [RecordSetKey: RegistryEntry] = [:]
    /// PTR sets among `endpoints` that the provider does not list; their marks tell what they are.
    private(set) var unlisted: Set<RecordSetKey> = []
    /// Sets that external-dns wrote, with the owner that it names.
    private var controllers: [RecordSetKey: String] = [:]
    /// The zone's delegations and DNAME redirections.
    private(set) var cuts: Cuts

    /// Selects the records of the zone `apex` from a provider's list.
    ///
    /// - Parameter list: everything that the provider has, of this zone and of others.
    init(
        _ list: [Endpoint], apex: DomainName, inner: [DomainName] = [], cluster: ClusterID,
        former: FormerClusters = FormerClusters()
    ) {
        self.apex = apex
        self.inner = inner
        cuts = Cuts(apex: apex, now: .now)
        for endpoint in list where contains(endpoint.key.owner) {
            endpoints[endpoint.key, default: []].append(endpoint)
        }
        for (key, found) in endpoints {
            let hosts = key.type == .ns ? found.flatMap { $0.data ?? [] } : []
            cuts.recordSet(key, hosts: hosts.compactMap { DomainName(wire: $0) })
            let text = Self.onlyText(found)
            let entry = RegistryEntry.read(
                key, text: text, ttlSeconds: 0, cluster: cluster, former: former)
            if let (marked, entry) = entry, registry[marked]?.isForeign != true {
                registry[marked] = entry
            }
            if let text, let name = ExternalDNSOwner.name(in: text) {
                for marked in ExternalDNSOwner.keys(markedAt: key.owner) {
                    controllers[marked] = name
                }
            }
        }
        cuts.finishAll()
        addUnlisted()
    }

    /// Whether a name is in this zone, and in none of the inner ones.
    private func contains(_ name: DomainName) -> Bool {
        name.isAtOrBelow(apex) && !inner.contains(where: name.isAtOrBelow)
    }

    /// Reconstructs, from our marks, the PTR sets that the provider accepted but does not list.
    private mutating func addUnlisted() {
        for key in registry.keys where key.type == .ptr && endpoints[key] == nil {
            guard let mark = markText(of: key).flatMap(WrittenMark.init), let sent = mark.sent
            else { continue }
            let set = RecordSet(
                owner: key.owner, type: .ptr, ttlSeconds: mark.present.ttlSeconds, data: [sent.wire]
            )
            endpoints[key] = [Endpoint(set)]
            unlisted.insert(key)
        }
    }

    private static func onlyText(_ endpoints: [Endpoint]) -> String? {
        endpoints.count == 1 && endpoints[0].texts.count == 1 ? endpoints[0].texts[0] : nil
    }

    /// The data of a set, sorted; `nil` if there is none, or if we would not write such a set.
    func data(of key: RecordSetKey) -> [[UInt8]]? {
        guard let found = endpoints[key], RecordType.published.contains(key.type) else {
            return nil
        }
        var data: Set<[UInt8]> = []
        for endpoint in found {
            guard let more = endpoint.data, !endpoint.isOneOfSeveral else { return nil }
            data.formUnion(more)
        }
        return data.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// The text of our mark of a set.
    func markText(of key: RecordSetKey) -> String? {
        guard case .ours(_, let text, _) = registry[key] else { return nil }
        return text
    }

    /// Our marks, at the host or in `kept`, that describe a former version of their set too.
    func marksOfChanges(kept: [RecordSetKey: String]) -> [RecordSetKey: WrittenMark] {
        var marks: [RecordSetKey: WrittenMark] = [:]
        for key in endpoints.keys {
            guard let mark = (markText(of: key) ?? kept[key]).flatMap(WrittenMark.init),
                mark.former != nil
            else { continue }
            marks[key] = mark
        }
        return marks
    }

    /// The change that gives a set the mark `text`; `nil` if its name is too long for one.
    func markChange(_ key: RecordSetKey, _ text: String) -> RecordChange? {
        guard let owner = MarkRecords.owner(of: key) else { return nil }
        let endpoint = Endpoint(mark: text, at: owner)
        return RecordChange(key: endpoint.key, old: endpoints[endpoint.key] ?? [], new: endpoint)
    }

    /// There are marks of ours, so the host stores TXT records.
    var hasMarks: Bool { registry.values.contains { $0.isOurs } }

    /// What keeps our sets out of the zone.
    var obstacles: Obstacles { Obstacles(cuts: cuts, registry: registry) }
}

// MARK: - Ownership

extension ZoneRecords {
    /// All record sets except marks whose set exists.
    ///
    /// - Parameter kept: marks in the `MarkStore`, since the host stores none.
    /// - Parameter completed: marks whose former version no longer counts.
    /// - Parameter wanted: sets that are to be written; their marks may be there already.
    /// - Parameter ttls: the TTLs of sets for which the provider reports none.
    func entries(
        cluster: ClusterID, former: FormerClusters = FormerClusters(), kept: [RecordSetKey: String],
        completed: [RecordSetKey: WrittenMark], wanted: Set<RecordSetKey>,
        ttls: [RecordSetKey: UInt32]
    ) -> [RecordSetKey: FoundEntry<RecordSet>] {
        var sealer = Sealer(cluster: cluster, former: former)
        var entries: [RecordSetKey: FoundEntry<RecordSet>] = [:]
        for key in endpoints.keys where !isMark(key) {
            if case .another(let mark) = registry[key] {
                entries[key] = FoundEntry(reported(key, ttls), .another(mark.cluster))
            } else if let text = markText(of: key) ?? kept[key] {
                let mark = completed[key]?.settled ?? WrittenMark(text)
                let content = data(of: key).flatMap { mark?.content(key, $0, &sealer) }
                entries[key] = FoundEntry(
                    content ?? reported(key, ttls), .ours(isIntact: content != nil))
            } else {
                let controller = controllers[key].map(Ownership.another)
                entries[key] = FoundEntry(reported(key, ttls), controller ?? .unmarked)
            }
        }
        addOrphans(kept, except: wanted, to: &entries)
        return cuts.withoutGlue(entries)
    }

    /// A set as the provider lists it.
    private func reported(_ key: RecordSetKey, _ ttls: [RecordSetKey: UInt32]) -> RecordSet? {
        let ttl = endpoints[key]?.first?.json["recordTTL"]?.integer ?? 0
        let ttlSeconds = UInt32(exactly: ttl).flatMap { $0 > 0 ? $0 : nil } ?? ttls[key] ?? 0
        return data(of: key).map {
            RecordSet(owner: key.owner, type: key.type, ttlSeconds: ttlSeconds, data: $0)
        }
    }

    private func isMark(_ key: RecordSetKey) -> Bool {
        key.markedKey.flatMap { registry[$0] }?.isForeign == false
    }

    /// Adds marks whose set is missing: ours as entries to be removed; those of others keep the set
    /// from being written.
    private func addOrphans(
        _ kept: [RecordSetKey: String], except wanted: Set<RecordSetKey>,
        to entries: inout [RecordSetKey: FoundEntry<RecordSet>]
    ) {
        for (key, entry) in registry where endpoints[key] == nil && !entry.isOurs {
            guard let (stray, found) = entry.orphan(of: key) else { continue }
            entries[stray] = found
        }
        for key in Set(registry.keys).union(kept.keys).subtracting(wanted)
        where endpoints[key] == nil {
            guard contains(key.owner), let text = markText(of: key) ?? kept[key],
                let owner = MarkRecords.owner(of: key)
            else { continue }
            let content = RecordSet(
                owner: owner, type: .txt, ttlSeconds: 0, data: [MarkRecords.data(text)])
            entries[content.key] = FoundEntry(content, .ours(isIntact: true))
        }
        for (key, controller) in controllers
        where endpoints[key] == nil && entries[key] == nil
            && ExternalDNSOwner.isCertain(key, in: self)
        {
            entries[key] = FoundEntry(nil, .another(controller))
        }
    }
}
