import ForeignZones
import HTTPClient
package import Inventory
import JSON
package import Planning
import ProviderHTTP
package import Records
import Threads

extension PowerDNSProvider {
    /// The body size from which a broken connection may mean that the PATCH was too large.
    private static let longBodyOctets = 256 << 10

    /// Writes a chunk as one PATCH, or several if the limits or a refusal require it. A group is
    /// written or refused as a whole; the others are still written.
    package func apply(
        _ chunk: [Plan<RecordSetKey, RecordSet>.Group], to zone: String, stamp: FencingStamp
    ) async throws(ProviderError) -> ChunkOutcome<RecordSetKey> {
        let end = ContinuousClock.now + settings.timeout
        await turn.begin()
        defer { turn.end() }
        if let obstacle = try state(of: zone).obstacle { throw obstacle }
        if try state(of: zone).zone == nil { try await create(zone, by: end) }
        let known = try state(of: zone)
        var queue = PatchQueue([], suspects: known.suspects, failures: known.failures)
        // Both are kept for the next call, even if this one throws.
        defer {
            zones[zone]?.suspects = queue.suspects
            zones[zone]?.failures = queue.failures
            zones[zone]?.markWritten(queue.outcome.done)
        }
        try await readAhead(chunk, in: zone)
        while try await write(chunk, to: zone, by: end, &queue) == .withoutComments {
            guard !settings.forcesRegistry, zones[zone]?.usesRegistry == false else {
                throw ProviderError(
                    "the backend of \(zone) keeps no comments",
                    remedy: "let marks stand in the registry or be placed automatically")
            }
            zones[zone]?.usesRegistry = true
            try await readAhead(chunk, in: zone)
        }
        return queue.outcome
    }

    /// Throws unless the server lets pipam change a zone. Nothing changes: the PATCH removes a set
    /// that is not there, and then has a kind of change for which PowerDNS refuses all of it.
    package func checkWriting(_ key: RecordSetKey, in apex: DomainName) async throws(ProviderError)
    {
        let zone = apex.description
        // A zone that is yet to be created cannot be tried.
        guard let path = zones[zone]?.path else { return }
        let name = "pipam-trial-\(UInt32.random(in: .min ... .max)).\(zone)"
        let sets = ["DELETE", "TRIAL"].map { change in
            JSONValue.object([
                "name": .string(name), "type": .string("A"), "changetype": .string(change),
            ])
        }
        let response = try await client.demand(
            .patch, path, body: JSONValue.object(["rrsets": .array(sets)]).octets,
            deadline: settings.readTimeout, tolerating: [400, 422])
        try PatchQueue.checkBackend(of: zone, response)
    }

    /// How a write ended. `withoutComments`: the backend cannot store comments, so marks need TXT
    /// records.
    private enum WriteResult { case finished, withoutComments }

    /// Reads what a PATCH would overwrite: comments of others on the sets that are replaced, and
    /// record sets at the names of marks.
    private func readAhead(
        _ chunk: [Plan<RecordSetKey, RecordSet>.Group], in zone: String
    ) async throws(ProviderError) {
        let state = try state(of: zone)
        // A mark is read together with the set that it marks.
        let places = chunk.flatMap(\.steps).map { ($0.key.markedKey ?? $0.key).owner }
        let unread = state.unread(Set(places), withMarks: marksInRegistry(state))
        if !unread.isEmpty { _ = try await read(zone, places: unread) }
    }

    private func write(
        _ chunk: [Plan<RecordSetKey, RecordSet>.Group], to zone: String,
        by end: ContinuousClock.Instant, _ queue: inout PatchQueue
    ) async throws(ProviderError) -> WriteResult {
        let state = try state(of: zone)
        queue = encode(chunk, for: state)
        while let patch = queue.next() {
            let serial = try await raisedSerial(of: zone, by: end)
            let left = end - .now
            guard left > .zero else {
                // Refusals found so far are returned, or each call would have to find them again.
                if queue.end(), queue.outcome != ChunkOutcome() { return .finished }
                throw ProviderError(
                    .transient, reason: "PATCH \(zone): no time left within the write deadline")
            }
            let body = patch.body(behind: serial?.element ?? [])
            let response: HTTPResponse
            do {
                response = try await client.send(
                    .patch, state.path ?? "", body: body, deadline: left)
            } catch {
                // The zone may have changed before the answer was lost.
                zones[zone]?.needsRectifying = true
                guard error.isBrokenOff, body.count >= Self.longBodyOctets, queue.shorten(patch)
                else { throw error.error }
                continue
            }
            guard try queue.handle(response, to: patch, of: zone, key: settings.apiKey) else {
                return .withoutComments
            }
            if response.isSuccess { recordSerial(of: zone, response, raised: serial) }
        }
        return .finished
    }

    private func encode(
        _ chunk: [Plan<RecordSetKey, RecordSet>.Group], for state: ZoneState
    ) -> PatchQueue {
        let encoder = GroupEncoder(
            cluster: settings.cluster, usesRegistry: marksInRegistry(state),
            otherComments: state.otherComments, registry: state.registry,
            orphaned: state.orphaned)
        var groups: [EncodedGroup] = []
        var refused: [RecordSetKey: String] = [:]
        var done: [RecordSetKey] = []
        for group in chunk {
            do {
                let encoded = try encoder.encode(group)
                if encoded.setCount > 0 { groups.append(encoded) } else { done += encoded.keys }
            } catch {
                for step in group.steps { refused[step.key] = error.reason }
            }
        }
        return PatchQueue(
            groups, refused: refused, done: done, suspects: state.suspects,
            failures: state.failures)
    }
}
