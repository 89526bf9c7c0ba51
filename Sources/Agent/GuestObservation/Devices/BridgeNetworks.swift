import ClusterState
import HostNetwork
import Inventory

/// Which bridges to listen on, and which network a sender on one of them is in.
struct BridgeNetworks: Sendable {
    private struct Entry {
        let pool: ClaimPool
        /// The bridges that carry it, with or without a tag.
        let bridges: Set<String>
        /// The bridges that carry the network without a VLAN tag.
        let untagged: Set<String>
    }

    private var entries: [CIDR: [Entry]] = [:]
    /// The prefix lengths of the networks, the longest first.
    private var lengths: [Int] = []
    /// Sorted.
    private(set) var bridges: [String] = []

    init(_ networks: [KnownNetwork] = []) {
        for known in networks where known.network.prefix.network.bitWidth == 32 {
            // For a tag on a bridge that is not VLAN aware, Proxmox makes one such as vmbr0v30.
            let untagged = Set(
                known.ports.map { port in port.bridge + (port.vlan.map { "v\($0.number)" } ?? "") })
            entries[known.network.prefix, default: []].append(
                Entry(
                    pool: known.network.pool, bridges: untagged.union(known.ports.map(\.bridge)),
                    untagged: untagged))
        }
        lengths = Set(entries.keys.map(\.prefixLength)).sorted(by: >)
        bridges = Set(entries.values.joined().flatMap(\.bridges)).sorted()
    }

    /// The narrowest network on the bridge that has the address; `nil` if there is none, or if it
    /// would take the lost VLAN tag to tell.
    func pool(of sighting: BridgeSighting, on bridge: String) -> ClaimPool? {
        let all = lengths.flatMap { length in
            CIDR(sighting.address, prefixLength: length).flatMap { entries[$0] } ?? []
        }
        guard Set(all.map(\.pool.routingDomain)).count > 1 else {
            return all.first { $0.bridges.isEmpty || $0.bridges.contains(bridge) }?.pool
        }
        let here = all.filter { $0.untagged.contains(bridge) }.map(\.pool)
        return sighting.wasTagged || Set(here.map(\.routingDomain)).count > 1 ? nil : here.first
    }
}
