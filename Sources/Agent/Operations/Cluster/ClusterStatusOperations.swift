import AgentStatus
import ClusterMembership
import ClusterState
import Consensus
import Control
import ControlServing
import Monitor
import NodeEnrolment
import Problems
import StateStorage

/// Reports the state of the cluster as this node sees it.
struct ClusterStatusOperations: Sendable {
    let store: ControlStore
    let peers: Peers
    let cluster: ClusterRuntime?
    let survey: ProblemSurvey
    let states: StateComparison

    var routes: [Route] { [Route(ClusterAPI.status, status)] }

    func status() async throws(ControlError) -> ClusterStatusAnswer {
        let now = store.clock()
        let status = await cluster?.replicaStatus()
        let view = await store.read { ClusterFacts($0) }
        let node = ownNode(view)
        let own = view.members[cluster?.identity.node ?? NodeID(high: 0, low: 0)]
        let digests = await states.compareNow(view)
        let overview = await survey.overview()
        return ClusterStatusAnswer(
            time: now, id: cluster?.current.map { "\($0.cluster)" }, name: cluster?.current?.name,
            node: node, standing: membership(own), role: status.map { role($0, own) },
            leader: status?.leader.flatMap { view.node(of: $0.number) },
            term: status?.term ?? 0, commitIndex: status?.commit ?? 0, appliedIndex: view.index,
            level: view.level, highestLevel: view.commonLevel,
            quorum: quorum(status),
            pending: overview.parts.problems.all.compactMap { .init($0, in: view) },
            digests: digests,
            log: .init(
                firstIndex: status?.first ?? 0, lastIndex: status?.last ?? 0,
                sizeOctets: cluster?.logOctets() ?? 0),
            snapshot: lastSnapshot(), problems: overview.reportedErrors,
            notices: overview.reportedNotices,
            clusterCodes: overview.errors.filter {
                $0.code.part == .cluster && $0.code != .leaderProblem
            }.map(\.code.name))
    }

    private func lastSnapshot() -> ClusterStatusAnswer.Snapshot? {
        cluster?.current?.host.lastSnapshot().map { snapshot in
            ClusterStatusAnswer.Snapshot(
                index: snapshot.descriptor.index, sizeOctets: snapshot.descriptor.sizeOctets,
                takenAt: snapshot.writtenSeconds)
        }
    }

    // MARK: Details

    func ownNode(_ view: ClusterFacts) -> ClusterNode {
        let id = cluster?.identity.node
        let name = id.flatMap { view.members[$0]?.name }
        return ClusterNode(
            name: name ?? peers.nodeName, id: id.map { "\($0)" } ?? "")
    }

    private func membership(_ own: Member?) -> ClusterStatusAnswer.Membership {
        if cluster?.wasRemoved == true { return .removed }
        if own != nil { return .member }
        guard let cluster, cluster.current != nil else { return .unjoined }
        return cluster.joinReply?.state == .waiting ? .awaitingReplace : .joining
    }

    private func role(_ status: ReplicaStatus, _ own: Member?) -> ClusterStatusAnswer.Role {
        switch status.role {
        case .leader: return .leader
        case .candidate, .preCandidate: return .candidate
        case .follower:
            if own?.kind == .witness { return .witness }
            return status.configuration.voters.contains(status.id) ? .follower : .learner
        }
    }

    private func quorum(_ status: ReplicaStatus?) -> ClusterStatusAnswer.Quorum {
        guard let status else { return .init(voters: 0, isHeld: false) }
        let voters = status.configuration.voters
        guard status.role == .leader else {
            return .init(voters: voters.count, isHeld: status.leader != nil)
        }
        let reachable = status.activeVoters.count
        return .init(
            voters: voters.count, reachable: reachable, isHeld: reachable > voters.count / 2)
    }
}

extension ClusterStatusAnswer.Pending {
    /// Converts a problem that waits for the operator, such as a dead voter; `nil` for others.
    fileprivate init?(_ problem: Problem, in facts: ClusterFacts) {
        let kinds: [ProblemCode: ClusterStatusAnswer.PendingKind] = [
            .joinWaiting: .replacement, .settingsWaiting: .heldSettings, .voterDead: .deadVoter,
            .versionsDiffer: .upgrade,
        ]
        guard let kind = kinds[problem.code] else { return nil }
        let nodes =
            kind == .replacement
            ? facts.pendingJoins.map {
                ClusterNode(name: $0.request.name, id: "\($0.request.node)")
            }
            : facts.list.filter(\.isVoter).map { ClusterNode($0) }
        self.init(
            kind: kind, node: nodes.first { problem.subject == .host($0.name) },
            since: problem.sinceSeconds, message: problem.message, remedy: problem.remedy,
            code: problem.code.name)
    }
}
