package import Inventory

extension ReplicatedState {
    /// Whether the links differ from those in the state.
    package func isChange(_ links: HostLinks) -> Bool {
        self.links[links.node] != links
    }

    /// Stores the links that a host reported.
    mutating func apply(_ links: HostLinks, _ command: Command, by node: NodeID?) -> Outcome {
        guard reportPermission(node, covering: command.coveredNodes)(links.node) else {
            return .dropped(reports: 1)
        }
        self.links[links.node] = links
        updateHostAddresses()
        return .done
    }

    /// Removes the links of hosts that left the cluster.
    mutating func forgetLinksOfFormerHosts() {
        guard !links.isEmpty else { return }
        let names = Set(hosts.map(\.name))
        links = links.filter { names.contains($0.key) }
    }
}
