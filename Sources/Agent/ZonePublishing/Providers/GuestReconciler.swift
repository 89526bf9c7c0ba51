package import AddressAllocation
package import AgentStatus
import ClusterState
import Inventory
package import Planning
package import StateStorage
import Threads

/// Keeps one IPAM server up to date: asks for a plan, carries it out, and records in the state
/// which guests are correct at the server. One request at a time.
///
///     state ──guests──> provider ──plan──> brake ──steps──> provider ──done──> state
package actor GuestReconciler<P: IPAMProvider>: Reconciler {
    /// How many guests one log entry reports.
    private static var portionGuests: Int { 2_000 }

    /// The provider's name in the settings.
    package nonisolated var name: String { provider.name }

    private let provider: P
    /// Restores the claimed addresses that somebody deleted at this server.
    private let claims: ClaimedRows?
    private let stateStore: StateStore
    /// How long a new leader waits before it writes, so that the former leader's requests can end.
    private let settling: Duration
    private let requests: RequestQueue
    /// Pending guests that cannot be written now, with the index at which they became pending.
    private var parked: [GuestID: UInt64] = [:]
    /// The steps that the server refused last time, with its reasons, which plans show.
    private var refusals: [IPAMStep: String] = [:]

    /// Creates the reconciler for one provider.
    ///
    /// - Parameter server: the same server, as it gives out addresses.
    /// - Parameter onReport: called with the report of each finished request.
    /// - Parameter settling: how long a former leader's request may continue before that node
    ///   notices the new leader.
    package init(
        provider: P, claimsAt server: AddressServers.Entry? = nil, stateStore: StateStore,
        onReport: @escaping @Sendable (PublishingReport, PublishingRequest) -> Void = { _, _ in },
        settling: Duration = .seconds(60)
    ) {
        self.provider = provider
        claims = server.map { ClaimedRows(at: $0, stateStore: stateStore) }
        self.stateStore = stateStore
        requests = RequestQueue(provider: provider.name, onReport: onReport)
        self.settling = settling
    }

    /// Compares or updates the provider as requested. Errors are part of the report.
    package func perform(_ request: PublishingRequest) async -> PublishingReport {
        await requests.perform(request) { report throws(ProviderError) in
            try await perform(request, &report)
        }
    }

    /// Tests the connection and the login by requesting a plan for no guests.
    package func probe() async -> PublishingReport? {
        var planRequest = IPAMPlanRequest(.bringIntoStep, guests: [:])
        planRequest.only = []
        return await requests.probe { () throws(ProviderError) in
            _ = try await provider.plan(planRequest)
        }
    }

    /// Whether any pending guests can be written now.
    package func hasWork() async -> Bool {
        let name = name
        let parked = parked
        return await stateStore.read { state in
            state.ipamLedgers[name]?.pending.contains { parked[$0.key] != $0.value } ?? false
        }
    }

    /// Tries all pending guests again with the next request.
    package func retryEverything() { parked = [:] }
}

// MARK: - One request

extension GuestReconciler {
    /// The guests to compare, with what the state says about them.
    private struct Work: Sendable {
        let term: UInt64
        /// The index of the state from which the guests were taken.
        let index: UInt64
        let planRequest: IPAMPlanRequest
        let pending: [GuestID: UInt64]
        var isApproved: Bool
        let brake: Brake
        /// How many removals and changes the brake counts within the last hour.
        let recent: Int

        var guests: [GuestID: IPAMGuest] { planRequest.guests }
    }

    private func work(under term: UInt64) async -> Work {
        let name = name
        return await stateStore.read { state in
            let ledger = state.ipamLedgers[name]
            var planRequest = state.ipamPlanRequest
            planRequest.pass(from: ledger?.predecessors ?? [:])
            return Work(
                term: term, index: state.index, planRequest: planRequest,
                pending: ledger?.pending ?? [:], isApproved: state.isApproved(ipamServer: name),
                brake: state.settings.brake,
                recent: ledger?.zone.recentCount(atSeconds: WallClock.nowSeconds()) ?? 0)
        }
    }

