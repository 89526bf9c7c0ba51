import ClusterState
import HostNetwork
import Inventory
import TestSupport
import Testing

/// A home whose leases run out, whose provider replaces the IPv6 prefix, and whose owner pulls
/// cables. It knows what is true, and shows `hosts` only what a wire and Proxmox would.
struct ModelHome {
    struct VM {
        let hasAgent: Bool
        /// It sends nothing but DHCP and the checks of new IPv6 addresses.
        let isQuiet: Bool
        let nicCount: Int
        var isRunning = false
        /// The second NIC is disconnected.
        var isUnplugged = false
        /// The last lease of each NIC, unless a phone has it by now.
        var leases: [Int: IPAddress] = [:]
        var renewedAt = 0
        /// The DHCP client has died, and whether the addresses outlive their leases.
        var client = (isDead: false, leavesAddresses: false)
        /// The prefixes in which its first NIC has made an address since it booted.
        var prefixes: [Int] = []
    }

    static let leaseSeconds = 100

    private(set) var hosts: ListeningHosts
    private(set) var vms: [UInt32: VM] = [:]
    private(set) var story: [String] = []
    private var random: SeededRandom
    private var time = 0
    private var leaseCount: UInt32 = 0
    private var prefix = 1
    /// The router advertises former prefixes as deprecated, as dnsmasq does; radvd leaves them out.
    private let deprecates: Bool
    private var wanReturnsAt = 0

    init(seed: UInt64) throws {
        (hosts, random, deprecates) = (
            try ListeningHosts(), SeededRandom(seed: seed), seed.isMultiple(of: 2)
        )
        try hosts.start()
        for vmid in UInt32(100)..<104 {
            vms[vmid] = VM(
                hasAgent: random.oneIn(3), isQuiet: random.oneIn(2), nicCount: random.pick([1, 2]))
            try write(vmid)
            try boot(vmid)
        }
        try advertise()
    }

    // MARK: The truth

    /// The addresses that the VM's name should lead to: those it has, or last had and nobody else
    /// has.
    func addresses(of vmid: UInt32) -> Set<String> {
        guard let vm = vms[vmid] else { return [] }
        let plugged = vm.leases.filter { $0.key == 0 || !vm.isUnplugged }
        let hasIPv6 = vm.leases[0] != nil && vm.prefixes.contains(prefix)
        return Set(
            (plugged.isEmpty ? vm.leases : plugged).values.map(\.description)
                + (hasIPv6 ? [Self.ipv6(of: vmid, in: prefix)] : []))
    }

    /// The VM runs, and has dropped its addresses at the end of their leases.
    func hasLostAddresses(_ vm: VM) -> Bool {
        vm.isRunning && vm.client == (true, false) && time >= vm.renewedAt + Self.leaseSeconds
    }

    private static func ipv6(of vmid: UInt32, in prefix: Int) -> String {
        "2001:db8:1:\(prefix):be24:11ff:fe00:\(String(vmid, radix: 16))"
    }

    // MARK: Time

    mutating func pass(_ seconds: Int) throws {
        for _ in 0..<seconds {
            time += 1
            if time.isMultiple(of: 16) { try advertise() }
            for (vmid, vm) in vms.sorted(by: { $0.key < $1.key }) where vm.isRunning {
                try live(vmid, vm)
            }
            let alive = vms.mapValues { hasLostAddresses($0) ? [] : Array($0.leases.values) }
            try hosts.tick { vmid, request in
                alive[vmid]?.contains(request.target) == true
                    ? .reply(sender: request.target, to: request.sender) : nil
            }
        }
    }

    private mutating func live(_ vmid: UInt32, _ vm: VM) throws {
        if !vm.client.isDead, time >= vm.renewedAt + Self.leaseSeconds / 2 {
            try lease(vmid, isRenewal: true)
        }
        guard time.isMultiple(of: 15) else { return }
        if !vm.isQuiet, !hasLostAddresses(vm) { try send(by: vmid) { [.request(sender: $0)] } }
        try pollAgent(of: vmid)
    }

    private mutating func pollAgent(of vmid: UInt32) throws {
        guard let vm = vms[vmid], vm.hasAgent else { return }
        let ipv4 = [0, 1].map { nic in vm.leases[nic].map { ["\($0)/24"] } ?? [] }
        let ipv6 = vm.prefixes.map { Self.ipv6(of: vmid, in: $0) + "/64" }
        try hosts.agent(of: vmid, says: ipv4[0] + ipv6, second: ipv4[1])
    }

