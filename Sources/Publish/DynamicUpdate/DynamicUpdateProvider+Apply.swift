import DNSWire
import ForeignZones
package import Inventory
package import Planning
package import Records
import Threads

extension DynamicUpdateProvider {
    /// Writes a chunk as one UPDATE, or several if one is too long or is refused. A group is
    /// written or refused as a whole; one whose records were changed by somebody else is left for
    /// the next plan.
    package func apply(
        _ chunk: [Plan<RecordSetKey, RecordSet>.Group], to zone: String, stamp: FencingStamp
    ) async throws(ProviderError) -> ChunkOutcome<RecordSetKey> {
        let end = ContinuousClock.now + settings.timeout
        await turn.begin()
        defer { turn.end() }
        let copy: ZoneCopy
        if let known = copies[zone] {
            copy = known
        } else {
            copy = try await refreshedCopy(of: zone, by: end)
        }
        let begin = queue(for: chunk, copy)
        let failures = failures
        // A failure is returned, not thrown, so that the results before it are kept.
        let (queue, failure) = try await client.connected(until: end) {
            conversation throws(ProviderError) -> (UpdateQueue, ProviderError?) in
            var queue = begin
            // When the time is up after some changes, these have to be reported, so this does not
            // throw; the rest is in the next plan.
            while queue.outcome.done.isEmpty || end > .now, let groups = queue.next() {
                let request = RequestWriter(
                    of: groups, to: copy.apex, id: .random(in: .min ... .max))
                let answer = try await conversation.ask(request, for: .update(copy.apex))
                let failure = Self.recordOutcome(
                    answer.code, to: groups, of: copy.apex, &queue, failures)
                if let failure { return (queue, failure) }
            }
            return (queue, nil)
        }
        for _ in 0..<queue.accepted { finder.watch.recordWrite(to: copy.apex) }
        suspects = queue.suspects
        serverFailures[zone] = queue.failures
        if let failure { throw failure }
        return outcome(of: queue)
    }

    /// Throws unless the server accepts updates of this record set and its mark. Nothing changes:
    /// the update removes both from a name below the set's, on condition that this is not in use.
    package func checkWriting(_ key: RecordSetKey, in apex: DomainName) async throws(ProviderError)
    {
        guard let unused = DomainName(label: "pipam-trial".utf8, in: key.owner) else { return }
        var trial = UpdateGroup(keys: [])
        trial.demandNothing(at: unused)
        for type in [key.type, .txt] { trial.remove(RecordSetKey(owner: unused, type: type)) }
        let request = RequestWriter(of: [trial], to: apex, id: .random(in: .min ... .max))
        let code = try await client.connected(until: .now + settings.readTimeout) {
            conversation throws(ProviderError) in
            try await conversation.ask(request, for: .update(apex)).code
        }
        let accepted: [UpdateResult?] = [.noError, .nameInUse]
        guard accepted.contains(UpdateResult(rawValue: UInt8(clamping: code))) else {
            throw failures.refused(code, to: .update(apex))
        }
    }

    /// Encodes a chunk's groups against the zone copy, and queues them for sending.
    private func queue(
        for chunk: [Plan<RecordSetKey, RecordSet>.Group], _ copy: ZoneCopy
    ) -> UpdateQueue {
        let keys = chunk.flatMap(\.steps).map(\.key)
        // A mark is read together with the set that it marks.
        let places = Set((keys + keys.compactMap(\.markedKey)).map(\.owner))
        let view = ZoneView(
            copy, cluster: settings.cluster, former: settings.former, places: places)
        let encoder = UpdateEncoder(
            cluster: settings.cluster, registry: view.registry, entries: view.entries,
            isSigned: copy.isSigned)
        var groups: [UpdateGroup] = []
        var refused: [RecordSetKey: String] = [:]
        var done: [RecordSetKey] = []
        for group in chunk {
            do {
                if let update = try encoder.encode(group) {
                    groups.append(update)
                } else {
                    done += group.steps.map(\.key)
                }
            } catch {
                for step in group.steps { refused[step.key] = error.reason }
            }
        }
        return UpdateQueue(
            groups, refused: refused, done: done, suspects: suspects,
            failures: serverFailures["\(copy.apex)"] ?? ServerFailures())
    }

    /// Returns the queue's outcome. Record sets whose UPDATE prerequisites keep failing are
    /// reported as refused.
    private func outcome(of queue: UpdateQueue) -> ChunkOutcome<RecordSetKey> {
        var outcome = queue.outcome
        misses.clear(outcome.done)
        for key in misses.add(queue.missed) {
            outcome.refused[key] =
                "\(settings.place) transfers another version of the zone than it updates; let the "
                + "key transfer and update the same view"
        }
        return outcome
    }

    /// Handles the response code of an update (RFC 2136 section 3). Returns why nothing more should
    /// be sent; `nil` to continue.
    private static func recordOutcome(
        _ code: UInt16, to groups: [UpdateGroup], of apex: DomainName, _ queue: inout UpdateQueue,
        _ failures: Failures
    ) -> ProviderError? {
        let failure = failures.refused(code, to: .update(apex))
        var goesOn = true
        switch UpdateResult(rawValue: UInt8(clamping: code)) {
        case .noError: queue.accept(groups)
        case .nameMissing, .nameInUse, .setExists, .setMissing: queue.miss(groups)
        case .refused, .formatError, .outsideZone:
            queue.refuse(groups, reason: failure.description)
            goesOn = !queue.isGivenUp || !queue.outcome.done.isEmpty
        // These concern the zone or the server, not the groups.
        case .notAuthoritative, .notImplemented: goesOn = false
        case nil where code == ResponseCode.badVersion.rawValue: goesOn = false
        default:
            let reason = failures.failed(
                code, to: apex, records: groups.map(\.largestSet).max() ?? 0)
            goesOn = queue.fail(groups, reason: reason)
        }
        if goesOn, queue.isEmpty { goesOn = queue.end() }
        return goesOn ? nil : failure
    }
}
