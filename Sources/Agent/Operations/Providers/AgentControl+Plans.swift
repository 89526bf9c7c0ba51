import AgentStatus
import ClusterState
package import Control
import Inventory
import Planning
import Problems
import Records
import StateStorage
import ZonePublishing
import Zones

extension AgentControl {
    package func plan(_ query: PlanQuery) async throws(ControlError) -> PlanAnswer {
        let held = await store.read { HeldSettings(in: $0) }
        if query.provider == PlanQuery.settingsProvider { return PlanAnswer(settings: held) }
        var plans: [ZonePlan] = []
        if query.provider == nil || query.provider == Self.ownName {
            plans += await ownPlans().filter { query.zone == nil || $0.zone == query.zone }
        }
        if query.provider != Self.ownName {
            for reconciler in try reconcilers(named: query.provider) {
                let report = await reconciler.perform(
                    PublishingRequest(.show, .everything, zone: query.zone))
                plans += report.zonePlans()
            }
        }
        guard query.zone == nil || !plans.isEmpty else {
            throw .notFound(
                "no provider has the zone \(query.zone ?? "")",
                remedy: "pipamctl plan show lists each provider's zones")
        }
        let concernsAll = query.provider == nil && query.zone == nil
        return PlanAnswer(
            plans: plans.sorted { ($0.provider, $0.zone) < ($1.provider, $1.zone) },
            settings: concernsAll ? held : nil)
    }

    /// The changes that the brake holds back in our own zones.
    func ownPlans() async -> [ZonePlan] {
        await store.read { state in
            state.zones.held.map { zone in
                ZonePlan(
                    provider: Self.ownName, zone: zone.apex.description, isApproved: true,
                    held: zone.sets.map { held in
                        ZonePlan.Group(steps: [ZonePlan.Step(held)])
                    },
                    brake: zone.reason.description,
                    settled: (state.zones.zones[zone.apex]?.count ?? 0) - zone.sets.count)
            }
        }
    }

    package func apply(_ request: ApplyRequest) async throws(ControlError) -> ApplyAnswer {
        let settings = try await applySettings(request)
        if request.provider == PlanQuery.settingsProvider {
            return ApplyAnswer(settings: settings)
        }
        let isPaused = await store.read(\.isPublishingPaused)
        guard !isPaused || request.provider == Self.ownName else {
            let approved = settings == nil ? "" : "the settings are in force now, but "
            throw .conflict(
                "\(approved)publishing is paused", remedy: "run pipamctl publish resume")
        }
        var zones: [ApplyAnswer.AppliedZone] = []
        if request.provider == nil || request.provider == Self.ownName {
            zones += try await applyToOwnZones(request)
        }
        if request.provider != Self.ownName {
            let meant = try reconcilers(named: request.provider)
            let isAlone = meant.count == 1 && zones.isEmpty && settings == nil
            for reconciler in meant {
                zones += try await apply(request, reconciler, isAlone: isAlone)
            }
        }
        guard request.zone == nil || !zones.isEmpty else {
            throw .notFound(
                "no provider has the zone \(request.zone ?? "")",
                remedy: "pipamctl plan show lists each provider's zones")
        }
        return ApplyAnswer(
            zones: zones.sorted { ($0.provider, $0.zone) < ($1.provider, $1.zone) },
            settings: settings)
    }

    /// Approves waiting settings, unless the request is about a provider or zone.
    private func applySettings(
        _ request: ApplyRequest
    ) async throws(ControlError) -> AppliedSettings? {
        let isMeant = request.provider == PlanQuery.settingsProvider
        guard isMeant || (request.provider == nil && request.zone == nil) else { return nil }
        guard await store.read({ $0.pendingSettings != nil }) else {
            guard isMeant else { return nil }
            throw .conflict(
                "no settings are waiting for approval",
                remedy: "pipamctl config diff shows whether this host's file differs from the "
                    + "settings in force")
        }
        let held = try await settle(isApproved: true)
        return AppliedSettings(version: held.version, names: held.names)
    }

