package import Inventory

// A network has the routing domain that guests have on its bridge and VLAN.

extension ClusterSettings {
    /// Returns the settings with each network that names no routing domain moved into that of its
    /// bridge, unless another network already has the same prefix there.
    package func withRoutingDomains(from layout: SDNLayout) -> ClusterSettings {
        guard !layout.routingDomains.isEmpty else { return self }
        var result = self
        var pools = Set(networks.map(\.pool))
        for (index, network) in networks.enumerated() where network.routingDomain == .global {
            let domain = layout.routingDomain(of: network)
            guard pools.insert(ClaimPool(network.prefix, in: domain)).inserted else { continue }
            result.networks[index].routingDomain = domain
        }
        result.networks.sort { $0.pool < $1.pool }
        return result
    }
}

extension ReplicatedState {
    mutating func apply(_ change: SDNChange, at site: SiteID) {
        let former = settings.networks + sdn.networks
        sdn.apply(change, at: site)
        moveClaims(since: former)
        sites.followNetworks(from: former, to: settings.networks + sdn.networks)
    }

    /// The pool that is meant by a prefix without a routing domain: the global one, unless the only
    /// network with this prefix lies on a bridge of another routing domain.
    package func pool(meantBy prefix: CIDR) -> ClaimPool {
        let global = ClaimPool(prefix)
        let same = (settings.networks + sdn.networks).filter { $0.prefix == prefix }
        guard Set(same.map(\.pool)).count == 1, let network = same.first,
            network.routingDomain == sdnLayout.routingDomain(of: network)
        else { return global }
        let isDeclaredGlobal = configuredSettings.withAddedNetworksMerged.networks.contains {
            $0.pool == global
        }
        return isDeclaredGlobal
            || claimStore.active.poolCounts[global] == nil && !hasGuests(in: global)
            ? network.pool : global
    }

    private func hasGuests(in pool: ClaimPool) -> Bool {
        !guestAddresses.existing.numbers(in: pool.space).runs(in: pool.subnet.numbers).isEmpty
    }

    /// Lets claims and amendments follow their network into another routing domain.
    ///
    /// - Parameter former: the declared networks and the subnets of SDN before a change.
    mutating func moveClaims(since former: [Network]) {
        let present = settings.networks + sdn.networks
        guard rules.replay.tiesClaimsToGuests, present != former else { return }
        let before = Dictionary(grouping: former, by: \.prefix)
        let pools = Set(present.map(\.pool))
        for network in present {
            let samePrefix = before[network.prefix] ?? []
            guard !samePrefix.contains(where: { $0.pool == network.pool }) else { continue }
            if let same = samePrefix.first(where: network.isSame), !pools.contains(same.pool) {
                moveClaims(from: same.pool, to: network.pool)
                moveAmendment(from: same.pool, to: network.pool)
            } else if samePrefix.isEmpty, inheritsGlobalClaims(network) {
                moveClaims(from: ClaimPool(network.prefix), to: network.pool)
            }
        }
    }

    /// Moves what `network set` stored for a network to its new routing domain. Its DNS domain
    /// stays in the former routing domain, as that of a mapping does.
    private mutating func moveAmendment(from old: ClaimPool, to new: ClaimPool) {
        guard let former = configuredNetworks.command(for: old), former.network.isAmendment,
            configuredNetworks.command(for: new) == nil
        else { return }
        var moved = AddedNetwork(former.network)
        var rest = former
        moved.network.routingDomain = new.routingDomain
        configuredSettings = configuredSettings.applying(NetworkChange(from: former, to: moved))
        guard former.names != .unspecified else { return }
        rest.network = AddedNetwork(amending: old).network
        configuredSettings = configuredSettings.applying(NetworkChange(from: nil, to: rest))
    }

    /// Moves a pool's active and ended claims to another pool, along with Foreman's reservations.
    private mutating func moveClaims(from old: ClaimPool, to new: ClaimPool) {
        let others = Set((settings.networks + sdn.networks).map(\.pool))
        claimStore.move(from: old, to: new, except: others)
    }

    /// Whether a new network should inherit the claims made for its prefix in the global routing
    /// domain before it was known.
    private func inheritsGlobalClaims(_ network: Network) -> Bool {
        let global = ClaimPool(network.prefix)
        return network.pool != global && claimStore.active.poolCounts[global] != nil
            && network.routingDomain == sdnLayout.routingDomain(of: network)
            && !hasGuests(in: global) && !configuredNetworks.mappedPools.contains(global)
            && (settings.networks + sdn.networks).allSatisfy {
                $0.prefix != network.prefix || $0.pool == network.pool
            }
    }
}

extension Network {
    /// Whether both networks have the same name, or no name and the same bridges.
    fileprivate func isSame(as other: Network) -> Bool {
        name == other.name && (name != nil || bridges == other.bridges)
    }
}
