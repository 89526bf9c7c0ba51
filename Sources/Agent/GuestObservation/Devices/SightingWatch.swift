import ClusterState
import HostNetwork
import Inventory
import Logging
import StateStorage
import Threads

/// Asks running guests whether the sightings behind them still hold, and reports those that do not.
///
///     StateStore ──> SightingSchedule ──> SightingInquiry on a port ──> StateStore
///     a scan's silent addresses ──> SightingInquiry on the scanned link ──^
actor SightingWatch {
    private let view: HostView
    private let stateStore: StateStore
    private let logger: Logger
    private let signal = Signal()
    private var schedule = SightingSchedule(asks: false)
    /// The log index at which the sightings were last read.
    private var index: UInt64?

    init(view: HostView, stateStore: StateStore, logger: Logger) {
        self.view = view
        self.stateStore = stateStore
        self.logger = logger
    }

    /// Makes the inquiries as they become due, until the task is cancelled.
    ///
    /// - Parameter asks: Starts and rivals are causes to ask, and not only scans.
    func run(asks: Bool) async {
        schedule = SightingSchedule(asks: asks)
        index = nil
        while !Task.isCancelled {
            await turn()
            guard var inquiry = schedule.due(atSeconds: WallClock.nowSeconds()).first else {
                await signal.wait(until: .now + .seconds(3_600))
                continue
            }
            await askOnPort(&inquiry)
            let isReported = await report(inquiry)
            schedule.recordOutcome(
                inquiry, isReported: isReported, atSeconds: WallClock.nowSeconds())
        }
    }

    /// Updates the schedule from the cluster state; wakes `run` if an inquiry is due.
    func turn() async {
        let node = view.withValues { $0.picture.node }
        let now = WallClock.nowSeconds()
        let changed = await stateStore.read { [index] state -> (UInt64, [SightingBehindGuest])? in
            guard state.index != index, !node.isEmpty else { return nil }
            let state = copy state
            let sightings = SightingBehindGuest.all(in: state, atSeconds: now) {
                $0.node == node && state.mayCaptureTraffic(of: $0.id.vmid)
            }
            return (state.index, sightings)
        }
        if let changed {
            index = changed.0
            schedule.update(changed.1)
        }
        if (schedule.nextSeconds ?? .max) <= now { signal.send() }
    }

    /// Asks again for the sightings that missed a step of a scan, behind the guests of all hosts.
    /// Where the link gives no answer, those of this host are then asked on their ports.
    func finishStep(
        of range: AddressRange, in pool: ClaimPool, answers: [BridgeSighting],
        by asker: ProbeInterface
    ) async {
        let now = WallClock.nowSeconds()
        let all = await stateStore.read {
            SightingBehindGuest.all(in: $0, atSeconds: now) { _ in true }
        }
        let answered = Set(answers.map { Device.Key(address: $0.address, mac: $0.mac) })
        var inquiries = SightingInquiry.all(
            among: all.filter { $0.pool.routingDomain == pool.routingDomain },
            isDue: { range.contains($0.device.address) && !answered.contains($0.device.key) },
            reaches: { asker.reaches(ScopedAddress($0)) })
        while !inquiries.allSatisfy(\.isOver) {
            let targets = inquiries.flatMap(\.questions).map {
                BridgeOrders.Scan.Target($0.address, mac: $0.mac)
            }
            let found = await view.bridges.ask(targets, from: asker.own.address, on: asker.link)
            for index in inquiries.indices { inquiries[index].record(found ?? []) }
        }
        for inquiry in inquiries { _ = await report(inquiry) }
        schedule.hurry(inquiries.filter(\.isUndecided).flatMap(\.open))
        await turn()
    }

    private func askOnPort(_ inquiry: inout SightingInquiry) async {
        let route = await stateStore.read { [inquiry] in
            PortRoute(for: inquiry, among: $0.networks.all())
        }
        while !inquiry.isOver {
            var answers: Set<Device.Key> = []
            for sender in route.senders {
                let rest = inquiry.questions.filter { !answers.contains($0) }
                guard
                    let found = await view.bridges.ask(
                        route.targets(for: rest), from: sender, on: route.link)
                else { return inquiry.record([]) }
                answers.formUnion(found)
            }
            inquiry.record(answers)
        }
    }

    /// Reports the silent sightings. Returns `false` if the cluster did not accept that.
    private func report(_ inquiry: SightingInquiry) async -> Bool {
        guard let outcome = inquiry.outcome else { return true }
        do throws(StateStoreError) {
            _ = try await stateStore.propose(ifNews: outcome)
            return true
        } catch {
            logger.debug("cannot report silent addresses to the cluster: \(error)")
            return false
        }
    }
}
