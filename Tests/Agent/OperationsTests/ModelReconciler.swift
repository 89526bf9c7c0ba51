import AgentStatus
import Threads
import ZonePublishing

/// Gives every request the same report.
struct ModelReconciler: Reconciler {
    let report: PublishingReport

    var name: String { report.provider }

    /// A reconciler for `Reconcilers`.
    static func running(
        _ report: PublishingReport
    ) -> (reconciler: any Reconciler, signal: Signal) {
        (ModelReconciler(report: report), Signal())
    }

    func perform(_ request: PublishingRequest) async -> PublishingReport { report }

    func probe() async -> PublishingReport? { report }

    func hasWork() async -> Bool { false }

    func retryEverything() async {}
}
