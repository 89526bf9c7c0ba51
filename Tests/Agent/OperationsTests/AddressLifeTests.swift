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
    @Test func theModelAndTheClusterAgree() throws {
        var tried: Set<Use> = []
        for seed in UInt64(1)...12 {
            var world = try World(seed: seed)
            for step in 0..<200 {
                try world.step()
                world.expectConflictsReported()
                if step.isMultiple(of: 20) { tried.formUnion(try world.askAsStrangers()) }
            }
            #expect(world.granted > 5 && world.conflicts > 0, "seed \(seed)")
            try world.restoreWithoutGuests()
            tried.formUnion(try world.askAsStrangers())
        }
        #expect(tried == Set(Use.allCases))
        #expect(Use.allCases.count == AddressTable.printedRows.count)
    }
}

/// What the world does with addresses.
private enum Use: CaseIterable {
    case host, guest, reservation, claim, entry, gateway, sdnEntry, record, nameServer, missingGuest
    case lease, device, behindVM, destroyedGuest, range, endedClaim

    /// The address is a certain machine's, whatever a VM sends.
    static let firm: Set<Use> = [.host, .guest, .reservation, .claim, .sdnEntry]
    /// The operator cannot give it to another machine without ending that use.
    static let promised = firm.union([.entry, .record, .missingGuest])
    /// No claim gets it.
    static let taken = promised.union([.gateway, .nameServer, .lease, .range])
    /// It may be in use, so it is chosen last.
    static let doubtful: Set<Use> = [.device, .behindVM, .endedClaim]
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
    /// The network and the broadcast address of an inner network.
    private static let edges: Set = [16, 19]
    private static let host = 2
    /// What a claim for any address may get: nothing of the inner network.
    private static let choices: [Int] = Array(1...15) + Array(20...30)

    private let seed: UInt64
    private var state = ReplicatedState()
    private var random: SeededRandom
    private var time: UInt64 = 1_700_000_000
    private var prefix = "10.0.5.0/27"
    private var vms: [UInt32: VM] = [:]
    /// The addresses of all uses but guests and claims.
    private var placed: [Use: Set<Int>] = [
        .gateway: [1], .host: [host], .nameServer: [3], .range: edges.union(25...30),
    ]
    /// The keys that have given up their last address.
    private var released: Set<String> = []
    /// By the name of the guest, which is also the key.
    private var grants: [String: Grant] = [:]
    /// Who was last given each address.
    private var lastHolders: [Int: String] = [:]
    private(set) var granted = 0
    private(set) var conflicts = 0

    init(seed: UInt64) throws {
        self.seed = seed
        random = SeededRandom(seed: seed)
        try apply(.found(Self.cluster))
        try declare()
        try apply(.reportHosts([Host(name: "pve1", addresses: [Self.address(Self.host)])]))
    }

