import ClusterState
import HostNetwork
import Inventory
import Logging
import StateStorage
import Threads

/// Verifies suspected duplicate IP addresses by sending ARP requests to each MAC address involved,
/// and reports which conflicts are confirmed and which are over.
///
///     StateStore ──> DuplicateSchedule ──> UnicastARPRound ──> who answered ──> StateStore
actor DuplicateWatch {
    /// The least time between two rounds, which limits the traffic and log entries that spoofed
    /// devices can cause.
    private static let minimumRoundInterval = Duration.seconds(2)
    /// How long checks wait for a scan's next batch, which may show a device's other address.
    private static let scanBatchTimeout = Duration.seconds(6)

    private let view: HostView
    private let stateStore: StateStore
    private let logger: Logger
    private let signal = Signal()
    private var schedule = DuplicateSchedule()
    private var duplicatesLogIndex: UInt64?
    private var isChecking = false
    /// The running scan's addresses that got several replies, and until when checks are held back.
    private var scan = (shared: Set<IPAddress>(), end: ContinuousClock.now)

    init(view: HostView, stateStore: StateStore, logger: Logger) {
        self.view = view
        self.stateStore = stateStore
        self.logger = logger
    }

    private var host: HostID { HostID(view.withValues { $0.observed.node }, at: stateStore.site) }

    /// Runs the ARP checks as they become due, until the task is cancelled.
    func run() async {
        while !Task.isCancelled {
            let due = schedule.due(atSeconds: WallClock.nowSeconds())
            if due.isEmpty || ContinuousClock.now < scan.end {
                await signal.wait(until: .now + .seconds(3_600))
            } else {
                await check(due.map(\.address))
                await Task.pause(for: Self.minimumRoundInterval)
            }
        }
    }

    /// Updates the schedule from the cluster state and new sightings; wakes `run` if a check is
    /// due.
    func updateSchedule(heard: [ScopedAddress: Set<MACAddress>]) async {
        let changed = await stateStore.read { [duplicatesLogIndex, host] state in
            state.index == duplicatesLogIndex
                ? nil : (state.index, state.possibleDuplicateIPs(for: host))
        }
        if let changed {
            duplicatesLogIndex = changed.0
            schedule.update(changed.1)
        }
        for (address, macs) in heard {
            for mac in macs { schedule.resetBackoff(mac, lastMessageAt: address) }
        }
        if !schedule.due(atSeconds: WallClock.nowSeconds()).isEmpty { signal.send() }
    }

    /// Notes the answers to a step of a scan, before they are reported.
    func recordAnswers(scanned answers: [BridgeSighting], in pool: ClaimPool) {
        let shared = Dictionary(grouping: answers, by: \.address).filter { $0.value.count > 1 }
        let earlier = scan.shared.filter { pool.subnet.contains($0) }
        scan = (earlier.union(shared.keys), .now + Self.scanBatchTimeout)
    }

    /// Ends a scan by checking the addresses that got several replies or have a recorded conflict.
    func finishScan(of pool: ClaimPool) async {
        let duplicates = await stateStore.read { [host] in $0.possibleDuplicateIPs(for: host) }
        let wanted = duplicates.filter {
            pool.subnet.contains($0.address.address)
                && (scan.shared.contains($0.address.address) || !$0.conflicts.isEmpty)
        }
        await check(Array(wanted.map(\.address).sorted().prefix(DuplicateSchedule.roundLimit)))
        scan = ([], .now)
    }

    private func check(_ addresses: [ScopedAddress]) async {
        guard !addresses.isEmpty else { return }
        while isChecking, !Task.isCancelled { await Task.pause(for: .milliseconds(100)) }
        isChecking = true
        defer { isChecking = false }
        let duplicates = await stateStore.read { state in
            addresses.compactMap { PossibleDuplicateIP(at: $0, in: state) }
        }
        for case (let asker?, let group) in Dictionary(
            grouping: duplicates, by: { $0.askers[host] })
        {
            let answers = await UnicastARPRound(channel: view.bridges, asker: asker).run {
                answers in
                group.flatMap { $0.requests(after: answers) }
            }
            if let answers { await report(answers, about: group) }
            let now = WallClock.nowSeconds()
            for duplicate in group {
                schedule.recordOutcome(answers ?? [], about: duplicate, atSeconds: now)
            }
        }
        await updateSchedule(heard: [:])
    }

    private func report(_ answers: Set<Device.Key>, about duplicates: [PossibleDuplicateIP]) async {
        let now = WallClock.nowSeconds()
        let foreign = answers.subtracting(
            duplicates.flatMap { repliesFromInsideGuest(of: $0, answers) })
        let listings = duplicates.flatMap { $0.outcome(of: foreign, atSeconds: now) }
        do throws(StateStoreError) {
            for (pool, listed) in Dictionary(grouping: listings, by: \.pool) {
                let report = DeviceReport(listed.map(\.device), in: pool, wasAsked: true)
                _ = try await stateStore.propose(ifNews: report)
            }
        } catch {
            logger.debug("cannot report duplicates to the cluster: \(error), trying again")
        }
    }

    /// The replies from MAC addresses inside the guest that holds the address, which are no
    /// conflict.
    private func repliesFromInsideGuest(
        of duplicate: PossibleDuplicateIP, _ answers: Set<Device.Key>
    ) -> [Device
        .Key]
    {
        guard case .guest(let id, host, _, _)? = duplicate.claimants.first?.user else { return [] }
        return duplicate.activeClaimants(answers)
            .filter {
                $0.user == nil && HostKernel.isBehindPort(ofGuest: id.vmid.number, $0.mac) == true
            }
            .map { Device.Key(address: duplicate.address.address, mac: $0.mac) }
    }
}
