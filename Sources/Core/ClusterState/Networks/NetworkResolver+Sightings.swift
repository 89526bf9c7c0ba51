package import Inventory

// Combines the configured networks with those observed on hosts and guests.

extension NetworkResolver {
    /// The maximum number of guest addresses that are sampled to infer a network's bridge and
    /// gateway from guests with a different netmask.
    private static let sampleLimit = 64

    /// Everything that is known of one network, which may be nothing.
    package subscript(pool: ClaimPool) -> KnownNetwork {
        resolve(
            pool,
            sightings.filter { $0.key.pool == pool }
                + heardSightings.filter { $0.key.isContained(in: pool) })
    }

    /// Returns every network that is configured, or known from SDN, hosts, guests or claims;
    /// sorted.
    ///
    /// - Parameter withHeard: also use addresses that are known only from traffic on VMs' ports.
    package func all(withHeard: Bool = true) -> [KnownNetwork] {
        let sightings = Dictionary(grouping: sightings, by: \.key.pool)
        let declared = (file.foreman + state.settings.networks).map(\.pool)
        let declaredIndex = PrefixIndex(pools: declared)
        // Claims that were made before a network's prefix changed keep the former one.
        let claimed = state.claimStore.active.poolCounts.keys.filter {
            declaredIndex.overlapping($0).isEmpty
        }
        let seen = Set(sightings.keys).union(declared + claimed + state.sdn.networks.map(\.pool))
        let seenIndex = PrefixIndex(pools: seen)
        // Skip a mapped prefix that is too large for one link and contains known networks.
        let mapped = table.mappedPools.filter {
            $0.subnet.fitsOneLink || !seenIndex.hasPool(inside: $0)
        }
        let heard = withHeard ? heardSightings : []
        let heardIndex = PrefixIndex(
            heard, prefix: { ($0.key.pool.subnet, $0.key.pool.routingDomain) })
        let listed = PrefixIndex(pools: mapped)
        let onlyHeard = heard.map(\.key.pool).filter {
            $0.subnet.prefixLength < 32 && seenIndex.overlapping($0).isEmpty
                && listed.overlapping($0).isEmpty
        }
        // A network that was only amended (`network set`) is relevant to checking heard addresses
        // only if it names a bridge.
        let amended = table.all.filter { withHeard || !$0.bridges.isEmpty }.map(\.pool)
        return seen.union(mapped + onlyHeard + amended).sorted().map { pool in
            let inside = heardIndex.overlapping(pool).filter { $0.key.isContained(in: pool) }
            return resolve(pool, (sightings[pool] ?? []) + inside)
        }
    }

    /// The networks that are shown to users. This omits a prefix that appears only because guests
    /// in a configured network use a different netmask. If a configured network contains several
    /// prefixes, they are treated as its subnets and are shown.
    package var listed: [KnownNetwork] {
        let all = all()
        let hostPools = Set(state.links.keys.flatMap(state.networkSightings).map(\.pool))
        let configured = PrefixIndex(pools: all.filter(\.hasConfiguredPrefix).map(\.network.pool))
        let pools = PrefixIndex(pools: all.map(\.network.pool))
        let withOneNested = Set(
            all.filter { $0.hasConfiguredPrefix && pools.overlapping($0.network.pool).count == 2 }
                .map(
                    \.network.pool))
        let replaced = Set(all.flatMap { $0.command?.replacedPools ?? [] })
        return all.filter { known in
            let pool = known.network.pool
            guard !known.isDeclared, !known.isSDNSubnet, known.command == nil,
                !hostPools.contains(pool),
                !known.hasOwnDomain,
                let holder = configured.overlapping(pool).last(where: {
                    withOneNested.contains($0) || replaced.contains(pool)
                })?.subnet,
                holder.fitsOneLink
            else { return true }
            return guestNumbers(in: pool).contains { $0.clamped(to: holder.numbers) != $0 }
        }
    }

