import ForeignZones
import HTTPClient
package import Inventory
package import Planning
package import Records
import URLEncoding

extension PowerDNSProvider {
    /// How many names are read one by one; for more, the whole zone is read. One name takes
    /// PowerDNS as long as some hundred record sets of a whole zone.
    static let maximumNames = 32
    /// How many names are searched for; each search goes through all records of the server.
    static let maximumSearches = 8
    /// Zones of fewer record sets are read whole as quickly as they are searched.
    static let quickSets = 500

    /// Reads a zone's record sets: only those at `places` if they are few, else the whole zone. The
    /// names between them and the apex are read too, since the zone may be delegated there.
    package func read(
        _ zone: String, places: Set<DomainName>?
    ) async throws(ProviderError) -> Reading<RecordSetKey, RecordSet> {
        let state = try state(of: zone)
        var cuts = state.cuts
        var contents = ZoneContents(cluster: settings.cluster, former: settings.former)
        let withMarks = marksInRegistry(state)
        // A zone that is to be created holds nothing.
        if let path = state.path {
            var isRead = false
            if let places {
                if let stray = places.first(where: { !$0.isAtOrBelow(state.name) }) {
                    throw ProviderError("\(stray) is not in \(state.name)")
                }
                isRead = try await read(places, of: zone, &contents, &cuts)
            }
            if !isRead {
                try await readAll(of: path, &contents, &cuts)
                zones[zone]?.setCount = contents.sets.count
            }
        }
        // A survey or an apply may have replaced the zone's state while answers were awaited.
        zones[zone]?.cuts = cuts
        zones[zone]?.remember(contents, places: places, withMarks: withMarks)
        disabledSets = Set(contents.sets.filter { !$0.isServed }.map(\.key))
        let latest = try self.state(of: zone)
        let obstacles = Obstacles(
            cuts: cuts, registry: marksInRegistry(latest) ? latest.registry : nil)
        return Reading(
            cuts.withoutGlue(contents.entries()).at(places), objection: obstacles.objection)
    }

    /// Whether the zone's ownership marks are TXT records instead of comments, as far as is known.
    func marksInRegistry(_ state: ZoneState) -> Bool {
        settings.forcesRegistry || state.usesRegistry
    }

    private func namesToRead(_ places: Set<DomainName>, in state: ZoneState) -> Set<DomainName> {
        var names = places
        // The set that a mark belongs to shows whether the mark is still needed.
        names.formUnion(
            places.compactMap { MarkRecords.key(markedAt: $0)?.owner }
                .filter { $0.isAtOrBelow(state.name) })
        // For more names than the maximum, the whole zone is read anyway.
        for place in places where names.count <= Self.maximumNames {
            names.formUnion(state.cuts.unknownAncestors(of: place))
        }
        return names
    }

    /// Reads only the record sets at and around the names `places` into `contents`. Returns false
    /// if the whole zone has to be read instead, or that is as fast.
    private func read(
        _ places: Set<DomainName>, of zone: String, _ contents: inout ZoneContents,
        _ cuts: inout Cuts
    ) async throws(ProviderError) -> Bool {
        let state = try state(of: zone)
        let names = namesToRead(places, in: state).sorted()
        guard names.count <= Self.maximumNames, let path = state.path else { return false }
        cuts.forget(names)
        if server?.showsDisabled == true {
            try await readEach(names, of: path, &contents, &cuts)
            guard try await readRegistry(places, of: zone, &contents, &cuts) else { return false }
        } else {
            // Asked for a single name, an older server leaves out disabled records, which would be
            // lost when the set is written. Its search shows them.
            guard !marksInRegistry(state), let sets = try await search(names, in: zone) else {
                return false
            }
            for set in sets {
                if set.isServed { cuts.recordSet(set.key, hosts: set.hosts) }
                contents.add(set)
            }
            // A set without a mark as a comment may have one in the registry.
            guard contents.unmarkedKeys.isEmpty else { return false }
        }
        cuts.finish(names)
        return true
    }

    /// Fetches the record sets at these names through the search API; `nil` if the result may be
    /// incomplete, or reading the whole zone is faster.
    private func search(
        _ names: [DomainName], in zone: String
    ) async throws(ProviderError) -> [FoundSet]? {
        let state = try state(of: zone)
        guard names.count <= Self.maximumSearches, state.setCount > Self.quickSets,
            state.searches != false, server?.isHidden != true, let place = state.zone
        else { return nil }
        // A backend without a search returns nothing and no error, so it first has to find the
        // zone's SOA record.
        let isTried = state.searches == true || names.contains(state.name)
        let asked = isTried ? names : names + [state.name]
        let searches = asked.compactMap { NameSearch($0, in: place, cluster: settings.cluster) }
        guard searches.count == asked.count else { return nil }
        var found: [FoundSet] = []
        do {
            let answers = try await client.getAll(
                searches.map(\.path), deadline: settings.readTimeout)
            for (search, answer) in zip(searches, answers) {
                let document = try PowerDNSClient.document(answer, call: "GET \(search.path)")
                guard let sets = search.sets(in: document) else { return nil }
                found += sets
            }
        } catch {
            // A server that cannot search can still be read.
            if error.kind == .permanent { return nil }
            throw error
        }
        if state.searches == nil {
            let works = found.contains { $0.key.type == .soa && $0.key.owner == state.name }
            zones[zone]?.searches = works
            guard works else { return nil }
        }
        return found.filter { names.contains($0.key.owner) }
    }

    /// Reads the TXT marks of sets that have no mark in a comment or, if the zone uses TXT marks,
    /// everything at the marks' names. Returns false if there are too many names.
    private func readRegistry(
        _ places: Set<DomainName>, of zone: String, _ contents: inout ZoneContents,
        _ cuts: inout Cuts
    ) async throws(ProviderError) -> Bool {
        let state = try state(of: zone)
        guard let path = state.path else { return true }
        let owners =
            marksInRegistry(state)
            ? Set(places.flatMap { MarkRecords.owners(at: $0) })
            : Set(contents.unmarkedKeys.compactMap { MarkRecords.owner(of: $0) })
        guard owners.count <= Self.maximumNames else { return false }
        let unread = owners.subtracting(contents.sets.map(\.key.owner))
        try await readEach(unread.sorted(), of: path, &contents, &cuts)
        return true
    }

    /// Reads names one by one. Only for servers that show disabled records too.
    private func readEach(
        _ names: [DomainName], of path: String, _ contents: inout ZoneContents,
        _ cuts: inout Cuts
    ) async throws(ProviderError) {
        let paths = names.map {
            "\(path)?include_disabled=true&rrset_name=\(URLText.encoded("\($0)", keeping: "="))"
        }
        let answers = try await client.getAll(paths, deadline: settings.readTimeout)
        for (name, (path, answer)) in zip(names, zip(paths, answers)) {
            try contents.add(answer, call: "GET \(path)", cuts: &cuts, only: name)
        }
    }

    private func readAll(
        of path: String, _ contents: inout ZoneContents, _ cuts: inout Cuts
    ) async throws(ProviderError) {
        let answer = try await client.getOctets(path, deadline: settings.readTimeout)
        contents = ZoneContents(cluster: settings.cluster, former: settings.former)
        cuts = Cuts(apex: cuts.apex, now: .now)
        try contents.add(answer, call: "GET \(path)", cuts: &cuts, only: nil)
        cuts.finishAll()
    }
}
