import ClusterState
import ConfigurationFiles
import HostNetwork
import Inventory
import Migration
import Problems
import ProxmoxGuests
import Records
import Testing
import Zones

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations
@testable import GuestObservation

/// pipam on two hosts, from the memory of each port to DNS and the notices, with a clock that is
/// moved by hand. VMs are called `g` and their number.
struct ListeningHosts {
    /// Whether a VM answers for an address on its port.
    typealias Responder = (UInt32, IPAddress) -> Bool

    static let nodes = ["pve1", "pve2"]

    var state: ReplicatedState
    /// The addresses that VMs were asked for, and the senders of the ARP requests among them.
    private(set) var questions: [IPAddress] = []
    private(set) var senders: Set<IPAddress> = []
    private(set) var now = Moment(.now, seconds: SampleCluster().seconds)
    /// The guests that were destroyed while pipam did not run.
    private(set) var unreportedEnds: [UInt32] = []
    /// The index at which the guests that wait for an address were last reported.
    private var reviewedIndex: UInt64 = 0
    private let configuration: Configuration
    /// By host; empty while pipam does not run.
    private var merges: [String: GuestMerge] = [:]
    private var prefixes: [String: HostPrefixes] = [:]
    /// By VMID and NIC.
    private var ports: [UInt32: [PortAddressTracker]] = [:]
    private var guests: [UInt32: (node: String, guest: HostGuest)] = [:]
    private(set) var sightings = AskingHosts()

    init(level: UInt32 = DerivationRules.latest.level, asks: Bool = true, hints: Bool = false)
        throws
    {
        var configuration = Configuration()
        configuration.listensToGuests = true
        configuration.asksGuests = asks
        configuration.usesNeighbours = hints
        self.configuration = configuration
        state = ReplicatedState(knownLevels: min(level, Level.v080)...level)
        if level < Level.v080 { state.replay = ReplayRules(level: level) }
        try apply(.found(SampleCluster().id))
        try apply(.configure(try SampleCluster().settings()))
    }

    static func mac(_ vmid: UInt32, nic: Int = 0) -> String {
        "BC:24:11:00:0\(nic):\(String(vmid, radix: 16))"
    }

    var isListening: Bool { !merges.isEmpty }

    // MARK: pipam

    /// Starts agents and observers, which know nothing but the state.
    mutating func start() throws {
        for node in Self.nodes {
            merges[node] = GuestMerge(configuration, site: .lone)
            prefixes[node] = HostPrefixes(
                state.links[HostID(node, at: .lone)]?.prefixes ?? [:], at: now.instant)
        }
        sightings.start(asks: configuration.asksGuests == true)
        for vmid in guests.keys.sorted() { try plug(vmid) }
        try reportGone(exchange(&unreportedEnds, with: []).filter { guests[$0] == nil })
    }

    /// Gives the agents their configuration again.
    mutating func reload() throws {
        for (node, former) in merges {
            merges[node] = GuestMerge(configuration, site: .lone)
            merges[node]?.resume(from: former, at: now.instant)
        }
        try reportAll()
    }

    mutating func stop() {
        merges = [:]
        ports = [:]
        prefixes = [:]
        sightings.stop()
    }

    mutating func apply(_ body: Command.Body) throws {
        _ = try state.apply(Command(body, atSeconds: now.seconds))
    }

    // MARK: Proxmox

    /// Writes a VM's file.
    mutating func write(_ vmid: UInt32, _ lines: [String] = []) throws {
        let text =
            [
                "name: g\(vmid)", "smbios1: uuid=\(vmid)", "ide2: local:cloudinit,media=cdrom",
                "net0: virtio=\(Self.mac(vmid)),bridge=vmbr0",
            ] + lines
        try write(
            vmid, .qemu, GuestConfigurationFile.values(in: Array(text.joined(separator: "\n").utf8))
        )
    }

