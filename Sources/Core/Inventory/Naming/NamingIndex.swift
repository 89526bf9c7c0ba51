/// Look-up tables of a naming policy, so that naming a guest does not scan all networks and zones.
final class NamingIndex: Sendable {
    /// Holds a policy's index, if it has one, and takes no part in comparing policies.
    struct Cache: Hashable {
        var index: NamingIndex?

        static func == (left: Self, right: Self) -> Bool { true }
        func hash(into hasher: inout Hasher) {}
    }

    /// A mapped network, with the position of its mapping in the policy.
    struct Mapped {
        let network: CIDR
        let position: Int
    }

    let mapped: PrefixIndex<Mapped>
    let unnamed: PrefixIndex<NamingPolicy.UnnamedNetwork>
    /// The position of the first mapping of each domain.
    let domains: [DomainName: Int]
    let zones: Set<DomainName>
    /// The names that resolve to all guests of a network.
    let serviceRecords: Set<DomainName>

    init(_ policy: NamingPolicy) {
        let mappings = policy.mappings
        let networks = mappings.enumerated().flatMap { position, mapping in
            mapping.networks.map { Mapped(network: $0, position: position) }
        }
        mapped = PrefixIndex(
            networks, prefix: { ($0.network, mappings[$0.position].routingDomain) })
        unnamed = PrefixIndex(policy.unnamed, prefix: { ($0.prefix, $0.routingDomain) })
        domains = Dictionary(zip(mappings.map(\.domain), mappings.indices), uniquingKeysWith: min)
        zones = Set(policy.zones)
        serviceRecords = Set(mappings.flatMap(\.serviceRecords.values))
    }

    /// The longest mapped prefix that contains an address; of equal ones, the first.
    func longestMatch(_ address: ScopedAddress) -> Mapped? {
        mapped.containing(address).max { $0.network.prefixLength < $1.network.prefixLength }
    }
}
