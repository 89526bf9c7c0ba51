import ClusterMembership
import ClusterState
import Consensus
import Control
import ControlServing
import Inventory
import NodeEnrolment
import StateStorage

/// Removes and replaces members, transfers leadership, and recovers from a lost majority.
struct MemberOperations: Sendable {
    /// How long voters have to answer a new leader, before it refuses a removal for lack of them.
    private static let removalTimeout = Duration.seconds(5)
    private static let leadLost = ControlError.unavailable(
        "this host is no longer the leader",
        remedy: "try again; if no majority is left, pipamctl status says what to do")

    let store: ControlStore
    let peers: Peers
    let cluster: ClusterRuntime?

    var routes: [Route] {
        [
            Route(ClusterAPI.leave, leave),
            Route(
                ClusterAPI.remove, remove,
                explain: { await withRecoveryRemedy($0, lost: $1.node) }),
            Route(ClusterAPI.replace, replace),
            Route(ClusterAPI.transfer, transfer),
            Route(ClusterAPI.recover, recover),
        ]
    }

    func remove(
        _ request: ClusterRemoveRequest
    ) async throws(ControlError) -> MembershipAnswer {
        let member = try await member(called: request.node)
        let (_, membership) = try peers.member()
        func remaining(_ voters: [ReplicaID]) -> Int {
            voters.count { $0.number != member.replica }
        }
        func isAllowed(_ status: ReplicaStatus) -> Bool {
            request.force
                || remaining(status.activeVoters) > remaining(status.configuration.voters) / 2
        }
        let status = await membership.host.currentStatus(
            timeout: Self.removalTimeout, hasHeardEnough: isAllowed)
        guard let status, let id = ReplicaID(member.replica) else {
            throw .unavailable("the cluster's log is not open", remedy: "try again")
        }
        guard status.role == .leader else { throw Self.leadLost }
        guard id != status.id else {
            throw .conflict(
                "\(member.name) leads; it cannot take itself out",
                remedy: """
                    run pipamctl cluster leave on that host, or pipamctl cluster transfer first
                    """)
        }
        guard isAllowed(status) else {
            let alive = remaining(status.activeVoters)
            let left = remaining(status.configuration.voters)
            throw .conflict(
                """
                only \(alive) of the \(left) remaining voters answer, so the cluster would \
                lose its quorum
                """, remedy: "bring one back first, or add --force")
        }
        try await change(.remove(id), membership.host) { !$0.members.keys.contains(member.node) }
        let view = await store.read { ClusterFacts($0) }
        return MembershipAnswer(
            index: view.index, node: ClusterNode(member),
            leader: membership.host.status?.leader.flatMap { view.node(of: $0.number) },
            voters: view.list.count(where: \.isVoter),
            learners: view.list.count { !$0.isVoter })
    }

    /// On the leader: removes a member that has no vote.
    func drop(_ member: Member) async throws(ControlError) {
        guard let id = ReplicaID(member.replica) else { return }
        try await change(.remove(id), try peers.member().1.host) { $0.members[member.node] == nil }
    }

    func leave(
        _ request: ClusterLeaveRequest
    ) async throws(ControlError) -> MembershipAnswer {
        let (cluster, membership) = try peers.member()
        let view = await store.read { ClusterFacts($0) }
        let own = try Self.ownMember(in: view, cluster)
        guard view.list.count > 1 else {
            throw .conflict(
                "this host is the last member: there is nothing to leave",
                remedy: "to end the cluster, run pipam reset --alone, after pipam clean if its "
                    + "records are to go")
        }
        // A leader cannot remove itself, so another member has to lead first.
        guard await membership.host.handOver(within: .seconds(10)) else {
            throw .unavailable(
                "no other member can lead now",
                remedy: "start the hosts that pipamctl cluster members shows as down, and try "
                    + "again"
            )
        }
        try await waitForLeader()
        do {
            let removal = ClusterRemoveRequest(node: "\(own.node)", force: request.force)
            guard let answer = try await peers.askLeader(ClusterAPI.remove(removal)) else {
                return try await remove(removal)
            }
            cluster.removals.markLeft()
            return answer
        } catch {
            // A removed node is disconnected, often before it gets the answer.
            guard case .unknownOutcome = error, await cluster.isTakenOut() else { throw error }
            cluster.removals.markLeft()
            let others = view.list.filter { $0.node != own.node }
            return MembershipAnswer(
                index: view.index, node: ClusterNode(own), voters: others.count(where: \.isVoter),
                learners: others.count { !$0.isVoter })
        }
    }

