import ClusterState
import Inventory

extension ClusterSettings {
    /// What the file of another site than home says, and is not in force otherwise; in words.
    func unused(at site: SiteID, in state: borrowing ReplicatedState) -> [String] {
        let joint = state.settings
        let ownServers = providers.merging(ipamServers) { $1 }
        let jointServers = joint.providers.merging(joint.ipamServers) { $1 }
        var unused = ownServers.filter { jointServers[$0.key]?.address != $0.value.address }.keys
            .sorted().map { "the provider \($0)" }
        for own in networks {
            let pool = state.separatePool(for: own.pool, at: site) ?? own.pool
            guard !state.networks.configured(pool).network.includes(own) else { continue }
            unused.append("the network \(own.name ?? "\(own.prefix)")")
        }
        return unused
            + Set(keysOfHome).subtracting(joint.keysOfHome).sorted().map { "the setting \($0)" }
    }
}

extension Network {
    /// Whether it has all that another one says of its addresses.
    fileprivate func includes(_ other: Network) -> Bool {
        other.gateways.allSatisfy(gateways.contains) && other.ranges.allSatisfy(ranges.contains)
            && other.dhcpRanges.allSatisfy(dhcpRanges.contains)
            && other.reservedRanges.allSatisfy(reservedRanges.contains) && name != nil
    }
}