    private var pool: ClaimPool { get throws { ClaimPool(try #require(CIDR(prefix))) } }

    private static func address(_ number: Int) -> IPAddress {
        .v4(IPv4Address(bits: 0x0A00_0500 | UInt32(number)))
    }

    private mutating func apply(_ body: Command.Body) throws {
        _ = try state.apply(Command(body, atSeconds: time))
    }

    private mutating func declare() throws {
        var network = Network(try #require(CIDR(prefix)))
        network.gateways = [Self.address(1)]
        network.nameServers = [Self.address(3)]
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
        switch Int.random(in: 0..<23, using: &random) {
        case 0...4: try claim(name, at: nil)
        case 5: try claim(name, at: number)
        case 6...9: try create(vmid, VM(name: name, number: grants[name]?.number ?? number))
        case 10, 11: try destroy(vmid)
        case 12: try toggle(vmid)
        case 13: try release(name)
        case 14:
            prefix = random.pick(["10.0.5.0/27", "10.0.5.0/24", "10.0.4.0/23"])
            try declare()
        case 15: state = try ReplicatedState(snapshot: state.snapshot())
        case 16...18:
            try place(
                random.pick([.record, .reservation, .entry, .sdnEntry, .lease, .device, .behindVM]),
                at: number)
        default:
            time += random.pick([60, 700, 2_000, 86_400])
            try apply(.advance)
            placed[.destroyedGuest] = []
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
            pool: try pool, key: .token(name),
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
        } else if wanted == nil {
            let least = Self.choices.filter { isFree($0, for: name) }.map(risk).min()
            #expect(risk(of: number) == least, "seed \(seed): \(name) got \(claim.address)")
        }
        released.remove(name)
        grants[name] = Grant(number: number, until: time + 1_800)
        lastHolders = lastHolders.filter { $0.value != name }
        lastHolders[number] = name
    }

    /// How likely it is that somebody counts on an address that is free.
    private func risk(of number: Int) -> Int {
        guard uses(of: number).isDisjoint(with: [.device, .behindVM]) else { return 3 }
        return lastHolders[number].map { released.contains($0) ? 1 : 2 } ?? 0
    }

    private mutating func release(_ name: String) throws {
        guard lastHolders.values.contains(name), released.insert(name).inserted else { return }
        grants[name] = nil
        try apply(.settleClaim(ClaimSettlement(.release, pool: pool, key: .token(name))))
    }

    private func uses(of number: Int) -> Set<Use> {
        var uses = Set(placed.filter { $0.value.contains(number) }.keys)
        if vms.values.contains(where: { $0.number == number }) { uses.insert(.guest) }
        if let name = lastHolders[number] {
            uses.insert(grants[name] == nil ? .endedClaim : .claim)
        }
        return uses
    }

    /// Nobody has the address, or only the guest that the key had it for.
    private func isFree(_ number: Int, for name: String) -> Bool {
        let there = vms.values.filter { $0.number == number }
        guard number != Self.host, !grants.values.contains(where: { $0.number == number }) else {
            return false
        }
        if lastHolders[number] == name, there.contains(where: { $0.name == name }) { return true }
        return uses(of: number).isDisjoint(with: Use.taken)
    }

    private mutating func create(_ vmid: UInt32, _ vm: VM) throws {
        guard vms[vmid] == nil, !uses(of: vm.number).contains(.device) else { return }
        vms[vmid] = vm
        try report(vmid, vm)
    }

    private mutating func toggle(_ vmid: UInt32) throws {
        vms[vmid]?.isRunning.toggle()
        if let vm = vms[vmid] { try report(vmid, vm) }
    }

    private mutating func destroy(_ vmid: UInt32) throws {
        if let vm = vms.removeValue(forKey: vmid) { placed[.destroyedGuest] = [vm.number] }
        try apply(.reportGone([GuestID(cluster: Self.cluster, vmid: vmid, incarnation: "")]))
    }

    private static func guest(_ vmid: UInt32, _ name: String, _ kind: Guest.Kind) -> Guest {
        var guest = Guest(
            id: GuestID(cluster: cluster, vmid: vmid, incarnation: ""), kind: kind, node: "pve1")
        var interface = GuestInterface(key: "net0")
        (interface.mac, interface.bridge) = (MACAddress(bits: UInt64(vmid) << 8), "vmbr0")
        (guest.name, guest.runState, guest.interfaces) = (name, .running, [interface])
        return guest
    }

    private mutating func report(_ vmid: UInt32, _ vm: VM) throws {
        var guest = Self.guest(vmid, vm.name, .lxc)
        guest.runState = vm.isRunning ? .running : .stopped
        let address = try #require(InterfaceAddress(Self.address(vm.number), prefixLength: 16))
        guest.interfaces[0].addresses = [GuestAddress(address, origin: .configured)]
        try apply(.reportGuests([GuestReport(guest: guest, addresses: .observed)]))
    }

    mutating func expectConflictsReported() {
        let problems = state.conflictProblems
        for number in 1...30 {
            let there = vms.values.filter { $0.number == number }
            let running = there.count(where: \.isRunning)
            let isForOther =
                grants.contains { $0.value.number == number && !isThere($0.key) }
                || !uses(of: number).isDisjoint(with: [.reservation, .entry, .sdnEntry])
            let isConflict = running > 0 && (there.count > 1 || number == Self.host || isForOther)
            let isError = running + (number == Self.host ? 1 : 0) > 1
            let reported = problems.filter { problem in
                problem.message.split { $0 == " " || $0 == "," }.contains("10.0.5.\(number)")
            }
            #expect(
                reported.map(\.isError) == (isConflict ? [isError] : []),
                "seed \(seed): 10.0.5.\(number)")
            conflicts += reported.count
        }
    }
}

// MARK: - Other uses, and other applicants

extension World {
    /// Brings a use about, once. Foreman and the operator have to be refused what is in use.
    private mutating func place(_ use: Use, at number: Int) throws {
        let there = uses(of: number)
        guard placed[use] == nil, use != .device || there.isEmpty else { return }
        let isRefused =
            switch use {
            case .reservation: !there.isDisjoint(with: Use.taken)
            case .entry: !there.isDisjoint(with: Use.promised) || Self.edges.contains(number)
            default: false
            }
        for body in try commands(placing: use, at: Self.address(number)) {
            let isDone = (try? apply(body)) != nil
            #expect(isDone != isRefused, "seed \(seed): \(use) beside \(there)")
        }
        guard !isRefused else { return }
        placed[use] = [number]
        if use == .reservation { lastHolders[number] = nil }
    }

    private func commands(placing use: Use, at address: IPAddress) throws -> [Command.Body] {
        let mac = try #require(MACAddress(bits: 0x0200_0000_0000 + UInt64(placed.count)))
        let zone = try #require(DomainName("example.com"))
        let set = RecordSet(
            owner: try #require(DomainName("\(use).example.com")), type: .a, ttlSeconds: 60,
            data: [address.octets])
        switch use {
        case .reservation:
            let reservation = Reservation(
                pool: try pool, key: .mac(mac), address: address, options: [], relatedMACs: [],
                requester: "foreman")
            return [.reserveAddress(reservation)]
        case .entry:
            let entry = OwnEntry(ScopedAddress(address), mac: mac)
            return [.edit(.entries(EntryEdit([.init(from: nil, to: entry)])))]
        case .sdnEntry:
            let entries = SDNEntry.keyed([try #require(SDNEntry(address, zone: "lab", mac: mac))])
            let subnet = SDNLayout.Subnet(
                vnet: "vnet1", prefix: try #require(CIDR("10.0.0.0/16")), gateway: nil,
                dhcpRanges: [])
            let vnet = SDNLayout.VNet(zone: "lab", vlan: nil, lacksDHCP: false)
            let report = SDNReport(
                layout: SDNLayout(vnets: ["vnet1": vnet], subnets: [subnet]), entries: entries)
            return state.sdn.changes(by: report, routingDomains: [:], rules: state.rules).map {
                .changeSDN($0)
            }
        case .lease:
            var key = UpdateKey(name: "router")
            (key.subtrees, key.networks, key.types) = ([zone], [try pool.subnet], [.a])
            let step = ZoneUpdate.Step(.add, set.key, data: address.octets)
            let update = ZoneUpdate(keyName: key.name, zone: zone, steps: [step])
            return [.keyed(.add(key)), .keyed(.update(update))]
        case .device:
            return [
                .reportDevices(
                    DeviceReport([Device(address, mac: mac, isReply: false)], in: try pool))
            ]
        case .behindVM:
            var guest = Self.guest(200, "docker", .qemu)
            guest.interfaces[0].heard = [
                HeardAddress(address, evidence: .request, sinceSeconds: time)
            ]
            return [.reportGuests([GuestReport(guest: guest, addresses: .observed)])]
        default: return [.editRecords(RecordEdit([RecordEdit.Change(set.key, set)]))]
        }
    }

    /// The cluster is lost, and a new one has its backup before Proxmox has the guests again.
    mutating func restoreWithoutGuests() throws {
        var backup = state
        backup.trimForBackup()
        backup.handOver(to: Self.cluster, keys: [:])
        state = ReplicatedState()
        for body in [.found(Self.cluster)] + backup.restoringCommands(as: 1) { try apply(body) }
        placed[.missingGuest] = Set(vms.values.map(\.number))
        try apply(.reportGone(state.guests.keys.filter { vms[$0.vmid] != nil }.sorted()))
        vms = [:]
    }

    /// Asks for every address as each kind of applicant that has nothing yet. Returns the uses that
    /// were the only one of an address, and so decided.
    func askAsStrangers() throws -> Set<Use> {
        let guest = Self.guest(999, "stranger", .qemu)
        let interface = guest.interfaces[0]
        let request = ClaimRequest(pool: try pool, key: .token("stranger"), strategy: .sequential)
        for number in 1...30 {
            let (address, there) = (ScopedAddress(Self.address(number)), uses(of: number))
            let heard = HeardAddress(address.address, evidence: .traffic, sinceSeconds: time)
            let promised = Use.promised.union(Self.edges.contains(number) ? [.range] : [])
            let refusals: [(Applicant, Set<Use>)] = [
                (.chosen(request), Use.taken.union(Use.doubtful)),
                (.byNumber(request), Use.taken), (.foreman([]), Use.taken),
                (.heard(heard, on: interface, of: guest), Use.firm.union([.gateway])),
                (.entry(OwnEntry(address, mac: interface.mac), former: nil), promised),
                (.assigned(to: guest), promised.union([.gateway, .nameServer])),
            ]
            let given = refusals.map { state.addressTable.objection(to: address, for: $0.0) == nil }
            #expect(
                given == refusals.map { there.isDisjoint(with: $0.1) }, "seed \(seed): \(there)")
        }
        return Set((1...30).map(uses).filter { $0.count == 1 }.joined())
    }
}
