import Inventory
import Records
import Zones

/// Reverse zones for addresses that are private to each network (RFC 6303, RFC 7793): a resolver
/// that sends us all its reverse queries gets NXDOMAIN for those without records, and does not ask
/// the root servers.
///
/// A zone of the operator has precedence: one with the same name or above replaces the built-in
/// zone, one below is delegated to, so that names on the way to it exist (RFC 8020).
struct PrivateZones: Sendable {
    /// The TTL of built-in records and negative answers (RFC 6303 sections 3 and 4).
    private static let ttlSeconds: UInt32 = 10_800
    /// That of aliases is shorter, since they end when a setting changes.
    private static let aliasTTLSeconds: UInt32 = 300

    private let isOn: Bool
    /// The apexes of the operator's zones.
    private var others: Set<DomainName> = []
    /// The built-in zones now served, each with the operator's zones that it delegates to.
    private var held: [DomainName: Set<DomainName>] = [:]

    init(isOn: Bool) {
        self.isOn = isOn
    }

    /// Records changes of the operator's zones, and returns the resulting changes of built-in
    /// zones.
    mutating func follow(_ changes: [ZoneChange]) -> [ZoneChange] {
        var hasChanged = held.isEmpty && isOn
        for change in changes {
            switch change {
            case .replaced(let apex, _):
                if others.insert(apex).inserted { hasChanged = true }
            case .removed(let apex):
                if others.remove(apex) != nil { hasChanged = true }
            case .updated, .drafted, .signed:
                break
            }
        }
        return hasChanged ? adjust() : []
    }

    /// Recomputes which built-in zones and delegations are served, and returns the changes.
    private mutating func adjust() -> [ZoneChange] {
        var wanted: [DomainName: Set<DomainName>] = [:]
        if isOn {
            for apex in Self.apexes where !others.contains(where: { apex.isAtOrBelow($0) }) {
                wanted[apex] = others.filter { $0.isAtOrBelow(apex) }
            }
        }
        var changes: [ZoneChange] = []
        for apex in held.keys.sorted() where wanted[apex] == nil {
            // An operator's zone of that name has replaced it already.
            if !others.contains(apex) { changes.append(.removed(apex: apex)) }
        }
        for (apex, cuts) in wanted.sorted(by: { $0.key < $1.key }) where held[apex] != cuts {
            changes.append(.replaced(apex: apex, sets: Self.sets(of: apex, cuts: cuts)))
        }
        held = wanted
        return changes
    }

    private static func sets(of apex: DomainName, cuts: Set<DomainName>) -> [RecordSet] {
        let numbers: [UInt32] = [1, 3_600, 1_200, 604_800, ttlSeconds]
        let times = numbers.flatMap(\.networkOctets)
        let soa = RecordSet(
            owner: apex, type: .soa, ttlSeconds: ttlSeconds,
            data: [apex.wire + wire(["nobody", "invalid"]) + times])
        let servers = ([apex] + cuts.sorted()).map { owner in
            RecordSet(owner: owner, type: .ns, ttlSeconds: ttlSeconds, data: [apex.wire])
        }
        // Of zones that overlap, the first gets an address, unless that has a zone of its own.
        var owners = cuts
        return [soa] + servers
            + cuts.sorted().flatMap(aliases).filter { owners.insert($0.key.owner).inserted }
    }

    /// If a zone is that of a private network smaller than a /24, the CNAME records by which its
    /// parent leads the addresses' usual names into it (RFC 2317 section 4).
    private static func aliases(into apex: DomainName) -> [RecordSet] {
        guard let zone = ReverseZone(classless: apex), zone.network.prefixLength > 24,
            AddressClass.isPrivate(zone.network.network)
        else { return [] }
        let first = zone.network.network.octets
        return (0..<1 << (32 - zone.network.prefixLength)).compactMap { offset in
            IPAddress(octets: first.prefix(3) + [first[3] + UInt8(offset)]).map { address in
                RecordSet(
                    owner: DomainName(reverseOf: address), type: .cname,
                    ttlSeconds: aliasTTLSeconds, data: [zone.owner(of: address).wire])
            }
        }
    }

    /// The names of the built-in zones: RFC 6303 section 4, and RFC 7793 for shared address space.
    static let apexes: [DomainName] = {
        let ipv4 =
            ["0", "10", "127", "254.169", "2.0.192", "100.51.198", "113.0.203", "168.192"]
            + ["255.255.255.255"] + (16...31).map { "\($0).172" } + (64...127).map { "\($0).100" }
        let zeros = Array(repeating: "0", count: 31)
        let ipv6 = [
            "d.f", "8.e.f", "9.e.f", "a.e.f", "b.e.f", "8.b.d.0.1.0.0.2",
            (["0"] + zeros).joined(separator: "."), (["1"] + zeros).joined(separator: "."),
        ]
        return (ipv4.map { $0 + ".in-addr.arpa." } + ipv6.map { $0 + ".ip6.arpa." })
            .compactMap { DomainName($0) }
    }()

    private static func wire(_ labels: [String]) -> [UInt8] {
        labels.flatMap { [UInt8($0.utf8.count)] + Array($0.utf8) } + [0]
    }
}
