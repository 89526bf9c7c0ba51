import ClusterMembership
import ClusterState
import Consensus
import Control
import ControlServing
import StateStorage

/// Lists the members of the cluster.
struct MemberListOperations: Sendable {
    let store: ControlStore
    let peers: Peers
    let cluster: ClusterRuntime?

    var routes: [Route] { [Route(ClusterAPI.members, list)] }

    /// The members as this node knows them.
    func list() async -> ClusterMembersAnswer {
        let status = await cluster?.replicaStatus()
        let view = await store.read { ClusterFacts($0) }
        let now = store.clock()
        let members = view.list.map { entry(of: $0, status, nowSeconds: now) }
        let waiting = view.pendingJoins.map { join in
            ClusterMember(
                name: join.request.name, id: "\(join.request.node)",
                kind: join.request.kind == .witness ? .witness : .full, isVoter: false,
                state: .awaitingReplace, since: join.sinceSeconds,
                addresses: join.request.addresses, version: join.request.version,
                level: join.request.level)
        }
        return ClusterMembersAnswer(
            index: view.index, time: now,
            members: (members + waiting).sorted { ($0.name, $0.id) < ($1.name, $1.id) })
    }

    /// The members as the leader sees them; empty if no leader answers soon.
    func knownToLeader() async -> [ClusterMember] {
        do {
            if let answer = try await peers.askLeader(ClusterAPI.members(), within: .seconds(2)) {
                return answer.members
            }
            return await list().members
        } catch {
            return []
        }
    }

    private func entry(
        of member: Member, _ status: ReplicaStatus?, nowSeconds: UInt64
    ) -> ClusterMember {
        let replica = ReplicaID(member.replica)
        let progress = replica.flatMap { status?.progress[$0] }
        let isLeader = replica != nil && status?.leader == replica
        let silence = cluster?.silentMembers[member.node]
        let isUp = replica == status?.id || progress?.isRecentlyActive == true
        let state: ClusterMember.State =
            status?.role != .leader
            ? (isLeader ? .leader : .unknown) : isLeader ? .leader : isUp ? .up : .down
        return ClusterMember(
            name: member.name, id: "\(member.node)",
            kind: member.kind == .witness ? .witness : .full, isVoter: member.isVoter,
            state: state,
            since: state != .down
                ? nil
                : silence.map { nowSeconds - min(nowSeconds, UInt64($0.components.seconds)) },
            addresses: member.addresses, version: member.version, level: member.level,
            matchIndex: progress?.match,
            lag: progress.flatMap { progress in
                status.map { $0.last - min($0.last, progress.match) }
            })
    }
}