    /// Returns the bridge and VLAN tag for a new guest, modelled on others in the same network.
    /// `NICProposal` checks them where the hosts' links are known.
    package func bridgeAndTag(in known: KnownNetwork) -> (bridge: String?, tag: VLANID?) {
        let vlan = known.nicTemplate.map(\.tag) ?? known.network.vlan
        guard let name = known.nicTemplate?.port?.bridge ?? known.network.bridges.first else {
            return (nil, vlan)
        }
        // A host address on eno0.20 yields the NIC eno0, but guests attach to that NIC's bridge.
        let found = links.compactMap { $0.value[name] }
        if let nic = found.first, nic.kind == .nic || nic.kind == .bond {
            return (nic.master, vlan)
        }
        return (name, tag(for: vlan, on: name))
    }

    /// Returns the tag that a guest on `bridge` needs to be in `vlan`; `nil` if the bridge or vnet
    /// adds the tag itself.
    package func tag(for vlan: VLANID?, on bridge: String) -> VLANID? {
        guard let vlan, sdnLayout.vnets[bridge]?.vlan != vlan else { return nil }
        let bridgeAddsTag = links.contains { _, host in
            host.links.contains { $0.master == bridge && $0.kind == .vlan(vlan) }
        }
        let onVLAN = state.guestAddresses.networkSightingCounts.keys.filter {
            $0.port == .init(bridge: bridge, vlan: vlan) && counts($0)
        }
        return bridgeAddsTag || !onVLAN.isEmpty && onVLAN.allSatisfy { $0.tag == nil } ? nil : vlan
    }

    /// The networks that are observed on guests' NICs and hosts' links.
    var observedPools: Set<ClaimPool> { Set(sightings.map(\.key.pool)) }

    /// Returns the observed network that has `address` as its network or broadcast address, or
    /// `nil`. Domain mappings are ignored, since their prefixes can have any length. Inside a
    /// declared network the result is `nil`, because the address table decides there.
    package func observedNetwork(withBoundary address: ScopedAddress) -> CIDR? {
        let declared = state.settings.networks + state.sdn.networks
        guard !declared.contains(where: { $0.contains(address) }) else {
            return nil
        }
        let around = sightings {
            $0.pool.subnet.contains(address.address)
                && $0.pool.routingDomain == address.routingDomain
        }
        let prefixes = around.map(\.key.pool.subnet)
        guard let prefix = prefixes.max(by: { $0.prefixLength < $1.prefixLength })
        else { return nil }
        return prefix.hostNumbers.contains(address.address.number) ? nil : prefix
    }

    private typealias Sightings = [(key: NetworkSighting, value: Int)]

    /// The networks observed on guests' NICs and hosts' links, with a count for each. Addresses
    /// that are known only from traffic are left out.
    private var sightings: Sightings { sightings { _ in true } }

    private func sightings(where isWanted: (NetworkSighting) -> Bool) -> Sightings {
        let ofGuests: Sightings = state.guestAddresses.networkSightingCounts.filter {
            !$0.key.isHeard && isWanted($0.key) && counts($0.key)
        }
        return ofGuests
            + links.map(\.key).flatMap(state.networkSightings).filter(isWanted).map { ($0, 1) }
    }

    /// Whether a guest's sighting is from the site that counts.
    private func counts(_ sighting: NetworkSighting) -> Bool {
        (site ?? sighting.site) == sighting.site
    }

    /// The networks inferred from addresses that are known only from traffic, with a count for
    /// each.
    private var heardSightings: Sightings {
        Array(state.guestAddresses.networkSightingCounts).filter {
            $0.key.isHeard && counts($0.key)
        }
    }

    /// Merges sightings with the same source, port and tag. They are sorted by source, and then
    /// with the most frequent first.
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

