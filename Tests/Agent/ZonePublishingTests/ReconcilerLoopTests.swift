import AgentStatus
import ClusterState
import Planning
import StateStorage
import Synchronization
import Testing
import Threads

@testable import AgentTestSupport
@testable import ZonePublishing

/// Which requests the loop makes to its reconciler, and when.
@Suite(.timeLimit(.minutes(1))) struct ReconcilerLoopTests: ~Copyable {
    private let alone: AloneKeeper

    init() async throws { alone = try await StateStore.alone(nowSeconds: 1) }

    /// Passes its requests on to the test, and fails so many times.
    private final class ModelReconciler: Reconciler {
        private struct State {
            var hasPending = false
            var failures: Int
            var isBusy = false
            var seconds: UInt64 = 1_000
        }

        let name = "model"
        let requests: AsyncStream<PublishingRequest>
        private let continuation: AsyncStream<PublishingRequest>.Continuation
        private let state: Mutex<State>
        private let kind: ProviderError.Kind

        init(failures: Int = 0, kind: ProviderError.Kind = .transient) {
            self.kind = kind
            (requests, continuation) = AsyncStream.makeStream()
            state = Mutex(State(failures: failures))
        }

        /// Ends the stream of requests.
        func finish() { continuation.finish() }

        func markPending() { state.withLock { $0.hasPending = true } }

        /// From now on, others change a zone all the time.
        func makeBusy() { state.withLock { $0.isBusy = true } }

        var seconds: UInt64 { state.withLock { $0.seconds } }

        func advance(_ seconds: UInt64) { state.withLock { $0.seconds += seconds } }

        func hasForeignChanges() async -> Bool { state.withLock { $0.isBusy } }

        func perform(_ request: PublishingRequest) async -> PublishingReport {
            var report = PublishingReport(provider: name)
            state.withLock { state in
                guard state.failures == 0 else {
                    state.failures -= 1
                    report.failure = ProviderError(kind, reason: "down", remedy: "")
                    return
                }
                if request.mayWrite { state.hasPending = false }
            }
            continuation.yield(request)
            return report
        }

        func probe() async -> PublishingReport? { nil }

        func hasWork() async -> Bool { state.withLock { $0.hasPending } }

        func retryEverything() async {}
    }

    /// A schedule by which changes are written at once.
    private var schedule: ReconcilerLoop.Schedule {
        var schedule = ReconcilerLoop.Schedule()
        schedule.delay = .zero
        return schedule
    }

    private func loop(
        _ reconciler: ModelReconciler, _ schedule: ReconcilerLoop.Schedule,
        signal: Signal = Signal(), parts: PartStatus = PartStatus(startedSeconds: 1),
        isPaused: Bool = false
    ) async throws -> ReconcilerLoop {
        let stateStore = alone.stateStore
        if isPaused { try await stateStore.propose([.pausePublishing(true)], atSeconds: 2) }
        return ReconcilerLoop(
            reconciler: reconciler, schedule: schedule, signal: signal, stateStore: stateStore,
            parts: parts)
    }

    @Test func itBeginsWithACheckOfEverything() async throws {
        var writing = schedule
        writing.fullReconcile = .seconds(3_600)
        for (schedule, first) in [
            (schedule, PublishingRequest(.show)), (writing, PublishingRequest(.write)),
        ] {
            let reconciler = ModelReconciler()
            let loop = try await loop(reconciler, schedule)
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await loop.run() }
                var requests = reconciler.requests.makeAsyncIterator()
                #expect(await requests.next() == first)
                group.cancelAll()
            }
        }
    }

    @Test func whatIsPendingIsWrittenWhenItRings() async throws {
        let reconciler = ModelReconciler()
        let signal = Signal()
        let loop = try await loop(reconciler, schedule, signal: signal)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await loop.run() }
            var requests = reconciler.requests.makeAsyncIterator()
            #expect(await requests.next() == PublishingRequest(.show))
            for _ in 0..<3 {
                reconciler.markPending()
                signal.send()
                #expect(await requests.next() == PublishingRequest(.write, .pending))
            }
            group.cancelAll()
        }
    }

    @Test func changesOfOthersBringTheCheckForwardAtABoundedRate() async throws {
        let reconciler = ModelReconciler()
        reconciler.makeBusy()
        var schedule = schedule
        schedule.retryDelay = .milliseconds(5)
        schedule.clock = { reconciler.seconds }
        let loop = try await loop(reconciler, schedule)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await loop.run() }
            var requests = reconciler.requests.makeAsyncIterator()
            #expect(await requests.next() == PublishingRequest(.show))
            for _ in 1...2 {
                while let request = await requests.next(), request != PublishingRequest(.show) {}
                for _ in 1...10 { #expect(await requests.next()?.depth == .pending) }
                reconciler.advance(3_000)
            }
            group.cancelAll()
        }
    }

    @Test func aSlowComparisonIsBroughtForwardLessOften() {
        for (took, pause) in [(1, EarlyChecks.pauseSeconds), (10, 1_000)] {
            var early = EarlyChecks()
            early.end(took: .seconds(took), atSeconds: 500)
            var allowed = [early.begin(atSeconds: 500)]
            early.end(took: .seconds(took), atSeconds: 500)
            for now in [500, 499 + pause, 500 + pause, 499] {
                allowed.append(early.begin(atSeconds: now))
            }
            #expect(allowed == [true, false, false, true, true])
        }
    }

    @Test func aBusyClusterDoesNotPutOffThePoll() async throws {
        let reconciler = ModelReconciler()
        let signal = Signal()
        var schedule = schedule
        schedule.retryDelay = .milliseconds(500)
        let loop = try await loop(reconciler, schedule, signal: signal)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await loop.run() }
            group.addTask {
                while !Task.isCancelled {
                    signal.send()
                    await Task.pause(for: .milliseconds(5))
                }
            }
            var requests = reconciler.requests.makeAsyncIterator()
            for _ in 1...3 { #expect(await requests.next() != nil) }
            group.cancelAll()
        }
    }

    @Test func aFailureIsTriedAgainAndReported() async throws {
        let reconciler = ModelReconciler(failures: 1)
        reconciler.markPending()
        let parts = PartStatus(startedSeconds: 1)
        parts.update { $0.providers["model"] = ProviderStatus(name: "model") }
        let loop = try await loop(reconciler, schedule, parts: parts)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await loop.run() }
            var requests = reconciler.requests.makeAsyncIterator()
            #expect(await requests.next() == PublishingRequest(.show))
            // The comparison is due until it succeeds; then comes what was owed before.
            #expect(await requests.next() == PublishingRequest(.show))
            #expect(await requests.next() == PublishingRequest(.write, .pending))
            group.cancelAll()
        }
        #expect(parts.current.providers["model"]?.nextAttemptSeconds != nil)
    }

    @Test func aComparisonThatAnElectionEndedIsStillDue() async throws {
        let reconciler = ModelReconciler(failures: 1, kind: .cancelled)
        let loop = try await loop(reconciler, schedule)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await loop.run() }
            var requests = reconciler.requests.makeAsyncIterator()
            #expect(await requests.next() == PublishingRequest(.show))
            group.cancelAll()
        }
    }

    @Test func whoGivesUpDoesNotWaitForTheRequestBefore() async {
        let queue = RequestQueue(provider: "model") { _, _ in }
        let isRunning = Signal()
        let mayEnd = Signal()
        let first = Task {
            await queue.perform(PublishingRequest(.show)) { _ in
                isRunning.send()
                await mayEnd.wait(until: .now + .seconds(3_600))
            }
        }
        await isRunning.wait(until: .now + .seconds(3_600))
        let second = Task { await queue.perform(PublishingRequest(.show)) { _ in } }
        second.cancel()
        #expect(await second.value.failure?.kind == .cancelled)
        mayEnd.send()
        #expect(await first.value.failure == nil)
        let third = await queue.perform(PublishingRequest(.show)) { _ in }
        #expect(third.failure == nil)
    }

    @Test func nothingIsAskedWhilePublishingIsPaused() async throws {
        let reconciler = ModelReconciler()
        reconciler.markPending()
        let signal = Signal()
        signal.send()
        let loop = try await loop(reconciler, schedule, signal: signal, isPaused: true)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await loop.run() }
            group.addTask {
                // The loop runs for so long before it is cancelled.
                try? await Task.sleep(for: .milliseconds(100))
            }
            await group.next()
            group.cancelAll()
        }
        var requests = reconciler.requests.makeAsyncIterator()
        reconciler.finish()
        #expect(await requests.next() == nil)
    }
}
