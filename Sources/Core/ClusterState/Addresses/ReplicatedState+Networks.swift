package import Inventory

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
    /// The bridges and VLANs that it was declared or seen on.
    package var ports: Set<Port> = []
    /// Whether `ports` can be taken for complete: it rests on more than heard VMs and trunks.
    package var isPlaced = false
    /// The best model for a new guest.
    var neighbour: NetworkSighting?
    /// The ports whose bridge or vnet adds the VLAN itself.
    var untaggedPorts: Set<Port> = []

    /// The bridge on which a port's frames have no tag. For a tag on a bridge that is not VLAN
    /// aware, Proxmox makes one such as vmbr0v30.
    package func untaggedBridge(of port: Port) -> String {
        guard let vlan = port.vlan, !untaggedPorts.contains(port) else { return port.bridge }
        return "\(port.bridge)v\(vlan.number)"
    }

    /// Where a guest is attached.
    package typealias Port = LinkPrefix.Link
}

extension ReplicatedState {
    /// The declared networks, and those that mappings, hosts, guests and claims show; sorted.
    ///
    /// - `own`: networks that only this host's file declares.
    /// - `withHeard`: count the addresses that were only heard on VMs' ports.
    package func knownNetworks(besides own: [Network] = [], withHeard: Bool = true)
        -> [KnownNetwork]
    {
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
        let heard = withHeard ? hearings : []
        let heardIndex = PrefixIndex(
            heard, prefix: { ($0.key.pool.subnet, $0.key.pool.routingDomain) })
        let listed = PrefixIndex(pools: mapped)
        let onlyHeard = heard.map(\.key.pool).filter {
            $0.subnet.prefixLength < 32 && seenIndex.overlapping($0).isEmpty
                && listed.overlapping($0).isEmpty
        }
        return seen.union(mapped).union(onlyHeard).sorted().map { pool in
            let inside = heardIndex.overlapping(pool).filter { $0.key.lies(in: pool) }
            return describe(
                pool, declared[pool], subnets[pool] ?? [], (sightings[pool] ?? []) + inside,
                added: added[pool.subnet] ?? [], mapped: mappedIndex)
        }
    }

    /// What is known of one network, which may be nothing.
    package func knownNetwork(_ pool: ClaimPool, besides own: [Network] = []) -> KnownNetwork {
        describe(
            pool, (settings.networks + own).first { $0.pool == pool },
            sdn.networks.filter { $0.pool == pool },
            sightings.filter { $0.key.pool == pool } + hearings.filter { $0.key.lies(in: pool) },
            added: settings.addedNetworks,
            mapped: PrefixIndex(pools: mappedPools.filter(pool.overlaps)))
    }

    /// A network as the operator declared it, here and in Proxmox's SDN; `nil` if in neither.
    package func declaredNetwork(_ pool: ClaimPool) -> Network? {
        let subnets = sdn.networks.filter { $0.pool == pool }
        return (settings.networks.first { $0.pool == pool } ?? subnets.first)?.joined(with: subnets)
    }

    /// The bridge and tag for a new guest, as the configurations of its neighbours have them.
    package func guestPlace(in known: KnownNetwork) -> (bridge: String?, tag: VLANID?) {
        let vlan = known.neighbour.map(\.tag) ?? known.network.vlan
        guard let name = known.neighbour?.port?.bridge ?? known.network.bridges.first else {
            return (nil, vlan)
        }
        // A host's address on eno0.20 names a NIC, whose bridge takes the guests.
        let found = links.sorted { $0.key < $1.key }.compactMap { $0.value[name] }
        if let nic = found.first, nic.kind == .nic || nic.kind == .bond {
            return (nic.master, vlan)
        }
        return (name, tag(for: vlan, on: name))
    }

    /// The tag that puts a guest on a bridge into a VLAN: none if the bridge adds it itself.
    package func tag(for vlan: VLANID?, on bridge: String) -> VLANID? {
        guard let vlan, sdn.layout.vnets[bridge]?.vlan != vlan else { return nil }
        let liesOnVLAN = links.values.contains { host in
            host.links.contains { $0.master == bridge && $0.kind == .vlan(vlan) }
        }
        let there = guestAddresses.sightings.keys.filter {
            $0.port == .init(bridge: bridge, vlan: vlan)
        }
        return liesOnVLAN || !there.isEmpty && there.allSatisfy { $0.tag == nil } ? nil : vlan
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

    private typealias Sightings = [(key: NetworkSighting, value: Int)]

    /// What guests' interfaces and hosts' links show, and how many of them.
    private var sightings: Sightings {
        Array(guestAddresses.sightings).filter { !$0.key.isHeard }
            + links.values.flatMap(\.networkSightings).map { (key: $0, value: 1) }
    }

    /// The same for addresses that were only heard.
    private var hearings: Sightings { Array(guestAddresses.sightings).filter(\.key.isHeard) }

    /// One sighting for each port and tag: by source, and then the most usual one first.
    private static func ranked(_ sightings: Sightings, of pool: ClaimPool) -> [NetworkSighting] {
        var counts: [NetworkSighting: Int] = [:]
        for (one, count) in sightings where one.port != nil {
            counts.add(
                count, to: .init(pool: pool, source: one.source, port: one.port, tag: one.tag))
        }
        let order = { (one: NetworkSighting) in
            (
                one.source, -counts[one, default: 0], one.port?.bridge ?? "",
                one.port?.vlan?.number ?? 0, one.tag?.number ?? 0
            )
        }
        return counts.keys.sorted { order($0) < order($1) }
    }

    private func describe(
        _ pool: ClaimPool, _ declared: Network?, _ subnets: [Network], _ sightings: Sightings,
        added: [AddedNetwork], mapped: PrefixIndex<ClaimPool>
    ) -> KnownNetwork {
        var network = (declared ?? Network(pool.subnet, in: pool.routingDomain)).joined(
            with: subnets)
        let seen = Self.ranked(sightings, of: pool)
        var ports = Set(seen.compactMap(\.port))
        for bridge in network.bridges {
            ports.insert(
                .init(bridge: bridge, vlan: network.vlan ?? sdn.layout.vnets[bridge]?.vlan))
        }
        let isPlaced =
            network.vlan != nil && !network.bridges.isEmpty
            || sightings.contains {
                $0.key.port != nil && !$0.key.isHeard && $0.key.source != .trunk
            }
        let neighbours = seen.filter(network.admits)
        if network.bridges.isEmpty {
            var listed: Set<String> = []
            network.bridges = (neighbours + seen).compactMap(\.port?.bridge).filter {
                listed.insert($0).inserted
            }
            network.vlan = network.vlan ?? seen.first?.port?.vlan
        }
        if network.gateways.isEmpty {
            let gateways = Dictionary(
                sightings.compactMap { one in one.key.gateway.map { ($0, one.value) } },
                uniquingKeysWith: +)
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
            ports: ports, isPlaced: isPlaced, neighbour: neighbours.first,
            untaggedPorts: ports.filter { sdn.layout.vnets[$0.bridge]?.vlan == $0.vlan }
                .union(seen.filter { $0.tag == nil }.compactMap(\.port)))
    }
}

extension Network {
    /// Whether a sighting agrees with the bridges and the VLAN that the network names.
    fileprivate func admits(_ sighting: NetworkSighting) -> Bool {
        guard let port = sighting.port else { return false }
        return (bridges.isEmpty || bridges.contains(port.bridge))
            && (vlan == nil || vlan == port.vlan)
    }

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
