package import ClusterState
import HostNetwork
package import Inventory
package import Logging
package import StateStorage
import Threads

/// Reports to the cluster the devices that this host sees in ARP traffic or finds by a scan, and
/// the addresses used from behind guests' NICs.
///
///     pipam-observer ──> BridgeNetworks ──> AddressUses ──> what is news ──> StateStore
package actor DeviceWatch {
    /// The most reports proposed in a burst before rate limiting begins.
    private static let reportBurstLimit = 30
    /// The most kernel queries per loop iteration that check if a sighting is a foreign device.
    private static let kernelChecksPerPass = 16
    /// How often old sightings and cached kernel answers are dropped.
    private static let expiryInterval = Duration.seconds(60)
    /// How often the cluster state is checked for changes while there is no ARP traffic.
    private static let idleInterval = Duration.seconds(5)

    private let view: HostView
    private let stateStore: StateStore
    private let logger: Logger
    private let duplicates: DuplicateWatch
    private let sightings: SightingWatch
    private var networks = BridgeNetworks()
    private var addressUses = AddressUses()
    /// Findings that wait to be proposed.
    private var pending: [ClaimPool: [Device.Key: Device]] = [:]
    /// The cached results of `runKernelCheck(on:of:)`, keyed by IP and MAC address.
    private var kernelCheckCache: [Device.Key: MACAddress?] = [:]
    private var networksLogIndex: UInt64?
    private var budget = ReportBudget(burst: reportBurstLimit, at: .now)
    private var nextExpiry = ContinuousClock.now
    private var isScanning = false

    /// Creates the watch, which is idle until `run` or `scan`.
    package init(view: HostView, stateStore: StateStore, logger: Logger) {
        self.view = view
        self.stateStore = stateStore
        self.logger = logger
        duplicates = DuplicateWatch(view: view, stateStore: stateStore, logger: logger)
        sightings = SightingWatch(view: view, stateStore: stateStore, logger: logger)
    }

    /// Reports what is heard until the task is cancelled.
    ///
    /// - Parameter onBridges: listen for devices, and ask about duplicates.
    /// - Parameter onPorts: the host listens to its VMs, which alone shows the addresses behind
    ///   them.
    /// - Parameter asks: the host may ask its guests for those addresses without a scan.
    package func run(onBridges: Bool, onPorts: Bool, asks: Bool) async {
        if !onBridges { view.bridges.listen(on: []) }
        guard onBridges || onPorts else { return }
        networksLogIndex = nil
        async let checkingDuplicates: Void = onBridges ? duplicates.run() : ()
        async let checkingSightings: Void = sightings.run(asks: asks)
        while !Task.isCancelled {
            await collectSightings(onBridges: onBridges)
            await propose()
            if onBridges { await duplicates.updateSchedule(heard: addressUses.newlySeen) }
            await sightings.updateSchedule()
            addressUses.finishBatch()
            await view.bridges.signal.wait(untilBeat: Self.idleInterval)
        }
        _ = await (checkingDuplicates, checkingSightings)
    }

    /// Refreshes the known networks, records new ARP sightings, and queues the devices to report.
    private func collectSightings(onBridges: Bool) async {
        let changed = await stateStore.read {
            [networksLogIndex] state -> (UInt64, BridgeNetworks)? in
            guard state.index != networksLogIndex else { return nil }
            return (state.index, BridgeNetworks(state.networks.all()))
        }
        if let changed {
            networksLogIndex = changed.0
            networks = changed.1
            if onBridges { view.bridges.listen(on: networks.bridges) }
        }
        let now = WallClock.nowSeconds()
        if ContinuousClock.now >= nextExpiry {
            nextExpiry = .now + Self.expiryInterval
            kernelCheckCache = [:]
            addressUses.expire(atSeconds: now)
        }
        let heard = view.bridges.drain()
        guard changed != nil || !heard.isEmpty else { return }
        for (bridge, sightings) in heard {
            for sighting in sightings {
                guard let pool = networks.pool(of: sighting, on: bridge) else { continue }
                addressUses.record(sighting, in: pool, at: stateStore.site, atSeconds: now)
            }
        }
        let host = HostID(view.withValues { $0.observed.node }, at: stateStore.site)
        let everywhere = onBridges && changed != nil
        let findings = await stateStore.read { [addressUses] state in
            let devices = addressUses.findings(
                on: host, everywhere: everywhere, in: state, atSeconds: now)
            return devices.filter { onBridges || $0.device.port != nil }
                + addressUses.guestMACFindings(in: state, atSeconds: now)
        }
        for var found in confirmedByKernel(findings)
        where (pending[found.pool]?.count ?? 0) < DeviceReport.deviceLimit {
            // A host that hears only its VMs' ports looks for no duplicates.
            if !onBridges { found.device.conflict = nil }
            pending[found.pool, default: [:]][found.device.key] = found.device
        }
    }

    /// The findings without those that belong to this host or to one of its guests. A finding
    /// loses its port if the bridge has seen its MAC address elsewhere since.
    private func confirmedByKernel(
        _ findings: [AddressUses.Finding], limit: Int = kernelChecksPerPass
    )
        -> [AddressUses.Finding]
    {
        var kept: [AddressUses.Finding] = []
        var room = limit
        var roomForPorts = limit
        for var found in findings {
            let device = found.device
            if let kernelCheck = found.kernelCheck {
                if kernelCheckCache[device.key] == nil, room > 0 {
                    room -= 1
                    kernelCheckCache.updateValue(
                        Self.runKernelCheck(on: kernelCheck, of: device), forKey: device.key)
                }
                guard let holder = kernelCheckCache[device.key] ?? nil else { continue }
                if kernelCheck == .ownAddress, let conflict = device.conflict {
                    found.device.conflict = .init(holderMAC: holder, seconds: conflict.seconds)
                }
            }
            if let port = device.port, port.vmid.site == stateStore.site, found.isNonGuestMAC,
                roomForPorts > 0
            {
                roomForPorts -= 1
                if HostKernel.isBehindPort(ofGuest: port.vmid.number, device.mac) == false {
                    found.device.port = nil
                }
            }
            kept.append(found)
        }
        return kept
    }

    /// Asks the kernel whether a sighting is a foreign device. Returns `nil` if not; otherwise the
    /// MAC address of the address's holder, which is this host or the device itself.
    private static func runKernelCheck(
        on kernelCheck: AddressUses.Finding.KernelCheck, of device: Device
    )
        -> MACAddress?
    {
        switch kernelCheck {
        case .ownAddress: HostKernel.ownMAC(at: device.address, against: device.mac)
        case .insideGuest(let vmid):
            HostKernel.isBehindPort(ofGuest: vmid.number, device.mac) == true ? nil : device.mac
        }
    }

    private func propose() async {
        for (pool, devices) in pending where ContinuousClock.now >= budget.next {
            do throws(StateStoreError) {
                if try await stateStore.propose(ifNews: DeviceReport(devices.values, in: pool)) {
                    budget.spend(at: .now)
                }
                pending[pool] = nil
            } catch {
                logger.debug("cannot report devices to the cluster: \(error), trying again")
                return
            }
        }
    }

    /// Probes an address before a claim gets it. A destroyed guest has to answer anew, since the
    /// kernel remembers it for a while.
    ///
    /// - Parameter isFresh: any other answer that the kernel remembers is checked too.
    package nonisolated func probe(_ target: IPAddress, in network: CIDR, isFresh: Bool) async
        -> ProbeResult
    {
        let start = ContinuousClock.now
        let result = await NeighbourProbe.probe(target, in: network)
        guard let mac = result.mac else { return result }
        let isGone = await stateStore.read { $0.destroyedSeconds(of: mac) } != nil
        let channel = view.withValues { $0.disconnectReason == nil } ? view.bridges : nil
        // By itself, the kernel does not ask again for a neighbour that it still trusts.
        let isTrusted = result == .answered(mac)
        let canAsk = !isTrusted || target.isIPv4 && channel?.isIdle == true
        guard isGone || isFresh && canAsk else { return result }
        let again = await NeighbourProbe.confirm(
            Device.Key(address: target, mac: mac), in: network, since: start, through: channel)
        return !isGone && again == .remembered(mac) ? result : again
    }

    /// Probes each address of a range once, and records the devices that answer. Ends the sightings
    /// behind running guests that do not.
    package func scan(_ range: AddressRange, of pool: ClaimPool) async -> ScanResult {
        let own = HostKernel.ownAddresses(in: pool.subnet)
            .first { $0.address.network.contains(pool.subnet) }
        guard let own else { return .noAddress }
        guard !isScanning else { return .busy }
        isScanning = true
        defer { isScanning = false }
        let request = BridgeRequest.Scan(
            number: .random(in: .min ... .max), link: own.link, sender: own.address.address,
            targets: (range.first.number...range.last.number).map { .init(pool.space.address($0)) })
        let isUp = view.withValues { $0.disconnectReason == nil }
        guard isUp, let scan = await view.bridges.scan(request) else {
            return .failed(reason: "pipam-observer does not answer")
        }
        guard scan.problem.isEmpty else { return .failed(reason: scan.problem) }
        let now = WallClock.nowSeconds()
        var answered = AddressUses()
        for answer in scan.answers { answered.record(answer, in: pool, atSeconds: now) }
        let findings = await stateStore.read { [answered] state in
            answered.findings(among: scan.answers, in: state, atSeconds: now)
        }
        let report = DeviceReport(
            confirmedByKernel(findings, limit: .max).map(\.device), in: pool, wasAsked: true,
            scanned: range)
        await duplicates.recordAnswers(scanned: scan.answers, in: pool)
        do throws(StateStoreError) { _ = try await stateStore.propose(ifNews: report) } catch {
            return .failed(reason: "\(error)")
        }
        await sightings.recheckAfterScanBatch(
            of: range, in: pool, answers: scan.answers,
            by: ProbeInterface(link: own.link, own: own.address))
        if range.last.number >= pool.subnet.hostNumbers.upperBound {
            await duplicates.finishScan(of: pool)
        }
        return .answers(report.devices, sender: request.sender)
    }
}

extension StateStore {
    /// Proposes a device report if it changes the state. Returns `false` if it does not, as when
    /// another host reported the same first.
    nonisolated func propose(ifNews report: DeviceReport) async throws(StateStoreError) -> Bool {
        let now = WallClock.nowSeconds()
        guard await read({ $0.isChange(report, atSeconds: now) }) else { return false }
        try await propose([.reportDevices(report)], atSeconds: now)
        return true
    }
}