    private func perform(
        _ request: PublishingRequest, _ report: inout PublishingReport
    ) async throws(ProviderError) {
        let term = try await stateStore.writingTerm(settling: settling)
        if request.depth == .everything { parked = [:] }
        var work = await work(under: term)
        let planRequest = planRequest(request, work)
        var plan = try await provider.plan(planRequest)
        await addForgottenClaims(&plan)
        report.server = plan.server
        report.missingPermissions = plan.missingPermissions
        // The request may end with a dot, as names of DNS zones do.
        guard request.zone.map({ $0 == plan.place || $0 == plan.place + "." }) ?? true else {
            return
        }
        var zone = PublishingReport.ZoneReport(plan.place)
        if case .approve = request.intent, !work.isApproved {
            try await propose([.approve(provider: name, zone: plan.place)], work)
            work.isApproved = true
        }
        zone.isApproved = work.isApproved
        let (steps, objects) = braked(plan, request, work)
        zone.objects = objects
        zone.objects?.checked = planRequest.only
        if request.mayWrite, work.isApproved || request.needsNoApproval {
            report.failure = await write(steps, planRequest, request, work, &zone)
        } else {
            zone.objects?.conflicts += objects.steps.compactMap { step in
                refusals[step].map { Self.conflict(step, $0) }
            }
            if request.comparesWithState { try await markChangedPending(objects, &zone, work) }
        }
        defer { report.zones = [zone] }
        // After the guests: one that is gone may just have lost the row of a claim that lasts.
        if request.depth == .everything, request.comparesWithState, report.failure == nil {
            try await reconcileClaims(request, work, &zone)
        }
    }

    /// Adds the rows of claims and entries to the report, and restores the missing ones.
    private func reconcileClaims(
        _ request: PublishingRequest, _ work: Work, _ zone: inout PublishingReport.ZoneReport
    ) async throws(ProviderError) {
        guard let claims else { return }
        let review = try await claims.review()
        zone.objects?.steps += review.missing.map(\.step)
        zone.objects?.conflicts += review.conflicts
        guard request.mayWrite, work.isApproved else { return }
        for row in review.missing {
            try await stateStore.checkMayWrite(for: request, under: work.term)
            do throws(ProviderError) {
                guard try await claims.restore(row) else {
                    zone.objects?.steps.removeAll { $0 == row.step }
                    continue
                }
                zone.objects?.done.insert(row.step)
                zone.written += 1
            } catch {
                guard error.kind == .permanent else { throw error }
                zone.objects?.conflicts.append(Self.conflict(row.step, "\(error)"))
            }
        }
    }

    /// Reports addresses that were made for claims which the state does not know, as after a
    /// restored backup. They are not removed, since a host may still use them.
    private func addForgottenClaims(_ plan: inout IPAMPlan<P.Work>) async {
        guard !plan.claimed.isEmpty else { return }
        let known = await stateStore.read { state in Set(state.allocations.map(\.number)) }
        for (number, object) in plan.claimed.sorted(by: { $0.value < $1.value })
        where !known.contains(number) {
            plan.conflicts.append(
                IPAMConflict(
                    object, of: nil,
                    reason: "pipam created it for a claim that no longer exists; delete it there "
                        + "once nobody uses it"))
        }
    }

    private func planRequest(_ request: PublishingRequest, _ work: Work) -> IPAMPlanRequest {
        var planRequest = work.planRequest
        if request.depth == .pending {
            // An earlier guest with the same VMID may have waited for this one.
            let vmids = Set(work.pending.filter { parked[$0.key] != $0.value }.map(\.key.vmid))
            // Zones without approval are not read, unless a person wants to see the plan.
            planRequest.only =
                work.isApproved ? Set(work.pending.keys.filter { vmids.contains($0.vmid) }) : []
        } else if work.guests.isEmpty, planRequest.leftOut.isEmpty, request.comparesWithState {
            // An agent that lost its data knows no guests yet, and must not remove theirs.
            planRequest.only = []
        }
        switch request.intent {
        case .show, .write, .approve, .releaseBrake: break
        case .adopt: planRequest.purpose = request.undoes ? .undoAdoption : .adopt
        case .clean(let sets, _):
            planRequest.purpose = request.purges ? .purge : .clean
            planRequest.only = sets.map { _ in Set(work.guests.keys) }
        }
        return planRequest
    }

    /// Splits a plan into steps that may be taken and steps that the brake holds back.
    private func braked(
        _ plan: IPAMPlan<P.Work>, _ request: PublishingRequest, _ work: Work
    ) -> ([IPAMPlan<P.Work>.Step], PublishingReport.Objects) {
        let shown = plan.steps.map(\.shown)
        let counted = shown.countedGuests
        let removals = shown.filter(\.isEnd).countedGuests
        let reason =
            request.isForced
            ? nil
            : work.brake.objection(
                asked: counted, recent: work.recent,
                entries: work.guests.count + removals + work.recent,
                remaining: removals > 0 ? work.guests.count : 1)
        let isHeld = { (step: IPAMPlan<P.Work>.Step) in reason != nil && step.shown.isCounted }
        let steps = plan.steps.filter { !isHeld($0) }
        let objects = PublishingReport.Objects(
            steps: steps.map(\.shown), held: plan.steps.filter(isHeld).map(\.shown),
            brake: reason, conflicts: plan.conflicts, settled: plan.settled, notes: plan.notes)
        return (steps, objects)
    }