    /// With `force`, releases what the brake holds back in our own zones; otherwise reports it.
    private func applyToOwnZones(
        _ request: ApplyRequest
    ) async throws(ControlError) -> [ApplyAnswer.AppliedZone] {
        let held = await ownPlans()
        guard !held.isEmpty,
            request.zone == nil || held.contains(where: { $0.zone == request.zone })
        else { return [] }
        // The brake is released for all our zones together, not for one of several.
        let isMeant = request.zone == nil || held.count == 1
        let isReleased = request.force && isMeant
        if isReleased { try await store.propose([.releaseBrake(.zones)]) }
        let remedy =
            isMeant
            ? "if it is right, run pipamctl plan apply --force"
            : """
            pipam's own zones are released together: if all their changes are right, run pipamctl \
            plan apply --force without --zone
            """
        return held.filter { request.zone == nil || $0.zone == request.zone }.map { plan in
            ApplyAnswer.AppliedZone(
                provider: Self.ownName, zone: plan.zone, isNewlyApproved: false,
                done: isReleased ? plan.held.count : 0, left: isReleased ? 0 : plan.held.count,
                problem: isReleased ? nil : plan.brake, remedy: isReleased ? nil : remedy)
        }
    }

    /// Approves the plans of one provider.
    ///
    /// - `isAlone`: the answer tells of nothing else. Only then is it an error that the provider
    ///   does not answer, since an error would hide what was approved elsewhere.
    private func apply(
        _ request: ApplyRequest, _ reconciler: any Reconciler, isAlone: Bool
    ) async throws(ControlError) -> [ApplyAnswer.AppliedZone] {
        let name = reconciler.name
        let (approved, isApproved) = await store.read { state in
            let zones = (state.providers[name]?.zones ?? [:]).keys.filter {
                state.isApproved(provider: name, zone: $0)
            }
            return (Set(zones), state.isApproved(ipamServer: name))
        }
        let report = await reconciler.perform(
            PublishingRequest(
                .approve(isForced: request.force), .everything, zone: request.zone))
        if isAlone, let failure = report.failure, report.zones.isEmpty {
            throw .unavailable(failure.reason, remedy: failure.remedy)
        }
        return report.appliedZones(
            approvedBefore: isApproved ? Set(report.zones.map(\.zone)) : approved,
            isWhole: request.zone == nil)
    }

    package func conflicts() -> ConflictListAnswer {
        let providers = parts.current.providers.values.sorted { $0.name < $1.name }
        return ConflictListAnswer(
            conflicts: providers.flatMap { provider in
                provider.entries(.conflict).map { entry in
                    Conflict(
                        provider: provider.name, zone: entry.open.zone ?? "", name: entry.name,
                        type: entry.type, reason: entry.open.reason,
                        isAdoptable: entry.open.isAdoptable, standing: entry.open.current,
                        wanted: entry.open.wanted)
                }
            })
    }
}

// MARK: - Results of an approval

extension PublishingReport {
    /// One line for each zone, and one for the record sets that have no zone. If the provider's
    /// zones could not be found, one line says why.
    ///
    /// - `isWhole`: the approval was for all zones.
    fileprivate func appliedZones(
        approvedBefore: Set<String>, isWhole: Bool
    ) -> [ApplyAnswer.AppliedZone] {
        var applied = zones.map { zone in
            let problem = problem(in: zone, steps: zone.stepCount)
            return ApplyAnswer.AppliedZone(
                provider: provider, zone: zone.zone,
                isNewlyApproved: zone.isApproved && !approvedBefore.contains(zone.zone),
                done: zone.written,
                left: max(0, zone.stepCount - zone.written) + zone.heldCount + zone.conflictCount,
                problem: problem?.message, remedy: problem?.remedy)
        }
        if let failure, zones.isEmpty {
            applied.append(
                ApplyAnswer.AppliedZone(
                    provider: provider, zone: "-", isNewlyApproved: false, done: 0, left: 0,
                    problem: failure.reason,
                    remedy: failure.remedy.isEmpty ? nil : failure.remedy))
        } else if isWhole, !withoutZone.isEmpty {
            applied.append(
                ApplyAnswer.AppliedZone(
                    provider: provider, zone: "-", isNewlyApproved: false, done: 0,
                    left: withoutZone.count,
                    problem: "the provider has no zone for \(withoutZone.count) of pipam's records",
                    remedy: "see pipamctl conflicts"))
        }
        return applied
    }

    /// The most important reason why something in a zone was not done; `nil` if all was.
    private func problem(in zone: ZoneReport, steps: Int) -> (message: String, remedy: String)? {
        if let obstacle = zone.obstacle { return (obstacle.reason, obstacle.remedy) }
        if let failure, !zone.isPlanned || zone.written < steps {
            return (failure.reason, failure.remedy)
        }
        let conflicts = zone.conflictCount + zone.refused.count
        if conflicts > 0 {
            return (
                conflicts == 1 ? "1 conflict" : "\(conflicts) conflicts", "see pipamctl conflicts"
            )
        }
        return zone.brake.map { reason in
            (reason.description, "if it is right, run pipamctl plan apply --force")
        }
    }
}

