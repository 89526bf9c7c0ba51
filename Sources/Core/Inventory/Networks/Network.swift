/// An IP network from which addresses are allocated, as the operator declared it or as it was
/// discovered from hosts and guests.
package struct Network: Hashable, Sendable {
    package var prefix: CIDR
    package var routingDomain: RoutingDomain
    /// The name by which address claims can refer to the network; `nil` if it has none.
    package var name: String?
    /// A free-text description of the network; may be empty.
    package var summary = ""
    /// The bridges or vnets that attach guests to the network.
    package var bridges: [String] = []
    /// The zone in Proxmox's SDN that the network's vnets are in; `nil` if it was not declared.
    package var zone: String?
    /// The VLAN tag that guests need on the network's bridges; `nil` for none.
    package var vlan: VLANID?
    /// The network's gateways; the first one is given to new guests.
    package var gateways: [IPAddress] = []
    /// The resolvers that new guests should ask.
    package var nameServers: [IPAddress] = []
    /// The DNS search domain for the network's guests.
    package var domain: String?
    /// The network's group in Foreman's External IPAM.
    package var group: String?
    /// The ranges to allocate addresses from, in order; if empty, the whole network.
    package var ranges: [AddressRange] = []
    /// The ranges that a DHCP server hands out, and that are never allocated to claims.
    package var dhcpRanges: [AddressRange] = []
    /// Ranges that are never allocated to claims, for a reason other than DHCP.
    package var reservedRanges: [AddressRange] = []
    /// Whether to probe an address for a device before allocating it; `nil` means yes.
    package var probes: Bool?
    /// Whether these values only amend a network that is known from elsewhere, without declaring
    /// it.
    package var isAmendment = false

    /// The most networks that can be declared.
    package static let limit = 4_096
    /// The most ranges of each kind in one network.
    package static let rangeLimit = 64

    /// A network of which nothing else is known.
    package init(_ prefix: CIDR, in routingDomain: RoutingDomain = .global) {
        self.prefix = prefix
        self.routingDomain = routingDomain
    }

    /// Whether the address is in the prefix, and in the same routing domain.
    package func contains(_ address: ScopedAddress) -> Bool {
        address.routingDomain == routingDomain && prefix.contains(address.address)
    }
}
