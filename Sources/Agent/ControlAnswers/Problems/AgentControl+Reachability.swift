import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Inventory
import NodeEnrolment
import Problems

/// Problems of the network between this host and others.
extension AgentControl {
    /// The ports of this host that Proxmox's firewall blocks.
    func firewallProblem(_ facts: ClusterFacts) -> Problem? {
        guard let cluster else { return nil }
        let peers = facts.list.filter { $0.node != cluster.identity.node }.map { member in
            member.addresses.compactMap { Endpoint($0, defaultPort: MemberAddress.usualPort) }
        }
        let mappings = (files?.loaded.configuration ?? cluster.configuration).mappings
        return FirewallCheck.problem(
            node: cluster.nodeName, configuration: cluster.configuration, parts: parts.current,
            clients: mappings.flatMap(\.networks), peers: peers)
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
