import Inventory

/// An observation of a network on one guest NIC or host link: its prefix, bridge, VLAN and gateway.
struct NetworkSighting: Hashable, Sendable {
    /// Where the network was observed. Earlier cases are better templates for a new guest's NIC.
    enum Source: Hashable, Comparable, Sendable {
        /// A guest whose frames may leave its host.
        case guest
        case host
        /// A guest on a bridge without an uplink, which may be a copy.
        case isolatedGuest
        /// A guest that adds an unknown tag itself, as firewalls do.
        case trunk
    }

    var pool: ClaimPool
    var source: Source
    var port: KnownNetwork.Port?
    /// The VLAN tag that a guest's NIC needs to be on `port`.
    var tag: VLANID?
    var gateway: IPAddress?
    /// Whether the address is known only from traffic. If so, `pool` may be just part of the
    /// network.
    var isHeard = false
    /// The site of the guest, in the state's index of sightings.
    var site = SiteID.lone

    func isContained(in outer: ClaimPool) -> Bool {
        outer.routingDomain == pool.routingDomain && outer.subnet.contains(pool.subnet)
    }
}

extension GuestInterface {
    /// The networks inferred from the NIC's addresses.
    var networkSightings: Set<NetworkSighting> {
        Set(
            addresses.compactMap { found in
                found.inferredNetwork.map { sighting(of: found, in: $0) }
            }
        )
    }

    /// Returns a sighting of `prefix` based on one of the NIC's addresses; `nil` if the NIC does
    /// not have that address.
    func sighting(of address: ScopedAddress, in prefix: CIDR) -> NetworkSighting? {
        addresses.first { ScopedAddress($0.address.address, in: routingDomain) == address }
            .map { sighting(of: $0, in: prefix) }
    }

    private func sighting(of found: GuestAddress, in prefix: CIDR) -> NetworkSighting {
        let isHeard = found.origin == .heard
        let innerTag = isHeard ? heard.first { $0.address == found.address.address }?.tag : nil
        let isTrunk = NICName.isVLAN(found.device) && configuredTag == nil
        return NetworkSighting(
            pool: ClaimPool(prefix, in: routingDomain),
            source: isTrunk ? .trunk : hasUplink == false ? .isolatedGuest : .guest,
            port: bridge.map { .init(bridge: $0, vlan: innerTag ?? vlan) },
            tag: innerTag ?? configuredTag,
            gateway: isHeard ? nil : gateways.first { $0.family == prefix.network.family },
            isHeard: isHeard)
    }
}

extension HostLinks {
    /// The networks inferred from the host's own addresses.
    var networkSightings: [NetworkSighting] {
        links.flatMap { link in
            link.addresses.filter(\.impliesSubnet).map { own in
                let port = port(of: link)
                return NetworkSighting(
                    pool: ClaimPool(own.network), source: .host, port: port, tag: port?.vlan,
                    gateway: routers.first(where: own.network.contains))
            }
        }
    }

    /// Returns the bridge and VLAN on which guests share the link's network; `nil` if unknown.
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
    /// The network inferred from the address; `nil` if none can be. A /128 in use is assumed to be
    /// a DHCPv6 lease from a /64. A heard address gets at least its family's usual prefix length,
    /// because its own may have come from a large mapped range.
    fileprivate var inferredNetwork: CIDR? {
        guard origin != .heard || address.prefixLength == 128 else {
            let defaultLength = address.address.family.usualPrefixLength
            return CIDR(address.address, prefixLength: max(address.prefixLength, defaultLength))
        }
        let isLeased = (origin.isObserved || origin == .heard) && address.prefixLength == 128
        let inferred = isLeased ? InterfaceAddress(address.address, prefixLength: 64) : address
        return inferred?.impliesSubnet == true ? inferred?.network : nil
    }
}

extension InterfaceAddress {
    /// Whether the address implies a subnet: it is usable, and its prefix length is at least 8 and
    /// shorter than that of a single address.
    var impliesSubnet: Bool {
        (8..<address.bitWidth).contains(prefixLength) && AddressClass.rejection(of: address) == nil
    }
}
