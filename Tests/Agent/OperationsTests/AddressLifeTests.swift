import ClusterState
import Inventory
import Problems
import Records
import TestSupport
import Testing

@testable import Operations

/// Whatever happens in a network, nothing in use is given out, no key is renumbered without need,
/// and every conflict of a running guest is a problem. The truth is kept in `World`, which notes
/// what it has done and what it was answered, and never asks the table.
@Suite struct AddressLifeTests {
    @Test(arguments: UInt64(1)...12) func theModelAndTheClusterAgree(seed: UInt64) throws {
        var world = try World(seed: seed)
        for _ in 0..<200 {
            try world.step()
            world.expectConflictsReported()
        }
        #expect(world.granted > 5 && world.conflicts > 0)
    }
}

private struct World {
    private struct VM {
        let name: String
        let number: Int
        var isRunning = true
    }

    private struct Grant {
        let number: Int
        /// When it ends unless its guest is there.
        var until: UInt64
    }

    private static let cluster = ClusterID(high: 1, low: 2)
    /// The host, the gateway, the DHCP range, and the edges of an inner network.
    private static let fixed: Set = [2, 1, 25, 26, 27, 28, 29, 30, 16, 19]
    private static let host = 2
    /// What a claim for any address may get: nothing of the inner network.
    private static let choices: [Int] = Array(1...15) + Array(20...30)

    private var state = ReplicatedState()
    private var random: SeededRandom
    private var time: UInt64 = 1_700_000_000
    private var prefix = "10.0.5.0/27"
    private var vms: [UInt32: VM] = [:]
    private var records: Set<Int> = []
    /// By the name of the guest, which is also the key.
    private var grants: [String: Grant] = [:]
    /// Who was last given each address.
    private var lastHolders: [Int: String] = [:]
    private(set) var granted = 0
    private(set) var conflicts = 0

    init(seed: UInt64) throws {
        random = SeededRandom(seed: seed)
        try apply(.found(Self.cluster))
        try declare()
        try apply(.reportHosts([Host(name: "pve1", addresses: [Self.address(Self.host)])]))
    }

    private static func address(_ number: Int) -> IPAddress {
        .v4(IPv4Address(bits: 0x0A00_0500 | UInt32(number)))
    }

    private mutating func apply(_ body: Command.Body) throws {
        _ = try state.apply(Command(body, atSeconds: time))
    }

