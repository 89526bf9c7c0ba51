import AgentStatus
import ClusterState
import ForeignZones
import Inventory
import Planning
import Records
import StateStorage

// What a comparison finds, and a later request has to write.

extension RecordReconciler {
    /// Sorts the differences of a plan that no change of ours explains. Records that are missing or
    /// have earlier data of ours become pending, and so does all of a former domain. So do those
    /// that somebody changed by hand, so that they are written once the change is undone. Records
    /// that would be removed are only reported.
    func explainDifferences(
        in plan: RecordPlan, _ request: PublishingRequest, _ work: Work,
        _ report: inout PublishingReport.ZoneReport
    ) async throws(ProviderError) {
        let renewed = Set(plan.groups.filter { !$0.isRemoval }.flatMap(\.steps).map(\.key))
        var due = plan.conflicts.filter { $0.reason == .edited(isWanted: true) }.map(\.key)
        for step in plan.groups.flatMap(\.steps) where work.pending[step.key] == nil {
            // A mark that has lost its set goes with that set.
            let key = step.key.markedKey ?? step.key
            if renewed.contains(key) || work.formerDomains.redirectedName(of: key.owner) != nil {
                if !request.mayWrite, report.isApproved { due.append(key) }
            } else if !report.left.contains(step.key) {
                report.drifted.insert(step.key)
            }
        }
        let lost = Set(due).filter { work.pending[$0] == nil }
        if request.comparesWithState, !lost.isEmpty { try await markPending(lost.sorted(), work) }
    }

    /// Marks records without a zone as pending, so that they are written when the zone exists
    /// again.
    func markPending(
        _ report: inout PublishingReport, _ work: Work
    ) async throws(ProviderError) {
        let name = provider.name
        let wanted = await stateStore.read { state in
            let keys = state.wantedSets(for: name).keys
            return Set(keys).subtracting(Self.optional(keys, at: name, in: state))
        }
        let survey = try await provider.survey(wanted)
        report.withoutZone.merge(survey.withoutZone) { $1 }
        report.checked.formUnion(survey.withoutZone.keys)
        let withoutZone = survey.withoutZone.keys
        let lost = await stateStore.read { state in
            withoutZone.filter { state.providers[name]?.pending[$0] == nil }
        }
        guard !lost.isEmpty else { return }
        try await markPending(lost.sorted(), work)
    }

    /// Marks the records of zones that were added, removed or restored at the provider as pending,
    /// since they may now be in another zone or nowhere. Returns whether there are such zones.
    func markChangedZonesPending(_ work: Work) async throws(ProviderError) -> Bool {
        guard let observer = provider as? any ZoneObserver else { return false }
        changedZones.formUnion(await observer.drainChangedZones())
        let zones = changedZones
        guard !zones.isEmpty else { return false }
        let name = provider.name
        let keys = await stateStore.read { state in
            let pending = state.providers[name]?.pending ?? [:]
            return state.wantedSets(for: name).keys.filter { key in
                pending[key] == nil && zones.contains(where: key.owner.isAtOrBelow)
            }
        }
        if !keys.isEmpty { try await markPending(keys.sorted(), work) }
        changedZones = []
        return true
    }

    /// Marks records as pending, in portions that fit in a log entry.
    private func markPending(_ keys: [RecordSetKey], _ work: Work) async throws(ProviderError) {
        for portion in EntryPacking.portions(
            of: keys, upTo: Self.portionKeys, size: \.commandOctets)
        {
            try await propose([.markPending(provider: provider.name, keys: portion)], work)
        }
    }
}
