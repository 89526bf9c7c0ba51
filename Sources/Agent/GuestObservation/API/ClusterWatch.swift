package import AgentStatus
package import ClusterMembership
import ClusterState
package import ConfigurationFiles
package import Inventory
package import Logging
import Problems
package import Proxmox
package import StateStorage
import Synchronization
import Threads

/// Reads guests from the Proxmox API at regular times, and hands them to the proposer.
package struct ClusterWatch: Sendable {
    private static let pauseWhileCallersWait = Duration.milliseconds(100)

    private let source: ProxmoxSource
    private let tokenOrigin: SecretOrigin?
    private let stateStore: StateStore
    private let proposer: GuestProposer
    private let quickInterval: Duration
    private let fullInterval: Duration
    /// The hosts to publish when Proxmox shows none.
    private let fallbackHosts: [Host]
    private let requests: CollectionRequests
    private let host: HostView
    private let assignment: @Sendable () async -> WatchAssignment
    private let notifier: ListNotifier
    private let parts: PartStatus
    private let logger: Logger

    private struct LoopState {
        var schedule: PollSchedule
        var problemLogger: ProblemLogger
        var withheldLogger: WithheldNameLogger
        var memory = MemoryReclaimer()
        var waiters = CollectionWaiters()
        var hasCheckedToken = false
    }

    /// Creates the watch; `run` starts polling.
    ///
    /// - Parameter host: shows which guests have to be polled, and which need not.
    /// - Parameter assignment: returns which guests this node reads; called before each collection.
    /// - Parameter notifier: reports to the other members, if this node leads, that it has read the
    ///   list.
    package init(
        source: ProxmoxSource, stateStore: StateStore, proposer: GuestProposer,
        configuration: Configuration, fallbackHosts: [Host], requests: CollectionRequests,
        host: HostView,
        assignment: @escaping @Sendable () async -> WatchAssignment, notifier: ListNotifier,
        parts: PartStatus, logger: Logger
    ) {
        self.source = source
        tokenOrigin = configuration.proxmox.tokenSecret?.origin
        self.stateStore = stateStore
        self.proposer = proposer
        quickInterval = configuration.quickInterval
        fullInterval = configuration.collectInterval
        self.fallbackHosts = fallbackHosts
        self.requests = requests
        self.host = host
        self.assignment = assignment
        self.notifier = notifier
        self.parts = parts
        self.logger = logger
    }

    /// Polls the Proxmox API for guests until the task is cancelled.
    package func run() async {
        host.onPollDue.withLock { [requests] in $0 = { requests.wake() } }
        await withTaskGroup { group in
            group.addTask { await notifier.run() }
            await collectRepeatedly()
            group.cancelAll()
        }
    }

    private func collectRepeatedly() async {
        var progress = LoopState(
            schedule: PollSchedule(
                quickInterval: quickInterval, fullInterval: fullInterval, now: .now),
            problemLogger: ProblemLogger(logger: logger),
            withheldLogger: WithheldNameLogger(logger: logger))
        await checkToken(&progress)
        // Reported after the first collection: until then, a restored state is busy with its zones.
        var restored = await stateStore.read { Set($0.guests.keys) }
        while !Task.isCancelled {
            let started = ContinuousClock.now
            let assignment = await assignment()
            progress.schedule.shape = await clusterShape(for: assignment)
            await source.leave(host.containersWithAddresses(at: started))
            await source.expectChanges(of: host.drainVMsToPoll())
            if host.drainHasMissingGuests() { progress.schedule.hasMissingGuests = true }
            let depth = progress.schedule.next(
                at: started, in: assignment.scope,
                hasWaiters: requests.hasWaiters
                    || progress.waiters.needsRepeat(in: assignment.scope),
                isQuiet: host.isQuiet(in: assignment.scope, at: started)
            ) { !assignment.isLeader && requests.canSkipGuestList(at: started) }
            if depth == .full, progress.waiters.adoptCallers(from: requests, in: assignment.scope) {
                await source.requestPolls()
            }
            let failure = await collect(depth, assignment, &progress)
            if Task.isCancelled { break }
            if failure != nil { progress.schedule.recordFailure() }
            progress.schedule.hasProblem = parts.current.problems.problems(of: .api)
                .contains(where: \.isError)
            if !progress.schedule.isFullCollectionRunning {
                await resumeWaiters(&progress.waiters, failure)
            }
            if !restored.isEmpty {
                await progress.withheldLogger.log(on: stateStore, checking: restored)
                restored = []
            }
            await pause(after: started, in: assignment.scope, progress.schedule)
        }
        progress.waiters.adoptCallers(from: requests, in: .cluster)
        progress.waiters.resumeAll("the agent is stopping or reloading")
    }

    private func clusterShape(for assignment: WatchAssignment) async -> PollSchedule.ClusterShape {
        await stateStore.read { state in
            let members = assignment.isLeader ? state.members(at: proposer.site) : []
            return PollSchedule.ClusterShape(
                level: state.level,
                members: Dictionary(members.map { ($0.host, $0.addresses) }, uniquingKeysWith: +))
        }
    }

    /// Resumes the callers that wait for a full collection, or triggers another poll if its result
    /// is not complete enough for them yet.
    private func resumeWaiters(_ waiters: inout CollectionWaiters, _ failure: String?) async {
        guard !waiters.isEmpty else { return }
        let scope = await assignment().scope
        guard failure != nil || waiters.isSatisfied(in: scope) else {
            await Task.pause(for: Self.pauseWhileCallersWait)
            return requests.wake()
        }
        let unasked = await source.endRequestedPolls()
        let elsewhere = await stateStore.read { state in
            state.guests.values.count {
                $0.goneAtSeconds == nil
                    && ($0.guest.id.site != proposer.site || !scope.contains($0.guest.node))
            }
        }
        parts.updateSource { [count = waiters.changed.count] in
            $0.lastChanged = count
            $0.lastUnasked = unasked
            $0.lastElsewhere = elsewhere
        }
        waiters.resumeAll(failure)
    }

    private func pause(
        after started: ContinuousClock.Instant, in scope: CollectionScope, _ schedule: PollSchedule
    ) async {
        // A request that came during a full collection is still open, but its signal is used up.
        if requests.hasWaiters, !schedule.isFullCollectionRunning { requests.wake() }
        if schedule.mayPausePolling, host.isQuiet(in: scope, at: .now) {
            return await requests.wait(untilBeat: Collection.outlook)
        }
        await requests.wait(
            until: schedule.nextPoll(
                after: started, newAddressSeenAt: host.withValues { $0.newAddressSeenAt }))
    }

    /// Checks the token's privileges, and reports what changed about them.
    private func checkToken(_ progress: inout LoopState) async {
        do throws(ProxmoxError) {
            let test = try await source.selfTest()
            let known = parts.current.source.gaps
            parts.updateSource {
                $0.gaps = test.problems
                $0.cautions = test.cautions
            }
            let cautions = progress.hasCheckedToken ? [] : test.cautions
            progress.hasCheckedToken = true
            for problem in test.problems.filter({ !known.contains($0) }) + cautions {
                logger.warning("\(problem.message)", metadata: ["remedy": "\(problem.remedy)"])
            }
        } catch {
            // The collection has the same problem, and reports it.
            logger.debug("cannot test the token: \(error), trying again after the next collection")
        }
    }

    /// Whether to check the token's privileges again: they are untested, had problems, or changed.
    private func isTokenCheckDue(_ progress: LoopState) async -> Bool {
        let known = parts.current.source
        guard progress.hasCheckedToken, known.gaps.isEmpty, known.cautions.isEmpty else {
            return true
        }
        return await source.isTestDue
    }

    /// Polls Proxmox once and proposes the changes. Returns the error text, or `nil` on success.
    private func collect(
        _ depth: CollectionDepth, _ assignment: WatchAssignment, _ progress: inout LoopState
    ) async -> String? {
        let stateStore = stateStore
        do {
            var collection = try await source.collect(
                depth, in: assignment.scope, within: min(quickInterval, PollSchedule.busyInterval)
            ) { await stateStore.read { $0.guests.mapValues { GuestPlace($0.guest) } } }
            let hosts = await stateStore.read { $0.hosts(at: proposer.site) }
            collection.completeHosts(from: hosts)
            // An empty list means that the hosts could not be read, not that there are none.
            if collection.hosts.isEmpty, hosts.isEmpty { collection.hosts = fallbackHosts }
            progress.schedule.record(collection)
            let isFull = collection.endsFullCollection
            if depth != .due { progress.problemLogger.logRecovery() }
            recordPoll(collection, depth)
            notifyOthers(collection, assignment, interval: progress.schedule.listInterval)
            var findings = Observations(collection)
            if assignment.isLeader { findings.sdn = sdn(in: collection) }
            let outcome = try await proposer.propose(findings, assignment: assignment)
            progress.problemLogger.log(collection.problems + outcome.problems, isFull: isFull)
            progress.waiters.record(collection, changed: outcome.changed)
            let touched = logCommitted(outcome)
            parts.set([], of: .guestReports)
            if !touched.isEmpty {
                await progress.withheldLogger.log(on: stateStore, checking: touched)
            }
            progress.memory.releaseIfDue(inFull: isFull, changed: touched.count)
            if isFull, await isTokenCheckDue(progress) { await checkToken(&progress) }
            return nil
        } catch let error as ProxmoxError {
            return recordFailure(error, &progress)
        } catch {
            // The next collection finds the same changes again. Without a majority this can go on
            // for long, so it is logged once.
            if parts.set([Problem(.guestsNotRecorded, error: error)], of: .guestReports) {
                logger.error("cannot report guests to the cluster: \(error), trying again")
            }
            return "\(error)"
        }
    }

    /// The API's SDN data, without the parts that the host's files provide, which are more recent.
    private func sdn(in collection: Collection) -> SDNReport {
        let files = host.sdn(at: .now)
        var report = collection.sdn ?? SDNReport()
        if files.layout != nil { report.layout = nil }
        if files.entries != nil { report.entries = nil }
        return report
    }

    /// Logs a failed poll, records it in the agent's status, and returns the error with its remedy.
    private func recordFailure(_ error: ProxmoxError, _ progress: inout LoopState) -> String {
        guard error != .cancelled else { return "cancelled" }
        progress.problemLogger.log(error)
        parts.updateSource {
            $0.failure = Problem(failure: error, token: tokenOrigin)
            $0.failures += 1
        }
        return "\(error); \(error.remedies(token: tokenOrigin).line)"
    }

    /// Records a successful poll and its problems in the agent's status.
    private func recordPoll(_ collection: Collection, _ depth: CollectionDepth) {
        let problems = collection.problems
        parts.updateSource { source in
            // Only a full collection shows that a problem is over.
            source.problems =
                collection.endsFullCollection
                ? problems : Set(source.problems).union(problems).sorted()
            // Without the list, Proxmox may have been asked nothing at all.
            guard depth != .due else { return }
            source.failure = nil
            source.lastSuccessSeconds = WallClock.nowSeconds()
            source.collections += 1
        }
    }

    /// Sends each member that polls its own guests the digest of its guest list, so that it need
    /// not fetch the list itself.
    private func notifyOthers(
        _ collection: Collection, _ assignment: WatchAssignment, interval: Duration
    ) {
        guard !assignment.notified.isEmpty, !collection.guestLists.isEmpty else { return }
        let notices = assignment.notified.map { name in
            (name, ListNotice(list: collection.guestLists[name], interval: interval))
        }
        notifier.post(Dictionary(notices, uniquingKeysWith: { $1 }))
    }

    /// Logs what the cluster has committed, and returns the guests that it is about.
    private func logCommitted(_ changes: GuestProposer.Outcome) -> Set<GuestID> {
        parts.updateSource { source in
            source.problems = Set(source.problems).union(changes.problems).sorted()
        }
        if !changes.changed.isEmpty {
            logger.info("guests changed", metadata: ["changed": "\(changes.changed.count)"])
        }
        for (id, name) in changes.gone {
            logger.notice(
                "guest deleted; its records are removed after ten minutes",
                metadata: ["guest": "\(id)", "name": "\(name ?? "-")"])
        }
        return Set(changes.changed + changes.gone.map(\.id))
    }
}
