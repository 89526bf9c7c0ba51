import Bridging
import CSystemCalls
import Glibc
import Inventory

/// Reports this host's guests to the agent. Runs in `pipam-observer`, which has privileges.
///
///     kernel's events ──> what to list again ──> HostModel ──> FrameServer ──> the agent
///     /etc/pve, once a second and at hints ──────────^              ^
///     frames on VMs' ports ───────> PortListeners ──────────────────┤
///     ARP on bridges ──> BridgeListeners, BridgeScanner ────────────┤
///     router advertisements ──> RouterListeners ────────────────────┘
///
/// Only the thread that calls `run` may use it. That thread sleeps unless something happens.
package final class HostObserver {
    /// Where the observer creates its socket and reads the host's files.
    package struct Settings: Sendable {
        /// The unix socket that the agent connects to.
        package var socketPath = "/run/pipam-observer/socket"
        /// The directory below which files are read; empty except in tests.
        package var root = ""

        /// Creates settings with the standard paths of a Proxmox host.
        package init() {}
    }

    private let files: HostFiles
    private let kernel: NetlinkSocket
    private let events: LinkEvents
    private let fileEvents = FileEvents()
    private let server: FrameServer
    private let ports: PortListeners
    private let bridges = BridgeListeners()
    private let scanner = BridgeScanner()
    private let routers = RouterListeners()
    /// The VMs that `ports` was last told to listen to.
    private var capturedVMs: Set<UInt32> = []
    private var model = HostModel()
    private var changes = LinkChanges()
    /// The last error of the kernel; `nil` after links were listed successfully.
    private var kernelError: String?

    private var nextFilePoll = ContinuousClock.now
    private var lastFilePoll = ContinuousClock.now
    private var linkBudget = CPUBudget()
    /// Links are not listed before this moment, after an error.
    private var nextLinkDumpRetry = ContinuousClock.now
    /// When links are listed even if no event asks for it.
    private var nextPeriodicLinkDump = ContinuousClock.now
    private var nextHeartbeat = ContinuousClock.now
    private var nextGuestPoll = ContinuousClock.now
    private var guestPollCount = 0
    private var hasPolledNeighbours = false

    /// How often Proxmox's files are read: no event reports changes made on other hosts.
    private static let fileInterval = Duration.seconds(1)
    /// The shortest time between two reads of these files, however much is written on this host.
    private static let minimumFileInterval = Duration.milliseconds(100)
    /// The heartbeat interval. After six times as long in silence, the agent assumes a hang.
    private static let heartbeatInterval = Duration.seconds(5)
    /// How often guests without interfaces are checked: no event shows that they start or stop.
    private static let guestPollInterval = Duration.seconds(15)
    /// Guests with interfaces are checked in every fourth round, since they cause events.
    private static let pollsPerFullCheck = 4
    /// How long after events the links are listed, to confirm what the events said.
    private static let linkDumpDelayAfterEvents = Duration.seconds(5)
    /// The longest time without a list: a bridge that stops filtering VLANs causes no event.
    private static let linkDumpInterval = Duration.seconds(300)
    private static let retryInterval = Duration.seconds(1)

    /// Opens the sockets. Throws if the kernel refuses one, or the agent's cannot be created.
    package init(_ settings: Settings) throws(HostNetworkError) {
        files = HostFiles(root: settings.root)
        events = try LinkEvents()
        kernel = try NetlinkSocket()
        ports = try PortListeners()
        server = try FrameServer(path: settings.socketPath)
        changes.hasLostEvents = true
    }

    /// Observes and reports for ever. Throws if the kernel's events cannot be received any more.
    package func run() throws(HostNetworkError) {
        while true {
            let heard = server.wait(
                until: nextDeadline,
                orFor: [events.descriptor, fileEvents.descriptor, ports.descriptor])
            if heard.contains(ports.descriptor) {
                let changed = ports.read(at: .now) { frame, tag, port in
                    guard let attachment = model.attachments[port.vmid]?[port.tap.key] else {
                        return
                    }
                    let nic = BridgeSighting.NIC(vmid: port.vmid, key: port.tap.key)
                    bridges.add(frame, tag: tag, from: nic, attached: attachment)
                }
                for vmid in changed { server.enqueue(.guest(vmid)) }
            }
            if heard.contains(events.descriptor) { try events.drain(into: &changes) }
            if heard.contains(fileEvents.descriptor) {
                fileEvents.drain()
                nextFilePoll = min(nextFilePoll, lastFilePoll + Self.minimumFileInterval)
            }
            runPass(at: .now)
            if server.hasInitialState { pollBridges(at: .now) }
            server.serve(
                guests: { self.model.files.localGuests.keys.sorted() },
                others: { self.model.files.remoteGuests?.keys.sorted() }
            ) { self.frame(for: $0) }
        }
    }

    private var nextDeadline: ContinuousClock.Instant {
        var times = [nextFilePoll, nextHeartbeat, nextGuestPoll, nextPeriodicLinkDump]
        if changes.needsLinkDump || changes.hasLostEvents { times.append(earliestLinkDump) }
        times += [model.runStates.nextPoll, ports.nextDeadline, scanner.nextDeadline].compactMap(
            \.self)
        return times.min() ?? nextFilePoll
    }

    /// The earliest time for the next netlink dump of links, given the retry delay and CPU budget.
    private var earliestLinkDump: ContinuousClock.Instant {
        max(nextLinkDumpRetry, linkBudget.nextPoll)
    }

    /// One pass of the main loop: applies kernel events, runs the due polls, and queues the
    /// changes.
    private func runPass(at now: ContinuousClock.Instant) {
        if !changes.namespaces.isSubset(of: model.namespaces.keys) { changes.needsLinkDump = true }
        if now >= nextPeriodicLinkDump {
            nextPeriodicLinkDump = now + Self.linkDumpInterval
            changes.needsLinkDump = true
        }
        if !changes.links.isEmpty { applyEvents(now) }
        if changes.needsLinkDump || changes.hasLostEvents, now >= earliestLinkDump {
            dumpLinks(now)
        }
        if changes.needsAddressDump { dumpAddresses() }
        if !changes.namespaces.isEmpty { pollContainers() }
        if now >= nextFilePoll {
            nextFilePoll = now + Self.fileInterval
            lastFilePoll = now
            pollFiles(now)
        }
        if server.isAskedForNeighbours != hasPolledNeighbours {
            hasPolledNeighbours.toggle()
            nextGuestPoll = now
        }
        if now >= nextGuestPoll {
            nextGuestPoll = now + Self.guestPollInterval
            // The kernel sends no event when a port of Open vSwitch gets another VLAN.
            if files.isOVSRunning { changes.needsLinkDump = true }
            guestPollCount += 1
            for vmid in model.files.localGuests.keys
            where !model.hasInterfaces(vmid) || guestPollCount % Self.pollsPerFullCheck == 0 {
                pollProcesses(of: vmid, now)
            }
            // Without events from containers, all of them have to be read.
            changes.namespaces.formUnion(
                events.includesContainers ? model.unreadableNamespaces : Set(model.namespaces.keys))
            if server.isAskedForNeighbours { pollNeighbours() }
            listen(to: ports.failedGuests, now)
        }
        if capturedVMs != server.capturedVMs {
            let changed = capturedVMs.symmetricDifference(server.capturedVMs)
            capturedVMs = server.capturedVMs
            routers.isOutdated = true
            listen(to: changed, now)
        }
        if let portChecks = server.portChecks.take() {
            for vmid in ports.setChecks(portChecks, at: now) { server.enqueue(.guest(vmid)) }
        }
        for vmid in ports.handleTimers(at: now) { server.enqueue(.guest(vmid)) }
        for vmid in model.runStates.due(at: now) { pollProcesses(of: vmid, now) }
        if now >= nextHeartbeat {
            nextHeartbeat = now + Self.heartbeatInterval
            server.enqueue(.heartbeat)
        }
        if model.files.isComplete, !server.hasInitialState {
            server.hasInitialState = true
            // Give back the memory that only the start needed.
            pipam_memory_trim()
            pipam_memory_forget_code()
        }
    }

    /// Advances the ARP scan and the ARP and router advertisement listeners, and queues their
    /// results.
    private func pollBridges(at now: ContinuousClock.Instant) {
        let request = server.bridgeRequest
        let problem = listeningProblem
        if scanner.advance(request.scan, on: model, at: now) { server.enqueue(.scanResult) }
        let sender = scanner.sender(at: now)
        if bridges.poll(request, in: model.table, scanner: sender, at: now) {
            server.enqueue(.arpSightings)
        }
        let links = routers.links
        if routers.poll(
            isWanted: request.capturesRouterAdvertisements, on: model, vms: capturedVMs, at: now)
        {
            server.enqueue(.routerAdvertisements)
        }
        if routers.links != links { server.enqueue(.routerLinks) }
        if listeningProblem != problem { server.enqueue(.listening) }
    }

    private var listeningProblem: String? { ports.problem ?? bridges.problem ?? routers.problem }

    // MARK: Reading

    /// Applies events to the known links, which is quicker than a list of thousands.
    private func applyEvents(_ now: ContinuousClock.Instant) {
        let events = changes.links
        changes.links = []
        // The kernel's events say too little about the ports of Open vSwitch.
        guard !changes.needsLinkDump, !changes.hasLostEvents, !files.isOVSRunning,
            now >= earliestLinkDump,
            let table = linkBudget.charge(for: { model.table.after(events) })
        else {
            changes.needsLinkDump = true
            return
        }
        apply(table, now)
        nextPeriodicLinkDump = min(nextPeriodicLinkDump, now + Self.linkDumpDelayAfterEvents)
    }

    private func dumpLinks(_ now: ContinuousClock.Instant) {
        let mustPollInside = changes.hasLostEvents
        changes.needsLinkDump = false
        changes.hasLostEvents = false
        do throws(HostNetworkError) {
            let table = try linkBudget.charge { () throws(HostNetworkError) in
                try LinkTable(askedOf: kernel, besides: files.ovsDatabase)
            }
            setKernelError(nil)
            apply(table, now)
            changes.needsAddressDump = true
            if mustPollInside { changes.namespaces.formUnion(model.namespaces.keys) }
        } catch {
            setKernelError("\(error)")
            changes.hasLostEvents = true
            nextLinkDumpRetry = .now + Self.retryInterval
        }
    }

    private func apply(_ table: LinkTable, _ now: ContinuousClock.Instant) {
        let links = model.hostLinks
        let found = model.apply(table)
        listen(to: model.guestsWithChangedLinks, now)
        if !model.guestsWithChangedLinks.isEmpty { routers.isOutdated = true }
        if model.guestsWithChangedLinks.contains(0), model.hostLinks != links {
            server.enqueue(.links)
        }
        changes.namespaces.formUnion(found.namespaces)
        // A guest that migrates away loses its configuration before its interfaces. The files are
        // read again, so that the report is not older than that.
        if !found.guests.isEmpty { nextFilePoll = now }
        for vmid in found.guests {
            model.runStates.scheduleRechecks(vmid, from: now)
            pollProcesses(of: vmid, now)
            server.enqueue(.guest(vmid))
        }
    }

    /// Reads the host's own addresses. After an error the old ones stay until links are listed
    /// again.
    private func dumpAddresses() {
        changes.needsAddressDump = false
        guard let found = try? kernel.list(.ownAddresses, { LinkAddress($0, namespace: nil) })
        else { return }
        let former = model.hostLinks
        model.allAddresses = Set(
            found.map(\.address.address).filter { AddressClass.rejection(of: $0) == nil })
        let usable = found.filter { !$0.isDeprecated && !$0.address.address.isLinkLocal }
        model.ownAddresses = Dictionary(grouping: usable) { model.table[$0.link]?.name ?? "" }
            .mapValues { Array($0.map(\.address).sorted().prefix(HostLink.maximumAddresses)) }
        if model.hostLinks != former { server.enqueue(.links) }
    }

    /// Opens or closes the packet sockets on these VMs' tap ports, as the agent has requested.
    private func listen(to vmids: some Sequence<UInt32>, _ now: ContinuousClock.Instant) {
        let problem = ports.problem
        for vmid in vmids {
            let taps = capturedVMs.contains(vmid) ? model.taps(of: vmid) : []
            if ports.listen(on: taps, attached: model.attachments[vmid] ?? [:], of: vmid, at: now) {
                server.enqueue(.guest(vmid))
                // The port has forgotten what it heard, and a claim may come at any moment.
                bridges.forceNextRead()
            }
        }
        if ports.problem != problem { server.enqueue(.listening) }
    }

    private func pollContainers() {
        let numbers = changes.namespaces
        changes.namespaces = []
        for number in numbers {
            guard let container = model.namespaces[number] else { continue }
            // If the namespace cannot be read, the container's interfaces are unknown, and the list
            // of links shows whether the container still exists.
            let interfaces = try? container.poll(with: kernel)
            if interfaces == nil { changes.needsLinkDump = true }
            if let vmid = model.apply(interfaces, in: number) { server.enqueue(.guest(vmid)) }
        }
        if events.ownNamespaceID == nil { events.ownNamespaceID = try? kernel.ownNamespaceID() }
    }

    private func pollNeighbours() {
        // After an error, the next round tries again.
        for vmid in (try? model.pollNeighbours(with: kernel)) ?? [] { server.enqueue(.guest(vmid)) }
    }

    private func pollFiles(_ now: ContinuousClock.Instant) {
        // Watch before reading, so that no change between the two is missed.
        if let node = model.files.node { fileEvents.watch(files.guestFolders(of: node)) }
        let former = model.files.problem
        let changes = model.files.poll(
            at: files, withOthers: server.isAskedForRemoteGuests, now: now)
        if !changes.guests.isEmpty { model.nics = nil }
        listen(to: changes.guests, now)
        if changes.haveLocationsChanged { server.enqueue(.locations) }
        if changes.haveZonesChanged { server.enqueue(.zones) }
        if changes.hasSDNChanged {
            server.enqueue(.sdnLayout)
            server.enqueue(.sdnEntries)
        }
        if files.hasPendingNetwork != model.hasPendingChanges {
            model.hasPendingChanges.toggle()
            server.enqueue(.links)
        }
        for vmid in changes.guests {
            if model.files.localGuests[vmid] == nil {
                model.runStates.forget(vmid)
            } else {
                pollProcesses(of: vmid, now)
            }
            server.enqueue(.guest(vmid))
        }
        for vmid in changes.remoteGuests { server.enqueue(ofOther: vmid) }
        if model.files.problem != former { server.enqueue(.heartbeat) }
    }

    private func pollProcesses(of vmid: UInt32, _ now: ContinuousClock.Instant) {
        // A guest that is migrating to or from this host has no configuration here, and is not
        // reported.
        let kind = model.files.localGuests[vmid]?.entry.kind
        guard let kind else { return model.runStates.forget(vmid) }
        let hasChanged = model.runStates.record(
            vmid, hasProcesses: files.hasProcesses(vmid, kind),
            hasInterfaces: model.hasInterfaces(vmid), at: now)
        guard hasChanged else { return }
        // The lock says why a guest starts or stops, and the list may be a second late. At the
        // first poll, all files were just read.
        if server.hasInitialState, model.files.readAgain(vmid, at: files) { model.nics = nil }
        server.enqueue(.guest(vmid))
    }

    /// Records or clears the kernel error, and reports a change to the clients in a heartbeat.
    private func setKernelError(_ problem: String?) {
        guard problem != self.kernelError else { return }
        self.kernelError = problem
        server.enqueue(.heartbeat)
    }

    // MARK: Frames

    /// The addresses seen in a VM's traffic, keyed by NIC, with the firewall's MAC filter state.
    private func heard(of vmid: UInt32) -> [String: HeardPort] {
        var heard = ports.heard(of: vmid)
        for (key, port) in heard where port.addresses.contains(where: { $0.otherMAC != nil }) {
            heard[key]?.filtersMACs = files.filtersMACs(
                of: vmid, nic: model.files.localGuests[vmid]?.settings[key] ?? "")
        }
        return heard
    }

    private func frame(for topic: FrameServer.Topic) -> HostFrame? {
        switch topic {
        case .begin: .begin(node: model.files.node ?? "")
        case .locations: .locations(model.files.locations)
        case .zones: .zones(model.files.groups.zones)
        case .sdnLayout: model.files.sdn.layout.map(HostFrame.sdnLayout)
        case .sdnEntries: model.files.sdn.entries.map(HostFrame.sdnEntries)
        case .links: .links(model.hostLinks)
        case .guest(let vmid):
            model.guest(vmid, heard: heard(of: vmid)).map(HostFrame.guest)
                ?? .departed(vmid: vmid)
        case .listening: .listening(problem: listeningProblem ?? "")
        case .arpSightings: .arpSightings(bridges.sightings)
        case .routerAdvertisements: .routerAdvertisements(routers.advertisements)
        case .routerLinks: .routerLinks(routers.links)
        case .scanResult: scanner.result.map(HostFrame.scanResult)
        case .remoteGuest(let vmid): model.files.remoteGuestFrame(vmid, in: files)
        case .complete: .complete
        case .heartbeat: .heartbeat(problem: model.files.problem ?? kernelError ?? "")
        }
    }
}
