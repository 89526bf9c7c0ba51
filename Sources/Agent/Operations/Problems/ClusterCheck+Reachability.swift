import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Inventory
import NodeEnrolment
import Problems
import Synchronization

/// Problems of the network between this host and others.
extension ClusterCheck {
    /// The ports of this host that Proxmox's firewall blocks.
    func firewallProblems(_ facts: ClusterFacts) async -> [Problem] {
        guard let cluster else { return [] }
        let peers = facts.list.filter { $0.node != cluster.identity.node }.map { member in
            member.addresses.compactMap { Endpoint($0, defaultPort: MemberAddress.usualPort) }
        }
        let mappings = (files?.loaded.configuration ?? cluster.configuration).mappings
        return FirewallCheck.problems(
            node: cluster.nodeName, configuration: cluster.configuration, parts: parts.current,
            guests: mappings.flatMap(\.networks), peers: peers,
            watched: await store.read { $0.resolvers.all.map(\.endpoint.address) })
    }

    /// Problems of the web page: it cannot be served, or it ignores pveproxy's access list.
    var pageProblems: [Problem] {
        guard let web = files?.loaded.configuration.web else { return [] }
        let failures = [PageFailure.problem(web)].compactMap(\.self)
        guard web.followsAccessList == nil, cluster?.start.view?.isUpgraded == true,
            (try? PVEProxySettings.current())?.access.isRestrictive == true
        else { return failures }
        let path = PVEProxySettings.path
        let message = "the page is open to the addresses that \(path) bars from Proxmox"
        return failures + [Problem(.accessListIgnored, .file(path), message)]
    }

    /// The servers that listen at an address which the host no longer has. Unlike the name server,
    /// they move only with a restart.
    func lostAddressProblems(_ facts: ClusterFacts) -> [Problem] {
        let isAlone = facts.list.count < 2 && ProxmoxFileSystem.hosts()?.count ?? 0 < 2
        let members = isAlone ? nil : cluster?.listeningEndpoints.withLock { $0 }
        let servers: [(ProblemCode, String, String, [String]?)] = [
            (.memberPortClosed, "the other members", "cluster", members),
            (.smartProxyDown, "Foreman", "smart_proxy", parts.current.smartProxy?.endpoints),
            (.metricsDown, "readers of metrics", "metrics", parts.current.metrics?.endpoints),
        ]
        return servers.compactMap { code, clients, section, texts in
            texts?.compactMap(Endpoint.init(listener:)).first { LocalHost.lacks($0.address) }.map {
                Problem(
                    code, .agent,
                    "\(clients) cannot reach this host at \($0): it no longer has that address",
                    remedy: "write the new address into /etc/hosts, or into \(section).listen if "
                        + "that is set, and run systemctl restart pipam")
            }
        }
    }

    /// The remedy for members that do not answer although Proxmox sees their hosts online.
    func networkRemedy(for members: [Member]) -> String {
        let names = members.map(\.name).joined(separator: ", ")
        let places = members.compactMap(\.addresses.first).joined(separator: ", ")
        return "Proxmox sees \(names) online: check that the network and firewalls let TCP through "
            + "to \(places) and back, and run systemctl start pipam there"
    }

    /// The remedy for a missing majority. Recovery is named only if it can be needed: against hosts
    /// that run, it would split the cluster.
    ///
    /// - `others`: the voters beside this host.
    func quorumRemedy(_ others: [Member]) async -> String {
        let online = await onlineHosts()
        let running = others.filter { online.contains($0.name) }
        guard running.isEmpty else {
            let rest = others.filter { !online.contains($0.name) }.map(\.name)
            return networkRemedy(for: running)
                + (rest.isEmpty ? "" : "; start \(rest.joined(separator: ", "))")
                + "; if a host has lost its data_dir, see A lost host in "
                + "/usr/share/doc/pipam/CLUSTER.md"
        }
        return "start the other voters: \(others.map(\.name).joined(separator: ", ")); pipamctl "
            + "cluster members --stale lists all. If they are lost for good, see pipamctl cluster "
            + "recover"
    }
}
