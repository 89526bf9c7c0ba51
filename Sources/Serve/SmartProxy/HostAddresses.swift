package import Inventory

/// A network in which hosts get addresses, with the settings that its DHCP server passes on.
package struct HostNetwork: Hashable, Sendable {
    package let network: CIDR
    /// The routing domain of the network's bridge and VLAN, of which Foreman knows nothing.
    package var routingDomain = RoutingDomain.global
    /// The addresses that are offered; `nil` for all.
    package var range: ClosedRange<IPAddress>?
    package var routers: [IPAddress] = []
    package var nameServers: [IPAddress] = []
    /// The DNS search domain for hosts in this network.
    package var domainName: String?
    /// The network's description, as shown to Foreman's External IPAM.
    package var description = ""
    /// The network's group in Foreman's External IPAM; `nil` for none.
    package var group: String?

    /// A network without further settings.
    package init(_ network: CIDR) {
        self.network = network
    }
}

/// An address that is reserved for a host until it is released.
package struct HostReservation: Hashable, Sendable {
    /// The key by which reservations are looked up.
    package enum Subject: Hashable, Sendable {
        case mac(MACAddress)
        case address(IPAddress)
    }

    package let mac: MACAddress
    package let address: IPAddress
    /// Further data of the host, by Foreman's names: `name`, `hostname`, `filename`, `nextServer`
    /// and others.
    package let options: [String: String]
    /// The MAC addresses of the host's other NICs, which may have the same IP address.
    package let relatedMACs: [MACAddress]

    package init(
        mac: MACAddress, address: IPAddress, options: [String: String],
        relatedMACs: [MACAddress] = []
    ) {
        self.mac = mac
        self.address = address
        self.options = options
        self.relatedMACs = relatedMACs
    }
}

/// An address that a DHCP server has given to a host for a limited time.
package struct HostLease: Hashable, Sendable {
    package let mac: MACAddress
    package let address: IPAddress
    /// The name that the host gives itself.
    package let name: String?
    /// When the lease ends, in seconds since 1970; `nil` for never.
    package let endsSeconds: UInt64?

    package init(mac: MACAddress, address: IPAddress, name: String?, endsSeconds: UInt64?) {
        self.mac = mac
        self.address = address
        self.name = name
        self.endsSeconds = endsSeconds
    }
}

/// A request for a free address.
package struct AddressRequest: Hashable, Sendable {
    package let network: HostNetwork
    /// The MAC address of the NIC that will get the address; `nil` if it is not known yet.
    package let mac: MACAddress?
    /// The lowest address allowed; `nil` for no limit.
    package var from: IPAddress?
    /// The highest address allowed; `nil` for no limit.
    package var to: IPAddress?
    /// Choose the lowest free address; otherwise any free one.
    package var isLowest = false
}
