import AgentStatus
import Planning
import Threads

/// Carries out the requests to one provider one at a time, in the order in which they came.
actor RequestQueue {
    /// How many requests may wait; further ones fail.
    private static let maximumWaiting = 16

    private let provider: String
    private let onReport: @Sendable (PublishingReport, PublishingRequest) -> Void
    private var isBusy = false
    /// How many requests run or wait, without probes.
    private var requestCount = 0
    /// The signals of the requests that wait, each sent when it is the request's turn.
    private var waiting: [Signal] = []

    /// - Parameter onReport: called with the report of each finished request.
    init(
        provider: String,
        onReport: @escaping @Sendable (PublishingReport, PublishingRequest) -> Void
    ) {
        self.provider = provider
        self.onReport = onReport
    }

    /// Carries out a request when the earlier ones are done. Errors are part of the report.
    nonisolated func perform(
        _ request: PublishingRequest,
        _ body: (inout PublishingReport) async throws(ProviderError) -> Void
    ) async -> PublishingReport {
        await count(1)
        let report = await run(body) { onReport($0, request) }
        await count(-1)
        return report
    }

    /// Runs a probe, without passing its report to `onReport`. `nil` if it would have to wait for a
    /// request, which may take long although the server is well.
    nonisolated func probe(
        _ body: () async throws(ProviderError) -> Void
    ) async -> PublishingReport? {
        guard await requestCount == 0 else { return nil }
        return await run({ _ throws(ProviderError) in try await body() }, finished: { _ in })
    }

    private func count(_ change: Int) { requestCount += change }

    private nonisolated func run(
        _ body: (inout PublishingReport) async throws(ProviderError) -> Void,
        finished: (PublishingReport) -> Void
    ) async -> PublishingReport {
        var report = PublishingReport(provider: provider)
        do throws(ProviderError) {
            try await begin()
        } catch {
            report.failure = error
            return report
        }
        do throws(ProviderError) {
            try await body(&report)
        } catch {
            report.failure = error
        }
        finished(report)
        await end()
        return report
    }

    /// Waits until no other request is running. Throws if too many are waiting, or if the task is
    /// cancelled before.
    private func begin() async throws(ProviderError) {
        guard isBusy else {
            isBusy = true
            return
        }
        guard waiting.count < Self.maximumWaiting else {
            throw ProviderError(
                .transient, reason: "\(Self.maximumWaiting) requests are already waiting")
        }
        let turn = Signal()
        waiting.append(turn)
        while waiting.contains(where: { $0 === turn }), !Task.isCancelled {
            await turn.wait(until: .now + .seconds(3_600))
        }
        // `end` has removed the signal if it is this request's turn.
        guard let place = waiting.firstIndex(where: { $0 === turn }) else { return }
        waiting.remove(at: place)
        throw ProviderError(.cancelled, reason: "the request was cancelled")
    }

    private func end() {
        if waiting.isEmpty { isBusy = false } else { waiting.removeFirst().send() }
    }
}
