import AgentStatus
import ClusterState
import ForeignZones
import Inventory
import Planning
import Records
import StateStorage
import Threads
import Zones

extension RecordReconciler {
    /// Compares these record sets with what the provider has in a zone, and reports the plan.
    func compare(
        _ keys: Set<RecordSetKey>, with reading: Reading<RecordSetKey, RecordSet>,
        _ request: PublishingRequest, _ work: inout Work,
        _ report: inout PublishingReport.ZoneReport
    ) async -> RecordPlan {
        let wanted = keys.filter { !request.isClean && work.wanted[$0] != nil }
        let foreign = await foreignAddresses(beside: wanted, reading)
        report.besideForeign = Set(
            foreign.keys.filter { reading.entries[$0]?.ownership == .ours(isIntact: true) })
        work.heldPointers = await heldPointers(among: wanted, reading, work)
        if request.depth == .everything, request.comparesWithState {
            report.left = await leftSets(in: reading, work)
        }
        // Whoever names the zone has been told what is left in it.
        if request.zone != nil { work.sightings.formUnion(report.left) }
        var compared = reading
        if work.hasUnlistedDomain, request.zone == nil { compared = reading.without(report.left) }
        let plan = await plan(request, updating: &work, keys, compared, foreign, report.zone)
        if request.comparesWithState { await noteAstray(among: keys, plan, reading, foreign) }
        report.plan = plan
        return plan
    }

    /// Plans one zone from the state and the provider's records. Held changes of names that lead to
    /// another guest are let through, and added to `work.sightings`.
    private func plan(
        _ request: PublishingRequest, updating work: inout Work, _ keys: Set<RecordSetKey>,
        _ reading: Reading<RecordSetKey, RecordSet>, _ foreign: [RecordSetKey: ForeignAddresses],
        _ zone: String
    ) async -> RecordPlan {
        let first = await plan(request, work, keys, reading, foreign, zone)
        let held = first.held.flatMap(\.steps)
        let misleading = await misleadingNames(among: held.compactMap(\.former))
        guard !misleading.isEmpty else { return first }
        work.sightings.formUnion(held.map(\.key).filter { misleading.contains($0.owner) })
        return await plan(request, work, keys, reading, foreign, zone)
    }

    /// The owners of those of the provider's sets that lead to another guest than their own.
    func misleadingNames(among sets: [RecordSet]) async -> Set<DomainName> {
        guard !sets.isEmpty else { return [] }
        let name = provider.name
        return await stateStore.read { state in
            MisleadingRecords(at: name, in: copy state).owners(among: sets)
        }
    }

    private func plan(
        _ request: PublishingRequest, _ work: Work, _ keys: Set<RecordSetKey>,
        _ reading: Reading<RecordSetKey, RecordSet>, _ foreign: [RecordSetKey: ForeignAddresses],
        _ zone: String
    ) async -> RecordPlan {
        var desired: [RecordSetKey: RecordSet] = [:]
        var impossible = reading.impossible(among: keys)
        for key in keys {
            guard let set = work.wanted[key] else { continue }
            if set.isPlaceholder, reading.hasOthersRecords(at: key.owner) { continue }
            if let reason = work.heldPointers[key] {
                // One of ours has the guest's earlier name, and goes.
                if reading.entries[key]?.ownership == .ours(isIntact: true) { continue }
                if reading.entries[key] == nil { impossible[key] = impossible[key] ?? reason }
            }
            desired[key] = set
            if let refusal = refusals[key], refusal.set == set { impossible[key] = refusal.reason }
            if set.isPlaceholder, let reason = impossible[key] {
                impossible[key] =
                    "\(reason); so a key's or guest's wildcard answers for it there, until you run "
                    + "pipamctl record add \(key.owner) A ADDRESS with an address of yours"
            }
        }
        if request.isClean { desired = [:] }
        let missing = desired.values.filter { reading.entries[$0.key] == nil }
        for key in await awaited(among: missing, in: zone) {
            impossible[key] = "the upgrade adds this name; pipamctl plan apply writes it"
        }
        for (key, addresses) in foreign where reading.entries[key] == nil {
            impossible[key] = addresses.objection
        }
        let planner = Planner(
            zone: zone, desired: desired, found: reading.entries, impossible: impossible)
        var context = Planner<RecordSetKey, RecordSet>.ZoneContext()
        context.isForced = request.isForced
        context.adopts = request.isAdopting
        context.sightings = work.sightings
        let name = provider.name
        (context.brake, context.recent) = await stateStore.read { state in
            let ledger = state.providers[name]?.zones[zone]
            return (
                state.settings.brake, ledger?.recentCount(atSeconds: WallClock.nowSeconds()) ?? 0
            )
        }
        let plan = planner.plan(context)
        // Guests matter only for the brake, and those of the whole zone cost another request.
        guard plan.countedSteps > 0 || !plan.held.isEmpty else { return plan.limited(to: request) }
        for step in (plan.groups + plan.held).flatMap(\.steps) {
            context.guests[step.key] = step.former.map(work.guest)
        }
        return await planBraked(planner, context, request, work, keys).limited(to: request)
    }