    func replace(_ text: String) async throws(ControlError) -> ClusterReplaceAnswer {
        let name = HostID(text, usual: store.site).description
        let before = await store.read { ClusterFacts($0) }
        guard let old = before.list.first(where: { $0.name == name && $0.successor == nil })
        else {
            throw .notFound(
                "no member is called \(name)",
                remedy: "pipamctl cluster members lists the names")
        }
        let refusal: Refusal?
        do {
            refusal = try await store.submit(.allowReplacement(name: name)).outcomes.first?
                .refusal
        } catch {
            throw await withRecoveryRemedy(error, lost: name)
        }
        if let refusal {
            throw .conflict(
                "\(refusal)", remedy: "check the name with pipamctl cluster members, and try again")
        }
        // The new node repeats its request within seconds.
        let deadline = ContinuousClock.now + .seconds(20)
        while ContinuousClock.now < deadline {
            let successor = await store.read { state in
                state.members.values.first {
                    $0.name == name && $0.node != old.node && $0.successor == nil
                }
            }
            if let successor {
                return ClusterReplaceAnswer(
                    index: await store.read(\.index), old: ClusterNode(old),
                    new: ClusterNode(successor))
            }
            try await pause()
        }
        throw .unavailable(
            "no host called \(name) has asked to join yet; it takes the place when it does",
            remedy: "start the agent there")
    }

    func transfer(_ name: String?) async throws(ControlError) -> ClusterTransferAnswer {
        let (cluster, membership) = try peers.member()
        let view = await store.read { ClusterFacts($0) }
        let own = try Self.ownMember(in: view, cluster)
        var wanted: ReplicaID?
        if let text = name {
            let target = try await self.member(called: text)
            guard target.isVoter, target.kind == .full, let id = ReplicaID(target.replica)
            else {
                throw .conflict(
                    "\(target.name) cannot lead: it does not vote, or is a witness",
                    remedy: "choose another host; pipamctl cluster members shows which ones "
                        + "vote")
            }
            membership.host.transfer(to: id)
            wanted = id
        } else {
            guard
                view.list.contains(where: {
                    $0.node != own.node && $0.isVoter && $0.kind == .full
                })
            else {
                throw .conflict(
                    "no other host can lead",
                    remedy: "pipamctl cluster members lists the voters")
            }
            _ = await membership.host.handOver(within: .seconds(10))
        }
        let deadline = ContinuousClock.now + .seconds(15)
        while ContinuousClock.now < deadline {
            if let status = membership.host.status, let leader = status.leader,
                let node = view.node(of: leader.number),
                wanted.map({ $0 == leader }) ?? (leader != status.id)
            {
                return ClusterTransferAnswer(
                    previous: ClusterNode(own), leader: node, term: status.term)
            }
            try await pause()
        }
        throw .unavailable(
            "\(name ?? "another member") did not take over",
            remedy: "pipamctl cluster members shows which host leads, and which are down")
    }

    // MARK: Helpers

    private static func ownMember(in view: ClusterFacts, _ cluster: ClusterRuntime)
        throws(ControlError) -> Member
    {
        if let own = view.members[cluster.identity.node] { return own }
        guard cluster.loading.isOpen else {
            throw .conflict(
                "this host has not loaded the cluster's state yet",
                remedy: "try again; pipamctl status says what it waits for")
        }
        throw .conflict(
            "this host is not a member of the pipam cluster",
            remedy: "run this on a host that is; pipamctl status says why this one is not")
    }

