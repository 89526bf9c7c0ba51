package import Inventory

// A host's addresses and routers are global, except on a bridge that its site has declared to be
// another network than the other sites' with that prefix.
extension ReplicatedState {
    /// The network of its own that a site has in place of a global one; `nil` if it has none.
    package func separatePool(for pool: ClaimPool, at site: SiteID) -> ClaimPool? {
        let own = ClaimPool(pool.subnet, in: sites[site].routingDomain)
        guard pool.routingDomain == .global, own != pool else { return nil }
        return pools(at: site).contains(where: own.overlaps) ? own : nil
    }

    /// The networks inferred from a host's own addresses.
    func networkSightings(of host: HostID) -> [NetworkSighting] {
        let domains = sites[host.site].routingDomains
        return (links[host]?.networkSightings ?? []).map { sighting in
            var placed = sighting
            let domain = domains.of(sighting.port?.bridge, vlan: sighting.port?.vlan, zone: nil)
            placed.pool = ClaimPool(sighting.pool.subnet, in: domain)
            return placed
        }
    }

    /// A host's own address, or its router's.
    func scoped(_ address: IPAddress, on host: HostID) -> ScopedAddress {
        guard !sites[host.site].separatePorts.isEmpty else { return ScopedAddress(address) }
        let around = networkSightings(of: host).first { $0.pool.subnet.contains(address) }
        return ScopedAddress(address, in: around?.pool.routingDomain ?? .global)
    }

    /// The routers of all hosts.
    var hostsRouters: [ScopedAddress] {
        links.flatMap { host, links in links.routers.map { scoped($0, on: host) } }
    }
}
