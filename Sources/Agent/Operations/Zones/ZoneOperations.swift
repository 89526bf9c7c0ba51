import AgentStatus
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import Records
import StateStorage
import Zones

/// Lists zones and records, with their state at the providers.
struct ZoneOperations: Sendable {
    let store: ControlStore
    let parts: PartStatus
    let files: SettingsProposer?

    var routes: [Route] {
        [
            Route(ZoneAPI.list, list),
            Route(ZoneAPI.show, show),
            Route(ZoneAPI.file, file, type: "text/dns"),
            Route(RecordAPI.list, records),
        ]
    }

    func list() async throws(ControlError) -> ZoneListAnswer {
        let state = await store.state
        let view = RecordView(state, parts.current.providers)
        return ZoneListAnswer(
            index: state.index,
            zones: state.zones.zones.values.sorted { $0.apex < $1.apex }.map { zone in
                ZoneListAnswer.ZoneSummary(
                    name: zone.apex.description, serial: zone.serial.number,
                    records: zone.recordCount, isReverse: zone.apex.isReverse,
                    isStatic: state.zones.isStaticZone(zone.apex),
                    until: state.zones.statics.zones[zone.apex]?.endsAtSeconds,
                    providers: view.states(of: zone))
            })
    }

    func show(_ name: String) async throws(ControlError) -> ZoneAnswer {
        let state = await store.state
        let zone = try Self.zone(name, in: state)
        let list = RecordLister(state: state, view: RecordView(state, parts.current.providers))
        return ZoneAnswer(
            index: state.index, name: zone.apex.description, serial: zone.serial.number,
            records: zone.allSets.flatMap { list.items($0, in: zone) })
    }

    func file(_ name: String) async throws(ControlError) -> String {
        try await store.read { state throws(ControlError) in try Self.zone(name, in: state) }.file
    }

    func records(_ query: RecordQuery) async throws(ControlError) -> RecordListAnswer {
        let type = try query.type.map(RecordType.checked)
        let pool = try await store.pool(of: query.filter)
        let state = await store.state
        var zones = state.zones.zones.values.sorted { $0.apex < $1.apex }
        if let name = query.zone { zones = [try Self.zone(name, in: state)] }
        let owner = query.name.flatMap { DomainName($0) }
        if query.name != nil, owner == nil { return RecordListAnswer(index: state.index) }
        let view = RecordView(state, parts.current.providers)
        let list = RecordLister(state: state, view: view, at: owner)
        let records = zones.flatMap { zone -> [RecordItem] in
            let isAsked = { (key: RecordSetKey) in
                (owner == nil || key.owner == owner) && (type == nil || key.type == type)
            }
            let sets =
                owner.map(zone.sets(at:)) ?? zone.sets(where: isAsked)
            return sets.filter { isAsked($0.key) }.flatMap { list.items($0, in: zone) }
                + list.coveredItems(in: zone, where: isAsked)
        }
        let conflicts = AddressConflicts(in: state, files: files, atSeconds: store.clock())
        return RecordListAnswer(
            index: state.index,
            records: ListSelection(query.filter, pool: pool, among: conflicts).select(records))
    }

    private static func zone(
        _ name: String, in state: ReplicatedState
    ) throws(ControlError) -> Zone {
        guard let apex = DomainName(name), let zone = state.zones.zones[apex] else {
            throw .notFound(
                "there is no zone \(name)", remedy: commandHint("pipamctl zone list shows them"))
        }
        return zone
    }
}

/// Lists records, and finds the guest that each belongs to.
private struct RecordLister {
    private let view: RecordView
    private let state: ReplicatedState
    /// The names that update keys have records at, keyed by zone.
    private let keyedNames: [DomainName?: [DomainName]]

    /// - Parameter name: the only one that is listed; `nil` for all.
    init(state: ReplicatedState, view: RecordView, at name: DomainName? = nil) {
        self.view = view
        self.state = state
        let names = name.map { [$0] } ?? Array(state.zones.provisioned.keyed.byName.keys)
        keyedNames = Dictionary(grouping: names) { state.zones.apex(of: $0) }
    }

    /// The records from dynamic updates that are stored but covered by others, so not published.
    func coveredItems(in zone: Zone, where isAsked: (RecordSetKey) -> Bool) -> [RecordItem] {
        (keyedNames[zone.apex] ?? []).sorted().flatMap { state.zones.keyedSets(at: $0) }
            .filter { $0.cover != nil && isAsked($0.set.records.key) }
            .flatMap { items($0.set, coveredBy: $0.cover, in: zone) }
    }

    private func items(_ keyed: KeyedSet, coveredBy cover: Cover?, in zone: Zone) -> [RecordItem] {
        let set = keyed.records
        return set.presentations.map { data in
            var item = RecordItem(
                zone: zone.apex.description, name: set.key.owner.description,
                type: set.key.type.description, ttl: set.ttlSeconds, data: data,
                origin: .provisioned, since: keyed.sinceSeconds,
                providers: cover == nil ? view.states(of: set.key) : [])
            item.key = keyed.keyName
            item.coveredBy = cover?.description
            item.lastWritten = keyed.writtenSeconds
            return item
        }
    }

    func items(_ set: RecordSet, in zone: Zone) -> [RecordItem] {
        // The brake may hold a guest's set in the place of a key's.
        let keyed = state.zones.keyedSets(at: set.key.owner).filter {
            $0.cover == nil && $0.set.records.key == set.key && state.zones.isKeyed(set)
        }
        let others = keyed.isEmpty ? set : state.zones.statics.sets[set.key]
        return (others.map { unkeyedItems($0, in: zone) } ?? [])
            + keyed.flatMap { items($0.set, coveredBy: nil, in: zone) }
    }

    private func unkeyedItems(_ set: RecordSet, in zone: Zone) -> [RecordItem] {
        let states = view.states(of: set.key)
        let place = state.zones.place(of: set.key, in: zone.apex)
        let given = state.zones.statics[place]?.data ?? []
        let provisioned = state.zones.provisioned[set.key] ?? []
        let guest = given == set.data ? nil : state.guest(publishedAt: set.key.owner)?.vmid
        let apex = zone.apex.description
        let name = set.key.owner.description
        return zip(set.data, set.presentations).map { octets, data in
            let isStatic = given.contains(octets)
            let note = isStatic ? state.staticNote(of: place) : nil
            let isProvisioned = !isStatic && provisioned.contains(octets)
            let provisionNote = isProvisioned ? state.provisionMetadata(of: set.key) : nil
            let guest = isStatic || isProvisioned ? nil : guest
            return RecordItem(
                zone: apex, name: name, type: set.key.type.description, ttl: set.ttlSeconds,
                data: data, guest: guest,
                origin: isStatic ? .static : isProvisioned ? .provisioned : nil,
                comment: note.flatMap { $0.comment.isEmpty ? nil : $0.comment },
                version: note?.version, since: note?.seconds ?? provisionNote?.sinceSeconds,
                requester: provisionNote?.requester, mac: provisionNote?.mac?.description,
                providers: states)
        }
    }
}

extension Zone {
    /// The zone as a master file (RFC 1035 section 5): absolute names, the SOA record first.
    var file: String {
        let sets = allSets
        let ordered = sets.filter { $0.key.type == .soa } + sets.filter { $0.key.type != .soa }
        var text = "; \(apex) at serial \(serial.number)\n"
        for set in ordered {
            for data in set.presentations {
                text += "\(set.key.owner)\t\(set.ttlSeconds)\tIN\t\(set.key.type)\t\(data)\n"
            }
        }
        return text
    }
}
