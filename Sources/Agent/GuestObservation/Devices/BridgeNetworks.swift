import ClusterState
import HostNetwork
import Inventory

/// Which bridges to listen on, and which network a sender on one of them is in.
struct BridgeNetworks: Sendable {
    private struct Entry {
        let known: KnownNetwork
        /// The bridges that carry it, with or without a tag.
        let bridges: Set<String>
        let untaggedBridges: Set<String>

        var pool: ClaimPool { known.network.pool }

        /// Whether the network is known to be where a frame was heard.
        func isKnownOnLink(_ sighting: BridgeSighting, on bridge: String) -> Bool {
            guard let vlan = sighting.vlan else {
                return !sighting.wasTagged && untaggedBridges.contains(bridge)
            }
            // Ports without a tag are in VLAN 1.
            return known.ports.contains(.init(bridge: bridge, vlan: vlan))
                || vlan.number == 1 && untaggedBridges.contains(bridge)
        }

        /// Whether the network could be on the frame's bridge and VLAN, given what is known of it.
        func mayBeOnLink(_ sighting: BridgeSighting, on bridge: String) -> Bool {
            guard known.hasKnownPorts else {
                let isDeclared = known.isDeclared || known.network.zone != nil
                return !isDeclared || bridges.isEmpty || bridges.contains(bridge)
            }
            return sighting.vlan == nil
                ? bridges.contains(bridge) : isKnownOnLink(sighting, on: bridge)
        }
    }

    private var entries: [CIDR: [Entry]] = [:]
    /// The prefix lengths of the networks, the longest first.
    private var prefixLengths: [Int] = []
    /// The names of all bridges that carry a known IPv4 network, sorted.
    private(set) var bridges: [String] = []

    init(_ networks: [KnownNetwork] = []) {
        for known in networks where known.network.prefix.network.isIPv4 {
            let untagged = Set(known.ports.map(known.untaggedBridge))
            entries[known.network.prefix, default: []].append(
                Entry(
                    known: known, bridges: untagged.union(known.ports.map(\.bridge)),
                    untaggedBridges: untagged))
        }
        prefixLengths = Set(entries.keys.map(\.prefixLength)).sorted(by: >)
        bridges = Set(entries.values.joined().flatMap(\.bridges)).sorted()
    }

    /// The most specific network on the bridge that contains the sender's address; `nil` if there
    /// is none, or if it is ambiguous, as when the kernel has stripped the VLAN tag.
    func pool(of sighting: BridgeSighting, on bridge: String) -> ClaimPool? {
        let all = prefixLengths.flatMap { length in
            CIDR(sighting.address, prefixLength: length).flatMap { entries[$0] } ?? []
        }
        guard Set(all.map(\.pool.routingDomain)).count > 1 else {
            return all.first { $0.mayBeOnLink(sighting, on: bridge) }?.pool
        }
        let here = all.filter { $0.isKnownOnLink(sighting, on: bridge) }.map(\.pool)
        return Set(here.map(\.routingDomain)).count > 1 ? nil : here.first
    }
}
