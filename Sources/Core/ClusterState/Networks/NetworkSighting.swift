import Inventory

/// A network as one NIC of a guest, or one link of a host, shows it.
struct NetworkSighting: Hashable, Sendable {
    /// Who shows the network, the best model for a new guest first.
    enum Source: Hashable, Comparable, Sendable {
        /// A guest whose frames may leave its host.
        case guest
        case host
        /// A guest on a bridge without an uplink, which may be a copy.
        case isolatedGuest
        /// A guest that adds an unknown tag itself, as firewalls do.
        case trunk
    }

    let pool: ClaimPool
    var source: Source
    var port: KnownNetwork.Port?
    /// The tag that puts a guest on that port.
    var tag: VLANID?
    var gateway: IPAddress?
    /// The address was only heard, so `pool` may be a part of the network.
    var isHeard = false

    func lies(in outer: ClaimPool) -> Bool {
        outer.routingDomain == pool.routingDomain && outer.subnet.contains(pool.subnet)
    }
}

extension GuestInterface {
    /// The networks that the NIC's addresses show.
    var networkSightings: Set<NetworkSighting> {
        Set(
            addresses.compactMap { found in found.shownNetwork.map { sighting(of: found, in: $0) } }
        )
    }

    /// What the NIC shows of a network around one of its addresses; `nil` if it lacks the address.
    func sighting(of address: ScopedAddress, in prefix: CIDR) -> NetworkSighting? {
        addresses.first { ScopedAddress($0.address.address, in: routingDomain) == address }
            .map { sighting(of: $0, in: prefix) }
    }

    private func sighting(of found: GuestAddress, in prefix: CIDR) -> NetworkSighting {
        let isHeard = found.origin == .heard
        let inner = isHeard ? heard.first { $0.address == found.address.address }?.tag : nil
        let isTrunk = NICName.isVLAN(found.device) && configuredTag == nil
        return NetworkSighting(
            pool: ClaimPool(prefix, in: routingDomain),
            source: isTrunk ? .trunk : hasUplink == false ? .isolatedGuest : .guest,
            port: bridge.map { .init(bridge: $0, vlan: inner ?? vlan) },
            tag: inner ?? configuredTag,
            gateway: isHeard ? nil : gateways.first { $0.family == prefix.network.family },
            isHeard: isHeard)
    }
}

extension HostLinks {
    /// The networks that the host's own addresses show.
    var networkSightings: [NetworkSighting] {
        links.flatMap { link in
            link.addresses.filter(\.showsNetwork).map { own in
                let port = port(of: link)
                return NetworkSighting(
                    pool: ClaimPool(own.network), source: .host, port: port, tag: port?.vlan,
                    gateway: routers.first(where: own.network.contains))
            }
        }
    }

    /// Where guests are in the same network as the link; `nil` if that cannot be said.
    private func port(of link: HostLink) -> KnownNetwork.Port? {
        switch link.kind {
        case .bridge: .init(bridge: link.name, vlan: nil)
        case .vlan(let id): link.below.map { .init(bridge: $0, vlan: id) }
        // An internal port of Open vSwitch without a tag.
        case .other:
            link.below.flatMap { self[$0]?.isBridge == true ? .init(bridge: $0, vlan: nil) : nil }
        case .nic, .bond, .vxlan: nil
        }
    }
}

extension GuestAddress {
    /// The network that it is in, if it tells. DHCPv6 gives single addresses, out of a /64. The
    /// prefix of an address that was heard may be that of a wide mapping.
    fileprivate var shownNetwork: CIDR? {
        guard origin != .heard || address.prefixLength == 128 else {
            let usual = address.address.family.usualPrefixLength
            return CIDR(address.address, prefixLength: max(address.prefixLength, usual))
        }
        let isLeased = (origin.isObserved || origin == .heard) && address.prefixLength == 128
        let shown = isLeased ? InterfaceAddress(address.address, prefixLength: 64) : address
        return shown?.showsNetwork == true ? shown?.network : nil
    }
}

extension InterfaceAddress {
    /// Its prefix is that of a network with other members.
    var showsNetwork: Bool {
        (8..<address.bitWidth).contains(prefixLength) && AddressClass.rejection(of: address) == nil
    }
}
