import AgentStatus
import ClusterState
import ForeignZones
import Planning
import Records
import StateStorage

extension RecordReconciler {
    /// Carries out a plan in portions.
    func writeInPortions(
        _ plan: RecordPlan, _ request: PublishingRequest, _ work: Work,
        _ report: inout PublishingReport.ZoneReport
    ) async throws(ProviderError) {
        let zone = report.zone
        let chunks = plan.chunks(provider.chunkLimit) { provider.octets(of: $0) }
        // A host whose zone is full fails at every creation, and still accepts the rest.
        var creationFailure: ProviderError?
        for chunk in chunks {
            let isCreation = chunk.allSatisfy(\.isCreation)
            if isCreation, creationFailure != nil { continue }
            do throws(ProviderError) {
                try await write(chunk, request, work, &report)
            } catch {
                guard isCreation, error.kind != .cancelled else { throw error }
                creationFailure = error
            }
        }
        if let creationFailure { throw creationFailure }
        if request.isForced, !request.isClean {
            try await propose([.releaseBrake(.provider(provider.name, zone: zone))], work)
        }
    }

    private func write(
        _ chunk: [RecordPlan.Group], _ request: PublishingRequest, _ work: Work,
        _ report: inout PublishingReport.ZoneReport
    ) async throws(ProviderError) {
        try await stateStore.checkMayWrite(for: request, under: work.term)
        let outcome = try await provider.apply(
            chunk, to: report.zone, stamp: FencingStamp(term: work.term, index: work.index))
        report.written += outcome.done.count
        report.done.formUnion(outcome.done)
        report.refused.merge(outcome.refused) { $1 }
        for (key, reason) in outcome.refused {
            refusals[key] = work.wanted[key].map { ($0, reason) }
        }
        let done = Set(outcome.done)
        // If the agent stops before this, the records are still pending.
        if !done.isEmpty { try await finish(&report) }
        let steps = chunk.flatMap(\.steps).filter { done.contains($0.key) }
        report.growth += steps.reduce(0) { $0 + $1.growth }
        let counted = steps.filter { !work.sightings.contains($0.key) }
        let guests = Set(counted.compactMap { $0.former.map(work.guest) })
        try await record(
            done.subtracting(work.heldPointers.keys), counted: request.isForced ? 0 : guests.count,
            report.zone, work)
    }

    /// Completes the marks of changes that are done, if the provider writes them separately.
    func settleMarks(
        in zone: String, _ request: PublishingRequest, _ work: Work
    ) async throws(ProviderError) {
        guard let provider = provider as? any MarkSettling else { return }
        try await stateStore.checkMayWrite(for: request, under: work.term)
        try await provider.settleMarks(
            in: zone, stamp: FencingStamp(term: work.term, index: work.index))
    }

    /// Tells the provider that a change is complete. If that fails and only a person can correct
    /// it, there is a warning but no error, since the records are written.
    func finish(_ report: inout PublishingReport.ZoneReport) async throws(ProviderError) {
        do {
            try await provider.finish(report.zone)
        } catch {
            guard error.kind == .permanent else { throw error }
            report.warnings.append(ProviderWarning(key: "unfinished", error))
        }
    }

    /// Records in the state which record sets are correct at the provider.
    func record(
        _ done: Set<RecordSetKey>, counted: Int, _ zone: String, _ work: Work
    ) async throws(ProviderError) {
        let portions = EntryPacking.portions(
            of: done.sorted(), upTo: Self.portionKeys, size: \.commandOctets)
        for (place, portion) in portions.enumerated() {
            let report = WriteReport(
                provider: provider.name, zone: zone, plannedAtIndex: work.index,
                done: portion, counted: place == 0 ? counted : 0)
            try await propose([.recordWrites(report)], work)
        }
    }

    /// Proposes commands about this provider.
    func propose(_ bodies: [Command.Body], _ work: Work) async throws(ProviderError) {
        try await stateStore.keep(bodies, doneAt: provider.name, under: work.term)
    }
}

extension RecordPlan.Step {
    /// By how many of our entries the step makes the zone larger.
    fileprivate var growth: Int {
        switch self {
        case .create, .adopt: 1
        case .change: 0
        case .remove: -1
        }
    }
}
