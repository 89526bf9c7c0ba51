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
        return failures + [.accessListIgnored(path: PVEProxySettings.path)]
    }

    /// The servers that listen at an address which the host no longer has. Unlike the name server,
    /// they move only with a restart.
    func lostAddressProblems(_ facts: ClusterFacts) -> [Problem] {
        let isAlone = facts.list.count < 2 && (ProxmoxFileSystem.hosts()?.count ?? 0) < 2
        let members = isAlone ? nil : cluster?.listeningEndpoints.withLock { $0 }
        let servers: [(ProblemCode, String, String, [String]?)] = [
            (.memberPortClosed, "the other members", "cluster", members),
            (.smartProxyDown, "Foreman", "smart_proxy", parts.current.smartProxy?.endpoints),
            (.metricsDown, "readers of metrics", "metrics", parts.current.metrics?.endpoints),
        ]
        return servers.compactMap { code, clients, section, texts in
            texts?.compactMap(Endpoint.init(listener:)).first { LocalHost.lacks($0.address) }.map {
                .addressLost(code, at: "\($0)", clients: clients, section: section)
            }
        }
    }

    /// The remedy for members that do not answer although Proxmox sees their hosts online.
    func networkRemedy(for members: [Member]) -> Remedy {
        .checkNetwork(to: members.map(\.name), at: members.compactMap(\.addresses.first))
    }
}