    private mutating func advertise() throws {
        let isOnline = time >= wanReturnsAt
        var preferred = ["fd00::/64": 3_600, "2001:db8:1:\(prefix)::/64": isOnline ? 3_600 : 0]
        if deprecates { preferred["2001:db8:1:\(prefix - 1)::/64"] = 0 }
        let prefixes = try preferred.sorted { $0.key < $1.key }.map {
            RouterAdvertisement.Prefix(
                try #require(CIDR($0.key)), validSeconds: 7_200, preferredSeconds: UInt32($0.value))
        }
        let router = try #require(IPAddress("fe80::1"))
        try hosts.advertise([
            RouterAdvertisement(router: router, isDefault: true, prefixes: prefixes)
        ])
        for (vmid, vm) in vms.sorted(by: { $0.key < $1.key })
        where vm.isRunning && !vm.prefixes.contains(prefix) {
            vms[vmid]?.prefixes.append(prefix)
            try hosts.send(
                [.discovery(try #require(IPAddress(Self.ipv6(of: vmid, in: prefix))))], from: vmid)
            try pollAgent(of: vmid)
        }
    }

    // MARK: Events

    /// Lets one thing happen.
    mutating func stir() throws {
        let vmid = random.pick(vms.keys.sorted())
        let vm = try #require(vms[vmid])
        switch (Int.random(in: 0..<9, using: &random), vm.isRunning) {
        case (0, _):
            note("the provider replaces the prefix")
            (prefix, wanReturnsAt) = (prefix + 1, 0)
            try advertise()
            try pass(30)
        case (1, _):
            note("the WAN is down")
            wanReturnsAt = time + 600
        case (2, _):
            note("pipam restarts")
            hosts.stop()
            try hosts.start()
        case (3, true), (4, true): try stop(vmid, releases: random.oneIn(2))
        case (5, true):
            note("\(vmid) migrates")
            try hosts.migrate(vmid)
        case (6, true) where !vm.hasAgent && !vm.client.isDead:
            note("the DHCP client of \(vmid) dies")
            vms[vmid]?.client = (true, random.oneIn(2))
        case (_, true):
            note("the second cable of \(vmid) is \(vm.isUnplugged ? "plugged in" : "pulled")")
            vms[vmid]?.isUnplugged.toggle()
            try write(vmid)
        case (...5, false): try giveToPhone(nic: random.pick([0, vm.nicCount - 1]), of: vmid)
        case (_, false): try boot(vmid)
        }
    }

    private mutating func note(_ text: String) { story.append("\(time) s: \(text)") }

    private mutating func write(_ vmid: UInt32) throws {
        let vm = try #require(vms[vmid])
        let second =
            "net1: virtio=\(ListeningHosts.mac(vmid, nic: 1)),bridge=vmbr0,link_down="
            + (vm.isUnplugged ? "1" : "0")
        try hosts.write(vmid, (vm.hasAgent ? ["agent: 1"] : []) + (vm.nicCount > 1 ? [second] : []))
    }

    private mutating func boot(_ vmid: UInt32) throws {
        var vm = try #require(vms[vmid])
        (vm.isRunning, vm.isUnplugged, vm.prefixes, vm.client) = (true, false, [], (false, false))
        for nic in 0..<vm.nicCount where vm.leases[nic] == nil || random.oneIn(3) {
            leaseCount += 1
            vm.leases[nic] = .v4(IPv4Address(bits: 0x0A00_0010 + 256 * UInt32(nic) + leaseCount))
        }
        note("\(vmid) boots: \(vm)")
        vms[vmid] = vm
        try write(vmid)
        try hosts.run(vmid)
        try lease(vmid, isRenewal: false)
        try advertise()
    }

    private mutating func stop(_ vmid: UInt32, releases: Bool) throws {
        note("\(vmid) stops")
        if releases { try send(by: vmid) { [.leaseEnd($0)] } }
        vms[vmid]?.isRunning = false
        try hosts.run(vmid, false)
    }

    private mutating func giveToPhone(nic: Int, of vmid: UInt32) throws {
        guard let address = vms[vmid]?.leases.removeValue(forKey: nic) else { return }
        note("a phone gets \(address)")
        let mac = try #require(MACAddress(bits: 0x0200_0000_0000 + UInt64(time)))
        try hosts.hear(Device(address, mac: mac, isReply: false))
    }

    private mutating func lease(_ vmid: UInt32, isRenewal: Bool) throws {
        vms[vmid]?.renewedAt = time
        try send(by: vmid) { address in
            [
                .leaseRequest(address, transaction: 1, isRenewal: isRenewal, isFirmware: false),
                .leaseGrant(
                    address, transaction: 1, prefixLength: 24, seconds: UInt32(Self.leaseSeconds)),
            ]
        }
    }

    /// Sends frames about its address on each NIC that is plugged in.
    private mutating func send(by vmid: UInt32, _ frames: (IPAddress) -> [PortFrame]) throws {
        let vm = try #require(vms[vmid])
        for (nic, address) in vm.leases.sorted(by: { $0.key < $1.key })
        where nic == 0 || !vm.isUnplugged {
            try hosts.send(frames(address), from: vmid, nic: nic)
        }
    }
}
