import ForeignZones
package import Planning
package import Records
import Threads

extension WebhookProvider {
    /// How many calls in a row may fail before a single set is refused.
    private static let maximumFailures = 2
    /// How many suspects are remembered; if there are more, all are forgotten.
    private static let maximumSuspects = 20_000
    /// How long no TXT record is tried after the host has dropped one without an error.
    static let textPauseSeconds: UInt64 = 3_600

    /// Writes the groups of a chunk together, or separately if the provider fails. A change counts
    /// as done once the provider lists it.
    package func apply(
        _ chunk: [Plan<RecordSetKey, RecordSet>.Group], to zone: String, stamp: FencingStamp
    ) async throws(ProviderError) -> ChunkOutcome<RecordSetKey> {
        let end = ContinuousClock.now + settings.timeout
        await turn.begin()
        defer { turn.end() }
        let records = try await records(of: zone)
        let endpoints = try await endpoints(for: chunk, records)
        try checkTime(until: end)
        let sender = ChangeSender(
            client: client, settings: settings, end: end,
            retriesFailures: failures < Self.maximumFailures, suspects: suspects, records: records)
        var writer = ChunkWriter(
            store: store, stamp: stamp, endpoints: endpoints, sender: sender,
            storesTexts: textZones.contains(zone) || records.hasMarks,
            triesTexts: textPauses[zone]?.contains(clock()) != true, kept: await store.marks())
        // The failure is thrown later, so that the results before it are kept.
        var failure: ProviderError?
        do {
            try await writer.write(chunk)
        } catch {
            failure = error
        }
        if writer.storesTexts { textZones.insert(zone) }
        if writer.wasTextDropped {
            let now = clock()
            textPauses[zone] = now..<now + Self.textPauseSeconds
        }
        recordCompleted(in: zone, writer.sender.records, kept: writer.kept)
        counts[zone] = writer.sender.records.endpoints.count
        if let failure, writer.outcome.done.isEmpty {
            failures += 1
            throw failure
        }
        failures = 0
        if suspects.count > Self.maximumSuspects { suspects = [] }
        suspects.formUnion(writer.outcome.refused.keys)
        suspects.subtract(writer.outcome.done)
        return writer.outcome
    }

    /// Throws if listing the records took all the time that there is for writing.
    private func checkTime(until end: ContinuousClock.Instant) throws(ProviderError) {
        guard end <= .now else { return }
        throw ProviderError(
            .transient,
            reason: "\(settings.place) takes longer than \(settings.timeout) to list its "
                + "records, which leaves no time to write",
            remedy: "raise dns.\(name).timeout, or have the provider's domain filter leave out "
                + "zones that are not for pipam")
    }

    /// The endpoint to send for each set, as the provider adjusted it. A changed set keeps its
    /// provider-specific settings, such as Cloudflare's proxy.
    private func endpoints(
        for chunk: [Plan<RecordSetKey, RecordSet>.Group], _ records: ZoneRecords
    ) async throws(ProviderError) -> [RecordSetKey: Endpoint] {
        var endpoints = adjusted.compactMapValues(\.endpoint)
        let chosen = chunk.flatMap(\.steps).compactMap { step -> Endpoint? in
            guard case .change(let key, _, let set) = step,
                let old = records.endpoints[key]?.first?.providerSpecific, !old.isEmpty,
                old != endpoints[key]?.providerSpecific
            else { return nil }
            return Endpoint(set, providerSpecific: old)
        }
        guard !chosen.isEmpty else { return endpoints }
        for endpoint in try await client.adjusted(chosen, deadline: settings.readTimeout) {
            endpoints[endpoint.key] = endpoint
        }
        return endpoints
    }
}
