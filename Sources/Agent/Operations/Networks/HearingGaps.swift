import ClusterState
import Inventory

/// Explains on which hosts pipam cannot see the ARP traffic of one network's devices, and why.
struct HearingGaps {
    private let known: KnownNetwork
    private let state: ReplicatedState
    private let down: Set<String>
    /// Whether another routing domain has the same addresses, so that only a frame's VLAN tag
    /// identifies its network.
    private let isShared: Bool

    /// - Parameter down: the hosts whose agents are down.
    init(of known: KnownNetwork, in state: ReplicatedState, down: Set<String>) {
        self.known = known
        self.state = state
        self.down = down
        isShared =
            known.guestPorts.contains { $0.vlan != nil }
            && state.networks.all().map(\.network).contains {
                $0.routingDomain != known.network.routingDomain
                    && $0.prefix.contains(known.network.prefix)
            }
    }

    /// A phrase for each cause, with the hosts and the remedy. Hosts that lack the network's
    /// bridges are left out.
    var phrases: [String] {
        guard known.network.prefix.network.isIPv4 else {
            return ["on any host: it listens for ARP, which IPv6 does not use"]
        }
        let nodes = Set(state.hosts.map(\.id)).union(state.links.keys).sorted().filter { node in
            state.links[node].map { host in known.guestPorts.contains { host[$0.bridge] != nil } }
                ?? true
        }
        guard !known.guestPorts.isEmpty else {
            return ["reliably: the network's bridge is not known; declare it with bridge and VLAN"]
        }
        guard !nodes.isEmpty else {
            return ["on any host: none has \(known.network.bridges.joined(separator: " or "))"]
        }
        return Dictionary(grouping: nodes, by: cause).compactMap { cause, nodes in
            cause.map { "on \(nodes.map(\.description).joined(separator: ", ")): \($0)" }
        }.sorted()
    }

    private func cause(on node: HostID) -> String? {
        guard !down.contains("\(node)") else {
            return "its agent is down; see pipamctl cluster members"
        }
        guard let host = state.links[node] else {
            return "no pipam-observer has reported from there"
        }
        switch host.hearing {
        case .unknown: return nil
        case .off: return "listening is off; set listening.devices = true"
        case .observerDown: return "pipam-observer is down; run systemctl restart pipam-observer"
        case .failed: return "a socket could not be opened; see pipamctl status there"
        case .ownVLANs, .allVLANs:
            // The bridge of an isolated copy does not make up for the network's own.
            let present = known.guestPorts.filter { host[$0.bridge] != nil }
            let wired = present.filter { port in host.links.contains { $0.master == port.bridge } }
            let causes = wired.map { cause(at: $0, of: host) }
            let isHeard = zip(wired, causes).contains { $1 == nil && $0.vlan == known.network.vlan }
            return isHeard ? nil : causes.compactMap(\.self).min()
        }
    }

    private func cause(at port: KnownNetwork.Port, of host: HostLinks) -> String? {
        guard let vlan = port.vlan, let bridge = host[port.bridge],
            host[known.untaggedBridge(of: port)] == nil
        else { return nil }
        let shared = "another routing domain has its addresses, and \(bridge.name) hides the tags"
        guard bridge.kind == .bridge(hasVLANs: true) else { return isShared ? shared : nil }
        let carries = { (link: HostLink) in link.vlans.contains { $0.contains(vlan.number) } }
        guard host.links.contains(where: { $0.master == bridge.name && carries($0) }) else {
            return "no uplink of \(bridge.name) carries VLAN \(vlan)"
        }
        // Of the links on top of a bridge, only internal ports of Open vSwitch have VLANs.
        let hasPort = host.links.contains {
            $0.below == bridge.name && $0.kind == .vlan(vlan) && carries($0)
        }
        guard host.hearing == .ownVLANs, !hasPort, !carries(bridge) || isShared else { return nil }
        return (carries(bridge) ? shared : "the host is not in VLAN \(vlan) of \(bridge.name)")
            + "; set listening.all_vlans = true"
    }
}
