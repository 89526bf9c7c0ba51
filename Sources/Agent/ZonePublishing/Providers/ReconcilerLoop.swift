package import AgentStatus
import ClusterState
import Inventory
import Planning
import Problems
package import StateStorage
package import Threads
import Zones

/// Decides when a provider is compared and written to: soon after a change, again after a failure,
/// and completely at fixed intervals, or sooner if somebody else has changed a zone there.
package struct ReconcilerLoop: Sendable {
    /// The intervals of the loop.
    package struct Schedule: Sendable {
        /// How long changes are collected before they are written: a starting host causes hundreds.
        var delay = Duration.seconds(5)
        /// The time between two complete comparisons that only report differences.
        var driftCheck = Duration.seconds(3_600)
        /// The time between two complete comparisons that also write; `nil` for none.
        var fullReconcile: Duration?
        /// When to try again what could not be written.
        var retryDelay = Duration.seconds(60)
        /// The time between two checks while there is an error that somebody may fix at the server.
        var recheck = Duration.seconds(8)
        /// The time in seconds since 1970, for `EarlyChecks`.
        var clock: @Sendable () -> UInt64 = { WallClock.nowSeconds() }
    }

    /// The pause after a request that a leader election cancelled, whichever node won.
    private static let electionPause = Duration.seconds(1)

    /// Limits the load of rechecking a problem: the pause is at least this multiple of the last
    /// request's duration, up to `driftCheck`.
    private static let recheckThrift = 5

    /// The reconciler of the provider.
    package let reconciler: any Reconciler
    let schedule: Schedule
    /// Wakes the loop when changes may be pending.
    package let signal: Signal
    let stateStore: StateStore
    let parts: PartStatus

    /// Creates the loop for one provider; `run` starts it.
    package init(
        reconciler: any Reconciler, schedule: Schedule, signal: Signal, stateStore: StateStore,
        parts: PartStatus
    ) {
        self.reconciler = reconciler
        self.schedule = schedule
        self.signal = signal
        self.stateStore = stateStore
        self.parts = parts
    }

    /// Reconciles the provider on schedule while this node leads, until the task is cancelled.
    package func run() async {
        var backOff = PublishingBackOff()
        let clock = ContinuousClock()
        var nextPoll = clock.now
        // A first comparison at once, so that a provider that cannot be reached is noticed early.
        var nextCheck = clock.now
        var last = clock.now..<clock.now
        var checkedZones: [Set<DomainName>] = []
        var early = EarlyChecks()
        while !Task.isCancelled {
            await signal.wait(until: min(nextPoll, nextCheck, nextRecheck(after: last) ?? nextPoll))
            if Task.isCancelled { return }
            guard await stateStore.lead.isOurs else {
                // A new leader compares everything first; `signal` is sent when the leader changes.
                nextCheck = clock.now
                await signal.wait(until: clock.now + schedule.driftCheck)
                continue
            }
            guard await !stateStore.read({ $0.isPublishingPaused || $0.isPaused }) else {
                nextPoll = clock.now + schedule.retryDelay
                nextCheck = max(nextCheck, nextPoll)
                last = clock.now..<clock.now
                continue
            }
            let now = clock.now
            // Only a comparison of everything renews the list of zones in the status.
            let zones = await concernedZones()
            if zones != checkedZones {
                checkedZones = zones
                nextCheck = now
            }
            let isCheck = now >= nextCheck
            var request = isCheck ? check : await task(checksAgain: now >= nextPoll)
            if request == nil, let due = nextRecheck(after: last), now >= due {
                request = await recheck()
            }
            // The poll stays due: every command of the cluster wakes the loop.
            guard let request else { continue }
            nextPoll = clock.now + schedule.retryDelay
            let began = clock.now
            let pause = await attempt(request, &backOff)
            last = began..<clock.now
            if let pause {
                // Changes do not shorten this pause.
                try? await Task.sleep(for: pause)
                nextPoll = clock.now
            } else if isCheck {
                nextCheck = now + (schedule.fullReconcile ?? schedule.driftCheck)
                // The server answers, so entries that could not be written before may work now.
                nextPoll = clock.now
                early.end(took: last.upperBound - began, atSeconds: schedule.clock())
            }
            if !isCheck, await reconciler.hasForeignChanges(),
                early.begin(atSeconds: schedule.clock())
            {
                nextCheck = clock.now
            }
        }
    }

    /// What decides which zones of a DNS provider are compared, and how.
    private func concernedZones() async -> [Set<DomainName>] {
        let name = reconciler.name
        return await stateStore.read { state in
            guard let settings = state.settings.providers[name] else { return [] }
            return [
                Set(state.zones.zones.keys), Set(settings.view?.zones ?? []),
                state.addedZones(at: name), FormerDomains(at: name, in: state).domains,
            ]
        }
    }

    /// The request that compares everything.
    private var check: PublishingRequest {
        PublishingRequest(schedule.fullReconcile == nil ? .show : .write)
    }

    /// When the provider's problems are checked again; `nil` if it has none but those that wait for
    /// an approval.
    ///
    /// - Parameter last: when the last request ran.
    private func nextRecheck(
        after last: Range<ContinuousClock.Instant>
    ) -> ContinuousClock.Instant? {
        let problems = (parts.current.providers[reconciler.name]?.problems ?? []).filter {
            ![.providerZoneUnapproved, .providerBrake].contains($0.code)
        }
        guard !problems.isEmpty else { return nil }
        // What is only a notice may be meant to stay.
        let interval = problems.contains(where: \.isError) ? schedule.recheck : schedule.retryDelay
        let took = last.upperBound - last.lowerBound
        return last.upperBound + max(interval, min(took * Self.recheckThrift, schedule.driftCheck))
    }

    /// The request that shows whether the provider's problems still stand.
    private func recheck() async -> PublishingRequest {
        await reconciler.retryEverything()
        let status = parts.current.providers[reconciler.name]
        // Only a comparison of everything sees these.
        let needsAll =
            status.map { $0.count(.drifted) > 0 || !$0.missingPermissions.isEmpty } ?? false
        let hasWork = await reconciler.hasWork()
        let isPending = status?.failure != nil || hasWork && !needsAll
        return isPending ? PublishingRequest(.write, .pending) : PublishingRequest(.show)
    }

    /// The request that is due between two comparisons; `nil` if none is.
    private func task(checksAgain: Bool) async -> PublishingRequest? {
        if checksAgain { await reconciler.retryEverything() }
        let request = PublishingRequest(.write, .pending)
        if await reconciler.hasWork() {
            await Task.pause(for: schedule.delay)
            return request
        }
        // This request also tests whether the server answers.
        return checksAgain ? request : nil
    }

    /// Carries out a request. Returns how long to wait after a failure; `nil` if it succeeded.
    private func attempt(
        _ request: PublishingRequest, _ backOff: inout PublishingBackOff
    ) async -> Duration? {
        let report = await reconciler.perform(request)
        guard let failure = report.failure else {
            backOff.reset()
            return nil
        }
        // If this node leads after all, the request is still due.
        guard failure.kind != .cancelled else { return Self.electionPause }
        // A server that did part of the work is asked again soon.
        if report.written > 0 { backOff.reset() }
        let pause = backOff.next(random: .random(in: 0..<1))
        parts.update {
            $0.providers[reconciler.name]?.nextAttemptSeconds =
                WallClock.nowSeconds() + UInt64(pause.components.seconds)
        }
        return pause
    }
}

/// The pauses after failures: 1 s, doubled up to 8 s, then varied by up to a half.
struct PublishingBackOff {
    private static let longestSeconds = 8.0
    private var failures = 0

    /// The next pause; `random` is in 0..<1.
    mutating func next(random: Double) -> Duration {
        let seconds = min(Self.longestSeconds, Double(1 << min(failures, 10)))
        failures += 1
        return .milliseconds(Int(seconds * 1_000 * (0.5 + random)))
    }

    /// The next pause is the shortest again.
    mutating func reset() { failures = 0 }
}