    /// Applies the steps at the IPAM server, and records which guests are now in sync. Returns the
    /// error that ended it early; `nil` if there was none.
    private func write(
        _ steps: [IPAMPlan<P.Work>.Step], _ planRequest: IPAMPlanRequest,
        _ request: PublishingRequest,
        _ work: Work, _ zone: inout PublishingReport.ZoneReport
    ) async -> ProviderError? {
        let outcome = await provider.write(steps) { [stateStore] () throws(ProviderError) in
            try await stateStore.checkMayWrite(for: request, under: work.term)
        }
        zone.written = outcome.done.count
        zone.objects?.done = Set(outcome.done.map { steps[$0].shown })
        // Earlier refusals stay only for guests that were not compared now.
        refusals = refusals.filter { step, _ in
            guard let only = planRequest.only, let guest = step.guest else { return false }
            return !only.contains(guest)
        }
        for (place, reason) in outcome.refused.sorted(by: { $0.key < $1.key }) {
            refusals[steps[place].shown] = reason
            zone.objects?.conflicts.append(Self.conflict(steps[place].shown, reason))
        }
        let counted = outcome.done.map { steps[$0].shown }.countedGuests
        do throws(ProviderError) {
            if request.bringsIntoStep {
                let checked =
                    planRequest.only ?? Set(planRequest.guests.keys).union(work.pending.keys)
                let done = settled(among: checked, zone.objects).filter { guest in
                    planRequest.leftOut.contains(guest)
                        || !planRequest.unsettled.contains(guest.vmid)
                }
                // After a failure, the steps that were not tried may still work.
                if outcome.failure == nil { park(work, except: done) }
                try await record(done, counted: request.isForced ? 0 : counted, work)
            }
            if request.isForced, !request.isClean {
                try await propose([.releaseBrake(.provider(name, zone: zone.zone))], work)
            }
        } catch {
            return outcome.failure ?? error
        }
        return outcome.failure
    }

    private static func conflict(_ step: IPAMStep, _ reason: String) -> IPAMConflict {
        IPAMConflict(step.object, of: step.guest, reason: "the server refuses it: \(reason)")
    }

    /// Remembers pending guests that cannot be written now, so that they are not tried again at
    /// once.
    private func park(_ work: Work, except done: [GuestID]) {
        let done = Set(done)
        for (guest, index) in work.pending where !done.contains(guest) { parked[guest] = index }
    }

    /// The compared guests that are correct at the server.
    private func settled(
        among guests: Set<GuestID>, _ objects: PublishingReport.Objects?
    ) -> [GuestID] {
        guard let objects else { return [] }
        let undone = objects.steps.filter { !objects.done.contains($0) } + objects.held
        let open = Set(undone.compactMap(\.guest) + objects.conflicts.compactMap(\.guest))
        // No guest is complete before the objects that all guests share exist.
        guard !undone.contains(where: { $0.guest == nil }) else { return [] }
        return guests.subtracting(open).sorted()
    }

    /// Commits that these guests are in sync at the server. `counted` changes count towards the
    /// brake's hourly limit.
    private func record(
        _ done: [GuestID], counted: Int, _ work: Work
    ) async throws(ProviderError) {
        let pending = done.filter { work.pending[$0] != nil }
        guard !pending.isEmpty || counted > 0 else { return }
        for start in stride(from: 0, to: max(1, pending.count), by: Self.portionGuests) {
            let part = Array(pending.dropFirst(start).prefix(Self.portionGuests))
            let report = IPAMWriteReport(
                server: name, plannedAtIndex: work.index, done: part,
                counted: start == 0 ? counted : 0)
            try await propose([.recordGuests(report)], work)
        }
    }

    /// Handles drift in guests that are not pending. A guest with a missing object, or with a field
    /// that still has our own former value, is marked pending, to be written again. Objects that
    /// would be removed are only reported.
    private func markChangedPending(
        _ objects: PublishingReport.Objects, _ zone: inout PublishingReport.ZoneReport, _ work: Work
    ) async throws(ProviderError) {
        let unowed = objects.steps.filter { step in
            step.guest.map { work.pending[$0] == nil } ?? false
        }
        let changed = Set(
            unowed.filter { [.create, .change].contains($0.action) }.compactMap(\.guest))
        zone.objects?.drifted = Set(
            unowed.filter { step in step.guest.map { !changed.contains($0) } ?? false }
                .map(\.object))
        guard work.isApproved, !changed.isEmpty else { return }
        let guests = changed.sorted()
        for start in stride(from: 0, to: guests.count, by: Self.portionGuests) {
            let part = Array(guests.dropFirst(start).prefix(Self.portionGuests))
            try await propose([.markGuestsPending(server: name, part)], work)
        }
    }

    private func propose(_ bodies: [Command.Body], _ work: Work) async throws(ProviderError) {
        try await stateStore.keep(bodies, doneAt: name, under: work.term)
    }
}
