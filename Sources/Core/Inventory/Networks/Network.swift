/// A network that addresses are given out in: what the operator declared of it, or what hosts and
/// guests show.
package struct Network: Hashable, Sendable {
    package var prefix: CIDR
    package var routingDomain: RoutingDomain
    /// What claims may call it; `nil` if nobody gave it a name.
    package var name: String?
    /// For people; may be empty.
    package var summary = ""
    /// The bridges or vnets that guests are attached to it by.
    package var bridges: [String] = []
    /// The zone in Proxmox's SDN that these vnets are in; `nil` if it was not declared.
    package var zone: String?
    /// The tag that guests need on these bridges; `nil` for none.
    package var vlan: VLANID?
    /// The first one is given to new guests.
    package var gateways: [IPAddress] = []
    /// The resolvers that new guests should ask.
    package var nameServers: [IPAddress] = []
    /// The domain in which its guests look up short names.
    package var domain: String?
    /// Its group in Foreman's External IPAM.
    package var group: String?
    /// Addresses are chosen from these, in this order; from the whole network if there are none.
    package var ranges: [AddressRange] = []
    /// A DHCP server gives these out, so no claim gets one.
    package var dhcpRanges: [AddressRange] = []
    /// No claim gets one of these, for any other reason.
    package var reservedRanges: [AddressRange] = []

    /// The most networks that can be declared.
    package static let limit = 4_096
    /// The most ranges of each kind in one network.
    package static let rangeLimit = 64

    /// A network of which nothing else is known.
    package init(_ prefix: CIDR, in routingDomain: RoutingDomain = .global) {
        self.prefix = prefix
        self.routingDomain = routingDomain
    }

    /// The address is in the prefix, and in the same routing domain.
    package func contains(_ address: ScopedAddress) -> Bool {
        address.routingDomain == routingDomain && prefix.contains(address.address)
    }

    /// What no claim gets: gateways, name servers, and the ranges to keep away from.
    package var excluded: [AddressRange] {
        (gateways + nameServers).filter(prefix.contains).map { AddressRange($0) } + dhcpRanges
            + reservedRanges
    }
}
