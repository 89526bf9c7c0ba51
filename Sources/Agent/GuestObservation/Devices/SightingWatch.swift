import ClusterState
import HostNetwork
import Inventory
import Logging
import StateStorage
import Threads

/// Asks running guests whether the sightings behind them still hold, and reports those that do not.
///
///     StateStore ──> SightingSchedule ──> SightingCheck on a port ──> StateStore
///     a scan's silent addresses ──> SightingCheck on the scanned link ──^
actor SightingWatch {
    private let view: HostView
    private let stateStore: StateStore
    private let logger: Logger
    private let signal = Signal()
    private var schedule = SightingSchedule(asks: false)
    private var sightingsLogIndex: UInt64?

    init(view: HostView, stateStore: StateStore, logger: Logger) {
        self.view = view
        self.stateStore = stateStore
        self.logger = logger
    }

    /// Makes the checks as they become due, until the task is cancelled.
    ///
    /// - Parameter asks: Starts and new users are causes to ask, and not only scans.
    func run(asks: Bool) async {
        schedule = SightingSchedule(asks: asks)
        sightingsLogIndex = nil
        while !Task.isCancelled {
            await updateSchedule()
            guard var check = schedule.due(atSeconds: WallClock.nowSeconds()).first else {
                await signal.wait(until: .now + .seconds(3_600))
                continue
            }
            await checkOnGuestPort(&check)
            let isReported = await report(check)
            schedule.recordOutcome(
                check, isReported: isReported, atSeconds: WallClock.nowSeconds())
        }
    }

    /// Updates the schedule from the cluster state; wakes `run` if a check is due.
    func updateSchedule() async {
        let node = view.withValues { $0.observed.node }
        let host = HostID(node, at: stateStore.site)
        let now = WallClock.nowSeconds()
        let changed = await stateStore.read {
            [sightingsLogIndex] state -> (UInt64, [SightingBehindGuest])? in
            guard state.index != sightingsLogIndex, !node.isEmpty else { return nil }
            let state = copy state
            let sightings = SightingBehindGuest.all(in: state, atSeconds: now) {
                $0.host == host && state.mayCaptureTraffic(of: $0.id.vmid)
            }
            return (state.index, sightings)
        }
        if let changed {
            sightingsLogIndex = changed.0
            schedule.update(changed.1)
        }
        if (schedule.nextDueSeconds ?? .max) <= now { signal.send() }
    }

    /// Asks again for the sightings that missed a step of a scan, behind the guests of all hosts.
    /// Where the link gives no answer, those of this host are then asked on their ports.
    func recheckAfterScanBatch(
        of range: AddressRange, in pool: ClaimPool, answers: [BridgeSighting],
        by asker: ProbeInterface
    ) async {
        let now = WallClock.nowSeconds()
        let all = await stateStore.read {
            SightingBehindGuest.all(in: $0, atSeconds: now) { _ in true }
        }
        let answered = Set(answers.map { Device.Key(address: $0.address, mac: $0.mac) })
        var checks = SightingCheck.all(
            among: all.filter { $0.pool.routingDomain == pool.routingDomain },
            isDue: { range.contains($0.device.address) && !answered.contains($0.device.key) },
            reaches: { asker.reaches(ScopedAddress($0)) })
        while !checks.allSatisfy(\.isFinished) {
            let targets = checks.flatMap(\.nextTargets).map {
                BridgeRequest.Scan.Target($0.address, mac: $0.mac)
            }
            let found = await view.bridges.sendARPRequests(
                targets, from: asker.own.address, on: asker.link)
            for index in checks.indices { checks[index].record(found ?? []) }
        }
        for check in checks { _ = await report(check) }
        schedule.makeDueNow(checks.filter(\.isInconclusive).flatMap(\.unanswered))
        await updateSchedule()
    }

    private func checkOnGuestPort(_ check: inout SightingCheck) async {
        let route = await stateStore.read { [check] in
            GuestPortProbeSettings(for: check, among: $0.networks.all())
        }
        while !check.isFinished {
            var answers: Set<Device.Key> = []
            for sender in route.senders {
                let rest = check.nextTargets.filter { !answers.contains($0) }
                guard
                    let found = await view.bridges.sendARPRequests(
                        route.targets(for: rest), from: sender, on: route.link)
                else { return check.record([]) }
                answers.formUnion(found)
            }
            check.record(answers)
        }
    }

    /// Reports the silent sightings. Returns `false` if the cluster did not accept that.
    private func report(_ check: SightingCheck) async -> Bool {
        guard let outcome = check.outcome else { return true }
        do throws(StateStoreError) {
            _ = try await stateStore.propose(ifNews: outcome)
            return true
        } catch {
            logger.debug("cannot report silent addresses to the cluster: \(error)")
            return false
        }
    }
}
