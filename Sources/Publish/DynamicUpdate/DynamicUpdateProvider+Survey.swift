import DNSWire
import ForeignZones
package import Inventory
package import Planning
package import Records

extension DynamicUpdateProvider {
    /// How many queries are sent before their answers are awaited.
    static let maximumQuestions = 64

    /// Finds the zone of each record set by SOA queries, which neighbouring names share. Sets whose
    /// query fails count as neither placed nor without a zone, and the zones that may hold them get
    /// an obstacle.
    package func survey(
        _ keys: some Sequence<RecordSetKey> & Sendable
    ) async throws(ProviderError) -> Survey<RecordSetKey> {
        let listed = addedZones.union(settings.zones)
        let keys = Array(keys)
        let probes = keys.map { ZoneFinder.probe(for: $0.owner, listed: listed) }
        // Old answers are renewed, since a zone that was created meanwhile hides names of others.
        let outdated = finder.outdated(Self.maximumQuestions, now: .now)
        let asked = Set(probes).union(listed)
        let anew = finder.unwatched(now: .now).union(mustAsk ? listed.union(ZoneFinder.tells) : [])
        let failed = try await find(asked.union(outdated).union(ZoneFinder.tells), anew: anew)
            .filter { asked.contains($0.key) }
        let answered = asked.filter { failed[$0] == nil }
        let found = Set(answered.compactMap { finder.zone(around: $0) })
        var doubts = ZoneDoubts(failed)
        // If no zone is known to be well, the server itself fails.
        if found.isEmpty, !finder.hasZone(outside: doubts.waiting),
            let first = failed.min(by: { $0.key < $1.key })
        {
            throw first.value
        }
        mustAsk = false
        var placeable: [RecordSetKey] = []
        for (key, probe) in zip(keys, probes) where !doubts.concern(key.owner, probe: probe) {
            placeable.append(key)
        }
        var survey = place(placeable, in: found, listed: listed)
        // A zone may refuse queries and still be transferred, or be back since the answer. Its
        // entries were placed elsewhere or nowhere, so it must not be compared.
        for name in answered {
            let found = finder.zone(around: name)
            for zone in name.selfAndAncestors.prefix(while: { $0 != found }) {
                survey.doubtful["\(zone)"] = ProviderError(
                    "\(settings.place) says that it does not have \(zone)")
            }
        }
        for name in failed.keys {
            let around = name.selfAndAncestors.first(where: listed.contains)
            survey.zones["\(finder.zone(around: name) ?? around ?? name)"] = .init()
        }
        for (zone, reason) in doubts.waiting {
            survey.doubtful["\(zone)"] = reason
            survey.zones["\(zone)"]?.obstacle = reason
        }
        return survey
    }

    /// Builds a survey that assigns each record set to one of the zones `found` at the server.
    private func place(
        _ keys: [RecordSetKey], in found: Set<DomainName>, listed: Set<DomainName>
    ) -> Survey<RecordSetKey> {
        var placement = Placement(
            server: settings.place, present: found,
            list: ZoneList(of: name, forward: listed, bounds: listBounds), creation: .impossible)
        var survey = Survey<RecordSetKey>()
        survey.server = settings.place
        let placed = placement.place(keys, in: &survey).used
        for key in survey.withoutZone.keys {
            if let reason = failures.pipamLacksZone(for: key.owner) {
                survey.withoutZone[key] = reason
            }
        }
        let used = placed.union(listed.filter { finder.zone(around: $0) == $0 })
        let unsigned = ProviderError(
            "updates of \(settings.place) are not signed", remedy: "set dns.rfc2136.key")
        let warnings = settings.key == nil ? [ProviderWarning(key: "unsigned", unsigned)] : []
        for zone in used { survey.zones["\(zone)"] = .init(warnings: warnings) }
        return survey
    }

    /// Zones that were added, removed or restored since the last call.
    package func drainChangedZones() -> Set<DomainName> { finder.drainChanges() }

    /// Zones that got a serial since the last call which our own updates do not explain.
    package func drainForeignChanges() -> Set<DomainName> { finder.watch.drain() }

    /// Asks which zones hold these names, and those of `anew` even if that is known. Returns the
    /// names whose zone the server cannot determine.
    func find(
        _ names: Set<DomainName>, anew: Set<DomainName>
    ) async throws(ProviderError) -> [DomainName: ProviderError] {
        var open = anew.union(finder.unknown(names, now: .now)).sorted()
        guard !open.isEmpty else { return [:] }
        let client = client
        let finder = finder
        let (found, failed) = try await client.connected(until: .now + settings.readTimeout) {
            conversation throws(ProviderError) -> (ZoneFinder, [DomainName: ProviderError]) in
            var finder = finder
            var failed: [DomainName: ProviderError] = [:]
            var asked: Set<DomainName> = []
            while !open.isEmpty {
                let batch = open.suffix(Self.maximumQuestions)
                open.removeLast(batch.count)
                asked.formUnion(batch)
                let failing = try await Self.ask(for: Array(batch), &conversation, &finder)
                failed.merge(failing) { $1 }
                // Earlier denials may be older than the zone, so these names are asked for again.
                if open.isEmpty { open = finder.contradictions.filter { !asked.contains($0) } }
            }
            if let name = finder.contradictions.first { throw conversation.failures.denied(name) }
            return (finder, failed)
        }
        self.finder = found
        return failed
    }

    /// Pipelines SOA queries for the names, and records their zones in `finder`. For an alias, its
    /// parent is queried instead. Returns the names whose zone the server cannot determine.
    private static func ask(
        for names: [DomainName], _ conversation: inout Conversation, _ finder: inout ZoneFinder
    ) async throws(ProviderError) -> [DomainName: ProviderError] {
        var failed: [DomainName: ProviderError] = [:]
        // Each name with the one that is asked for in its place.
        var waiting = names.map { (name: $0, asked: $0) }
        while !waiting.isEmpty {
            var sent: [UInt16: Conversation.Sent] = [:]
            let first = UInt16.random(in: .min ... .max)
            for (index, question) in waiting.enumerated() {
                let id = first &+ UInt16(index)
                sent[id] = try await conversation.send(
                    ZoneFinder.question(question.asked, id: id), for: .question(question.asked))
            }
            var further: [(name: DomainName, asked: DomainName)] = []
            for _ in waiting {
                let message = try await conversation.receive(&sent, allowsBareRefusal: true)
                let isVerified = sent[message.header.id]?.isVerified ?? false
                sent[message.header.id] = nil
                let question = waiting[Int(message.header.id &- first)]
                if ZoneFinder.isFromPipam(message) { finder.isPipam = true }
                switch ZoneFinder.finding(message, for: question.asked) {
                case .zone(let zone):
                    finder.recordZone(question.name, zone: zone, now: .now)
                    if let serial = ZoneFinder.serial(in: message) {
                        finder.recordSerial(serial: serial, of: zone)
                    }
                case .none:
                    finder.recordZone(question.name, zone: nil, now: .now, isVerified: isVerified)
                case .above(let name): further.append((question.name, name))
                case .failed(let code):
                    failed[question.name] = conversation.failures.refused(
                        code, to: .question(question.asked))
                }
            }
            waiting = further
        }
        return failed
    }
}