    /// Plans with the number of the zone's guests, which decides how many may change. More guests
    /// never make the brake stricter, so they are counted only as far as the plan needs it.
    private func planBraked(
        _ planner: Planner<RecordSetKey, RecordSet>,
        _ context: Planner<RecordSetKey, RecordSet>.ZoneContext, _ request: PublishingRequest,
        _ work: Work, _ keys: Set<RecordSetKey>
    ) async -> RecordPlan {
        // No other names of a former domain are known without comparing everything.
        let isFormer = keys.contains { work.formerDomains.redirectedName(of: $0.owner) != nil }
        let enough = (context.recent + context.guests.count) * 100 / max(1, context.brake.percent)
        // A guest has about three sets: two for its addresses, and an alias.
        var limits = request.depth == .pending && !isFormer ? [0, 3 * enough, .max] : [0]
        var context = context
        while true {
            let others = await wantedSets(in: planner.zone, upTo: limits.removeFirst())
            let sets = others + planner.desired.values
            context.wantedInZone = await stateStore.read { state in
                guard !isFormer else { return state.guests.count }
                return Set(sets.filter { !state.zones.isKeyed($0) }.map(\.hostName)).count
            }
            let plan = planner.plan(context)
            if plan.brake == nil || limits.isEmpty { return plan }
        }
    }

    /// Other people's addresses that lead elsewhere than the guest, by our set at the same name.
    private func foreignAddresses(
        beside keys: some Sequence<RecordSetKey>, _ reading: Reading<RecordSetKey, RecordSet>
    ) async -> [RecordSetKey: ForeignAddresses] {
        var found: [RecordSetKey: ForeignAddresses] = [:]
        for key in keys {
            found[key] = ForeignAddresses(beside: key, in: reading.entries)
        }
        // Disabled records lead nowhere.
        if let listing = provider as? any DisabledSetListing {
            let disabled = await listing.disabledSets
            found = found.filter { !disabled.contains($0.value.key) }
        }
        guard !found.isEmpty else { return [:] }
        let name = provider.name
        return await stateStore.read { [found] state in
            found.filter { $0.value.leadElsewhere(than: $0.key, at: name, in: state) }
        }
    }

    /// The record sets that a zone of the provider should have; no more than `limit`.
    private func wantedSets(in zone: String, upTo limit: Int) async -> [RecordSet] {
        guard limit > 0 else { return [] }
        let name = provider.name
        let sets = await stateStore.read { state in
            guard limit < .max, let apex = DomainName(zone) else {
                return state.wantedSets(for: name)
            }
            return state.wantedSets(for: name, below: apex, upTo: limit)
        }
        // The survey before this one succeeded. Without an answer now, none makes the brake strict.
        guard let survey = try? await provider.survey(sets.keys) else { return [] }
        return sets.values.filter { survey.destinations[$0.key] == zone }
    }

    /// Of new record sets, those that wait for approval because an upgrade added their names.
    private func awaited(among sets: [RecordSet], in zone: String) async -> [RecordSetKey] {
        let name = provider.name
        return await stateStore.read { state in
            guard state.providers[name]?.zones[zone]?.awaitsAddedNames ?? false else { return [] }
            return sets.filter { set in
                state.isAddedByUpgrade(set.hostName)
                    || set.key.type == .cname && state.isAddedByUpgrade(set.key.owner)
            }.map(\.key)
        }
    }
}

extension Reading<RecordSetKey, RecordSet> {
    /// Whether somebody else has records at the name, so that no wildcard answers for it.
    fileprivate func hasOthersRecords(at name: DomainName) -> Bool {
        RecordType.published.contains { type in
            guard let entry = entries[RecordSetKey(owner: name, type: type)] else { return false }
            if case .ours = entry.ownership { return false }
            return true
        }
    }
}

extension PublishingRequest {
    /// The request ignores the brake.
    var isForced: Bool {
        switch intent {
        case .approve(let isForced): isForced
        case .releaseBrake, .clean: true
        case .show, .write, .adopt: false
        }
    }

    /// The request compares every zone completely with the state.
    var comparesAll: Bool { comparesWithState && depth == .everything && zone == nil }

    /// The request adopts records that equal ours.
    var isAdopting: Bool {
        if case .adopt = intent { true } else { false }
    }

    /// The zone need not be approved: a person asked for this, and it creates no records.
    var needsNoApproval: Bool { isClean || isAdopting }

    /// The request removes our records.
    var isClean: Bool {
        if case .clean = intent { true } else { false }
    }
}

extension RecordPlan {
    /// The plan with only those steps that the request is about.
    fileprivate func limited(to request: PublishingRequest) -> RecordPlan {
        switch request.intent {
        case .show, .write, .approve, .releaseBrake, .clean(only: nil, _): self
        case .adopt: filtered { if case .adopt = $0 { true } else { false } }
        case .clean(let only?, _): filtered { only.contains($0.key) }
        }
    }
}
