package import Inventory

extension ReplicatedState {
    /// Whether the links of a host at this site differ from those in the state.
    package func isChange(_ links: HostLinks, at site: SiteID) -> Bool {
        self.links[HostID(links.node, at: site)] != links
    }

    /// Stores the links of a host at the proposer's site.
    mutating func apply(_ links: HostLinks, _ command: Command, by node: NodeID?) -> Outcome {
        let host = HostID(links.node, at: site(of: node))
        guard ReporterScope(of: node, covering: command.coveredNodes, in: self).contains(host)
        else {
            return .dropped(reports: 1)
        }
        self.links[host] = links
        updateHostAddresses()
        return .done
    }

    /// Removes the links of hosts that left a site.
    mutating func forgetLinksOfFormerHosts(at site: SiteID) {
        guard !links.isEmpty else { return }
        let present = Set(hosts.map(\.id))
        links = links.filter { $0.key.site != site || present.contains($0.key) }
    }
}
