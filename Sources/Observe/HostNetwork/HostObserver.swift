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
    private var listened: Set<UInt32> = []
    private var model = HostModel()
    private var changes = LinkChanges()
    /// The last error of the kernel; `nil` after links were listed successfully.
    private var problem: String?

    private var nextFilePoll = ContinuousClock.now
    private var lastFilePoll = ContinuousClock.now
    private var linkBudget = PollBudget()
    /// Links are not listed before this moment, after an error.
    private var nextAttempt = ContinuousClock.now
    /// When links are listed even if no event asks for it.
    private var nextCheck = ContinuousClock.now
    private var nextHeartbeat = ContinuousClock.now
    private var nextRound = ContinuousClock.now
    private var rounds = 0
    private var hasPolledNeighbours = false

    /// How often Proxmox's files are read: no event reports changes made on other hosts.
    private static let fileInterval = Duration.seconds(1)
    /// The shortest time between two reads of these files, however much is written on this host.
    private static let filePause = Duration.milliseconds(100)
    /// The heartbeat interval. After six times as long in silence, the agent assumes a hang.
    private static let heartbeatInterval = Duration.seconds(5)
    /// How often guests without interfaces are checked: no event shows that they start or stop.
    private static let roundInterval = Duration.seconds(15)
    /// Guests with interfaces are checked in every fourth round, since they cause events.
    private static let roundsForAll = 4
    /// How long after events the links are listed, to confirm what the events said.
    private static let checkPause = Duration.seconds(5)
    /// The longest time without a list: a bridge that stops filtering VLANs causes no event.
    private static let checkInterval = Duration.seconds(300)
    private static let retryInterval = Duration.seconds(1)

    /// Opens the sockets. Throws if the kernel refuses one, or the agent's cannot be created.
    package init(_ settings: Settings) throws(HostNetworkError) {
        files = HostFiles(root: settings.root)
        events = try LinkEvents()
        kernel = try NetlinkSocket()
        ports = try PortListeners()
        server = try FrameServer(path: settings.socketPath)
        changes.isIncomplete = true
    }

    /// Observes and reports for ever. Throws if the kernel's events cannot be received any more.
    package func run() throws(HostNetworkError) {
        while true {
            let heard = server.wait(
                until: nextTurn,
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
                nextFilePoll = min(nextFilePoll, lastFilePoll + Self.filePause)
            }
            turn(at: .now)
            if server.isOpen { turnToBridges(at: .now) }
            server.serve(
                guests: { self.model.files.own.keys.sorted() },
                others: { self.model.files.others?.keys.sorted() }
            ) { self.frame(for: $0) }
        }
    }

    private var nextTurn: ContinuousClock.Instant {
        var times = [nextFilePoll, nextHeartbeat, nextRound, nextCheck]
        if changes.concernsHost || changes.isIncomplete { times.append(nextList) }
        times += [model.runs.nextPoll, ports.nextTurn, scanner.nextTurn].compactMap(\.self)
        return times.min() ?? nextFilePoll
    }

    /// The earliest time for the next netlink dump of links, given the retry delay and CPU budget.
    private var nextList: ContinuousClock.Instant { max(nextAttempt, linkBudget.nextPoll) }

    /// One pass of the main loop: applies kernel events, runs the due polls, and queues the
    /// changes.
    private func turn(at now: ContinuousClock.Instant) {
        if !changes.namespaces.isSubset(of: model.namespaces.keys) { changes.concernsHost = true }
        if now >= nextCheck {
            nextCheck = now + Self.checkInterval
            changes.concernsHost = true
        }
        if !changes.links.isEmpty { applyEvents(now) }
        if changes.concernsHost || changes.isIncomplete, now >= nextList { listLinks(now) }
        if changes.concernsAddresses { listAddresses() }
        if !changes.namespaces.isEmpty { pollContainers() }
        if now >= nextFilePoll {
            nextFilePoll = now + Self.fileInterval
            lastFilePoll = now
            pollFiles(now)
        }
        if server.isAskedForNeighbours != hasPolledNeighbours {
            hasPolledNeighbours.toggle()
            nextRound = now
        }
        if now >= nextRound {
            nextRound = now + Self.roundInterval
            // The kernel sends no event when a port of Open vSwitch gets another VLAN.
            if files.hasSwitch { changes.concernsHost = true }
            rounds += 1
            for vmid in model.files.own.keys
            where !model.hasInterfaces(vmid) || rounds % Self.roundsForAll == 0 {
                pollProcesses(of: vmid, now)
            }
            // Without events from containers, all of them have to be read.
            changes.namespaces.formUnion(
                events.hearsContainers ? model.unseenNamespaces : Set(model.namespaces.keys))
            if server.isAskedForNeighbours { pollNeighbours() }
            listen(to: ports.failedGuests, now)
        }
        if listened != server.listened {
            let changed = listened.symmetricDifference(server.listened)
            listened = server.listened
            routers.isOutdated = true
            listen(to: changed, now)
        }
        if let portOrders = server.portOrders.take() {
            for vmid in ports.hold(portOrders, at: now) { server.enqueue(.guest(vmid)) }
        }
        for vmid in ports.turn(at: now) { server.enqueue(.guest(vmid)) }
        for vmid in model.runs.due(at: now) { pollProcesses(of: vmid, now) }
        if now >= nextHeartbeat {
            nextHeartbeat = now + Self.heartbeatInterval
            server.enqueue(.heartbeat)
        }
        if model.files.isComplete, !server.isOpen {
            server.isOpen = true
            // Give back the memory that only the start needed.
            pipam_memory_trim()
            pipam_memory_forget_code()
        }
    }

    /// Advances the ARP scan and the ARP and router advertisement listeners, and queues their
    /// results.
    private func turnToBridges(at now: ContinuousClock.Instant) {
        let orders = server.bridgeOrders
        let problem = listeningProblem
        if scanner.turn(orders.scan, on: model, at: now) { server.enqueue(.scanned) }
        let sender = scanner.sender(at: now)
        if bridges.turn(orders, in: model.table, scanner: sender, at: now) {
            server.enqueue(.heard)
        }
        let links = routers.links
        if routers.turn(isWanted: orders.hearsRouters, on: model, vms: listened, at: now) {
            server.enqueue(.advertised)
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
        guard !changes.concernsHost, !changes.isIncomplete, !files.hasSwitch, now >= nextList,
            let table = linkBudget.pay(for: { model.table.after(events) })
        else {
            changes.concernsHost = true
            return
        }
        apply(table, now)
        nextCheck = min(nextCheck, now + Self.checkPause)
    }

    private func listLinks(_ now: ContinuousClock.Instant) {
        let mustPollInside = changes.isIncomplete
        changes.concernsHost = false
        changes.isIncomplete = false
        do throws(HostNetworkError) {
            let table = try linkBudget.pay { () throws(HostNetworkError) in
                try LinkTable(askedOf: kernel, besides: files.switchDatabase)
            }
            setKernelError(nil)
            apply(table, now)
            changes.concernsAddresses = true
            if mustPollInside { changes.namespaces.formUnion(model.namespaces.keys) }
        } catch {
            setKernelError("\(error)")
            changes.isIncomplete = true
            nextAttempt = .now + Self.retryInterval
        }
    }

    private func apply(_ table: LinkTable, _ now: ContinuousClock.Instant) {
        let links = model.hostLinks
        let found = model.apply(table)
        listen(to: model.replugged, now)
        if !model.replugged.isEmpty { routers.isOutdated = true }
        if model.replugged.contains(0), model.hostLinks != links { server.enqueue(.links) }
        changes.namespaces.formUnion(found.namespaces)
        // A guest that migrates away loses its configuration before its interfaces. The files are
        // read again, so that the report is not older than that.
        if !found.guests.isEmpty { nextFilePoll = now }
        for vmid in found.guests {
            model.runs.watch(vmid, from: now)
            pollProcesses(of: vmid, now)
            server.enqueue(.guest(vmid))
        }
    }

    /// Reads the host's own addresses. After an error the old ones stay until links are listed
    /// again.
    private func listAddresses() {
        changes.concernsAddresses = false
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
            let taps = listened.contains(vmid) ? model.taps(of: vmid) : []
            if ports.listen(on: taps, attached: model.attachments[vmid] ?? [:], of: vmid, at: now) {
                server.enqueue(.guest(vmid))
                // The port has forgotten what it heard, and a claim may come at any moment.
                bridges.readInNextTurn()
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
            if interfaces == nil { changes.concernsHost = true }
            if let vmid = model.apply(interfaces, in: number) { server.enqueue(.guest(vmid)) }
        }
        if events.ownNumber == nil { events.ownNumber = try? kernel.ownNumber() }
    }

    private func pollNeighbours() {
        // After an error, the next round tries again.
        for vmid in (try? model.pollNeighbours(with: kernel)) ?? [] { server.enqueue(.guest(vmid)) }
    }

    private func pollFiles(_ now: ContinuousClock.Instant) {
        // Watch before reading, so that no change between the two is missed.
        if let node = model.files.node { fileEvents.watch(files.guestFolders(of: node)) }
        let former = model.files.problem
        let changes = model.files.poll(at: files, withOthers: server.isAskedForOthers, now: now)
        if !changes.guests.isEmpty { model.nics = nil }
        listen(to: changes.guests, now)
        if changes.changesPlaces { server.enqueue(.places) }
        if changes.changesZones { server.enqueue(.zones) }
        if changes.changesSDN {
            server.enqueue(.sdnLayout)
            server.enqueue(.sdnEntries)
        }
        if files.hasPendingNetwork != model.hasPendingChanges {
            model.hasPendingChanges.toggle()
            server.enqueue(.links)
        }
        for vmid in changes.guests {
            if model.files.own[vmid] == nil {
                model.runs.forget(vmid)
            } else {
                pollProcesses(of: vmid, now)
            }
            server.enqueue(.guest(vmid))
        }
        for vmid in changes.others { server.enqueue(ofOther: vmid) }
        if model.files.problem != former { server.enqueue(.heartbeat) }
    }

    private func pollProcesses(of vmid: UInt32, _ now: ContinuousClock.Instant) {
        // A guest that is migrating to or from this host has no configuration here, and is not
        // reported.
        let kind = model.files.own[vmid]?.entry.kind
        guard let kind else { return model.runs.forget(vmid) }
        let hasChanged = model.runs.record(
            vmid, hasProcesses: files.hasProcesses(vmid, kind),
            hasInterfaces: model.hasInterfaces(vmid), at: now)
        guard hasChanged else { return }
        // The lock says why a guest starts or stops, and the list may be a second late. At the
        // first poll, all files were just read.
        if server.isOpen, model.files.readAgain(vmid, at: files) { model.nics = nil }
        server.enqueue(.guest(vmid))
    }

    /// Records or clears the kernel error, and reports a change to the clients in a heartbeat.
    private func setKernelError(_ problem: String?) {
        guard problem != self.problem else { return }
        self.problem = problem
        server.enqueue(.heartbeat)
    }

    // MARK: Frames

    /// The addresses seen in a VM's traffic, keyed by NIC, with the firewall's MAC filter state.
    private func heard(of vmid: UInt32) -> [String: HeardPort] {
        var heard = ports.heard(of: vmid)
        for (key, port) in heard where port.addresses.contains(where: { $0.otherMAC != nil }) {
            heard[key]?.filtersMACs = files.filtersMACs(
                of: vmid, nic: model.files.own[vmid]?.settings[key] ?? "")
        }
        return heard
    }

    private func frame(for topic: FrameServer.Topic) -> HostFrame? {
        switch topic {
        case .begin: .begin(node: model.files.node ?? "")
        case .places: .places(model.files.places)
        case .zones: .zones(model.files.groups.zones)
        case .sdnLayout: model.files.sdn.layout.map(HostFrame.sdnLayout)
        case .sdnEntries: model.files.sdn.entries.map(HostFrame.sdnEntries)
        case .links: .links(model.hostLinks)
        case .guest(let vmid):
            model.guest(vmid, heard: heard(of: vmid)).map(HostFrame.guest)
                ?? .departed(vmid: vmid)
        case .listening: .listening(problem: listeningProblem ?? "")
        case .heard: .heard(bridges.heard)
        case .advertised: .advertised(routers.heard)
        case .routerLinks: .routerLinks(routers.links)
        case .scanned: scanner.result.map(HostFrame.scanned)
        case .other(let vmid): model.files.other(vmid, in: files)
        case .complete: .complete
        case .heartbeat: .heartbeat(problem: model.files.problem ?? problem ?? "")
        }
    }
}