    private mutating func declare() throws {
        var network = Network(try #require(CIDR(prefix)))
        network.gateways = [Self.address(1)]
        network.ranges = [try #require(AddressRange(text: "10.0.5.1-10.0.5.30"))]
        network.dhcpRanges = [try #require(AddressRange(text: "10.0.5.25-10.0.5.30"))]
        var settings = ClusterSettings()
        settings.naming.zones = [try #require(DomainName("example.com"))]
        settings.networks = [network, Network(try #require(CIDR("10.0.5.16/30")))]
        try apply(.configure(settings, ConfigureTerms(isApproved: true)))
    }

    mutating func step() throws {
        let vmid = UInt32.random(in: 100...111, using: &random)
        let name = "g\(Int.random(in: 1...20, using: &random))"
        let number = Int.random(in: 1...30, using: &random)
        let before = Set(grants.keys.filter(isThere))
        switch Int.random(in: 0..<20, using: &random) {
        case 0...4: try claim(name, at: nil)
        case 5: try claim(name, at: number)
        case 6...9: try create(vmid, VM(name: name, number: grants[name]?.number ?? number))
        case 10, 11: try destroy(vmid)
        case 12: try toggle(vmid)
        case 13: try addRecord(at: number)
        case 14:
            prefix = random.pick(["10.0.5.0/27", "10.0.5.0/24", "10.0.4.0/23"])
            try declare()
        case 15: state = try ReplicatedState(snapshot: state.snapshot())
        default:
            time += random.pick([60, 700, 2_000, 86_400])
            try apply(.advance)
            grants = grants.filter { isThere($0.key) || $0.value.until > time }
        }
        for name in before where !isThere(name) { grants[name]?.until = time + 600 }
    }

    /// The guest of a claim is at its address.
    private func isThere(_ name: String) -> Bool {
        vms.values.contains { $0.name == name && $0.number == grants[name]?.number }
    }

    private mutating func claim(_ name: String, at wanted: Int?) throws {
        var request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR(prefix))), key: .token(name),
            strategy: wanted.map { .exactly(Self.address($0)) } ?? .sequential, followsGuest: true)
        request.guest = ClaimedGuest(name: name)
        let former = lastHolders.first { $0.value == name }?.key
        guard (try? apply(.claim(request))) != nil else {
            let isFull = !Self.choices.contains { isFree($0, for: name) }
            let isBlocked = grants[name].map { held in
                vms.values.contains { $0.number == held.number }
            }
            #expect(wanted != nil || isBlocked ?? isFull, "\(name) was refused")
            return
        }
        let claim = try #require(state.claim(of: request.key, in: request.pool))
        let number = Int(claim.address.number & 0xFF)
        if grants[name]?.number != number {
            granted += 1
            #expect(isFree(number, for: name), "\(name) got \(claim.address), which is in use")
        }
        if wanted == nil, let former, grants[name] != nil || isFree(former, for: name) {
            #expect(number == former, "\(name) was renumbered")
        } else if wanted == nil, lastHolders[number] != nil {
            #expect(!Self.choices.contains { isFree($0, for: name) && lastHolders[$0] == nil })
        }
        grants[name] = Grant(number: number, until: time + 1_800)
        lastHolders = lastHolders.filter { $0.value != name }
        lastHolders[number] = name
    }

    /// Nobody has the address, or only the guest that the key had it for.
    private func isFree(_ number: Int, for name: String) -> Bool {
        let there = vms.values.filter { $0.number == number }
        guard number != Self.host, !grants.values.contains(where: { $0.number == number }) else {
            return false
        }
        if lastHolders[number] == name, there.contains(where: { $0.name == name }) { return true }
        return there.isEmpty && !Self.fixed.contains(number) && !records.contains(number)
    }

    private mutating func create(_ vmid: UInt32, _ vm: VM) throws {
        guard vms[vmid] == nil else { return }
        vms[vmid] = vm
        try report(vmid, vm)
    }

    private mutating func toggle(_ vmid: UInt32) throws {
        vms[vmid]?.isRunning.toggle()
        if let vm = vms[vmid] { try report(vmid, vm) }
    }

    private mutating func destroy(_ vmid: UInt32) throws {
        vms[vmid] = nil
        try apply(.reportGone([GuestID(cluster: Self.cluster, vmid: vmid, incarnation: "")]))
    }

    private mutating func report(_ vmid: UInt32, _ vm: VM) throws {
        var guest = Guest(
            id: GuestID(cluster: Self.cluster, vmid: vmid, incarnation: ""), kind: .lxc,
            node: "pve1")
        (guest.name, guest.runState) = (vm.name, vm.isRunning ? .running : .stopped)
        var interface = GuestInterface(key: "net0")
        (interface.mac, interface.bridge) = (MACAddress(bits: UInt64(vmid) << 8), "vmbr0")
        let address = try #require(InterfaceAddress(Self.address(vm.number), prefixLength: 16))
        interface.addresses = [GuestAddress(address, origin: .configured)]
        guest.interfaces = [interface]
        try apply(.reportGuests([GuestReport(guest: guest, addresses: .observed)]))
    }

    private mutating func addRecord(at number: Int) throws {
        guard records.count < 3, records.insert(number).inserted else { return }
        let set = RecordSet(
            owner: try #require(DomainName("nas\(number).example.com")), type: .a, ttlSeconds: 60,
            data: [[10, 0, 5, UInt8(number)]])
        try apply(.editRecords(RecordEdit([RecordEdit.Change(set.key, set)])))
    }

    mutating func expectConflictsReported() {
        let problems = state.conflictProblems
        for number in 1...30 {
            let there = vms.values.filter { $0.number == number }
            let running = there.count(where: \.isRunning)
            let isForOther = grants.contains { $0.value.number == number && !isThere($0.key) }
            let isConflict = running > 0 && (there.count > 1 || number == Self.host || isForOther)
            let isError = running + (number == Self.host ? 1 : 0) > 1
            let reported = problems.filter { problem in
                problem.message.split { $0 == " " || $0 == "," }.contains("10.0.5.\(number)")
            }
            #expect(reported.map(\.isError) == (isConflict ? [isError] : []), "10.0.5.\(number)")
            conflicts += reported.count
        }
    }
}
