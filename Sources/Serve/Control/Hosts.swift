/// The operations on Proxmox's hosts.
package enum HostAPI {
    /// The hosts, with their guests and agents.
    package static let list = ControlOperation<Void, HostListAnswer>(
        .get("/v1/hosts", reading: .stale, remote: .readOnly))

    /// Bridges, VLANs and uplinks of the hosts, with the guests on them.
    package static let topology = ControlOperation<TopologyQuery, TopologyAnswer>(
        .get("/v1/topology", reading: .stale, remote: .readOnly), defaults: .init(),
        fields: [
            Field("node", \.node, .text(63)),
            Field("per_group", \.perGroup, .number(1...10_000)),
        ])
}

/// Selects a part of the topology.
package struct TopologyQuery: Hashable, Sendable {
    /// The name of one host; `nil` for all.
    package var node: String?
    /// The most NICs to list for each bridge and VLAN; `nil` for all.
    package var perGroup: Int?

    package init(node: String? = nil) { self.node = node }
}
