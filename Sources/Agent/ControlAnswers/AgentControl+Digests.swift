import ClusterMembership
import ClusterState
import Consensus
import Control
import NodeEnrolment
import StateStorage

extension AgentControl {
    /// How long the other members may take to answer.
    private static let digestPatience = Duration.seconds(2)

    /// Asks every member for the digest of its state, and compares those at the same index as this
    /// node. `nil` if there is no other member.
    func compareDigests(_ view: ClusterFacts) async -> ClusterStatusAnswer.DigestComparison? {
        guard let cluster, let own = view.members[cluster.identity.node], view.list.count > 1 else {
            return nil
        }
        let others = view.list.filter { $0.node != own.node }
        let answers = await withTaskGroup(of: (NodeID, StateReply?).self) { group in
            for member in others {
                group.addTask { (member.node, await Self.ask(member, cluster)) }
            }
            return await group.reduce(into: [NodeID: StateReply]()) { $0[$1.0] = $1.1 }
        }
        let mine = await stateStore.read { StateReply($0) }
        let nodes = view.list.map { member in
            let told = member.node == own.node ? mine : answers[member.node]
            return ClusterStatusAnswer.NodeDigest(
                node: ClusterNode(member), digest: told?.index == mine.index ? told?.digest : nil)
        }
        return ClusterStatusAnswer.DigestComparison(
            index: mine.index, isEqual: Set(nodes.compactMap(\.digest)).count <= 1, nodes: nodes)
    }

    private static func ask(_ member: Member, _ cluster: ClusterRuntime) async -> StateReply? {
        guard let replica = ReplicaID(member.replica) else { return nil }
        // A member that does not answer is not compared.
        let octets = try? await cluster.ask(
            replica, PeerQuestion.stateDigest.octets, within: digestPatience)
        return octets.flatMap { PeerJSON.decode(StateReply.self, $0) }
    }
}
