package import Inventory
import Zones

/// A network with everything that is known of it.
package struct KnownNetwork: Hashable, Sendable {
    /// What was declared; bridges, VLAN, gateway and domain also as hosts and guests show them.
    package var network: Network
    /// Whether the operator declared it.
    package var isDeclared = false
    /// How a command declared it; `nil` if none did, or a file does too.
    package var added: AddedNetwork?
    /// Whether a mapping covers all or part of the network.
    package var isMapped = false
    /// The bridges and tags that it was declared or seen on.
    package var ports: Set<Port> = []

    /// Where a guest is attached.
    package struct Port: Hashable, Sendable {
        package let bridge: String
        package let vlan: VLANID?

        package init(bridge: String, vlan: VLANID?) {
            self.bridge = bridge
            self.vlan = vlan
        }
    }
}

extension ReplicatedState {
    /// The declared networks, and those that mappings, hosts, guests and claims show; sorted.
    ///
    /// - `own`: networks that only this host's file declares.
    package func knownNetworks(besides own: [Network] = []) -> [KnownNetwork] {
        let sightings = Dictionary(grouping: sightings, by: \.key.pool)
        var declared: [ClaimPool: Network] = [:]
        for network in own + settings.networks { declared[network.pool] = network }
        let declaredIndex = PrefixIndex(pools: declared.keys)
        // Claims that were made before a network's prefix changed keep the former one.
        let claimed = claimTable.poolCounts.keys.filter { declaredIndex.overlapping($0).isEmpty }
        let subnets = Dictionary(grouping: sdn.networks, by: \.pool)
        let seen = Set(sightings.keys).union(declared.keys).union(subnets.keys).union(claimed)
        let (seenIndex, mappedIndex) = (PrefixIndex(pools: seen), PrefixIndex(pools: mappedPools))
        // A wide mapping is a range that holds networks, and none itself.
        let mapped = mappedPools.filter { $0.subnet.isOneNetwork || !seenIndex.hasPool(inside: $0) }
        let added = Dictionary(grouping: settings.addedNetworks, by: \.network.prefix)
        return seen.union(mapped).sorted().map {
            describe(
                $0, declared[$0], subnets[$0] ?? [], sightings[$0] ?? [],
                added: added[$0.subnet] ?? [], mapped: mappedIndex)
        }
    }

    /// What is known of one network, which may be nothing.
    package func knownNetwork(_ pool: ClaimPool, besides own: [Network] = []) -> KnownNetwork {
        describe(
            pool, (settings.networks + own).first { $0.pool == pool },
            sdn.networks.filter { $0.pool == pool }, sightings.filter { $0.key.pool == pool },
            added: settings.addedNetworks,
            mapped: PrefixIndex(pools: mappedPools.filter(pool.overlaps)))
    }

    /// A network as the operator declared it, here and in Proxmox's SDN; `nil` if in neither.
    package func declaredNetwork(_ pool: ClaimPool) -> Network? {
        let subnets = sdn.networks.filter { $0.pool == pool }
        return (settings.networks.first { $0.pool == pool } ?? subnets.first)?.joined(with: subnets)
    }

    /// The networks of all mappings.
    package var mappedPools: [ClaimPool] {
        settings.naming.mappings.flatMap { mapping in
            mapping.networks.map { ClaimPool($0, in: mapping.routingDomain) }
        }
    }

    /// The networks that guests' interfaces and hosts' links show.
    var shownPools: Set<ClaimPool> { Set(sightings.map(\.key.pool)) }

    /// The network of hosts or guests whose own or broadcast address this is; `nil` if there is
    /// none. A mapping's prefix may have any length, so it does not count. Where a network is
    /// declared, the address table decides.
    package func shownNetwork(withEdge address: ScopedAddress) -> CIDR? {
        guard !(settings.networks + sdn.networks).contains(where: { $0.contains(address) }) else {
            return nil
        }
        let around = shownPools.filter {
            $0.routingDomain == address.routingDomain && $0.subnet.contains(address.address)
        }
        guard let prefix = around.map(\.subnet).max(by: { $0.prefixLength < $1.prefixLength })
        else { return nil }
        return prefix.hostNumbers.contains(address.address.number) ? nil : prefix
    }

