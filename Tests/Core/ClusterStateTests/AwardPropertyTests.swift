import ClusterState
import Inventory
import Planning
import Records
import TestSupport
import Testing
import Zones

/// Invariants of names and addresses that several guests want.
@Suite struct AwardPropertyTests {
    private func start() throws -> ReplicatedState {
        var state = ReplicatedState()
        var settings = ClusterSettings()
        settings.naming.zones = [try StateUnderTest.name("example.com")]
        var mapping = NamingPolicy.Mapping(
            domain: settings.naming.zones[0],
            networks: ["10.0.0.0/8", "2001:db8::/32"].compactMap { CIDR($0) })
        mapping.trustsAll = true
        settings.naming.mappings = [mapping]
        settings.reverseNetworks = mapping.networks
        settings.brake.percent = 100
        _ = try state.apply(Command(.found(Rivals.cluster), atSeconds: Rivals.start))
        _ = try state.apply(Command(.configure(settings), atSeconds: Rivals.start))
        return state
    }

    /// A change of one guest gives the same result as deriving everything anew.
    @Test(arguments: seeds(1...12))
    func whoeverHasWhatFollowsFromTheGuestsAlone(seed: UInt64) throws {
        var state = try start()
        var rivals = Rivals(seed: seed)
        for _ in 0..<50 {
            _ = try state.follow(rivals.command(state))
            let scratch = try ReplicatedState(snapshot: state.snapshot())
            #expect(scratch.zones.zones == state.zones.zones)
            #expect(scratch.digest == state.digest)
            for id in state.guests.keys {
                #expect(scratch.publicationStatus(of: id) == state.publicationStatus(of: id))
            }
        }
    }

    /// Guests that are reported together get the same names and addresses in any order.
    @Test(arguments: seeds(1...12))
    func theOrderWithinACheckDoesNotMatter(seed: UInt64) throws {
        var state = try start()
        var other = state
        var rivals = Rivals(seed: seed, hasIPv6: false)
        for _ in 0..<60 {
            let command = rivals.command(state)
            _ = try state.follow(command)
            guard case .reportGuests(let reports) = command.body else {
                _ = try other.follow(command)
                continue
            }
            let reversed = Command(
                .reportGuests(reports.reversed()), atSeconds: command.timeSeconds)
            _ = try other.follow(reversed)
            #expect(other.zones.zones == state.zones.zones)
            for id in state.guests.keys {
                #expect(other.publicationStatus(of: id) == state.publicationStatus(of: id))
            }
        }
    }

    /// Of two guests with one name and one address, one is published.
    @Test(arguments: seeds(1...12))
    func twinsNeverBlockEachOther(seed: UInt64) throws {
        var state = try start()
        var rivals = Rivals(seed: seed, hasIPv6: false)
        let key = try StateUnderTest.key("twin.example.com")
        for _ in 0..<20 {
            let reports = [101, 102].map { rivals.twin($0) }
            _ = try state.apply(Command(.reportGuests(reports), atSeconds: rivals.time))
            rivals.time += 300
            _ = try state.apply(Command(.advance, atSeconds: rivals.time))
            #expect(state.zones.set(key)?.data == [[10, 0, 0, 1]])
        }
    }

    /// The work of a commit grows in proportion to what guests claim.
    @Test func manyAddressesCostNoMoreThanTheyAre() throws {
        let visits = try [100, 400].map { count in
            var state = try start()
            let reports = (UInt32(101)...102).map { Rivals.crowd($0, addresses: count) }
            _ = try state.apply(Command(.reportGuests(reports), atSeconds: Rivals.start))
            return state.zones.lastVisitCount
        }
        #expect(visits[0] >= 200 && visits[1] <= visits[0] * 4 + 20)
    }
}

/// Guests that want the same few names and addresses.
private struct Rivals {
    static let cluster = ClusterID(high: 5, low: 6)
    static let start: UInt64 = 1_700_000_000

    var time = start
    private var random: SeededRandom
    private let hasIPv6: Bool

    init(seed: UInt64, hasIPv6: Bool = true) {
        random = SeededRandom(seed: seed)
        self.hasIPv6 = hasIPv6
    }

