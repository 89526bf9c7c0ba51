import AgentStatus
import Control
import Planning
import Problems
import Records
import ZonePublishing

/// Removes our entries from providers, and collects what went and what is left.
///
/// A provider is read again after each pass that had work: a stopped agent's last write may arrive
/// between reading and removing, and a server may skip a step whose entry has changed meanwhile.
struct Cleaning {
    /// After so many passes, whatever is still there is reported.
    private static let maximumPasses = 5

    private let request: CleanRequest
    private var removed: [EntryItem] = []
    private var released: [EntryItem] = []
    private var problems: [ReportedProblem] = []

    init(_ request: CleanRequest) { self.request = request }

    /// Cleans one provider of all our entries, or of those in `only`.
    mutating func clean(_ reconciler: any Reconciler, only: Set<RecordSetKey>? = nil) async {
        for pass in 0...Self.maximumPasses {
            let writes = !request.dryRun && pass < Self.maximumPasses
            var asked = PublishingRequest(.clean(only: only, writes: writes))
            asked.purges = request.purge
            let report = await reconciler.perform(asked)
            for zone in report.zones {
                removed += zone.entries(at: report.provider, onlyDone: !request.dryRun)
                released += zone.entries(
                    at: report.provider, onlyDone: !request.dryRun, released: true)
            }
            let hadWork = report.zones.contains {
                $0.written > 0 || $0.obstacle == nil && !$0.skipped.isEmpty
            }
            if writes, hadWork, report.failure == nil { continue }
            problems += problems(in: report)
            return
        }
    }

    /// The outcome at all providers so far.
    func answer(isPaused: Bool) -> CleanAnswer {
        var answer = CleanAnswer(
            isDryRun: request.dryRun, isPaused: isPaused, removed: removed, problems: problems)
        answer.released = released.isEmpty ? nil : released
        return answer
    }

    /// The failures and conflicts that kept some of pipam's entries from being removed.
    private func problems(in report: PublishingReport) -> [ReportedProblem] {
        let provider = report.provider
        let failures = report.failure.map {
            [ReportedProblem(Problem(.providerFailing, .provider(provider), error: $0))]
        }
        let conflicts = report.zones.flatMap { zone in
            let sets = (zone.plan?.conflicts ?? []).map { ("\($0.key)", $0.reason.description) }
            let refused = zone.refused.sorted { $0.key < $1.key }.map { ("\($0.key)", $0.value) }
            let objects = (zone.objects?.conflicts ?? []).map { ("\($0.object)", $0.reason) }
            return (sets + refused + objects).map { name, reason in
                ReportedProblem(conflict: reason, of: name, at: provider)
            }
        }
        return (failures ?? []) + report.zones.compactMap { unfinished($0, provider) } + conflicts
    }

    /// Reports a zone in which our entries could not all be removed; `nil` if they were.
    private func unfinished(
        _ zone: PublishingReport.ZoneReport, _ provider: String
    ) -> ReportedProblem? {
        let subject = Problem.Subject.provider(provider, zone: zone.zone)
        if let obstacle = zone.obstacle {
            return ReportedProblem(Problem(.providerZoneBlocked, subject, error: obstacle))
        }
        guard !request.dryRun else { return nil }
        return zone.skippedProblem(at: provider, verb: "removed", command: "`pipam clean`")
    }
}
