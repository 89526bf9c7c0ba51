import AgentStatus
import ClusterMembership
import ClusterState
import Consensus
import Control
import NodeEnrolment
import Problems
import Threads

extension ProblemSurvey {
    /// How long the other members may take to answer.
    private static let digestTimeout = Duration.seconds(2)

    /// Asks every member for the digest of its state, and compares those at the same index as this
    /// node; a difference is a problem. `nil` if there is no other member.
    func compareDigests(_ view: ClusterFacts) async -> ClusterStatusAnswer.DigestComparison? {
        guard let cluster, let own = view.members[cluster.identity.node], view.list.count > 1 else {
            parts.set([], of: .digests)
            return nil
        }
        let answers = await view.list.concurrentMap {
            $0.node == own.node ? nil : await Self.ask($0, cluster)
        }
        let mine = await store.read { StateReply($0) }
        let replies = zip(view.list, answers).map { ($0, $0.node == own.node ? mine : $1) }
        return compare(replies, at: mine.index)
    }

    /// Compares the digests of the members that replied at `index`, and sets or ends the problem.
    func compare(
        _ replies: [(Member, StateReply?)], at index: UInt64
    ) -> ClusterStatusAnswer.DigestComparison {
        let nodes = replies.map { member, reply in
            ClusterStatusAnswer.NodeDigest(
                node: ClusterNode(member), digest: reply?.index == index ? reply?.digest : nil)
        }
        let digests = nodes.compactMap(\.digest)
        let isEqual = Set(digests).count <= 1
        // A member that was not compared may be the one that differs.
        if !isEqual || digests.count == nodes.count {
            parts.set(isEqual ? [] : [.statesDiffer], of: .digests)
        }
        return ClusterStatusAnswer.DigestComparison(index: index, isEqual: isEqual, nodes: nodes)
    }

    private static func ask(_ member: Member, _ cluster: ClusterRuntime) async -> StateReply? {
        guard let replica = ReplicaID(member.replica) else { return nil }
        // A member that does not answer is not compared.
        let octets = try? await cluster.ask(
            replica, PeerRequest.stateDigest.octets, within: digestTimeout)
        return octets.flatMap { PeerJSON.decode(StateReply.self, $0) }
    }
}
