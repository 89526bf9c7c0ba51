package import Inventory

// Two sites may each have a bridge vmbr0, in different networks.
extension NetworkResolver {
    /// A resolver whose bridges, VLANs and gateways are those of one site.
    package func at(_ site: SiteID) -> NetworkResolver {
        var resolver = self
        resolver.site = state.sites.home == .lone ? nil : site
        return resolver
    }

    /// The hosts that count.
    package var hosts: [Host] { site.map(state.hosts) ?? state.hosts }

    /// The hosts' links that count, sorted by host.
    package var links: [(key: HostID, value: HostLinks)] {
        state.links.filter { (site ?? $0.key.site) == $0.key.site }.sorted { $0.key < $1.key }
    }

    /// The SDN whose vnets count.
    package var sdnLayout: SDNLayout { state.sdn.layout(at: site ?? state.sites.home) }

    /// The bridges that a network names at a site, as that site's Proxmox calls them. The settings
    /// have "lab:vmbr0", or "vmbr0" for the first site, and for home once that one has gone.
    package func declaredBridges(of known: KnownNetwork, at site: SiteID) -> [String] {
        guard state.sites.home != .lone else { return known.network.bridges }
        guard known.origins[.bridge] != .sdn else {
            let layout = state.sdn.layout(at: site)
            return layout.subnets.map(layout.network).filter { $0.pool == known.network.pool }
                .flatMap(\.bridges)
        }
        return known.network.bridges.map { HostID($0, usual: state.sites.ofBareBridges) }
            .filter { $0.site == site }.map(\.name)
    }

    /// The network with only the bridges of this resolver's site. Its VLAN goes with the bridges.
    package func local(_ known: KnownNetwork) -> KnownNetwork {
        guard let site, !known.network.bridges.isEmpty else { return known }
        var local = known
        local.network.bridges = declaredBridges(of: known, at: site)
        guard local.network.bridges.isEmpty else { return local }
        local.network.vlan = nil
        local.network.zone = nil
        for field in [NetworkField.bridge, .vlan, .sdnZone] { local.origins[field] = nil }
        return local
    }
}

extension ReplicatedState {
    /// The networks in which a site has hosts, guests or claims, sorted.
    package func pools(at site: SiteID) -> [ClaimPool] {
        let ofGuests = guestAddresses.networkSightingCounts.keys.filter { $0.site == site }
        let ofHosts = links.keys.filter { $0.site == site }.flatMap(networkSightings)
        return Set((ofGuests + ofHosts).map(\.pool) + claims(at: site).map(\.pool)).sorted()
    }
}
