import ClusterState
import Inventory
import Records
import TestSupport
import Testing

/// Which address a claim or a reservation gets in the replay of an old log, and the reason of each
/// refusal, must never change.
@Suite struct EarlierClaimTests {
    /// The digests are of the outcomes of version 0.3.0.
    @Test(arguments: [
        (UInt32(1), "0e766cb4ecaf0f2650102ca7147fed9a"), (2, "4e2c271590aeb436d5552d7423012543"),
        (3, "1c25466e3f6cafac40afec9b6655da36"),
    ])
    func aLevelComesToWhatItAlwaysCameTo(level: UInt32, digest: String) throws {
        var sum: [UInt8] = []
        var granted = 0
        for seed in UInt64(1)...8 {
            var state = ReplicatedState(level: level)
            var commands = OldClaimCommands(random: SeededRandom(seed: seed), level: level)
            for command in commands.list(count: 250) {
                do {
                    // No log of level 1 has these, so only time passes.
                    if level == 1, case .reserveAddress = command.body {
                        sum += Array("levelUnsupported".utf8)
                        _ = try state.apply(
                            Command(.pausePublishing(false), atSeconds: command.timeSeconds))
                    } else {
                        _ = try state.apply(command)
                    }
                } catch {
                    guard case .refused(let refusal) = error else { throw error }
                    sum += Array("\(refusal.reason)".utf8)
                }
                let claims = state.claims.map {
                    "\($0.pool) \($0.key) \($0.address) \($0.expiresAtSeconds ?? 0)"
                }
                sum = Digest128(hashing: sum + claims.sorted().joined().utf8).octets
                granted = max(granted, state.claims.count)
            }
        }
        #expect(granted > 5)
        #expect("\(Digest128(hashing: sum))" == digest)
    }
}

/// Commands as of version 0.3.0. Neither they nor the code that makes them may change.
private struct OldClaimCommands {
    private static let cluster = ClusterID(high: 3, low: 4)

    var random: SeededRandom
    let level: UInt32

    mutating func list(count: Int) -> [Command] {
        var time: UInt64 = 1_700_000_000
        let bodies = [.found(Self.cluster), configure()] + (0..<count).map { _ in body() }
        return bodies.map { body in
            time += UInt64(number(1...200))
            return Command(body, atSeconds: time)
        }
    }

    private mutating func number(_ range: ClosedRange<Int>) -> Int {
        Int.random(in: range, using: &random)
    }

    private mutating func body() -> Command.Body {
        switch number(0...29) {
        case 0: configure()
        case 1, 2: .reportGone([id(), id()])
        case 3, 4, 5: .advance
        case 6: .reportHosts([Host(name: "pve1", addresses: [address()])])
        case 7: record()
        case 8...13: .reportGuests([report()])
        case 14...16:
            .settleClaim(
                ClaimAction(random.oneIn(3) ? .confirm : .release, pool: pool(), key: key()))
        case 17, 18: reservation()
        case 19: .freeAddress(ReservationRemoval(.key(key()), in: pool()))
        default: claim()
        }
    }

    private mutating func address() -> IPAddress {
        .v4(IPv4Address(bits: 0x0A00_0500 | UInt32(number(0...31))))
    }

    private mutating func pool() -> ClaimPool {
        let text = random.pick(["10.0.5.0/27", "10.0.5.0/27", "10.0.5.8/29"])
        guard let prefix = CIDR(text) else { preconditionFailure(text) }
        return ClaimPool(prefix)
    }

    private mutating func id() -> GuestID {
        GuestID(vmid: VMID(UInt32(number(100...107)), at: .lone), incarnation: "")
    }

    private mutating func key() -> ClaimKey {
        let number = number(100...107)
        let mac = MACAddress(bits: UInt64(number) << 8).map(ClaimKey.mac)
        return (random.oneIn(2) ? mac : nil) ?? .token("web\(number)")
    }

    private mutating func configure() -> Command.Body {
        var settings = ClusterSettings()
        settings.naming.zones = [DomainName("example.com")].compactMap(\.self)
        settings.naming.mappings = settings.naming.zones.map {
            NamingPolicy.Mapping(domain: $0, networks: [CIDR("10.0.5.0/24")].compactMap(\.self))
        }
        var network = Network(pool().subnet)
        let inside = (0..<4).map { _ in address() }.filter(network.prefix.contains)
        network.reservedRanges = inside.prefix(1).map { AddressRange($0) }
        if level >= 3 {
            network.gateways = Array(inside.dropFirst().prefix(1))
            network.dhcpRanges = inside.dropFirst(2).prefix(1).map { AddressRange($0) }
            network.nameServers = Array(inside.dropFirst(3))
        }
        settings.networks = [network]
        return .configure(settings, ConfigureConditions(isApproved: true))
    }

    private mutating func record() -> Command.Body {
        guard let name = DomainName("nas\(number(1...3)).example.com") else {
            preconditionFailure("no name")
        }
        let data: [UInt8] = [10, 0, 5, UInt8(number(0...31))]
        let set = RecordSet(owner: name, type: .a, ttlSeconds: 300, data: [data])
        return .editRecords(RecordEdit([RecordEdit.Change(set.key, set)]))
    }

    private mutating func reservation() -> Command.Body {
        .reserveAddress(
            Reservation(
                pool: pool(), key: key(), address: address(),
                options: [.init("hostname", "nas\(number(1...3)).example.com")],
                relatedMACs: Set([key().mac].compactMap(\.self)), requester: "foreman"),
            acceptsOffer: random.oneIn(2))
    }

    private mutating func claim() -> Command.Body {
        let strategy: ClaimStrategy =
            switch number(0...7) {
            case 0: .onlyHeld
            case 1, 2: .sequential
            case 3: .random(seed: UInt64(number(0...999)))
            case 4: .outside([address(), address()])
            default: .exactly(address())
            }
        return .claim(
            ClaimRequest(
                pool: pool(), key: key(), excluded: [AddressRange(address())], strategy: strategy,
                lifeSeconds: UInt64(number(1...3_600)), isOffer: level >= 2 && random.oneIn(4),
                followsGuest: level >= 3 && random.oneIn(2)))
    }

    private mutating func report() -> GuestReport {
        var guest = Guest(id: id(), kind: random.oneIn(2) ? .qemu : .lxc, node: "pve1")
        guest.name = "web\(guest.id.vmid)"
        guest.runState = random.oneIn(4) ? .stopped : .running
        guest.isTemplate = random.oneIn(12)
        var interface = GuestInterface(key: "net0")
        interface.mac = MACAddress(bits: UInt64(guest.id.vmid.number) << 8)
        interface.bridge = "vmbr0"
        let origin: GuestAddress.Origin = random.oneIn(3) ? .configured : .agent
        interface.addresses = [InterfaceAddress(address(), prefixLength: 24)].compactMap(\.self)
            .map { GuestAddress($0, origin: origin) }
        if level >= 3, random.oneIn(4) { interface.gateways = [address()] }
        guest.interfaces = [interface]
        return GuestReport(guest: guest, addresses: .observed)
    }
}
