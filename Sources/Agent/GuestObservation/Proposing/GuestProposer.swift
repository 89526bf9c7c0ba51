package import ClusterMembership
import ClusterState
import HostNetwork
package import Inventory
package import Problems
package import StateStorage
import Synchronization
import Threads

/// The one place where reports about guests are proposed. Sources hand over their findings;
/// `GuestMerge` decides what they mean.
package final class GuestProposer: Sendable {
    /// The changes of guests that the cluster has committed.
    package struct Outcome: Sendable {
        /// Guests that are new or have changed.
        fileprivate(set) var changed: [GuestID] = []
        /// Guests that were destroyed, with their names.
        fileprivate(set) var gone: [(id: GuestID, name: String?)] = []
        /// Reports that are too large and were left out.
        package fileprivate(set) var problems: [Problem] = []
    }

    private struct Values {
        var merge: GuestMerge
        /// Guests whose reports the cluster has not committed yet.
        var pending: Set<UInt32> = []
        /// The state has caught up with the cluster since the start, and since the last failure.
        var isCaughtUp = false
    }

    /// How many guests are merged and proposed before another source has its turn.
    private static let guestsPerBatch = 1_024
    /// The shortest pause between two rounds of retries and expired grace periods.
    private static let retryInterval = Duration.seconds(1)
    private static let idleInterval = Duration.seconds(600)

    /// The site whose guests are reported. All numbers here are VMIDs at that site.
    package let site: SiteID
    private let values: Mutex<Values>
    private let stateStore: StateStore
    private let split: SplitWatch?
    /// Serialises proposals: a report is built from the state, so the previous one must be applied.
    private let turnstile = Turnstile()
    private let signal = Signal()

    /// - Parameter split: `nil` where there are no other members.
    package init(_ merge: GuestMerge, stateStore: StateStore, split: SplitWatch? = nil) {
        self.split = split
        site = merge.site
        values = Mutex(Values(merge: merge))
        self.stateStore = stateStore
    }

    /// Goes on from the proposer of an earlier configuration. Call it before any source runs.
    package func resume(from former: GuestProposer) {
        guard former.site == site else { return }
        let merge = former.values.withLock { $0.merge }
        values.withLock { $0.merge.resume(from: merge, at: .now) }
    }

    /// The address checks that the observer should run on guests' ports, keyed by VMID.
    var portChecks: [UInt32: PortChecks] { values.withLock { $0.merge.portChecks } }

    /// The guests with competing addresses on a NIC, where the choice depends on other guests.
    var guestsWithChangeChecks: Set<UInt32> { values.withLock { $0.merge.guestsWithChangeChecks } }

    /// Whether the state has caught up with the cluster.
    var isCaughtUp: Bool { values.withLock { $0.isCaughtUp } }

    /// Merges findings, and returns when the cluster has what changed.
    ///
    /// - Parameter assignment: which guests this node reports.
    ///
    /// After an error `run` proposes this host's guests again. The rest has to be found again.
    @discardableResult
    package func propose(
        _ findings: Observations, assignment: WatchAssignment
    ) async throws(StateStoreError) -> Outcome {
        if let list = findings.hostList { split?.record(list) }
        let (vmids, gone) = values.withLock { $0.merge.add(findings) }
        var rest = findings
        rest.facts = []
        rest.gone = gone
        defer { signal.send() }
        return try await propose(vmids, beside: rest, assignment: assignment)
    }

    /// Proposes pending reports and changes caused by time alone, until the task is cancelled.
    package func run(assignment: @Sendable () async -> WatchAssignment) async {
        while !Task.isCancelled {
            let now = ContinuousClock.now
            let (vmids, next) = values.withLock { values in
                defer { values.pending = [] }
                return (values.pending.union(values.merge.due(at: now)), values.merge.nextExpiry)
            }
            guard !vmids.isEmpty else {
                stateStore.failures.clear(.reviewingGuests)
                await signal.wait(until: next ?? now + Self.idleInterval)
                continue
            }
            do {
                _ = try await propose(
                    vmids.sorted(), beside: Observations(time: now), assignment: await assignment())
                stateStore.failures.clear(.reviewingGuests)
            } catch {
                // What has failed is pending again.
                stateStore.failures.setGuestsNotRecorded(error, by: .reviewingGuests)
            }
            await Task.pause(for: Self.retryInterval)
        }
    }

    /// Merges and proposes guests in batches. Host data goes with the first batch, and deleted
    /// guests with the last.
    private func propose(
        _ vmids: [UInt32], beside findings: Observations, assignment: WatchAssignment
    ) async throws(StateStoreError) -> Outcome {
        var outcome = Outcome()
        for start in stride(from: 0, to: max(1, vmids.count), by: Self.guestsPerBatch) {
            let batch = Array(vmids.dropFirst(start).prefix(Self.guestsPerBatch))
            var part = start == 0 ? findings : Observations(time: findings.time)
            part.gone = start + batch.count == vmids.count ? findings.gone : []
            do throws(StateStoreError) {
                await turnstile.begin()
                defer { turnstile.end() }
                let changes = try await mergeAndPropose(batch, beside: part, assignment: assignment)
                outcome.changed += changes.changed
                outcome.gone += changes.gone
                outcome.problems += changes.problems
            } catch {
                values.withLock { values in
                    values.isCaughtUp = false
                    values.pending.formUnion(
                        values.merge.recordFailedProposal(vmids.dropFirst(start)))
                }
                throw error
            }
        }
        return outcome
    }

    /// Waits until the local state has caught up with the cluster, since reports reuse data that
    /// only the state has, such as addresses seen in traffic. Without a leader this takes seconds,
    /// so cancellation ends the wait at once.
    func catchUp() async throws(StateStoreError) {
        guard !isCaughtUp else { return }
        let (failures, feed) = AsyncStream.makeStream(of: StateStoreError?.self)
        let reader = Task { [stateStore] in
            do throws(StateStoreError) {
                try await stateStore.catchUp()
                feed.yield(nil)
            } catch {
                feed.yield(error)
            }
        }
        defer { reader.cancel() }
        guard let outcome = await failures.first(where: { _ in true }) else { throw .stopped }
        if let outcome { throw outcome }
        values.withLock { $0.isCaughtUp = true }
    }

    private func mergeAndPropose(
        _ vmids: [UInt32], beside findings: Observations, assignment: WatchAssignment
    ) async throws(StateStoreError) -> ProposedChanges {
        try await catchUp()
        // Keep no copy of the state: the next command would have to duplicate it.
        let known = await stateStore.read { state in
            vmids.map { number in
                state.guest(numbered: VMID(number, at: site)).map {
                    ($0.reported, $0.goneAtSeconds != nil)
                }
            }
        }
        let now = Moment(.now, seconds: WallClock.nowSeconds())
        let drafts = values.withLock { values in
            zip(vmids, known).compactMap { vmid, known in
                values.merge.draft(of: vmid, known: known?.0, isGone: known?.1 ?? false, at: now)
            }
        }
        let otherSide = await otherSide(before: drafts.map(\.report.guest), beside: findings)
        let changes = await stateStore.read { state in
            let state = copy state
            var (reports, exportsNotes) = values.withLock { values in
                (
                    values.merge.reports(of: drafts, in: state, at: now.instant),
                    values.merge.exportsNotes
                )
            }
            if let otherSide { withhold(&reports, touching: otherSide, in: state) }
            let needsNotes =
                exportsNotes
                ?? (!state.rules.withholdsNotes && state.settings.ipamServers["netbox"] != nil)
            for index in reports.indices where !needsNotes {
                reports[index].guest.withholdComment(by: state.rules)
            }
            return ProposedChanges(
                reports,
                beside: otherSide?.excludingThisSide(in: findings, state) ?? findings,
                assignment: assignment, at: site,
                routingDomains: values.withLock { $0.merge.routingDomains }, state: state)
        }
        // A site that has just got its name gets a new proposer too, which reports everything.
        for portion in changes.batches where stateStore.site == site {
            try await stateStore.propose(
                portion, atSeconds: WallClock.nowSeconds(), covering: assignment.covered,
                isOrdered: true)
        }
        return changes
    }

    /// The hosts beyond a split. Those that would lose a guest or their place among the hosts are
    /// asked first, since the split may be new.
    private func otherSide(before guests: [Guest], beside findings: Observations) async
        -> OtherSide?
    {
        guard let split else { return nil }
        let known = split.otherSide
        let losses = await stateStore.read {
            HostLosses(guests, findings, at: site, in: $0, besides: known)
        }
        if losses.replacesGuest { await split.awaitPresentHosts() }
        if !losses.hosts.isEmpty { await split.check(including: losses.hosts) }
        return split.otherSide
    }

    /// Takes out the reports that touch the other side. They are made again until it has left.
    private func withhold(
        _ reports: inout [GuestReport], touching side: OtherSide, in state: ReplicatedState
    ) {
        let held = Set(
            reports.filter { side.isAffected(by: $0, in: state) }.map(\.guest.id.vmid.number))
        reports.removeAll { held.contains($0.guest.id.vmid.number) }
        values.withLock { values in
            let own = values.merge.recordFailedProposal(held)
            values.pending.formUnion(own)
        }
    }
}