// MARK: - Plans in the API

extension PublishingReport {
    /// The plans of all zones; the plan of a zone that was not compared is empty.
    func zonePlans() -> [ZonePlan] {
        zones.map { zone in
            if let objects = zone.objects {
                return objects.plan(of: zone, at: provider, failure: failure?.description)
            }
            return ZonePlan(
                provider: provider, zone: zone.zone, isApproved: zone.isApproved,
                groups: zone.plan?.groups.map(ZonePlan.Group.init) ?? [],
                held: zone.plan?.held.map(ZonePlan.Group.init) ?? [],
                brake: zone.plan?.brake?.description,
                conflicts: conflicts(in: zone), settled: zone.plan?.settled.count ?? 0,
                problem: zone.obstacle?.description
                    ?? (zone.plan == nil ? failure?.description : nil),
                warnings: zone.warnings.map(\.description))
        } + plansWithoutZone
    }

    /// A plan under the name `-` for record sets without a zone.
    private var plansWithoutZone: [ZonePlan] {
        guard !withoutZone.isEmpty || (failure != nil && zones.isEmpty) else { return [] }
        return [
            ZonePlan(
                provider: provider, zone: "-", isApproved: false,
                conflicts: withoutZone.sorted { $0.key < $1.key }.map { key, reason in
                    Conflict(
                        provider: provider, zone: "-", name: key.owner.description,
                        type: key.type.description, reason: reason, isAdoptable: false)
                }, settled: 0, problem: failure?.description)
        ]
    }

    private func conflicts(in zone: ZoneReport) -> [Conflict] {
        let planned = (zone.plan?.conflicts ?? []).map { conflict in
            let (current, wanted) = conflict.lines
            return Conflict(
                provider: provider, zone: zone.zone, name: conflict.key.owner.description,
                type: conflict.key.type.description, reason: conflict.reason.description,
                isAdoptable: conflict.reason == .unmarked(isEqual: true), standing: current,
                wanted: wanted)
        }
        let refused = zone.refused.sorted { $0.key < $1.key }.map { key, reason in
            Conflict(
                provider: provider, zone: zone.zone, name: key.owner.description,
                type: key.type.description, reason: reason, isAdoptable: false)
        }
        return planned + refused
    }

    /// The problems that a person should know.
    var reportedProblems: [ReportedProblem] {
        var problems =
            failure.map { [Problem(.providerFailing, .provider(provider), error: $0)] } ?? []
        for zone in zones {
            let subject = Problem.Subject.provider(provider, zone: zone.zone)
            if let obstacle = zone.obstacle {
                problems.append(Problem(.providerZoneBlocked, subject, error: obstacle))
            } else if !zone.isApproved, zone.isPlanned {
                problems.append(
                    Problem(
                        .providerZoneUnapproved, subject,
                        "waits for its first approval: nothing was written",
                        remedy: "see the plan, then run pipamctl plan apply or pipam reconcile "
                            + "--approve"))
            }
        }
        let zoneless = withoutZone.sorted { $0.key < $1.key }.prefix(Self.shownWithoutZone)
        return problems.map { ReportedProblem($0) }
            + zoneless.map { ReportedProblem(conflict: $0.value, of: "\($0.key)", at: provider) }
    }

    /// How many record sets without a zone are listed.
    private static var shownWithoutZone: Int { 20 }
}

extension ZonePlan.Group {
    init(_ group: RecordPlan.Group) {
        self.init(steps: group.steps.map(ZonePlan.Step.init))
    }
}

extension ZonePlan.Step {
    init(_ step: RecordPlan.Step) {
        switch step {
        case .create(let key, let set): self.init(.create, key, nil, set)
        case .change(let key, let from, let to): self.init(.change, key, from, to)
        case .remove(let key, let set): self.init(.remove, key, set, nil)
        case .adopt(let key, let set): self.init(.adopt, key, set, set)
        }
    }

    init(_ held: HeldSet) {
        let action: ZonePlan.Action =
            held.wanted == nil ? .remove : held.current == nil ? .create : .change
        self.init(action, held.key, held.current, held.wanted)
    }

    private init(
        _ action: ZonePlan.Action, _ key: RecordSetKey, _ from: RecordSet?, _ to: RecordSet?
    ) {
        let (from, to) = RecordSet.lines(from, to)
        self.init(
            action: action, name: key.owner.description, type: key.type.description,
            from: from, to: to)
    }
}
