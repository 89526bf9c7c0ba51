package import Inventory

/// The routing domains that the networks of a joining site get.
package struct SitePlacement: Sendable {
    /// Its bridges and VLANs that get its own routing domain, sorted.
    package let ports: [String]
    private let routingDomain: RoutingDomain
    /// The routing domain that it still has for such ports, from when it was a site before.
    private let former: RoutingDomain?
    /// The global networks on those ports.
    private let separate: PrefixIndex<ClaimPool>

    /// - Parameter own: the site's own state.
    /// - Parameter separated: the ports whose networks are others than at home.
    package init(of own: ReplicatedState, as site: SiteID, separating separated: [String]) {
        let before = own.sites[own.sites.home]
        ports = Set(separated + before.separatePorts).sorted()
        routingDomain = site.routingDomain
        former = before.separatePorts.isEmpty ? nil : before.routingDomain
        let pools = separated.isEmpty ? [] : own.joiningPools
        separate = PrefixIndex(
            pools: pools.filter { pool in
                pool.routingDomain == .global
                    && NetworkEvidence(of: pool, at: own.sites.home, in: own).ports.contains(
                        where: separated.contains)
            })
    }

    /// A bridge is in one routing domain with all its prefixes.
    package func placed(_ pool: ClaimPool) -> ClaimPool {
        let isSeparate =
            pool.routingDomain == former
            || separate.overlapping(pool).contains { $0.subnet.contains(pool.subnet) }
        return isSeparate ? ClaimPool(pool.subnet, in: routingDomain) : pool
    }

    func placed(_ address: ScopedAddress) -> ScopedAddress {
        let isSeparate = address.routingDomain == former || !separate.containing(address).isEmpty
        return isSeparate ? ScopedAddress(address.address, in: routingDomain) : address
    }

    /// The guest as its host will report it from now on.
    func placed(_ guest: Guest) -> Guest {
        let domains = Dictionary(uniqueKeysWithValues: ports.map { ($0, routingDomain) })
        var guest = guest
        for (place, nic) in guest.interfaces.enumerated()
        where nic.routingDomain == .global || nic.routingDomain == former {
            guest.interfaces[place].routingDomain = domains.of(
                nic.bridge, vlan: nic.vlan, zone: nil)
        }
        return guest
    }
}

extension ReplicatedState {
    /// The networks that an installation is in, or of which its owner has said anything; sorted.
    package var joiningPools: [ClaimPool] {
        Set(
            pools(at: sites.home) + configuredNetworks.mappedPools
                + configuredNetworks.all.map(\.pool)
        )
        .union(configuredSettings.addedNetworks.map(\.network.pool)).sorted()
    }
}