    mutating func write(_ vmid: UInt32, _ kind: Guest.Kind, _ settings: [String: String]) throws {
        guard settings != guests[vmid]?.guest.settings else { return }
        let new = HostGuest(vmid: vmid, kind: kind, settings: [:], isRunning: false)
        let former = guests[vmid]?.guest.attachments["net0"]?.link
        guests[vmid, default: ("pve1", new)].guest.settings = settings
        attach(vmid)
        if guests[vmid]?.guest.attachments["net0"]?.link != former {
            ports[vmid]?[0].forgetIPv6(at: now.instant)
            try reportChanges(of: vmid)
        }
        try sendReport(vmid)
    }

    mutating func destroy(_ vmid: UInt32) throws {
        guard let node = guests.removeValue(forKey: vmid)?.node else { return }
        try merge([.departure(vmid: vmid)], on: node)
        if isListening { try reportGone([vmid]) } else { unreportedEnds.append(vmid) }
    }

    /// The hosts report all their guests again, as they do after a restore.
    mutating func reportAll() throws {
        for vmid in guests.keys.sorted() { try sendReport(vmid) }
    }

    /// Proxmox's list of guests lacks these.
    mutating func reportGone(_ vmids: [UInt32]) throws {
        let ids = vmids.compactMap { state.guest(numbered: VMID($0, at: .lone))?.guest.id }
        for node in merges.keys {
            _ = merges[node]?.add(Observations(time: now.instant, gone: ids))
        }
        if !ids.isEmpty { try apply(.reportGone(ids)) }
    }

    /// Starts or stops a VM.
    mutating func run(_ vmid: UInt32, _ isRunning: Bool = true) throws {
        guests[vmid]?.guest.isRunning = isRunning
        guests[vmid]?.guest.containerInterfaces = nil
        attach(vmid)
        try plug(vmid)
    }

    /// Puts the ports of a running guest on their bridges. They carry the VLANs 20 to 29.
    private mutating func attach(_ vmid: UInt32) {
        guard let guest = guests[vmid]?.guest else { return }
        let nics = GuestConfiguration(guest.settings, kind: guest.kind).interfaces
        guests[vmid]?.guest.attachments = [:]
        for nic in nics where guest.isRunning {
            guests[vmid]?.guest.attachments[nic.key] = Attachment(
                bridge: nic.bridge, vlan: nic.vlan, trunks: [20...29], uplinks: ["eno1"], path: [])
        }
    }

    mutating func migrate(_ vmid: UInt32) throws {
        let source = try #require(guests[vmid]).node
        guests[vmid]?.node = source == "pve1" ? "pve2" : "pve1"
        try merge([.departure(vmid: vmid)], on: source)
        try plug(vmid)
    }

    /// The API tells what a guest agent says; `nil` if it does not answer.
    mutating func agent(
        of vmid: UInt32, says addresses: [String]?, second: [String] = [],
        in runState: Guest.RunState = .running
    ) throws {
        try look(into: vmid, addresses.map { [$0, second] }, in: runState)
    }

    /// The kernel or the guest agent shows the addresses of each NIC.
    mutating func look(
        into vmid: UInt32, _ addresses: [[String]]?, in runState: Guest.RunState = .running
    ) throws {
        guard let (node, host) = guests[vmid] else { return }
        let nics = GuestConfiguration(host.settings, kind: host.kind).interfaces
        let inside = zip(nics, addresses ?? []).map { nic, texts in
            ObservedInterface(
                name: "eth\(nic.key.dropFirst(3))", mac: nic.mac,
                addresses: texts.compactMap { InterfaceAddress($0) })
        }
        if host.kind == .lxc {
            guests[vmid]?.guest.containerInterfaces = inside
            if inside != host.containerInterfaces { try sendReport(vmid) }
            return
        }
        guard var guest = state.guest(numbered: VMID(vmid, at: .lone))?.reported else { return }
        let loopback = ObservedInterface(name: "lo", mac: nil, addresses: [])
        guest.interfaces = AddressMatch.attach([loopback] + inside, to: nics, origin: .agent)
        guest.runState = runState
        let report = GuestReport(
            guest: guest,
            addresses: addresses == nil ? .unknown(reason: .agentNotRunning) : .observed)
        try merge([.api(report, polledAt: now.instant)], on: node)
    }

