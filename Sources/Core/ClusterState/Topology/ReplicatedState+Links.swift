package import Inventory

extension ReplicatedState {
    /// Whether the links differ from those in the state, and the cluster's level keeps links.
    package func isChange(_ links: HostLinks) -> Bool {
        rules.keepsAttachments && self.links[links.node] != links
    }

    /// The links without what members of an earlier version cannot read.
    package func readable(_ links: HostLinks) -> HostLinks {
        var links = links
        if !rules.checksIPv6 { links.prefixes = links.prefixes.mapValues { $0.map(\.atLevelFive) } }
        if !rules.endsAddresses { links.prefixes = [:] }
        if !rules.knowsUplinks {
            links.hearing = .unknown
            for index in links.links.indices { links.links[index].vlans = [] }
        }
        guard !rules.sharesAddressTable else { return links }
        let plain = links.links.map {
            HostLink(name: $0.name, kind: $0.kind, master: $0.master, below: $0.below)
        }
        return HostLinks(node: links.node, links: plain, hasPendingChanges: links.hasPendingChanges)
    }

    /// The report without what members of an earlier version cannot read.
    package func readable(_ report: GuestReport) -> GuestReport {
        guard !rules.followsMoves else { return report }
        guard !rules.endsAddresses else { return report.atLevelFive }
        guard !rules.weighsEvidence else { return report.atLevelFive.atLevelFour }
        var report = report.atLevelFive.atLevelFour.atLevelThree
        guard !rules.believesEvidence else { return report }
        report.guest = report.guest.judgedByNames
        for index in report.guest.interfaces.indices {
            report.guest.interfaces[index].gateways = []
            report.guest.interfaces[index].heard = []
            report.guest.interfaces[index].addresses.removeAll { $0.origin == .heard }
            guard !rules.keepsAttachments else { continue }
            report.guest.interfaces[index].attachment = nil
            report.guest.interfaces[index].addresses.removeAll { $0.origin == .neighbour }
        }
        return report
    }

    /// Stores the links that a host reported.
    mutating func apply(_ links: HostLinks, _ command: Command, by node: NodeID?) -> Outcome {
        guard speaker(node, covering: command.coveredNodes)(links.node) else {
            return .dropped(reports: 1)
        }
        self.links[links.node] = links
        indexHostAddresses()
        return .done
    }

    /// Removes the links of hosts that left the cluster.
    mutating func forgetLinksOfFormerHosts() {
        guard !links.isEmpty else { return }
        let names = Set(hosts.map(\.name))
        links = links.filter { names.contains($0.key) }
    }
}
