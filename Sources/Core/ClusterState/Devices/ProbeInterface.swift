package import Inventory

/// A host's network interface and its address there, from which it can probe devices by ARP.
package struct ProbeInterface: Hashable, Sendable {
    package let link: String
    package let own: InterfaceAddress

    package init(link: String, own: InterfaceAddress) {
        self.link = link
        self.own = own
    }

    /// Whether an address is a neighbour's on the link.
    package func reaches(_ address: ScopedAddress) -> Bool {
        address.routingDomain == .global && address.address.isIPv4
            && address.address != own.address && own.network.contains(address.address)
    }

    /// The interfaces that may probe for a duplicate of an address, keyed by host. A guest's
    /// address is probed by its own host. A host's address is never probed, since a device's reply
    /// would divert the cluster's traffic.
    package static func all(for address: ScopedAddress, in state: ReplicatedState)
        -> [HostID: ProbeInterface]
    {
        var hosts = state.links
        switch state.exclusiveHolder(of: address) {
        case .host: return [:]
        case .guest(_, let host, _, _): if let own = hosts[host] { hosts = [host: own] }
        case .claim, nil: break
        }
        // A host in a separate network with that prefix would ask the wrong link.
        hosts = hosts.filter { state.scoped(address.address, on: $0.key) == address }
        return hosts.compactMapValues { host in
            host.links.flatMap { link in link.addresses.map { Self(link: link.name, own: $0) } }
                .first { $0.reaches(address) }
        }
    }
}
