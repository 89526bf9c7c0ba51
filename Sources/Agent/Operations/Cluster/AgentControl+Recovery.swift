import ClusterMembership
import ClusterState
import Consensus
package import Control
import Inventory
import NodeEnrolment
import StateStorage

/// Lets a node go on alone after the majority was lost for good.
extension AgentControl {
    package func recover(_ request: ClusterRecoverRequest) async throws(ControlError)
        -> ClusterRecoverAnswer
    {
        let (cluster, membership) = try peers.member()
        let view = await store.read { ClusterFacts($0) }
        guard let own = view.members[cluster.identity.node] else {
            throw .conflict(
                "this host is not a member of the pipam cluster",
                remedy: "run this on a host that is; pipamctl status says why this one is not")
        }
        if let leader = await store.lead.leader, let node = view.node(of: leader.number) {
            throw .conflict(
                "no recovery is needed: \(node.name) leads, so the cluster still has its majority",
                remedy: "to drop a host that is lost for good, run pipamctl cluster remove HOST")
        }
        if let name = await cluster.removals.successor() {
            throw .conflict(
                "\(name) has removed this host, and goes on without it",
                remedy: "stop this agent, empty its data_dir and let it join again")
        }
        do {
            try await cluster.goOnAlone()
        } catch {
            throw .unavailable("\(error)", remedy: "see the agent's log: journalctl -u pipam")
        }
        return ClusterRecoverAnswer(
            id: "\(membership.cluster)", node: ClusterNode(own), index: view.index,
            lost: view.list.filter { $0.node != own.node }.map { ClusterNode($0) })
    }
}