    /// The host's neighbour table has a VM with an address, or no longer has it.
    mutating func hint(_ address: String?, of vmid: UInt32) throws {
        guests[vmid]?.guest.neighbours["net0"] = address.flatMap { InterfaceAddress($0) }
        try sendReport(vmid)
    }

    // MARK: The wire

    mutating func send(_ frames: [PortFrame], tag: VLANID? = nil, from vmid: UInt32, nic: Int = 0)
        throws
    {
        for frame in frames {
            // As the port's filter does.
            if case .packetSource = frame, ports[vmid]?[nic].wantsSample(at: now.instant) != true {
                continue
            }
            ports[vmid]?[nic].record(frame, tag: tag, at: now)
        }
        try reportChanges(of: vmid)
        if isListening { try hearARP(among: frames, tag: tag, from: vmid, nic: nic) }
    }

    /// A container in a VM sends ARP with a MAC address of its own, at which alone it answers.
    mutating func sendFromMacvlan(_ address: IPAddress, tag: VLANID? = nil, in vmid: UInt32) throws
    {
        let mac = try #require(MACAddress(bits: 0x0242 << 32 | UInt64(address.number)))
        sightings.macvlans[address] = mac
        try send([.arpRequestFromOtherMAC(sender: address, mac)], tag: tag, from: vmid)
    }

    /// Asks for all sightings behind running guests, as a scan does.
    mutating func scan(_ respond: Responder) throws {
        for outcome in sightings.scan(state, atSeconds: now.seconds, respond) {
            try report(outcome)
        }
    }

    /// Reports the addresses behind a guest, as `DeviceWatch` does. Each network is a /24.
    private mutating func hearARP(
        among frames: [PortFrame], tag: VLANID?, from vmid: UInt32, nic: Int
    ) throws {
        let nics = state.guest(numbered: VMID(vmid, at: .lone))?.guest.interfaces ?? []
        guard let mac = nics.first(where: { $0.key == "net\(nic)" })?.mac else { return }
        let port = BridgeSighting.NIC(vmid: vmid, key: "net\(nic)")
        var uses = AddressUses()
        for frame in frames {
            let sighting: BridgeSighting
            switch frame {
            case .arpRequest(let sender), .gratuitousARP(let sender):
                sighting = BridgeSighting(sender, mac: mac, isReply: false, vlan: tag, nic: port)
            case .arpReply(let sender, _, false):
                sighting = BridgeSighting(sender, mac: mac, isReply: true, vlan: tag, nic: port)
            case .arpRequestFromOtherMAC(let sender, let other)
            where state.rules.replay.keepsSightings:
                sighting = BridgeSighting(sender, mac: other, isReply: false, vlan: tag, nic: port)
            default: continue
            }
            let network = try #require(CIDR(sighting.address, prefixLength: 24))
            uses.record(sighting, in: ClaimPool(network), atSeconds: now.seconds)
        }
        let node = try #require(guests[vmid]).node
        let findings =
            uses.guestMACFindings(in: state, atSeconds: now.seconds)
            + uses.findings(
                on: HostID(node, at: .lone), everywhere: false, in: state, atSeconds: now.seconds
            )
            .filter { $0.kernelCheck == nil }
        for (pool, found) in Dictionary(grouping: findings, by: \.pool) {
            try report(DeviceReport(found.map(\.device), in: pool))
        }
    }