    /// Replaces the error's remedy with `pipamctl cluster recover` if the cluster cannot have a
    /// majority without the member called `lost`.
    private func withRecoveryRemedy(_ error: ControlError, lost: String) async -> ControlError {
        let facts = await store.read { ClusterFacts($0) }
        guard let member = facts.members(called: lost, at: store.site).first, member.isVoter,
            member.node != cluster?.identity.node, facts.list.count(where: \.isVoter) <= 2,
            await store.stateStore.obstacle == nil
        else { return error }
        let remedy =
            "start \(member.name) if it is only down. If its data_dir is lost, run pipamctl "
            + "cluster recover --yes-i-lost-the-majority on this host instead; a reinstalled host "
            + "then joins by itself, see A lost host in /usr/share/doc/pipam/operating/cluster.md"
        if case .unavailable(let reason, _) = error { return .unavailable(reason, remedy: remedy) }
        guard case .unknownOutcome(let reason, _) = error else { return error }
        return .unknownOutcome(reason, remedy: remedy)
    }

    /// Proposes a change of the configuration, and waits until the state shows it.
    private func change(
        _ change: ConfigurationChange, _ host: ReplicaHost,
        until isDone: @escaping @Sendable (borrowing ReplicatedState) -> Bool
    ) async throws(ControlError) {
        let deadline = ContinuousClock.now + .seconds(20)
        let person = await store.read(\.isOldLog) ? nil : ControlAuthor.current
        let author = person.map { CommandAuthor($0, host: cluster?.nodeName ?? "") }
        while ContinuousClock.now < deadline {
            let context = MembershipContext(
                timeSeconds: store.clock(), author: author)
            switch await host.change(change, context: context.encoded()) {
            case .accepted, .busy: break
            case .notLeader: throw Self.leadLost
            case .impossible:
                throw .conflict(
                    "no voter would be left", remedy: "add another host to the pipam cluster first")
            }
            for _ in 0..<10 {
                if await store.read(isDone) { return }
                try await pause()
            }
        }
        throw .unknownOutcome(
            "pipam's hosts did not confirm the change of members in time: the change "
                + "may still take effect",
            remedy: "check with pipamctl cluster members whether it did, and if not, try again")
    }

    private func member(called text: String) async throws(ControlError) -> Member {
        let found = await store.read { ClusterFacts($0).members(called: text, at: store.site) }
        guard let member = found.first else {
            throw .notFound(
                "no member is called \(text)", remedy: "pipamctl cluster members lists the names")
        }
        guard found.count == 1 else {
            throw .conflict(
                """
                \(text) is ambiguous: it matches \
                \(found.map { "\($0.node)" }.joined(separator: " or "))
                """,
                remedy: "give more of its id")
        }
        return member
    }

    private func waitForLeader() async throws(ControlError) {
        let deadline = ContinuousClock.now + .seconds(15)
        while ContinuousClock.now < deadline {
            let lead = await store.lead
            if lead.leader != nil, !lead.isOurs { return }
            try await pause()
        }
        throw .unavailable(
            "the pipam cluster has no leader now",
            remedy: "start the hosts that are down, and try again; pipamctl cluster members "
                + "--stale lists the voters")
    }

    private func pause() async throws(ControlError) {
        do {
            try await Task.sleep(for: .milliseconds(100))
        } catch {
            throw .unknownOutcome(
                "the request was cancelled before its outcome was known",
                remedy: "check with pipamctl cluster members whether it took effect")
        }
    }

    func recover(_ request: ClusterRecoverRequest) async throws(ControlError)
        -> ClusterRecoverAnswer
    {
        let (cluster, membership) = try peers.member()
        let view = await store.read { ClusterFacts($0) }
        let own = try Self.ownMember(in: view, cluster)
        if let leader = await store.lead.leader, let node = view.node(of: leader.number) {
            throw .conflict(
                "no recovery is needed: \(node.name) leads, so the cluster still has its majority",
                remedy: "to drop a host that is lost for good, run pipamctl cluster remove HOST")
        }
        if let name = await cluster.removals.successor() {
            throw .conflict(
                cluster.removals.isOldCopy
                    ? "no recovery is needed: \(name) has a leader, and goes on without this host"
                    : "\(name) has removed this host, and goes on without it",
                remedy: "run pipam reset to let this host join again")
        }
        let index: UInt64
        do {
            index = try await cluster.becomeSoleMember()
        } catch {
            throw .unavailable("\(error)", remedy: "see the agent's log: journalctl -u pipam")
        }
        return ClusterRecoverAnswer(
            id: "\(membership.cluster)", node: ClusterNode(own), index: index,
            lost: view.list.filter { $0.node != own.node }.map { ClusterNode($0) })
    }
}
