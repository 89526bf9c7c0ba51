import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Inventory
import NodeEnrolment
import Problems
import StateStorage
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
        var inUse = cluster.configuration
        inUse.web = parts.current.page
        return FirewallCheck.problems(
            node: cluster.host.name, configuration: inUse, parts: parts.current,
            guests: mappings.flatMap(\.networks), peers: peers,
            watched: await store.read { $0.resolvers.all.map(\.endpoint.address) })
    }

    /// Problems of the web page: it cannot be served, or an upgrade has closed it to some clients.
    var pageProblems: [Problem] {
        guard let loaded = files?.loaded, let web = loaded.configuration.web else { return [] }
        let failures = [PageFailure.problem(web)].compactMap(\.self)
        // Only versions that narrow the page from the start turn it on in the shared file.
        guard !loaded.isPageShared, let view = cluster?.start.view else { return failures }
        let accessListLevel = 5
        let firstLevel = view.firstLevel ?? 0
        let listenIP =
            web.address == nil && firstLevel < Level.v090 ? try? PVEProxySettings.listenIP() : nil
        let followsList =
            web.followsAccessList == nil && firstLevel < accessListLevel
            && (try? PVEProxySettings.current())?.access.isRestrictive == true
        guard listenIP != nil || followsList else { return failures }
        return failures + [
            .pageNarrowed(path: loaded.path, listenIP: listenIP, followsList: followsList)
        ]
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
