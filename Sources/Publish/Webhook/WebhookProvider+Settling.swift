import ForeignZones
package import Planning
import Records
import Threads

// While a set is changed, its mark describes the former version too. Once the new one is there, the
// former must stop counting, or a person who sets the record back would be overwritten.

extension WebhookProvider {
    /// How long a zone's marks are left alone after the host has taken none of them.
    static let settlingPauseSeconds: UInt64 = 600

    /// Takes the former version out of the marks of changes that were seen to be done. Sends
    /// nothing if there are none. What is not reached in time is left for the next call.
    ///
    /// Throws only if it is cancelled: the records are right, and `completed` guards them.
    package func settleMarks(in zone: String, stamp: FencingStamp) async throws(ProviderError) {
        guard let before = completed[zone]?.count, before > 0,
            settlingPauses[zone]?.contains(clock()) != true
        else { return }
        do throws(ProviderError) {
            try await rewriteMarks(in: zone, stamp: stamp)
        } catch {
            if error.kind == .cancelled { throw error }
        }
        let now = clock()
        let isStuck = (completed[zone]?.count ?? 0) >= before
        settlingPauses[zone] = isStuck ? now..<now + Self.settlingPauseSeconds : nil
    }

    private func rewriteMarks(in zone: String, stamp: FencingStamp) async throws(ProviderError) {
        let end = ContinuousClock.now + settings.timeout
        await turn.begin()
        defer { turn.end() }
        let records = try await records(of: zone)
        let marks = recordCompleted(in: zone, records, kept: await store.marks())
        var kept: [RecordSetKey: String] = [:]
        var changes: [ChangeSender.Group] = []
        for (key, mark) in marks.sorted(by: { $0.key < $1.key }) {
            if records.markText(of: key) == nil {
                kept[key] = mark.settled.text
            } else if let change = records.markChange(key, mark.settled.text) {
                changes.append([change])
            }
        }
        if !kept.isEmpty { try await store.keep(kept, stamp: stamp) }
        var sender = ChangeSender(
            client: client, settings: settings, end: end, retriesFailures: false, suspects: [],
            records: records)
        for start in stride(from: 0, to: changes.count, by: chunkLimit.steps) {
            _ = try await sender.send(Array(changes.dropFirst(start).prefix(chunkLimit.steps)))
            // A portion that the deadline breaks off may leave a set without its mark.
            if end - .now < settings.timeout / 2 { break }
        }
        recordCompleted(in: zone, sender.records, kept: await store.marks())
    }

    /// Remembers and returns the marks that name a former version, although the change was seen to
    /// be done, now or earlier.
    @discardableResult
    func recordCompleted(
        in zone: String, _ records: ZoneRecords, kept: [RecordSetKey: String]
    ) -> [RecordSetKey: WrittenMark] {
        var sealer = Sealer(cluster: settings.cluster, former: settings.former)
        let known = completed[zone] ?? [:]
        let marks = records.marksOfChanges(kept: kept).filter { key, mark in
            if known[key] == mark { return true }
            return records.data(of: key).flatMap { mark.settled.content(key, $0, &sealer) } != nil
        }
        completed[zone] = marks
        return marks
    }
}