    /// Both hosts hear these advertisements.
    mutating func advertise(_ heard: [RouterAdvertisement]) throws {
        for node in prefixes.keys.sorted() {
            var links =
                state.links[HostID(node, at: .lone)]
                ?? HostLinks(node: node, links: [], hasPendingChanges: false)
            prefixes[node]?.mergeStored(links.prefixes, at: now.instant)
            guard
                prefixes[node]?.record([.init(bridge: "vmbr0"): heard], on: links, at: now.instant)
                    == true
            else { continue }
            links.prefixes = prefixes[node]?.reported ?? [:]
            try apply(.reportLinks(links))
            for vmid in guests.keys.sorted() where guests[vmid]?.node == node {
                try sendReport(vmid)
            }
        }
    }

    /// A host hears a device that is no guest.
    mutating func hear(_ device: Device) throws {
        let network = try #require(CIDR(device.address, prefixLength: 24))
        try apply(.reportDevices(DeviceReport([device], in: ClaimPool(network))))
    }

    /// Moves the clock, and nothing else.
    mutating func skip(_ seconds: Int) {
        now = Moment(now.instant + .seconds(seconds), seconds: now.seconds + UInt64(seconds))
    }

    /// Lets time pass, and sleeps through the seconds in which nothing is due.
    mutating func pass(_ seconds: Int, _ respond: Responder) throws {
        let end = now.seconds + UInt64(seconds)
        while now.seconds < end {
            let orders = merges.mapValues(\.portChecks)
            let asked = questions.count
            try tick(respond)
            guard orders == merges.mapValues(\.portChecks), asked == questions.count else {
                continue
            }
            let times =
                ports.values.joined().map { $0.nextDeadline(after: now.instant) }
                + merges.values.map(\.nextExpiry) + [sightings.nextTurn(after: now)]
            let idle = times.compactMap(\.self).min().map {
                Int(($0 - now.instant).components.seconds) - 1
            }
            skip(max(0, min(idle ?? .max, Int(end - now.seconds))))
        }
        if (state.nextDueSeconds ?? .max) <= now.seconds { try apply(.advance) }
    }

    /// Lets a second pass.
    mutating func tick(_ respond: Responder) throws {
        let end = Moment(now.instant + .seconds(1), seconds: now.seconds + 1)
        // The observer wakes at once for a lease that waits.
        while ports.values.joined().contains(where: \.delaysNewLease), now.instant < end.instant {
            now = Moment(now.instant + .milliseconds(125), seconds: now.seconds)
            try ask(respond)
        }
        now = end
        try ask(respond)
        try advertise([])
        for vmid in guests.keys.sorted()
        where HeardAddressValidator(state).hasReusedAddress(VMID(vmid, at: .lone)) {
            try sendReport(vmid)
        }
        if exchange(&reviewedIndex, with: state.index) != state.index {
            for vmid in ports.keys.sorted().filter(needsReview) { try sendReport(vmid) }
        }
        for node in merges.keys.sorted() { try reportWhatIsDue(on: node) }
        for outcome in sightings.ask(state, atSeconds: now.seconds, respond) { try report(outcome) }
        if (state.nextDueSeconds ?? .max) <= now.seconds { try apply(.advance) }
    }

    /// The guests that are due together share a command.
    private mutating func reportWhatIsDue(on node: String) throws {
        let due = (merges[node]?.due(at: now.instant) ?? []).sorted()
        let reports = due.compactMap { report(of: $0, on: node) }.filter(state.isChange)
        if !reports.isEmpty { try apply(.reportGuests(reports)) }
        for vmid in due { try sendReport(vmid) }
    }

    private func needsReview(_ vmid: UInt32) -> Bool {
        state.guest(numbered: VMID(vmid, at: .lone))?.guest.needsPeriodicCheck ?? false
    }

