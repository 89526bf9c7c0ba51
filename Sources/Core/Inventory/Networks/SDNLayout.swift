/// The vnets and subnets of Proxmox's SDN as they were applied, and the routing domains that the
/// operator gave to bridges, VLANs, vnets and zones.
package struct SDNLayout: Hashable, Sendable {
    /// A bridge that SDN makes on the hosts.
    package struct VNet: Hashable, Sendable {
        package let zone: String
        /// The VLAN that its frames leave in, if the zone is of type "vlan".
        package let vlan: VLANID?
        /// Whether the zone is known to have no `dhcp`.
        package let lacksDHCP: Bool

        package init(zone: String, vlan: VLANID?, lacksDHCP: Bool = false) {
            self.zone = zone
            self.vlan = vlan
            self.lacksDHCP = lacksDHCP
        }
    }

    /// A prefix on a vnet.
    package struct Subnet: Hashable, Sendable {
        package let vnet: String
        package let prefix: CIDR
        package let gateway: IPAddress?
        /// The DHCP ranges from which Proxmox gives addresses to new guests.
        package let dhcpRanges: [AddressRange]

        /// Makes a subnet, dropping a gateway or DHCP range that does not fit the prefix.
        package init(vnet: String, prefix: CIDR, gateway: IPAddress?, dhcpRanges: [AddressRange]) {
            self.vnet = vnet
            self.prefix = prefix
            self.gateway = gateway?.family == prefix.network.family ? gateway : nil
            self.dhcpRanges = dhcpRanges.filter { prefix.contains($0.first) }
                .prefix(Network.rangeLimit).sorted { $0.first < $1.first }
        }
    }

    /// The vnets, keyed by name.
    package let vnets: [String: VNet]
    /// The subnets, sorted by vnet and prefix; each has a vnet.
    package let subnets: [Subnet]
    /// Routing domains, keyed by the name of a bridge, VLAN ("vmbr0.20"), vnet or zone.
    package var routingDomains: [String: RoutingDomain] = [:]
    /// Whether vnets or subnets were left out, since there are too many. It is not stored.
    package var exceedsLimit: Bool

    /// Keeps the first `Network.limit` vnets and subnets. Of two subnets with the same vnet and
    /// prefix, the earlier one counts.
    package init(vnets: [String: VNet] = [:], subnets: [Subnet] = []) {
        let named = vnets.filter { Self.isName($0.key) && Self.isName($0.value.zone) }
        let kept = named.sorted { $0.key < $1.key }.prefix(Network.limit)
        let vnets = Dictionary(uniqueKeysWithValues: kept.map { ($0.key, $0.value) })
        var seen: [String: Set<CIDR>] = [:]
        let single = subnets.filter {
            vnets[$0.vnet] != nil && seen[$0.vnet, default: []].insert($0.prefix).inserted
        }
        exceedsLimit = max(named.count, single.count) > Network.limit
        self.vnets = vnets
        self.subnets = Array(
            single.sorted { ($0.vnet, $0.prefix) < ($1.vnet, $1.prefix) }.prefix(Network.limit))
    }

    /// Whether a text can name a vnet or a zone, and so be part of a path in Proxmox.
    package static func isName(_ text: String) -> Bool {
        text.utf8.count < 16 && text.utf8.first?.isLetterOrDigit ?? false
            && RoutingDomain(text) != nil
    }

    /// The routing domain that guests have where a network is attached.
    package func routingDomain(of network: Network) -> RoutingDomain {
        guard let bridge = network.bridges.first else {
            return network.zone.flatMap { routingDomains[$0] } ?? .global
        }
        return routingDomains.of(
            bridge, vlan: network.vlan ?? vnets[bridge]?.vlan,
            zone: vnets[bridge]?.zone ?? network.zone)
    }

    /// Converts an SDN subnet to a `Network`, with its vnet, zone and routing domain.
    package func network(_ subnet: Subnet) -> Network {
        var network = Network(subnet.prefix)
        network.bridges = [subnet.vnet]
        network.zone = vnets[subnet.vnet]?.zone
        network.gateways = subnet.gateway.map { [$0] } ?? []
        network.dhcpRanges = subnet.dhcpRanges
        network.routingDomain = routingDomain(of: network)
        return network
    }
}
