import AgentStatus
import ClusterMembership
package import ClusterState
import Consensus
package import Control
import Inventory
import NodeEnrolment
import Problems
import StateStorage
import Threads

/// The status of the cluster, and its members.
extension AgentControl {
    package func clusterStatus() async throws(ControlError) -> ClusterStatusAnswer {
        let now = WallClock.nowSeconds()
        let status = await cluster?.replicaStatus()
        let view = await store.read { ClusterFacts($0) }
        let node = ownNode(view)
        let own = view.members[cluster?.identity.node ?? NodeID(high: 0, low: 0)]
        let digests = await compareDigests(view)
        let overview = await overview()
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

    /// The members as the leader sees them; empty if no leader answers soon.
    func membersKnownToLeader() async -> [ClusterMember] {
        do {
            if let answer = try await peers.askLeader(ClusterAPI.members(), within: .seconds(2)) {
                return answer.members
            }
            return await clusterMembers().members
        } catch {
            return []
        }
    }

    /// The members as this node knows them.
    package func clusterMembers() async -> ClusterMembersAnswer {
        let status = await cluster?.replicaStatus()
        let view = await store.read { ClusterFacts($0) }
        let now = WallClock.nowSeconds()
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

extension ClusterStatusAnswer.Pending {
    /// `nil` for a problem that is none of the kinds.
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

/// What the answers about the cluster need of the state.
package struct ClusterFacts: Sendable {
    /// The index of the last entry that this node has applied.
    package let index: UInt64
    let level: UInt32
    /// The members, sorted by name.
    package let list: [Member]
    /// The members by node id.
    package let members: [NodeID: Member]
    /// The names of Proxmox's hosts.
    let hosts: Set<String>
    let pendingJoins: [PendingJoin]
    let heldSettings: PendingSettings?

    /// Copies these values, since the state is only borrowed.
    package init(_ state: borrowing ReplicatedState) {
        index = state.index
        level = state.level
        list = state.memberList
        members = state.members
        hosts = Set(state.hosts.map(\.name))
        pendingJoins = state.pendingJoins.values.sorted { $0.request.node < $1.request.node }
        heldSettings = state.pendingSettings
    }

    /// The highest level that every member supports.
    var commonLevel: UInt32 {
        list.filter { $0.successor == nil }.map(\.level).min() ?? level
    }

    /// The member with this replica number; `nil` if there is none.
    package func node(of replica: UInt64) -> ClusterNode? {
        list.first { $0.replica == replica }.map { ClusterNode($0) }
    }

    /// The members that a person may mean by a name, an id, or the beginning of an id.
    package func members(called text: String) -> [Member] {
        let named = list.filter { $0.name == text }
        guard named.isEmpty else { return named }
        guard text.utf8.count >= 4 else { return [] }
        return list.filter { $0.node.description.hasPrefix(text.lowercased()) }
    }
}

extension ClusterNode {
    /// The member's name and id, as the API shows them.
    package init(_ member: Member) {
        self.init(name: member.name, id: "\(member.node)")
    }
}
