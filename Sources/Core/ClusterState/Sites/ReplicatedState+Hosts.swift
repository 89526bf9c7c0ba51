package import Inventory
import Zones

extension ReplicatedState {
    /// The hosts of one site, sorted by name.
    package func hosts(at site: SiteID) -> [Host] { hosts.filter { $0.site == site } }

    /// A host's name in DNS; `nil` if it has none.
    package func publishedName(of id: HostID) -> DomainName? {
        hosts.first { $0.id == id }.flatMap { hostName(of: $0, under: settings) }
    }

    /// Whether a site's list of hosts differs from the one in the state, so that a command is due.
    package func isChange(_ hosts: [Host], at site: SiteID) -> Bool {
        mergedHosts(hosts, at: site) != self.hosts(at: site)
    }

    /// Replaces the hosts of a site, and updates the zones to match.
    mutating func setHosts(_ reported: [Host], at site: SiteID) -> [ZoneChange] {
        doubtHostNames()
        store(mergedHosts(reported, at: site), at: site)
        forgetLinksOfFormerHosts(at: site)
        return rederiveForHosts()
    }

    /// Makes the hosts of a new home the name servers. The caller updates the zones.
    mutating func chooseNameServers() {
        store(mergedHosts(hosts(at: sites.home), at: sites.home), at: sites.home)
    }

    /// Takes the hosts and links of the sites that the running cluster knows into a restored state.
    mutating func carryOverHosts(from running: ReplicatedState) {
        for site in Set(running.hosts.map(\.site)).sorted() {
            var present = running.hosts(at: site)
            for place in present.indices {
                present[place].isNamesake = isNamesake(present[place])
            }
            store(present, at: site)
            links = links.filter { $0.key.site != site }
                .merging(running.links.filter { $0.key.site == site }) { $1 }
        }
    }

    private mutating func store(_ new: [Host], at site: SiteID) {
        hosts = (hosts.filter { $0.site != site } + new).sorted { $0.id < $1.id }
        // Home may have moved since the other sites reported.
        for place in hosts.indices where hosts[place].site != sites.home {
            hosts[place].isNameServer = false
        }
    }

    /// A site's new list of hosts. Those that were reported without addresses keep the known ones.
    private func mergedHosts(_ reported: [Host], at site: SiteID) -> [Host] {
        let agents = Set(
            members.values.filter { $0.kind == .full && !$0.isUninstalled }.map(\.host))
        // A zone needs a name server, even if all agents run outside Proxmox.
        let allAreNameServers = !reported.contains { agents.contains(HostID($0.name, at: site)) }
        return reported.filter { !isOfOtherSite($0, than: site) }.map { report in
            let id = HostID(report.name, at: site)
            let known = hosts.first { $0.id == id }
            var host = report.addresses.isEmpty ? known ?? report : report
            host.site = site
            // Another site may be off for weeks, and resolvers would go on asking it.
            host.isNameServer = site == sites.home && (allAreNameServers || agents.contains(id))
            host.isNamesake = isNamesake(host)
            return host
        }
        .sorted { $0.name < $1.name }
    }

    /// Whether a host that is new at a site is known at another one. A host that `pvecm add` has
    /// taken there sees that site's hosts for a moment, before its agent ends.
    private func isOfOtherSite(_ host: Host, than site: SiteID) -> Bool {
        guard !sites.others.isEmpty, sites[site].separatePorts.isEmpty,
            !hosts.contains(where: { $0.id == HostID(host.name, at: site) }),
            member(on: HostID(host.name, at: site)) == nil
        else { return false }
        return hosts.contains { known in
            known.site != site && known.name == host.name && sites[known.site].separatePorts.isEmpty
                && known.addresses.contains(where: host.addresses.contains)
        }
    }

    /// Whether another site had a host's name first. That is decided once, when the host is new.
    private func isNamesake(_ host: Host) -> Bool {
        if let known = hosts.first(where: { $0.id == host.id }) { return known.isNamesake }
        guard !sites.others.isEmpty else { return false }
        var plain = host
        plain.isNamesake = false
        // Two hosts may come into one domain later, and must not share an address record then.
        return hosts.contains { $0.site != host.site && $0.label == plain.label }
            || hostName(of: plain, under: settings).map { isKept($0, from: host.site) } ?? false
    }
}