    private mutating func ask(_ respond: Responder) throws {
        for vmid in ports.keys.sorted() {
            let orders = guests[vmid].flatMap { merges[$0.node]?.portChecks[vmid] } ?? PortChecks()
            for nic in (ports[vmid] ?? []).indices {
                ports[vmid]?[nic].setChecks(orders["net\(nic)"])
                for request in ports[vmid]?[nic].advance(to: now) ?? [] {
                    questions.append(request.target)
                    senders.insert(request.sender)
                    guard respond(vmid, request.target), sightings.macvlans[request.target] == nil
                    else { continue }
                    let answer = PortFrame.arpReply(sender: request.target, to: request.sender)
                    ports[vmid]?[nic].record(answer, tag: request.tag, at: now)
                }
                for target in (ports[vmid]?[nic].drainSolicitations() ?? []).map(\.target) {
                    questions.append(target)
                    if respond(vmid, target) {
                        ports[vmid]?[nic].record(.neighbourDiscovery(target), at: now)
                    }
                }
            }
            try reportChanges(of: vmid)
        }
    }

    // MARK: What is known

    /// The addresses that DNS has for a VM.
    func answer(_ vmid: UInt32, _ type: RecordType = .a) -> [String] {
        let set = DomainName("g\(vmid).example.com").flatMap {
            state.zones.set(RecordSetKey(owner: $0, type: type))
        }
        return (set?.data ?? []).compactMap { IPAddress(octets: $0)?.description }
    }

    /// What `pipamctl status` says of guests.
    var notices: [Problem] {
        NamelessGuests(state).notices
            + HearingProblems(state: state, asks: configuration.asksGuests, nowSeconds: now.seconds)
            .notices
            + EndingProblems(state: state).notices
            + DeviceProblems(state: state, isListening: true, nowSeconds: now.seconds).notices
    }

    // MARK: From the observer to the state

    private mutating func plug(_ vmid: UInt32) throws {
        let guest = try #require(guests[vmid]).guest
        let isOpen = isListening && guest.isRunning && guest.kind == .qemu
        let macs = GuestConfiguration(guest.settings, kind: guest.kind).interfaces.compactMap(\.mac)
        ports[vmid] = isOpen ? macs.map { PortAddressTracker(of: $0, at: now.instant) } : nil
        guests[vmid]?.guest.heard = [:]
        try sendReport(vmid)
    }

    private mutating func reportChanges(of vmid: UInt32) throws {
        let all = (ports[vmid] ?? []).enumerated().map { ("net\($0)", $1.heard) }
        let heard = Dictionary(uniqueKeysWithValues: all.filter { $0.1 != HeardPort() })
        guard ports[vmid] != nil, heard != guests[vmid]?.guest.heard else { return }
        guests[vmid]?.guest.heard = heard
        try sendReport(vmid)
    }

    private mutating func sendReport(_ vmid: UInt32) throws {
        guard let (node, guest) = guests[vmid] else { return }
        try merge([.host(guest)], on: node)
    }

    private mutating func merge(_ facts: [GuestFact], on node: String) throws {
        let findings = Observations(
            time: now.instant, facts: facts,
            observerStatus: .reporting(node: node, zones: [:], locations: nil))
        var hasChanged = false
        for vmid in merges[node]?.add(findings).vmids ?? [] {
            // A stop and what the stopped guest yields are two reports; a third would never end.
            var reports = 0
            while let report = report(of: vmid, on: node), state.isChange(report) {
                reports += 1
                guard reports <= 2 else {
                    throw Violation(
                        invariant: .stateIsStable, finding: "the reports of \(vmid) do not end")
                }
                try apply(.reportGuests([report]))
                hasChanged = true
            }
        }
        guard hasChanged else { return }
        for vmid in merges.values.flatMap(\.guestsWithChangeChecks).sorted() {
            try sendReport(vmid)
        }
    }

    private mutating func report(of vmid: UInt32, on node: String) -> GuestReport? {
        let known = state.guest(numbered: VMID(vmid, at: .lone))
        let draft = merges[node]?.draft(
            of: vmid, known: known?.reported, isGone: known?.goneAtSeconds != nil, at: now)
        let reports = merges[node]?.reports(
            of: [draft].compactMap(\.self), in: state, at: now.instant)
        return reports?.first
    }
}
