import ClusterState
import ConfigurationFiles
import HostNetwork
import Inventory
import Proxmox
import ProxmoxGuests
import Records
import Testing
import Zones

@testable import AgentTestSupport
@testable import GuestObservation

/// A host, the API, the merge and the state, with a clock that is moved by hand. Tests say what the
/// sources see, and ask DNS.
struct Transcript {
    static let mac = "BC:24:11:00:00:01"

    private(set) var state = ReplicatedState()
    private var merge: GuestMerge
    private var now = ContinuousClock.now
    private var seconds: UInt64
    private let sample = SampleCluster()
    /// What the host last said of each guest.
    private var guests: [UInt32: HostGuest] = [:]

    init(withdrawsStopped: Bool = false) throws {
        merge = GuestMerge(Configuration(), site: .lone)
        seconds = sample.seconds
        var settings = try sample.settings()
        settings.naming.withdrawsStopped = withdrawsStopped
        try apply(.found(sample.id))
        try apply(.configure(settings))
    }

    /// A machine's configuration file with one interface.
    static func vm(_ name: String, _ lines: String...) -> String {
        (["name: \(name)", "smbios1: uuid=0001", "net0: virtio=\(mac),bridge=vmbr0"]
            + ["ide2: local:vm-100-cloudinit,media=cdrom"] + lines).joined(separator: "\n")
    }

    /// A container's configuration file with one interface.
    static func container(_ name: String, ip: String = "dhcp") -> String {
        "hostname: \(name)\nnet0: name=eth0,bridge=vmbr0,hwaddr=\(mac),ip=\(ip)"
    }

    // MARK: What happens

    /// A guest's file is written. VMIDs from 200 on are containers.
    mutating func write(_ file: String, of vmid: UInt32 = 100) throws {
        let settings = GuestConfigurationFile.values(in: Array(file.utf8))
        let kind: Guest.Kind = vmid < 200 ? .qemu : .lxc
        guests[vmid] =
            guests[vmid] ?? HostGuest(vmid: vmid, kind: kind, settings: [:], isRunning: false)
        try host(vmid) { $0.settings = settings }
    }

    /// - Parameter inside: a container's addresses.
    mutating func run(_ vmid: UInt32 = 100, inside: [String] = [], on bridge: String? = "vmbr0")
        throws
    {
        try host(vmid) { guest in
            guest.isRunning = true
            guest.containerInterfaces = guest.kind == .lxc ? [Self.nic(inside)] : nil
            guest.attachments = [
                "net0": Attachment(bridge: bridge, vlan: nil, uplinks: [], path: [])
            ]
        }
    }

    mutating func stop(_ vmid: UInt32 = 100) throws {
        try host(vmid) {
            $0.isRunning = false
            $0.containerInterfaces = nil
            $0.attachments = [:]
        }
    }

    /// The API reports a machine, with what its guest agent said so many seconds ago.
    mutating func agentSays(
        _ addresses: String..., of vmid: UInt32 = 100, ago: Int = 0, on node: String = "pve1",
        others: [ObservedInterface] = []
    ) throws {
        var guest = try #require(state.guest(numbered: VMID(vmid, at: .lone))?.guest)
        let configured = GuestConfiguration(guests[vmid]?.settings ?? [:], kind: .qemu).interfaces
        guest.interfaces = AddressMatch.attach(
            [Self.nic(addresses)] + others, to: configured, origin: .agent)
        guest.node = node
        guest.runState = .running
        guest.addressProblem = nil
        let report = GuestReport(guest: guest, addresses: .observed)
        try hear(Observations(time: now, facts: [.api(report, polledAt: now - .seconds(ago))]))
    }

    /// The guest's file has moved to another host.
    mutating func move(_ vmid: UInt32 = 100, to node: String) throws {
        let places = GuestLocations(nodes: [vmid: node], hasQuorum: true)
        try hear(
            Observations(
                time: now, facts: [.departure(vmid: vmid)],
                observerStatus: .reporting(node: "pve1", zones: [:], locations: places)))
    }

    /// The leader reads the guest's file at a host without an agent.
    mutating func readFile(of vmid: UInt32 = 100, at node: String) throws {
        try hear(Observations(time: now, facts: [.file(try #require(guests[vmid]), node: node)]))
    }

    mutating func silenceHost() throws {
        try hear(Observations(time: now, observerStatus: .silent))
    }

    mutating func wait(_ length: Int) throws {
        now += .seconds(length)
        seconds += UInt64(length)
        try report(merge.due(at: now).sorted())
        try apply(.advance)
    }

    mutating func apply(_ body: Command.Body) throws {
        _ = try state.apply(Command(body, atSeconds: seconds))
    }

    // MARK: What is known

    /// The IPv4 addresses that DNS has for a name.
    func answer(_ label: String) throws -> [String] {
        let name = try #require(DomainName("\(label).example.com"))
        let data = state.zones.set(RecordSetKey(owner: name, type: .a))?.data ?? []
        return data.compactMap { IPAddress(octets: $0)?.description }
    }

    func guest(_ vmid: UInt32 = 100) throws -> Guest {
        try #require(state.guest(numbered: VMID(vmid, at: .lone))?.guest)
    }

    var awaitsReview: Bool { merge.nextExpiry != nil }

    static func nic(_ addresses: [String], _ name: String = "eth0", mac: String = mac)
        -> ObservedInterface
    {
        ObservedInterface(
            name: name, mac: MACAddress(mac),
            addresses: addresses.compactMap { InterfaceAddress($0) })
    }

    private mutating func host(_ vmid: UInt32, change: (inout HostGuest) -> Void) throws {
        var guest = try #require(guests[vmid])
        change(&guest)
        guests[vmid] = guest
        try hear(
            Observations(
                time: now, facts: [.host(guest)],
                observerStatus: .reporting(node: "pve1", zones: [:], locations: nil)))
    }

    private mutating func hear(_ findings: Observations) throws {
        try report(merge.add(findings).vmids)
        now += .milliseconds(1)
    }

    private mutating func report(_ vmids: [UInt32]) throws {
        for vmid in vmids {
            let known = state.guest(numbered: VMID(vmid, at: .lone))
            let isGone = known?.goneAtSeconds != nil
            let moment = Moment(now, seconds: seconds)
            guard
                let draft = merge.draft(of: vmid, known: known?.guest, isGone: isGone, at: moment),
                let report = merge.reports(of: [draft], in: state, at: now).first
            else { continue }
            try apply(.reportGuests([report]))
            // Otherwise it would be proposed again for ever.
            #expect(!state.isChange(report))
        }
    }
}
