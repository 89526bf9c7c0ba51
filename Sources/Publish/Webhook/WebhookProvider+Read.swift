import ForeignZones
import HTTPClient
package import Inventory
import JSON
package import Planning
package import Records
import Threads

extension WebhookProvider {
    /// The most record sets in one request to `/adjustendpoints`.
    private static let adjustedTogether = 1_000
    /// How many adjusted sets are remembered; if there are more, only those asked for are kept.
    private static let maximumAdjusted = 20_000

    /// Finds the zone of each record set, and checks it against the provider's domain filter. If
    /// none has a zone, so that no read follows, it also checks that the DNS host can be read.
    package func survey(
        _ keys: some Sequence<RecordSetKey> & Sendable
    ) async throws(ProviderError) -> Survey<RecordSetKey> {
        let filter = DomainFilter(
            try await client.document(.get, "/", deadline: settings.readTimeout))
        var survey = Survey<RecordSetKey>()
        survey.server = "external-dns webhook at \(settings.baseURL)"
        for zone in client.zones {
            let obstacle =
                filter.acceptsAny(of: zone)
                ? nil
                : ProviderError(
                    "\(settings.place) does not manage \(zone)",
                    remedy: "add it to the provider's domain filter, or take it out of "
                        + "dns.\(name).zones")
            survey.zones["\(zone)"] = .init(obstacle: obstacle)
        }
        for key in keys {
            let around = client.zones.filter(key.owner.isAtOrBelow)
            guard let zone = around.max(by: { $0.labelCount < $1.labelCount }) else {
                survey.withoutZone[key] =
                    "no zone of dns.\(name).zones contains the name; list its zone there"
                continue
            }
            if filter.accepts(key.owner) || !filter.acceptsAny(of: zone) {
                survey.destinations[key] = "\(zone)"
            } else {
                survey.withoutZone[key] =
                    "the provider's domain filter leaves the name out; add it there"
            }
        }
        if survey.destinations.isEmpty { try await checkAccess() }
        return survey
    }

    /// Asks the provider how it would store these sets.
    package func adjusted(
        _ wanted: [RecordSetKey: RecordSet], in zone: String
    ) async throws(ProviderError) -> [RecordSetKey: RecordSet] {
        self.wanted[zone] = Set(wanted.keys)
        if adjusted.count > Self.maximumAdjusted {
            adjusted = adjusted.filter { wanted[$0.key] != nil }
        }
        let sets = wanted.values.sorted { $0.key < $1.key }
        // A set that the provider left out is asked about again: its settings may have changed.
        let unknown = sets.filter { set in
            guard let known = adjusted[set.key], known.endpoint != nil else { return true }
            return known.wanted != set
        }
        for start in stride(from: 0, to: unknown.count, by: Self.adjustedTogether) {
            try await adjust(Array(unknown.dropFirst(start).prefix(Self.adjustedTogether)))
        }
        return wanted.mapValues { set in
            guard let data = adjusted[set.key]?.endpoint?.data, Set(data) != Set(set.data) else {
                return set
            }
            return RecordSet(
                owner: set.key.owner, type: set.key.type, ttlSeconds: set.ttlSeconds, data: data)
        }
    }

    /// Asks `/adjustendpoints` how the provider would store the sets, and caches the answers.
    private func adjust(_ sets: [RecordSet]) async throws(ProviderError) {
        let endpoints = try await client.adjusted(
            sets.map { Endpoint($0) }, deadline: settings.readTimeout)
        let known = Dictionary(
            endpoints.map { ($0.key, $0) }, uniquingKeysWith: { first, _ in first })
        for set in sets {
            let endpoint = known[set.key]
            adjusted[set.key] = Adjustment(
                wanted: set, endpoint: endpoint?.data == nil ? nil : endpoint)
        }
    }

    /// Reads the whole zone, whatever `places` says: the protocol has no way to ask for less.
    package func read(
        _ zone: String, places: Set<DomainName>?
    ) async throws(ProviderError) -> Reading<RecordSetKey, RecordSet> {
        await turn.begin()
        defer { turn.end() }
        let records = try await records(of: zone)
        if records.endpoints.isEmpty, counts[zone, default: 0] > 0 {
            counts[zone] = 0
            throw ProviderError(
                .transient,
                reason: "\(settings.place) reports no records in \(zone), where there were some "
                    + "before",
                remedy: "check that the provider can log in to its DNS host; if the zone is "
                    + "really empty, pipam accepts that at the next check")
        }
        counts[zone] = records.endpoints.count
        let kept = await store.marks()
        let entries = records.entries(
            cluster: settings.cluster, former: settings.former, kept: kept,
            completed: recordCompleted(in: zone, records, kept: kept), wanted: wanted[zone] ?? [],
            ttls: adjusted.mapValues(\.wanted.ttlSeconds))
        let obstacles = records.obstacles
        let refused = Set(adjusted.filter { $0.value.endpoint == nil }.keys)
        let place = settings.place
        return Reading(
            entries.filter { key, _ in places.map { Self.belongs(key, to: $0) } ?? true }
        ) { key in
            refused.contains(key)
                ? "\(place) does not accept \(key); its provider drops the record set"
                : obstacles.objection(to: key)
        }
    }

    /// Whether the set is at one of the names `places`, or is the TXT mark of a set there.
    private static func belongs(_ key: RecordSetKey, to places: Set<DomainName>) -> Bool {
        places.contains(key.owner) || key.markedKey.map { places.contains($0.owner) } ?? false
    }

    func records(of zone: String) async throws(ProviderError) -> ZoneRecords {
        guard let apex = DomainName(zone) else {
            throw ProviderError("\(zone) is not a zone name")
        }
        do {
            let records = try await client.records(of: apex, settings)
            recordListing(failure: nil)
            return records
        } catch {
            recordListing(failure: error)
            throw error
        }
    }
}

extension WebhookClient {
    /// The endpoints as the provider would store them, without those that it does not accept.
    func adjusted(
        _ endpoints: [Endpoint], deadline: Duration
    ) async throws(ProviderError) -> [Endpoint] {
        try await list(.post, "/adjustendpoints", .array(endpoints.map(\.json)), deadline: deadline)
    }

    /// What the provider has in all zones.
    func endpoints(_ settings: WebhookSettings) async throws(ProviderError) -> [Endpoint] {
        try await list(.get, "/records", nil, deadline: settings.readTimeout)
    }

    /// What the provider has in a zone.
    func records(
        of apex: DomainName, _ settings: WebhookSettings
    ) async throws(ProviderError) -> ZoneRecords {
        ZoneRecords(
            try await endpoints(settings), apex: apex,
            inner: zones.filter { $0 != apex && $0.isAtOrBelow(apex) }, cluster: settings.cluster,
            former: settings.former)
    }

    /// Requests a list of endpoints. `null` counts as an empty list, as Go writes it.
    private func list(
        _ method: HTTPRequest.Method, _ path: String, _ body: JSONValue?, deadline: Duration
    ) async throws(ProviderError) -> [Endpoint] {
        let answer = try await document(method, path, body, deadline: deadline)
        if answer == .null { return [] }
        guard let elements = answer.elements else { throw malformed(method, path, "no list") }
        return elements.compactMap { Endpoint($0) }
    }
}
