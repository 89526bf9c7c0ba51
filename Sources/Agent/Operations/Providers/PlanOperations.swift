import AgentStatus
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import Planning
import StateStorage
import ZonePublishing
import Zones

/// Shows and approves pending changes: those at providers, and those held back in pipam's own zones
/// and settings.
struct PlanOperations: Sendable {
    /// The most addresses in the list of conflicts, which has to fit in an answer between members.
    private static let conflictLimit = 500

    let store: ControlStore
    let parts: PartStatus
    let reconcilers: Reconcilers
    let settings: SettingsOperations
    let hints: DeviceHints

    var routes: [Route] {
        [
            Route(ProviderAPI.plan, plan),
            Route(ProviderAPI.conflicts, conflicts),
            Route(ProviderAPI.apply, apply),
        ]
    }

    func plan(_ query: PlanQuery) async throws(ControlError) -> PlanAnswer {
        let held = await store.read { HeldSettings(in: $0) }
        if query.provider == PlanQuery.settingsProvider {
            return try PlanAnswer(settings: held).fingerprinted()
        }
        var plans: [ZonePlan] = []
        if query.provider == nil || query.provider == PlanQuery.ownProvider {
            plans += await ownPlans().filter { query.zone == nil || $0.zone == query.zone }
        }
        if query.provider != PlanQuery.ownProvider {
            for reconciler in try reconcilers.named(query.provider) {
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
        return try PlanAnswer(
            plans: plans.sorted { ($0.provider, $0.zone) < ($1.provider, $1.zone) },
            settings: concernsAll ? held : nil
        ).fingerprinted()
    }

    /// The changes that the brake holds back in our own zones.
    func ownPlans() async -> [ZonePlan] {
        await store.read { state in
            state.zones.held.map { zone in
                ZonePlan(
                    provider: PlanQuery.ownProvider, zone: zone.apex.description, isApproved: true,
                    held: zone.sets.map { held in
                        ZonePlan.Group(steps: [ZonePlan.Step(held)])
                    },
                    brake: zone.reason.description,
                    settled: (state.zones.zones[zone.apex]?.count ?? 0) - zone.sets.count)
            }
        }
    }

    func apply(_ request: ApplyRequest) async throws(ControlError) -> ApplyAnswer {
        let query = PlanQuery(provider: request.provider, zone: request.zone)
        if let seen = request.seen, try await plan(query).fingerprint != seen {
            throw .changedSinceSeen("the plan")
        }
        let settings = try await applySettings(request)
        if request.provider == PlanQuery.settingsProvider {
            return ApplyAnswer(settings: settings)
        }
        let isPaused = await store.read(\.isPublishingPaused)
        guard !isPaused || request.provider == PlanQuery.ownProvider else {
            let approved = settings == nil ? "" : "the settings are in force now, but "
            throw .conflict(
                "\(approved)publishing is paused", remedy: "run pipamctl publish resume")
        }
        var zones: [ApplyAnswer.AppliedZone] = []
        if request.provider == nil || request.provider == PlanQuery.ownProvider {
            zones += try await applyToOwnZones(request)
        }
        if request.provider != PlanQuery.ownProvider {
            let meant = try reconcilers.named(request.provider)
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
        if request.force, request.concernsAll, await store.read({ $0.pendingSettings != nil }) {
            zones.append(
                ApplyAnswer.AppliedZone(
                    provider: PlanQuery.settingsProvider, zone: "-", isNewlyApproved: false,
                    done: 0, left: 0, problem: "new settings wait for approval",
                    remedy: "see pipamctl plan show, then run pipamctl plan apply"))
        }
        return ApplyAnswer(
            zones: zones.sorted { ($0.provider, $0.zone) < ($1.provider, $1.zone) },
            settings: settings)
    }

    /// Approves waiting settings, unless the request is about a provider, a zone or the brake.
    private func applySettings(
        _ request: ApplyRequest
    ) async throws(ControlError) -> AppliedSettings? {
        let isMeant = request.provider == PlanQuery.settingsProvider
        guard isMeant || (request.concernsAll && !request.force) else { return nil }
        if !isMeant, await store.read({ $0.pendingSettings == nil }) { return nil }
        let held = try await settings.settle(isApproved: true)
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
                provider: PlanQuery.ownProvider, zone: plan.zone, isNewlyApproved: false,
                done: isReleased ? plan.held.count : 0, left: isReleased ? 0 : plan.held.count,
                problem: isReleased ? nil : plan.brake, remedy: isReleased ? nil : remedy)
        }
    }

    /// Approves the plans of one provider, or with `force` releases its brake.
    ///
    /// - Parameter isAlone: the answer reports nothing else. Only then is it an error that the
    ///   provider does not answer, since an error would hide what was approved elsewhere.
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
                request.force ? .releaseBrake : .approve(isForced: false), .everything,
                zone: request.zone))
        if isAlone, let failure = report.failure, report.zones.isEmpty {
            throw .unavailable(failure.reason, remedy: failure.remedy)
        }
        return report.appliedZones(
            approvedBefore: isApproved ? Set(report.zones.map(\.zone)) : approved,
            isWhole: request.zone == nil)
    }

    func conflicts() async -> ConflictListAnswer {
        let all = AddressConflicts(
            in: await store.state, files: settings.files, atSeconds: store.clock())
        // The leader is not told who asks, so it cannot know whose keys that user may see.
        let addresses = all.addresses().prefix(Self.conflictLimit).map {
            AddressRow($0, among: all, showsKeys: false)
        }
        let providers = parts.current.providers.values.sorted { $0.name < $1.name }
        return ConflictListAnswer(
            conflicts: providers.flatMap { provider in
                provider.entries(.conflict).map { entry in
                    var conflict = Conflict(
                        provider: provider.name, zone: entry.open.zone ?? "", name: entry.name,
                        type: entry.type, reason: entry.open.reason,
                        isAdoptable: entry.open.isAdoptable, standing: entry.open.current,
                        wanted: entry.open.wanted)
                    conflict.guest = entry.open.guest?.vmid.description
                    return conflict
                }
            }, addresses: addresses.map(hints.adding))
    }
}

extension ApplyRequest {
    fileprivate var concernsAll: Bool { provider == nil && zone == nil }
}
