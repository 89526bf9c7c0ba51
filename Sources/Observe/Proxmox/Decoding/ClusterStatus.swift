import Inventory
import JSON
import ProxmoxGuests

/// `/cluster/status`: the cluster's nodes, and whether it has a quorum. A single host sends no
/// element for the cluster.
struct ClusterStatus: Hashable {
    struct Node: Hashable {
        let isOnline: Bool
        /// The address that the node's name stands for; `nil` if pmxcfs does not know it.
        let address: IPAddress?
    }

    /// The cluster's name; `nil` for a single host.
    let name: String?
    /// The cluster's nodes, keyed by name.
    let nodes: [String: Node]
    /// Whether the cluster has a quorum; always true for a single host.
    let isQuorate: Bool

    var hostList: ProxmoxHostList {
        ProxmoxHostList(names: Set(nodes.keys), isCluster: name != nil, isCertain: isQuorate)
    }

    /// Parses the answer; `nil` if no node is listed, which no working host answers.
    init?(_ data: JSONValue) {
        guard let items = data.elements else { return nil }
        var nodes: [String: Node] = [:]
        for item in items where item["type"]?.text == "node" {
            guard let name = item["name"]?.text, NodeName.isLegal(name) else { return nil }
            nodes[name] = Node(
                isOnline: item["online"]?.flag ?? false,
                address: item["ip"]?.text.flatMap { IPAddress($0) })
        }
        guard !nodes.isEmpty else { return nil }
        let cluster = items.first { $0["type"]?.text == "cluster" }
        self.nodes = nodes
        name = cluster?["name"]?.text?.cut(toOctets: Bounds.text)
        isQuorate = cluster.map { $0["quorate"]?.flag ?? false } ?? (nodes.count == 1)
    }
}
