import HTTPClient
import Inventory
import Planning
import Records

/// Sends changes to a provider and reads back the result: some report success and do nothing, some
/// fail halfway, and one set that the host refuses keeps others from being written.
///
///     not there, though said to be done --> what is missing once more, as long as it gets less
///     the provider failed ----------------> what is missing in two halves, down to single groups
struct ChangeSender {
    /// Changes that belong together.
    typealias Group = [RecordChange]

    /// Which groups were written and which refused, by index. The fate of any other is unknown.
    struct Outcome {
        var done: Set<Int> = []
        var refused: [Int: String] = [:]
        /// The groups in `refused` that the provider reported as written but does not list.
        var unlisted: Set<Int> = []
    }

    /// If so many groups fail alone and nothing succeeds, the provider itself has failed.
    private static let maximumAlone = 3

    let client: WebhookClient
    let settings: WebhookSettings
    /// The deadline after which nothing more is sent.
    let end: ContinuousClock.Instant
    /// Whether a total failure counts as temporary: it is then thrown, and no set is refused for
    /// it.
    let retriesFailures: Bool
    /// Sets that failed when others succeeded: they are the cause, not the provider.
    let suspects: Set<RecordSetKey>
    /// What the provider listed last.
    private(set) var records: ZoneRecords

    /// Sends all groups together, and divides them if that fails.
    mutating func send(_ groups: [Group]) async throws(ProviderError) -> Outcome {
        var outcome = Outcome(done: Set(groups.indices.filter { groups[$0].isEmpty }))
        let hadNothing = outcome.done
        let open = groups.indices.filter { !groups[$0].isEmpty }
        var queue = open.isEmpty ? [] : [open]
        var alone = 0
        while let batch = queue.popLast(), end > .now {
            let failure: ProviderError?
            do {
                failure = try await post(batch.flatMap { groups[$0] })
            } catch {
                // Changes that are done have to be reported; the rest is in the next plan.
                if outcome.done == hadNothing { throw error }
                return outcome
            }
            let missing = batch.filter { !isDone(groups[$0]) }
            outcome.done.formUnion(Set(batch).subtracting(missing))
            guard !missing.isEmpty else { continue }
            guard let failure else {
                if missing.count < batch.count {
                    queue.append(missing)
                } else {
                    for place in missing { outcome.refused[place] = Self.withoutEffect(settings) }
                    outcome.unlisted.formUnion(missing)
                }
                continue
            }
            guard missing.count > 1 else {
                outcome.refused[missing[0]] = failure.description
                guard groups[missing[0]].allSatisfy({ !suspects.contains($0.key) }) else {
                    continue
                }
                alone += 1
                let isEverything = alone >= Self.maximumAlone || retriesFailures && queue.isEmpty
                guard isEverything, outcome.done == hadNothing else { continue }
                // A host whose zone is full refuses whatever is new, for as long as it is asked.
                guard !retriesFailures, open.allSatisfy({ groups[$0].allSatisfy(\.old.isEmpty) })
                else {
                    throw failure
                }
                for place in open { outcome.refused[place] = failure.description }
                return outcome
            }
            let half = missing.count / 2
            queue += [Array(missing.dropFirst(half)), Array(missing.prefix(half))]
        }
        return outcome
    }

    /// Sends changes once. Returns the provider's refusal; `nil` if it says that they are done.
    mutating func post(_ changes: [RecordChange]) async throws(ProviderError) -> ProviderError? {
        let failure = try await postUnchecked(changes)
        try await readRecords()
        // Some hosts show a change late.
        for pause in settings.retryDelays where failure == nil {
            if isDone(changes) { break }
            do {
                try await Task.sleep(for: pause)
            } catch {
                throw ProviderError(.cancelled, reason: "cancelled")
            }
            try await readRecords()
        }
        return failure
    }

    /// Posts changes without reading them back. Returns the provider's refusal, if any.
    func postUnchecked(_ changes: [RecordChange]) async throws(ProviderError) -> ProviderError? {
        let response = try await client.send(
            .post, "/records", RecordChange.document(changes), deadline: end - .now)
        guard !response.isSuccess else { return nil }
        let refusal = client.refusal(response, to: .post, "/records")
        // Too many requests say nothing about these changes.
        guard response.status != 429 else { throw refusal }
        return refusal
    }

    mutating func readRecords() async throws(ProviderError) {
        records = try await client.records(of: records.apex, settings)
    }

    func isDone(_ changes: [RecordChange]) -> Bool {
        changes.allSatisfy { $0.isDone(in: records) }
    }

    /// The message for a change that the provider accepted but does not list.
    private static func withoutEffect(_ settings: WebhookSettings) -> String {
        "\(settings.place) reports success, but does not have the record; see the provider's log, "
            + "and whether its DNS host has the zone"
    }
}
