import AgentStatus
import ClusterState
package import Control
import ControlServing
import Planning
import Problems
import Records
import StateStorage
import ZonePublishing

/// Adopts, reconciles and removes entries at providers, and pauses writing to them.
package struct ProviderOperations: Sendable {
    let store: ControlStore
    let reconcilers: Reconcilers
    let plans: PlanOperations
    let collection: CollectOperations

    var routes: [Route] {
        [
            Route(ProviderAPI.adopt, adopt),
            Route(ProviderAPI.pause, pause),
            Route(ProviderAPI.resume, resume),
            Route(ProviderAPI.reconcile, reconcile),
            Route(ProviderAPI.clean, clean),
        ]
    }

    /// Takes ownership of matching entries that providers already have in a zone, or undoes that.
    func adopt(_ request: AdoptRequest) async throws(ControlError) -> AdoptAnswer {
        if !request.dryRun, await store.read(\.isPublishingPaused) {
            throw .conflict("publishing is paused", remedy: "run pipamctl publish resume")
        }
        var adopted: [EntryItem] = []
        var conflicts: [Conflict] = []
        var problems: [ReportedProblem] = []
        var isKnown = false
        var asked = PublishingRequest(.adopt(writes: !request.dryRun), zone: request.zone)
        asked.undoes = request.undo
        let servers = await store.read { Set($0.settings.ipamServers.keys) }
        for reconciler in reconcilers.current
        where !asked.undoes || servers.contains(reconciler.name) {
            let report = await reconciler.perform(asked)
            for zone in report.zones {
                adopted += zone.entries(
                    at: report.provider, onlyDone: !request.dryRun, released: asked.undoes)
            }
            if let failure = report.failure {
                problems.append(
                    ReportedProblem(
                        Problem(.providerFailing, .provider(report.provider), error: failure)))
                continue
            }
            isKnown = isKnown || !report.zones.isEmpty
            // Zones end with a dot, as in the request, but networks at IPAM servers do not.
            let plans = report.zonePlans().filter {
                $0.zone == request.zone || $0.zone + "." == request.zone
            }
            conflicts += plans.flatMap(\.conflicts)
            guard !request.dryRun else { continue }
            problems += report.zones.compactMap {
                $0.skippedProblem(at: report.provider, verb: "changed", command: "the command")
            }
            // The adopted records are no conflicts any more; this updates the provider's status.
            _ = await reconciler.perform(PublishingRequest(.show))
        }
        guard isKnown else {
            if let silent = problems.first {
                throw .unavailable(silent.message, remedy: silent.remedy)
            }
            throw .notFound(
                "no \(asked.undoes ? "IPAM server" : "provider") has the zone \(request.zone)",
                remedy: "pipamctl plan show lists them")
        }
        var answer = AdoptAnswer(
            zone: request.zone, isDryRun: request.dryRun, adopted: asked.undoes ? [] : adopted,
            conflicts: conflicts, problems: problems)
        if asked.undoes { answer.released = adopted }
        return answer
    }

    func pause() async throws(ControlError) -> PublishingAnswer {
        try await setPublishing(isPaused: true)
    }

    /// Lets the leader write to providers again.
    package func resume() async throws(ControlError) -> PublishingAnswer {
        try await setPublishing(isPaused: false)
    }

    private func setPublishing(
        isPaused: Bool
    ) async throws(ControlError) -> PublishingAnswer {
        if await store.read(\.isPublishingPaused) != isPaused {
            try await store.propose([.pausePublishing(isPaused)])
        }
        return PublishingAnswer(isPaused: isPaused)
    }

    /// Compares all zones with the providers, and corrects the differences.
    package func reconcile(
        _ request: ReconcileRequest
    ) async throws(ControlError) -> ReconcileAnswer {
        if !request.dryRun, await store.read(\.isPublishingPaused) {
            throw .conflict("publishing is paused", remedy: "run pipamctl publish resume")
        }
        if request.force, !request.dryRun { try await store.propose([.releaseBrake(.zones)]) }
        var plans = await self.plans.ownPlans()
        var problems: [ReportedProblem] = []
        var written = 0
        for reconciler in reconcilers.current {
            let report = await reconciler.perform(PublishingRequest(request.intent))
            written += report.written
            plans += report.zonePlans()
            problems += report.reportedProblems
            guard !request.dryRun, report.failure == nil else { continue }
            problems += report.zones.filter { $0.isApproved && $0.obstacle == nil }.compactMap {
                $0.skippedProblem(at: report.provider, verb: "written", command: "pipam reconcile")
            }
        }
        return ReconcileAnswer(
            isDryRun: request.dryRun, plans: plans, written: written, problems: problems)
    }

    /// Removes our entries from the providers, and pauses publishing.
    package func clean(_ request: CleanRequest) async throws(ControlError) -> CleanAnswer {
        if let name = request.provider, !reconcilers.current.contains(where: { $0.name == name }) {
            return try await removePublished(request, fromAbandoned: name)
        }
        guard !request.forget else {
            throw .invalid(
                "--forget needs --provider with a provider that is no longer in the "
                    + "configuration",
                remedy: "pipamctl status lists those; to forget one that is still configured, "
                    + "remove it from the configuration first")
        }
        let meant = try reconcilers.named(request.provider)
        // Reads the guests before pausing, so that nothing stays paused if reading fails.
        if request.collect { _ = try await collection.collect() }
        if !request.dryRun { _ = try await setPublishing(isPaused: true) }
        var cleaning = Cleaning(request)
        for reconciler in meant {
            let name = reconciler.name
            let only: Set<RecordSetKey>? =
                request.collect
                ? await store.read { Set($0.wantedSets(for: name).keys) } : nil
            await cleaning.clean(reconciler, only: only)
        }
        return cleaning.answer(isPaused: await store.read(\.isPublishingPaused))
    }
}

extension ReconcileRequest {
    /// The purpose of the requests to the providers.
    fileprivate var intent: PublishingRequest.Intent {
        if dryRun { return .show }
        return approve || force ? .approve(isForced: force) : .write
    }
}

extension ReportedProblem {
    /// One entry that was left as it is at a provider; `reason` names the remedy.
    init(conflict reason: String, of entry: String, at provider: String) {
        self.init(
            Problem(.providerConflict, .provider(provider), "\(verbatim: reason)"),
            about: "\(provider) \(entry)")
    }
}

extension PublishingReport.ZoneReport {
    /// The entries that the plan's steps change; with `onlyDone`, only those that were changed.
    ///
    /// - Parameter released: those that are released, in place of all others.
    func entries(at provider: String, onlyDone: Bool, released: Bool = false) -> [EntryItem] {
        if let objects {
            return objects.entries(in: zone, at: provider, onlyDone: onlyDone, released: released)
        }
        let steps = released ? [] : plan?.groups.flatMap(\.steps) ?? []
        return steps.filter { !onlyDone || done.contains($0.key) }.map { step in
            let line = ZonePlan.Step(step)
            return EntryItem(
                provider: provider, zone: zone, name: line.name, type: line.type,
                data: line.from.isEmpty ? line.to : line.from)
        }
    }
}
