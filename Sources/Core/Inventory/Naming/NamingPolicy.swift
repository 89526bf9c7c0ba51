/// The operator's rules for names: which domains there are, whose addresses are named in them, and
/// which guests may choose a name.
package struct NamingPolicy: Hashable, Sendable {
    /// A domain and the networks whose addresses get their names in it.
    package struct Mapping: Hashable, Sendable {
        /// The domain directly below which a guest without a full name is named.
        package var domain: DomainName
        /// The addresses in these networks are named in the domain.
        package var networks: [CIDR]
        /// The routing domain to whose addresses the mapping applies.
        package var routingDomain = RoutingDomain.global
        /// Every guest may choose its name here.
        package var trustsAll = false
        /// Guests in these pools may choose their name here.
        package var trustedPools: Set<String> = []
        /// Guests with one of these tags may choose their name here.
        package var trustedTags: Set<String> = []
        /// Service names that any guest may answer for; each is a label in `domain`.
        package var services: Set<HostLabel> = []
        /// The name that resolves to all guests of a network, keyed by network.
        package var serviceRecords: [CIDR: DomainName] = [:]
        /// No RFC 1918 or unique local address is published here.
        package var isPublic = false
        /// PTR records are made too. In the configuration this is off by default outside `global`.
        package var hasReverse = true
        /// Which guests get names here.
        package var filter = GuestFilter()

        /// A mapping that trusts no guest to choose its name.
        package init(domain: DomainName, networks: [CIDR]) {
            self.domain = domain
            self.networks = networks
        }

        /// Whether a guest may choose names in this domain.
        ///
        /// Pool names are case-sensitive, as in Proxmox.
        package func trusts(_ guest: Guest) -> Bool {
            if trustsAll || guest.pool.map(trustedPools.contains) ?? false { return true }
            guard !trustedTags.isEmpty else { return false }
            return !Set(trustedTags.map(\.asciiLowercased))
                .isDisjoint(with: guest.tags.map(\.asciiLowercased))
        }
    }

    /// A network whose addresses get no names, since the operator said so.
    package struct UnnamedNetwork: Hashable, Sendable {
        package let name: String
        package let prefix: CIDR
        package let routingDomain: RoutingDomain

        package init(name: String, prefix: CIDR, routingDomain: RoutingDomain) {
            self.name = name
            self.prefix = prefix
            self.routingDomain = routingDomain
        }
    }

    /// The forward zones, sorted, no duplicates.
    package var zones: [DomainName] = [] { didSet { cache.index = nil } }
    /// The network-to-domain mappings in file order; the longest prefix wins, then the first.
    package var mappings: [Mapping] = [] { didSet { cache.index = nil } }
    /// Networks whose addresses get no names; as with mappings, the longest prefix wins.
    package var unnamed: [UnnamedNetwork] = [] { didSet { cache.index = nil } }
    /// Names that no guest gets, beside those of zones and hosts.
    package var reservedNames: Set<DomainName> = []
    /// Stopped guests lose their records.
    package var withdrawsStopped = false
    /// Whether an IPv6 address outside the mappings gets the name of its interface's IPv4 address;
    /// `nil` if global addresses do and unique local ones do not.
    package var inheritsIPv4Names: Bool?
    /// A VM is named by the host name that its guest agent reports.
    package var usesHostNames = false
    /// Which guests are published at all.
    package var filter = GuestFilter()
    /// The rules that skip or translate guests' addresses.
    package var selection = SelectionRules()
    /// The rules of the other sites, which replace the file's for their guests. No file has any.
    package var sites: [SiteID: SiteRules] = [:]
    private var cache = NamingIndex.Cache()

    /// Up to this many networks and zones are scanned, and get no index.
    private static let scanLimit = 16

    /// Creates an empty policy, which has no zones and so names no guest.
    package init() {}

    /// Speeds up the look-ups of a large policy until its next change. Results stay the same.
    package mutating func buildIndex() {
        let size = mappings.reduce(zones.count + unnamed.count) { $0 + max(1, $1.networks.count) }
        if size > Self.scanLimit { cache.index = NamingIndex(self) }
    }

    /// The mapping for an address: the longest prefix.
    package func mapping(for address: ScopedAddress) -> Mapping? {
        if let index = cache.index {
            return index.longestMatch(address).map { mappings[$0.position] }
        }
        var best: (length: Int, mapping: Mapping)?
        for mapping in mappings where mapping.routingDomain == address.routingDomain {
            for network in mapping.networks where network.contains(address.address) {
                if network.prefixLength > (best?.length ?? -1) {
                    best = (network.prefixLength, mapping)
                }
            }
        }
        return best?.mapping
    }

    /// The mapped network that an address lies in: the longest prefix.
    func network(of address: ScopedAddress) -> CIDR? {
        if let index = cache.index { return index.longestMatch(address)?.network }
        return mapping(for: address)?.networks.filter { $0.contains(address.address) }
            .max { $0.prefixLength < $1.prefixLength }
    }

    /// The network without names that an address lies in, unless a smaller one around it is mapped.
    func unnamedNetwork(of address: ScopedAddress) -> UnnamedNetwork? {
        (cache.index?.unnamed.containing(address) ?? unnamed).filter { other in
            other.routingDomain == address.routingDomain && other.prefix.contains(address.address)
                && other.prefix.prefixLength > (network(of: address)?.prefixLength ?? -1)
        }.max { $0.prefix.prefixLength < $1.prefix.prefixLength }
    }

    /// The mapping whose domain holds a name: the longest one.
    package func mapping(holding name: DomainName) -> Mapping? {
        if let index = cache.index {
            return name.selfAndAncestors.compactMap { index.domains[$0] }.first.map { mappings[$0] }
        }
        return mappings.filter { name.isAtOrBelow($0.domain) }
            .max { $0.domain.wire.count < $1.domain.wire.count }
    }

    /// Whether the operator declared the name to be a service's.
    package func isDeclaredService(_ name: DomainName) -> Bool {
        guard let mapping = mapping(holding: name) else { return false }
        return mapping.services.contains { $0.name(in: mapping.domain) == name }
    }

    /// Whether the name is configured to resolve to all guests of a network.
    package func isServiceRecord(_ name: DomainName) -> Bool {
        cache.index?.serviceRecords.contains(name)
            ?? mappings.contains { $0.serviceRecords.values.contains(name) }
    }

    /// Whether an address in no mapped network may still be published, under a name that the guest
    /// has anyway. Always true for IPv4; for IPv6, see `inheritsIPv4Names`.
    package func mayInherit(_ address: IPAddress) -> Bool {
        address.isIPv4 || inheritsIPv4Names ?? !AddressClass.isUniqueLocal(address)
    }

    /// The zone that a name lies in: the longest one.
    package func zone(of name: DomainName) -> DomainName? {
        if let index = cache.index {
            return name.selfAndAncestors.first(where: index.zones.contains)
        }
        return zones.filter { name.isAtOrBelow($0) }.max { $0.wire.count < $1.wire.count }
    }
}
