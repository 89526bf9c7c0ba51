package import Inventory

/// The host addresses, gateways and networks that hosts and guests show, indexed by prefix. A list
/// of networks builds it once, and not for each network.
package struct ObservedInfrastructure {
    let hosts: PrefixIndex<ScopedAddress>
    let otherHostAddresses: PrefixIndex<ScopedAddress>
    let gateways: PrefixIndex<ScopedAddress>
    let pools: PrefixIndex<ClaimPool>

    /// Indexes what a state shows: all of it, or only what overlaps one pool.
    package init(_ state: ReplicatedState, overlapping pool: ClaimPool? = nil) {
        let isWanted = { (address: ScopedAddress) in pool?.subnet.contains(address.address) ?? true
        }
        let routers = state.hostsRouters
        hosts = PrefixIndex(state.hostAddresses.keys.filter(isWanted), address: { $0 })
        otherHostAddresses = PrefixIndex(
            state.otherHostAddresses.keys.filter(isWanted), address: { $0 })
        gateways = PrefixIndex(
            state.guestAddresses.gatewayCounts.keys.filter(isWanted) + routers, address: { $0 })
        pools = PrefixIndex(
            pools: state.networks.observedPools.lazy.filter { pool?.overlaps($0) ?? true })
    }
}

extension PrefixIndex {
    /// The elements that have addresses in common with a pool.
    package func overlapping(_ pool: ClaimPool) -> [Element] {
        overlapping(pool.subnet, in: pool.routingDomain)
    }
}

extension PrefixIndex<ClaimPool> {
    init(pools: some Sequence<ClaimPool>) {
        self.init(Array(pools), prefix: { ($0.subnet, $0.routingDomain) })
    }

    /// Whether one of the pools lies inside another pool, or equals it.
    func hasPool(inside pool: ClaimPool) -> Bool {
        overlapping(pool).contains { pool.subnet.contains($0.subnet) }
    }
}
