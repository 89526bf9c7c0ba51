/// The operations on Proxmox's hosts.
/// - Group: guests
package enum HostAPI {
    /// List the hosts with their guests and agents.
    /// - ID: listHosts
    package static let list = ControlOperation<Void, HostListAnswer>(
        .get("/v1/hosts", reading: .stale, remote: .readOnly))

    /// Get the hosts' bridges, VLANs and uplinks with the guests on them.
    /// - ID: getTopology
    /// - Example: {node: pve1}
    package static let topology = ControlOperation<TopologyQuery, TopologyAnswer>(
        .get("/v1/topology", reading: .stale, remote: .readOnly), defaults: .init(),
        fields: [
            Field("node", \.node, .text(63)),
            Field("per_group", \.perGroup, .number(1...10_000)),
        ])
}

/// Selects a part of the topology.
package struct TopologyQuery: Hashable, Sendable {
    /// Only this host, by its name in Proxmox.
    package var node: String?
    /// Count the interfaces of each bridge and VLAN, and list only this many of them, those with
    /// drift first.
    package var perGroup: Int?

    package init(node: String? = nil) { self.node = node }
}