    mutating func command(_ state: ReplicatedState) -> Command {
        time += UInt64(Int.random(in: 1...200, using: &random))
        let known = state.guests.keys.sorted()
        if random.oneIn(8), !known.isEmpty {
            return Command(.reportGone([random.pick(known)]), atSeconds: time)
        }
        if random.oneIn(8) { return Command(.advance, atSeconds: time) }
        if random.oneIn(10) { return Command(edit(), atSeconds: time) }
        let first = UInt32.random(in: 101...106, using: &random)
        let reports = (first...first + UInt32.random(in: 0...2, using: &random)).map { report($0) }
        return Command(.reportGuests(reports), atSeconds: time)
    }

    private mutating func edit() -> Command.Body {
        guard let name = DomainName("a.example.com") else { preconditionFailure("a name") }
        let set = RecordSet(owner: name, type: .a, ttlSeconds: 300, data: [[10, 9, 9, 9]])
        return .editRecords(
            RecordEdit([.init(set.key, random.oneIn(2) ? nil : set)], takesNames: true))
    }

    private mutating func report(_ vmid: UInt32) -> GuestReport {
        var guest = Self.guest(vmid)
        guest.name = random.oneIn(9) ? nil : random.pick(["a", "b", "c", "d"])
        guest.runState = random.pick([.running, .running, .stopped])
        guest.lock = random.oneIn(9) ? "backup" : nil
        guest.settings.aliases = random.oneIn(3) ? [random.pick(["a", "b", "x"])] : []
        guest.settings.service = random.oneIn(5) ? random.pick(["a", "www"]) : nil
        guest.interfaces[0].mac = MACAddress(bits: random.oneIn(4) ? 7 : UInt64(vmid))
        guest.interfaces[0].isLinkDown = random.oneIn(4)
        for _ in 0..<Int.random(in: 0...2, using: &random) {
            let number = UInt64.random(in: 1...5, using: &random)
            let address: IPAddress =
                hasIPv6 && random.oneIn(2)
                ? .v6(IPv6Address(high: 0x2001_0DB8 << 32, low: number))
                : .v4(IPv4Address(bits: 0x0A00_0000 | UInt32(number)))
            let length = random.oneIn(2) ? address.bitWidth : address.bitWidth / 2
            guest.add(address, prefixLength: length)
        }
        return GuestReport(
            guest: guest, addresses: random.oneIn(5) ? .unknown(reason: "silent") : .observed)
    }

    /// One of two guests with the same name and address, in any run state.
    mutating func twin(_ vmid: UInt32) -> GuestReport {
        var guest = Self.guest(vmid)
        guest.name = "twin"
        guest.runState = random.pick([.running, .stopped, .paused])
        guest.interfaces[0].isLinkDown = random.oneIn(3)
        guest.add(.v4(IPv4Address(bits: 0x0A00_0001)), prefixLength: 24)
        return GuestReport(guest: guest, addresses: .observed)
    }

    /// A guest with many addresses, which it shares with others like it.
    static func crowd(_ vmid: UInt32, addresses: Int) -> GuestReport {
        var guest = guest(vmid)
        guest.settings.service = "crowd"
        for number in 1...UInt32(addresses) {
            guest.add(.v4(IPv4Address(bits: 0x0A01_0000 | number << 1)), prefixLength: 8)
        }
        return GuestReport(guest: guest, addresses: .observed)
    }

    private static func guest(_ vmid: UInt32) -> Guest {
        var guest = Guest(
            id: GuestID(vmid: VMID(vmid, at: .lone), incarnation: ""), kind: .qemu, node: "pve1")
        guest.name = "crowd"
        guest.runState = .running
        var interface = GuestInterface(key: "net0")
        interface.bridge = "vmbr0"
        interface.mac = MACAddress(bits: UInt64(vmid))
        guest.interfaces = [interface]
        return guest
    }
}

extension Guest {
    fileprivate mutating func add(_ address: IPAddress, prefixLength: Int) {
        guard let address = InterfaceAddress(address, prefixLength: prefixLength) else { return }
        let found = GuestAddress(address, origin: .agent)
        if !interfaces[0].addresses.contains(found) { interfaces[0].addresses.append(found) }
        interfaces[0].addresses.sort()
    }
}