    private func resolve(_ pool: ClaimPool, _ sightings: Sightings) -> KnownNetwork {
        var known = local(configured(pool))
        let configured = known.network
        let vnets = sdnLayout.vnets
        let seen = Self.ranked(sightings, of: pool)
        known.ports = Set(seen.compactMap(\.port))
            .union(
                configured.bridges.map { HostID($0, usual: .lone).name }.map {
                    .init(bridge: $0, vlan: configured.vlan ?? vnets[$0]?.vlan)
                })
        known.untaggedPorts = known.ports.filter { vnets[$0.bridge]?.vlan == $0.vlan }
            .union(seen.filter { $0.tag == nil }.compactMap(\.port))
        known.hasKnownPorts =
            configured.vlan != nil && !configured.bridges.isEmpty
            || sightings.contains {
                $0.key.port != nil && !$0.key.isHeard && $0.key.source != .trunk
            }
        Self.inferMissingFields(from: sightings, &known)
        known.likelyGateways = known.network.likelyGateways
        if pool.subnet.fitsOneLink, known.nicTemplate == nil || known.network.gateways.isEmpty {
            let others = sightingsWithAnyNetmask(in: pool)
            // A mapping's prefix may be a range around several networks.
            let isOneLink =
                Set(others.map(\.key.port)).count == 1
                && state.nestedNetworkRanges(of: pool).isEmpty
            if known.hasConfiguredPrefix || isOneLink {
                Self.inferMissingFields(from: others, &known)
            }
        }
        return known
    }

    /// Fills in missing bridges, VLAN and gateway from what most hosts and guests in the network
    /// use.
    private static func inferMissingFields(from sightings: Sightings, _ known: inout KnownNetwork) {
        let seen = ranked(sightings, of: known.network.pool)
        let templates = seen.filter(known.network.isConsistent)
        var inferred = Network(known.network.prefix)
        if known.network.bridges.isEmpty {
            var listed: Set<String> = []
            inferred.bridges = (templates + seen).compactMap(\.port?.bridge).filter {
                listed.insert($0).inserted
            }
            inferred.vlan = seen.first?.port?.vlan
        } else if known.origins[.bridge] == .command {
            inferred.vlan = templates.first?.port?.vlan
        }
        let gateways = Dictionary(
            sightings.compactMap { one in one.key.gateway.map { ($0, one.value) } },
            uniquingKeysWith: +)
        inferred.gateways =
            gateways.min { (-$0.value, $0.key) < (-$1.value, $1.key) }.map { [$0.key] } ?? []
        known.fill(from: inferred, .seen)
        known.nicTemplate = known.nicTemplate ?? templates.first
    }

    private func guestNumbers(in pool: ClaimPool) -> [ClosedRange<UInt128>] {
        state.guestAddresses.existing.numbers(in: pool.space).runs(in: pool.subnet.numbers)
    }

    /// Returns sightings from the hosts and guests with an address in the network, whatever their
    /// netmask. Addresses in a nested declared network are skipped, since they belong to that one.
    private func sightingsWithAnyNetmask(in pool: ClaimPool) -> Sightings {
        let nested = state.nestedNetworkRanges(of: pool)
        let isOutsideNested = { (number: UInt128) in !nested.contains { $0.contains(number) } }
        var found = guestNumbers(in: pool).joined().prefix(Self.sampleLimit).filter(isOutsideNested)
            .flatMap {
                number in
                let address = ScopedAddress(pool.space.address(number), in: pool.routingDomain)
                let guest = state.guests(using: address).first { (site ?? $0.site) == $0.site }
                    .flatMap { state.guests[$0]?.guest }
                return guest?.interfaces.compactMap { $0.sighting(of: address, in: pool.subnet) }
                    ?? []
            }
        let hosts = state.hostAddresses.filter {
            pool.routingDomain == $0.key.routingDomain && pool.subnet.contains($0.key.address)
                && (site ?? $0.value.site) == $0.value.site
        }
        found += Set(hosts.values).flatMap(state.networkSightings)
            .filter { $0.isContained(in: pool) && isOutsideNested($0.pool.subnet.network.number) }
        return found.map { sighting in
            var adjusted = sighting
            adjusted.gateway = sighting.gateway.flatMap {
                pool.subnet.contains($0) || $0.isLinkLocal ? $0 : nil
            }
            return (adjusted, 1)
        }
    }
}

extension Network {
    /// Whether a sighting agrees with the bridges and the VLAN that the network names.
    fileprivate func isConsistent(with sighting: NetworkSighting) -> Bool {
        guard let port = sighting.port else { return false }
        return (bridges.isEmpty || bridges.contains(port.bridge))
            && (vlan == nil || vlan == port.vlan)
    }
}
