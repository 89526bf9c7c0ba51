package import AgentStatus
import ClusterState
import ForeignZones
import Inventory
package import Planning
package import Records
package import StateStorage

/// Keeps one DNS provider up to date: reads its records, makes a plan, carries it out in portions,
/// and records in the state what was done. Handles one request at a time.
///
///     state ──wanted──> Planner <──found── provider
///                          │
///                        plan ──chunks──> provider ──done──> state
package actor RecordReconciler<P: Provider>: Reconciler
where P.Key == RecordSetKey, P.Content == RecordSet {
    /// How many record sets one log entry reports: names have up to 255 octets, and an entry 1 MiB.
    static var portionKeys: Int { 2_000 }

    /// The provider's name in the settings.
    package nonisolated var name: String { provider.name }

    let provider: P
    let stateStore: StateStore
    /// How long a new leader waits before it writes, so that the former leader's requests can end.
    private let settling: Duration
    private let requests: RequestQueue
    /// Record sets that the provider refused. They are not tried again until they change.
    var refusals: [RecordSetKey: (set: RecordSet, reason: String)] = [:]
    /// Which pending sets to try.
    var schedule = PendingSchedule()
    /// The parked sets that the brake holds, as the provider has them.
    private var heldSets: [RecordSetKey: RecordSet] = [:]
    /// The index of the state against which `heldSets` was last checked.
    private var heldSetsIndex: UInt64?
    /// Zones that were added, removed or restored at the provider, and whose records still have to
    /// be marked as pending.
    var changedZones: Set<DomainName> = []
    /// Our address sets whose names lead elsewhere at the provider, each with the addresses that
    /// are missing there.
    var astray: [RecordSetKey: Set<[UInt8]>] = [:]
    /// How often somebody else was seen to change a zone of ours since everything was compared.
    private var foreignChanges = 0

    /// Creates the reconciler for one provider.
    ///
    /// - Parameter onReport: called with the report of each finished request.
    /// - Parameter settling: how long a former leader's request may continue before that node
    ///   notices the new leader.
    package init(
        provider: P, stateStore: StateStore,
        onReport: @escaping @Sendable (PublishingReport, PublishingRequest) -> Void = { _, _ in },
        settling: Duration = .seconds(4)
    ) {
        self.provider = provider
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

    /// Tests the connection by asking the server.
    package func probe() async -> PublishingReport? {
        await requests.probe { () throws(ProviderError) in try await provider.probe() }
    }

    /// Whether any pending records can be written now.
    package func hasWork() async -> Bool {
        await unparkMisleadingNames()
        let name = provider.name
        return await stateStore.read { [schedule] state in
            schedule.hasDue(among: state.providers[name]?.pending ?? [:])
        }
    }

    /// Tries the pending records again with the next request; of those without a zone, a sample.
    package func retryEverything() {
        schedule.retry()
        heldSets = [:]
        refusals = [:]
    }

    /// Has held sets planned again if their names have begun to lead to another guest.
    private func unparkMisleadingNames() async {
        guard !heldSets.isEmpty else { return }
        let index = await stateStore.read { $0.index }
        guard index != heldSetsIndex else { return }
        heldSetsIndex = index
        let names = await misleadingNames(among: Array(heldSets.values))
        guard !names.isEmpty else { return }
        schedule.retry(at: names)
        heldSets = heldSets.filter { !names.contains($0.key.owner) }
    }

    /// Whether the surveys have shown that somebody else changed a zone of ours since everything
    /// was last compared.
    package func hasForeignChanges() async -> Bool {
        await checkForForeignChanges()
        return foreignChanges > 0
    }

    private func checkForForeignChanges() async {
        guard let observer = provider as? any ForeignChangeObserver else { return }
        let zones = await observer.drainForeignChanges().map(\.description)
        guard !zones.isEmpty else { return }
        let name = provider.name
        // The server may have many zones that are nothing to us.
        let isOurs = await stateStore.read { state in
            zones.contains { state.providers[name]?.zones[$0] != nil }
        }
        if isOurs { foreignChanges += 1 }
    }
}

// MARK: - One request

extension RecordReconciler {
    private func perform(
        _ request: PublishingRequest, _ report: inout PublishingReport
    ) async throws(ProviderError) {
        if request.depth == .everything {
            retryEverything()
            schedule = PendingSchedule()
        }
        // Removals may have made room for what was refused.
        defer {
            if !refusals.isEmpty, report.zones.contains(where: { $0.growth < 0 }) {
                retryEverything()
            }
        }
        let term = try await stateStore.writingTerm(settling: settling)
        await unparkMisleadingNames()
        let work = await work(for: request, under: term)
        await (provider as? any ZoneListing)?.list(added: work.addedZones)
        await (provider as? any ZoneProposing)?.propose(within: work.listBounds)
        let survey = try await provider.survey(work.keys)
        // Changes that only a later survey shows may have come after their zone was read.
        if request.comparesAll { await checkForForeignChanges() }
        let foreignChangesBefore = foreignChanges
        report.server = survey.server
        report.proposedZones = survey.proposedZones
        let hasChangedZones =
            request.comparesWithState ? try await markChangedZonesPending(work) : false
        defer { if hasChangedZones { schedule.retryAllWithoutZone() } }
        report.checked = work.keys
        report.withoutZone = survey.withoutZone.filter { key, _ in
            work.wanted[key] != nil && !work.optional.contains(key)
        }
        report.leftOut = work.optional.intersection(survey.withoutZone.keys)
        // A provider that observes its zones reports a further one that goes.
        let isKnown = schedule.knowsMissingZone && provider is any ZoneObserver
        if request.comparesWithState, !report.withoutZone.isEmpty, !isKnown {
            try await markPending(&report, work)
        }
        if request.mayWrite {
            // Unwanted records that have no zone there do not exist any more.
            let gone = Set(survey.withoutZone.keys).subtracting(report.withoutZone.keys)
            try await record(gone.intersection(work.pending.keys), counted: 0, "", work)
        }
        try await performInZones(request, work, survey, &report)
        if request.comparesAll {
            let unread = work.leftZones.subtracting(
                report.zones.filter { $0.plan != nil }.map(\.zone))
            report.leftZones = await zonesWithOurRecords(among: unread)
            foreignChanges -= foreignChangesBefore
        }
        if request.bringsIntoStep { park(work, survey, report) }
    }

    private func performInZones(
        _ request: PublishingRequest, _ work: Work, _ survey: Survey<RecordSetKey>,
        _ report: inout PublishingReport
    ) async throws(ProviderError) {
        var zones = Set(survey.zones.keys)
        // A zone for which no records are wanted may still have some of ours.
        zones.formUnion(request.isClean ? work.knownZones : work.concernedZones)
        if let zone = request.zone { zones = zones.union(work.leftZones).intersection([zone]) }
        defer { report.zones.sort { $0.zone < $1.zone } }
        // Forward zones go first: PTR records wait for names that are in conflict.
        let isReverse = { (zone: String) in DomainName(zone)?.isReverse == true }
        for zone in zones.filter({ !isReverse($0) }).sorted() + zones.filter(isReverse).sorted() {
            var zoneReport = PublishingReport.ZoneReport(zone)
            zoneReport.obstacle =
                obstacle(to: zone, request, work, survey)
                ?? work.sdnPublishing.obstacle(to: zone, at: provider.name)
            zoneReport.warnings = survey.zones[zone]?.warnings ?? []
            let failure = await perform(request, work, survey, &zoneReport)
            // A zone that no records go to may have been removed, which is no problem.
            let isThere = survey.zones[zone] != nil || zoneReport.plan != nil
            if isThere && !isNeedless(zoneReport, request, work) || failure != nil {
                report.zones.append(zoneReport)
            }
            // Removing our records continues with the other zones after a failure.
            guard let failure else { continue }
            guard request.isClean, failure.kind != .cancelled else { throw failure }
            report.failure = failure
        }
    }

    /// Whether nobody needs to mend a zone's obstacle, since there is nothing to do in the zone.
    private func isNeedless(
        _ report: PublishingReport.ZoneReport, _ request: PublishingRequest, _ work: Work
    ) -> Bool {
        guard let obstacle = report.obstacle else { return false }
        if request.isClean {
            return obstacle.isZoneMissing || !work.knownZones.contains(report.zone)
        }
        let isKept = DomainName(report.zone).map(work.formerDomains.keptZones.contains) ?? false
        return isKept && obstacle.isZoneMissing
    }

    /// Why the provider's answers forbid to compare a zone; `nil` if they do not.
    private func obstacle(
        to zone: String, _ request: PublishingRequest, _ work: Work, _ survey: Survey<RecordSetKey>
    ) -> ProviderError? {
        if let found = survey.zones[zone] {
            // A server may hide a zone that has our records. Reading it shows whether it is gone.
            let isTried = request.isClean && work.knownZones.contains(zone)
            return isTried && found.obstacle?.isZoneMissing == true ? nil : found.obstacle
        }
        // To remove all our records, nobody has to know which of them are wanted there.
        return request.isClean ? nil : survey.doubtful[zone]
    }

    /// Remembers records that cannot be written now, so that they are not tried again at once.
    private func park(
        _ work: Work, _ survey: Survey<RecordSetKey>, _ report: PublishingReport
    ) {
        let closed = Set(report.zones.filter { $0.plan == nil || !$0.isApproved }.map(\.zone))
        var stuck = Set(report.withoutZone.keys)
        heldSets = heldSets.filter { work.pending[$0.key] == nil }
        heldSetsIndex = nil
        for zone in report.zones {
            for step in zone.plan?.held.flatMap(\.steps) ?? [] where work.pending[step.key] != nil {
                heldSets[step.key] = step.former
            }
            stuck.formUnion(zone.plan?.conflicts.map(\.key) ?? [])
            stuck.formUnion(zone.plan?.held.flatMap(\.steps).map(\.key) ?? [])
            stuck.formUnion(zone.refused.keys)
        }
        let waiting = work.pending.keys.filter { key in
            // A record whose zone is not known waits, too.
            stuck.contains(key) || survey.destinations[key].map(closed.contains) ?? true
        }
        schedule.recordAttempt(
            at: work.pending.keys, index: work.index, stuck: Set(waiting),
            unplaced: Set(waiting.filter { report.withoutZone[$0] != nil }),
            isPlaced: { survey.destinations[$0] != nil })
    }

    /// Compares and writes one zone. Returns an error if no other zone should be tried.
    private func perform(
        _ request: PublishingRequest, _ work: Work, _ survey: Survey<RecordSetKey>,
        _ report: inout PublishingReport.ZoneReport
    ) async -> ProviderError? {
        do throws(ProviderError) {
            try await reconcile(request, work, survey, &report)
        } catch {
            // A zone that only a person can correct must not delay the others.
            guard error.kind == .permanent else { return error }
            report.obstacle = error
        }
        return nil
    }

    private func reconcile(
        _ request: PublishingRequest, _ work: Work, _ survey: Survey<RecordSetKey>,
        _ report: inout PublishingReport.ZoneReport
    ) async throws(ProviderError) {
        let zone = report.zone
        let keys = work.keys.filter { survey.destinations[$0] == zone }
        let name = provider.name
        let (isApproved, known) = await stateStore.read {
            ($0.isApproved(provider: name, zone: zone), $0.providers[name]?.zones[zone])
        }
        report.isApproved = isApproved
        let awaits = !isApproved || known?.awaitsAddedNames ?? false
        if case .approve = request.intent, report.obstacle == nil, awaits {
            try await propose([.approve(provider: name, zone: zone)], work)
            report.isApproved = true
        }
        guard report.obstacle == nil else { return }
        // Zones without approval are not read, unless a person wants to see the plan.
        if request.depth == .pending, keys.isEmpty || !report.isApproved {
            if !report.isApproved { report.unread = keys.filter { work.pending[$0] != nil } }
            return
        }
        var work = work
        let wanted = work.wanted.filter { !request.isClean && keys.contains($0.key) }
        work.wanted.merge(try await provider.adjusted(wanted, in: zone)) { $1 }
        let reading = try await provider.read(
            zone, places: request.depth == .pending ? Set(keys.map(\.owner)) : nil)
        if request.depth == .everything, request.comparesWithState {
            report.foreignNames = await foreignNames(in: zone, reading, survey)
        }
        let plan = await compare(keys, with: reading, request, &work, &report)
        try await explainDifferences(in: plan, request, work, &report)
        guard request.mayWrite, report.isApproved || request.needsNoApproval else { return }
        let open = plan.openKeys
        // A plan to adopt or remove records does not show which ones are correct.
        if request.bringsIntoStep {
            let settled = keys.filter { work.pending[$0] != nil && !open.contains($0) }
            // A former leader may have written the records and stopped before this.
            if !settled.isEmpty { try await finish(&report) }
            try await record(settled, counted: 0, zone, work)
        }
        try await writeInPortions(plan, request, work, &report)
        try await settleMarks(in: zone, request, work)
    }
}

extension SDNPublishing {
    /// Why pipam must not write to a zone; `nil` if it may.
    fileprivate func obstacle(to zone: String, at provider: String) -> ProviderError? {
        guard let name = DomainName(zone) else { return nil }
        guard zones.contains(name) || name.isReverse && hasReverse else { return nil }
        return ProviderError(
            "Proxmox's SDN writes to \(zone) by its own DNS plugin",
            remedy: "take \"dns\" and \"reversedns\" out of the SDN zone and apply, or list "
                + "only other zones in dns.\(provider).zones")
    }
}
