/// A network within a routing domain, from which addresses are claimed.
package struct ClaimPool: Hashable, Sendable {
    /// The routing domain (VRF) within which the subnet's addresses are unique.
    package let routingDomain: RoutingDomain
    package let subnet: CIDR

    package init(_ subnet: CIDR, in routingDomain: RoutingDomain = .global) {
        self.subnet = subnet
        self.routingDomain = routingDomain
    }
}

extension ClaimPool {
    /// The first and the last address that a host may have: where most networks have their router.
    package var ends: [IPAddress] {
        [subnet.hostNumbers.lowerBound, subnet.hostNumbers.upperBound].map(space.address)
    }

    /// Whether the two pools have addresses in common.
    package func overlaps(_ other: ClaimPool) -> Bool {
        routingDomain == other.routingDomain
            && (subnet.contains(other.subnet) || other.subnet.contains(subnet))
    }

    package var space: AddressSpace {
        AddressSpace(routingDomain, family: subnet.network.family)
    }
}

extension Network {
    package var pool: ClaimPool { ClaimPool(prefix, in: routingDomain) }
}

extension ClaimPool: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.routingDomain, left.subnet) < (right.routingDomain, right.subnet)
    }
}

extension ClaimPool: CustomStringConvertible {
    /// The network, with "@domain" behind it outside `global`.
    package var description: String {
        routingDomain == .global ? "\(subnet)" : "\(subnet)@\(routingDomain)"
    }
}

extension ClaimPool {
    /// Whether an address lies in the pool.
    package func contains(_ address: ScopedAddress) -> Bool {
        address.routingDomain == routingDomain && subnet.contains(address.address)
    }
}
