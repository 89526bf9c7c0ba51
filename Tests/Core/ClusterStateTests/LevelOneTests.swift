import ClusterState
import Inventory
import Planning
import Records
import TestSupport
import Testing

/// Some members know only level 1. The state that a log gives at that level must never change, not
/// by an octet.
@Suite struct LevelOneTests {
    /// The digests were taken from version 0.1.0.
    @Test(arguments: [
        (UInt64(1), "4d77d6c90ee615e291c99c817775df35"),
        (2, "3a84bba79595c046480580cb2df7a6fe"),
        (3, "ad014bf83c59e9be105d22b4ec2d78b0"),
        (4, "62f5ed90a3ebac74bde07af2856501ea"),
        (5, "40382f67d10c07dce917df87bf6a4e10"),
        (6, "6bf243d1606d43c56770844645ecb895"),
    ])
    func levelOneComesToWhatItAlwaysCameTo(seed: UInt64, digest: String) throws {
        var state = ReplicatedState(knownLevels: 1...1)
        var sum: [UInt8] = []
        for command in OldCommands.list(seed: seed, count: 150) {
            _ = try state.follow(command)
            sum = Digest128(hashing: sum + state.digest.octets).octets
        }
        #expect("\(Digest128(hashing: sum))" == digest)
    }
}

/// Commands as of version 0.1.0. Neither they nor the code that makes them may change.
private enum OldCommands {
    private static let cluster = ClusterID(high: 3, low: 4)
    private static let names = ["web1", "web2", "db", "shop", "web_1", "x.lab.example.net", "UP"]

    static func list(seed: UInt64, count: Int) -> [Command] {
        var random = SeededRandom(seed: seed)
        var time: UInt64 = 1_700_000_000
        var commands = [
            Command(.found(cluster), atSeconds: time),
            Command(.configure(settings(&random)), atSeconds: time),
        ]
        for _ in 0..<count {
            time += UInt64(Int.random(in: 1...900, using: &random))
            commands.append(Command(body(&random), atSeconds: time))
        }
        return commands
    }

    private static func body(_ random: inout SeededRandom) -> Command.Body {
        switch Int.random(in: 0..<24, using: &random) {
        case 0: .configure(settings(&random), ConfigureTerms(isApproved: true))
        case 1: .reportGone([id(&random), id(&random)])
        case 2, 3: .advance
        case 4: .reportHosts([Host(name: "pve1", addresses: [address(&random)])])
        case 5: .releaseBrake(.zones)
        case 6: edit(&random)
        default:
            .reportGuests(
                (0..<Int.random(in: 1...4, using: &random)).map { _ in report(&random) })
        }
    }

    private static func settings(_ random: inout SeededRandom) -> ClusterSettings {
        var settings = ClusterSettings()
        let domains = ["example.com", "lab.example.net"].compactMap { DomainName($0) }
        let networks = [["10.0.5.0/24", "2001:db8:0:5::/64"], ["10.0.5.16/28", "fd00:5::/32"]]
        settings.naming.zones = domains
        settings.naming.mappings = zip(domains, networks).map { domain, networks in
            var mapping = NamingPolicy.Mapping(
                domain: domain, networks: networks.compactMap { CIDR($0) })
            mapping.trustsAll = random.oneIn(2)
            mapping.trustedTags = ["Ops"]
            mapping.trustedPools = ["infra"]
            mapping.services = Set([HostLabel("www")].compactMap(\.self))
            return mapping
        }
        settings.naming.withdrawsStopped = random.oneIn(4)
        settings.reverseNetworks = ["10.0.0.0/8", "2001:db8::/32"].compactMap { CIDR($0) }
        settings.brake.percent = random.oneIn(2) ? 100 : 10
        settings.providers["powerdns"] = ProviderSettings()
        return settings
    }

    private static func id(_ random: inout SeededRandom) -> GuestID {
        GuestID(
            cluster: cluster, vmid: UInt32.random(in: 100...115, using: &random),
            incarnation: random.oneIn(9) ? "second" : "")
    }

    private static func address(_ random: inout SeededRandom) -> IPAddress {
        let number = UInt32.random(in: 1...24, using: &random)
        return random.oneIn(3)
            ? .v6(IPv6Address(high: 0x2001_0DB8_0000_0005, low: UInt64(number % 8)))
            : .v4(IPv4Address(bits: 0x0A00_0500 | number))
    }

    private static func edit(_ random: inout SeededRandom) -> Command.Body {
        let owner = random.pick(["web1.example.com", "db.example.com", "sub.example.com"])
        guard let name = DomainName(owner) else { preconditionFailure("\(owner) is a name") }
        let set = RecordSet(owner: name, type: .a, ttlSeconds: 300, data: [[10, 9, 9, 9]])
        return .editRecords(
            RecordEdit(
                [RecordEdit.Change(set.key, random.oneIn(2) ? nil : set, comment: "")],
                takesNames: true))
    }

    private static func report(_ random: inout SeededRandom) -> GuestReport {
        var guest = Guest(
            id: id(&random), kind: random.oneIn(2) ? .qemu : .lxc,
            node: random.pick(["pve1", "pve2"]))
        guest.name = random.oneIn(12) ? nil : random.pick(names)
        guest.hostName = random.oneIn(4) ? random.pick(names) : nil
        guest.runState = random.pick([.running, .running, .running, .stopped, .paused, .unknown])
        guest.lock = random.oneIn(15) ? random.pick(["backup", "clone"]) : nil
        guest.pool = random.oneIn(4) ? "infra" : nil
        guest.tags = random.oneIn(3) ? [random.pick(["ops", "Ops"])] : []
        if random.oneIn(3) {
            guest.settings.aliases = [random.pick(names), "alias"]
            guest.settings.service = random.pick(["www", "web1", "ntp"])
        }
        guest.interfaces = (0..<Int.random(in: 0...2, using: &random)).map {
            interface($0, of: guest.id, &random)
        }
        return GuestReport(
            guest: guest, addresses: random.oneIn(4) ? .unknown(reason: "silent") : .observed)
    }

    private static func interface(
        _ number: Int, of id: GuestID, _ random: inout SeededRandom
    ) -> GuestInterface {
        var interface = GuestInterface(key: "net\(number)")
        interface.mac = MACAddress(bits: random.oneIn(5) ? 6 : UInt64(id.vmid) << 8)
        interface.bridge = "vmbr0"
        interface.isLinkDown = random.oneIn(5)
        interface.routingDomain = random.oneIn(9) ? RoutingDomain("blue") ?? .global : .global
        let addresses = (0..<Int.random(in: 0...3, using: &random)).compactMap { _ in
            let address = address(&random)
            let length = random.oneIn(4) ? address.bitWidth : address.bitWidth / 2
            return InterfaceAddress(address, prefixLength: length).map {
                GuestAddress($0, origin: random.pick([.configured, .agent, .agent]))
            }
        }
        interface.addresses = Set(addresses).sorted()
        return interface
    }
}
