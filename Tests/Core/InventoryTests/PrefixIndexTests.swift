import Inventory
import Testing

/// Indexes give the same answers as a scan.
@Suite struct PrefixIndexTests {
    /// Nested, adjacent and repeated prefixes, also at the ends of both families, in no order.
    private let networks: [Network]

    init() throws {
        let domains = [RoutingDomain.global, .global, try #require(RoutingDomain("blue"))]
        let edges = ["0.0.0.0/0", "255.255.255.255/32", "::/0", "::a00:0/120", "ffff::/16"]
        let texts = (0..<90).map { (n: Int) in "10.0.0.\(n * 37 % 128)/\(26 + n % 7)" } + edges
        networks = try texts.enumerated().map { place, text in
            var network = Network(try #require(CIDR(text)), in: domains[place % 3])
            network.name = "n\(place)"
            return network
        }
    }

    @Test(arguments: [0, 1, 20, 95]) func lookUpsEqualFilters(count: Int) {
        let some = Array(networks.suffix(count))
        let index = PrefixIndex(some)
        for asked in networks {
            let overlapping = some.filter { $0.routingDomain == asked.routingDomain }
                .filter { $0.prefix.contains(asked.prefix) || asked.prefix.contains($0.prefix) }
            #expect(index.overlapping(asked.prefix, in: asked.routingDomain) == overlapping)
            let address = ScopedAddress(asked.prefix.network, in: asked.routingDomain)
            #expect(index.containing(address) == some.filter { $0.contains(address) })
        }
    }

    @Test func addressesAreFoundByTheirNetworks() {
        let addresses = networks.map { ScopedAddress($0.prefix.network, in: $0.routingDomain) }
        let index = PrefixIndex(addresses, address: { $0 })
        for asked in networks {
            let inside = addresses.filter(asked.contains)
            #expect(index.overlapping(asked.prefix, in: asked.routingDomain) == inside)
        }
    }

    @Test func anIndexedPolicyAnswersAlikeAlsoAfterAChange() throws {
        let names = try [
            "example", "a.example", "b.a.example", "c.example", "x.b.a.example", "org",
        ]
        .map { (text: String) in try #require(DomainName(text)) }
        var plain = NamingPolicy()
        plain.zones = Array(names.prefix(2))
        plain.mappings = networks.prefix(60).enumerated().map { place, network in
            var mapping = NamingPolicy.Mapping(domain: names[place % 4], networks: [network.prefix])
            mapping.routingDomain = network.routingDomain
            mapping.serviceRecords = [network.prefix: names[4]]
            return mapping
        }
        var indexed = plain
        indexed.buildIndex()
        for _ in 0..<2 {
            #expect(indexed == plain)
            for network in networks {
                let address = ScopedAddress(network.prefix.network, in: network.routingDomain)
                #expect(indexed.mapping(for: address) == plain.mapping(for: address))
            }
            for name in names {
                #expect(indexed.zone(of: name) == plain.zone(of: name))
                #expect(indexed.mapping(holding: name) == plain.mapping(holding: name))
                #expect(indexed.isServiceRecord(name) == plain.isServiceRecord(name))
            }
            plain.mappings.removeFirst(7)
            indexed.mappings.removeFirst(7)
        }
    }
}