    private typealias Sightings = [(key: GuestAddresses.Sighting, value: Int)]

    /// What guests' interfaces and hosts' links show, and how many of them.
    private var sightings: Sightings {
        var all = Array(guestAddresses.sightings)
        for host in links.values {
            for link in host.links {
                let port = link.port
                for prefix in link.addresses.filter(\.showsNetwork).map(\.network) {
                    let sighting = GuestAddresses.Sighting(
                        pool: ClaimPool(prefix), bridge: port?.bridge, vlan: port?.vlan,
                        gateway: host.routers.first(where: prefix.contains))
                    all.append((sighting, 1))
                }
            }
        }
        return all
    }

    private func describe(
        _ pool: ClaimPool, _ declared: Network?, _ subnets: [Network], _ sightings: Sightings,
        added: [AddedNetwork], mapped: PrefixIndex<ClaimPool>
    ) -> KnownNetwork {
        var network = (declared ?? Network(pool.subnet, in: pool.routingDomain)).joined(
            with: subnets)
        var ports: [KnownNetwork.Port: Int] = [:]
        var gateways: [IPAddress: Int] = [:]
        for (sighting, count) in sightings {
            if let bridge = sighting.bridge {
                ports.add(count, to: .init(bridge: bridge, vlan: sighting.vlan))
            }
            if let gateway = sighting.gateway { gateways.add(count, to: gateway) }
        }
        if network.bridges.isEmpty {
            // The most usual one first.
            let order = { (port: KnownNetwork.Port) in
                (-ports[port, default: 0], port.bridge, port.vlan?.number ?? 0)
            }
            let usual = ports.keys.sorted { order($0) < order($1) }
            var listed: Set<String> = []
            network.bridges = usual.map(\.bridge).filter { listed.insert($0).inserted }
            network.vlan = network.vlan ?? usual.first?.vlan
        } else {
            for bridge in network.bridges {
                ports[.init(bridge: bridge, vlan: network.vlan ?? sdn.layout.vnets[bridge]?.vlan)] =
                    1
            }
        }
        if network.gateways.isEmpty {
            let usual = gateways.min { (-$0.value, $0.key) < (-$1.value, $1.key) }
            network.gateways = usual.map { [$0.key] } ?? []
        }
        let first = published(ScopedAddress(pool.subnet.network, in: pool.routingDomain))
        let mapping = settings.naming.mapping(for: first)
        network.domain = network.domain ?? mapping.map { String("\($0.domain)".dropLast()) }
        return KnownNetwork(
            network: network, isDeclared: declared != nil,
            added: added.first { added in
                var placed = added.network
                placed.routingDomain = pool.routingDomain
                return placed == declared
            },
            isMapped: mapping != nil || mapped.hasPool(inside: pool),
            ports: Set(ports.keys))
    }
}

extension Network {
    /// The network with what it leaves open and its subnets in SDN say. Subnets on other vnets than
    /// its own are not its.
    fileprivate func joined(with subnets: [Network]) -> Network {
        let own = subnets.filter { bridges.isEmpty || $0.bridges.contains(where: bridges.contains) }
        guard let subnet = own.first else { return self }
        var joined = self
        if bridges.isEmpty { joined.bridges = subnet.bridges }
        if gateways.isEmpty { joined.gateways = subnet.gateways }
        joined.zone = zone ?? subnet.zone
        joined.dhcpRanges += subnet.dhcpRanges.filter { !dhcpRanges.contains($0) }
        return joined
    }
}

extension CIDR {
    /// Whether the prefix is small enough for a single link: at most a /16, or a /64 in IPv6.
    package var isOneNetwork: Bool { prefixLength >= (network.bitWidth == 32 ? 16 : 64) }
}

extension HostLink {
    /// Where guests are in the same network as the link; `nil` if that cannot be said.
    fileprivate var port: KnownNetwork.Port? {
        switch kind {
        case .bridge: KnownNetwork.Port(bridge: name, vlan: nil)
        case .vlan(let id): below.map { KnownNetwork.Port(bridge: $0, vlan: id) }
        case .nic, .bond, .vxlan, .other: nil
        }
    }
}
