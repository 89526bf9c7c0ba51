import AgentStatus
import ClusterMembership
import ClusterState
import Consensus
import Control
import Monitor
import NodeEnrolment
import Problems
import StateStorage
import Threads

/// Compares the digests of the members' states at one index, and reports those that differ. The
/// leader does so by itself after a change, and any host for `pipamctl cluster status`.
package struct StateComparison: Sendable {
    private static let interval = Duration.seconds(10)
    /// How long the other members may take to answer while a person waits.
    private static let statusTimeout = Duration.seconds(2)
    /// How long they may take otherwise. A stop of the agent waits for that, too.
    private static let timeout = Duration.seconds(15)

    let store: ControlStore
    let cluster: ClusterRuntime?
    let parts: PartStatus

    /// Runs until the task is cancelled. A host that does not lead compares only to see the end of
    /// a difference that it has found.
    package func run() async {
        var schedule = ComparisonSchedule()
        while true {
            await Task.pause(untilBeat: Self.interval)
            guard !Task.isCancelled, let cluster else { return }
            if cluster.wasRemoved {
                report([], among: [])
            } else if await store.lead.isOurs || !parts.current.divergentMembers.isEmpty {
                await compareIfDue(in: cluster, &schedule)
            } else {
                schedule = ComparisonSchedule()
            }
        }
    }

    private func compareIfDue(in cluster: ClusterRuntime, _ schedule: inout ComparisonSchedule)
        async
    {
        let changedIndex = await store.stateStore.changedIndex
        let (index, list, incarnations) = await store.read { state in
            (
                state.index, state.memberList,
                state.members.mapValues { state.incarnation(of: $0.node) }
            )
        }
        guard let own = list.first(where: { $0.node == cluster.identity.node }) else { return }
        let silent = await store.lead.isOurs ? cluster.silentMembers : [:]
        // Another version may derive or encode something in another way.
        let members = list.filter {
            silent[$0.node] == nil && $0.version == own.version && $0.level == own.level
        }
        guard members.count > 1 else { return report([], among: list) }
        let marks = Dictionary(
            uniqueKeysWithValues: members.map { member in
                let incarnation = incarnations[member.node] ?? nil
                return (
                    member.node,
                    ComparisonSchedule.Mark(changedIndex: changedIndex, incarnation: incarnation)
                )
            })
        guard let due = schedule.dueIndex(for: marks, at: index, atSeconds: store.clock()) else {
            return
        }
        let (digests, took) = await digests(of: members, at: due, in: cluster)
        report(digests, among: list)
        let compared = Set(digests.map(\.member.node))
        schedule.record(
            marks.filter { compared.contains($0.key) }, took: took, atSeconds: store.clock())
    }

    /// The digests of those members that have one at the index, and how long this node took.
    private func digests(of members: [Member], at index: UInt64, in cluster: ClusterRuntime) async
        -> (digests: [MemberDigest], took: Duration)
    {
        let others = members.filter { $0.node != cluster.identity.node }
        async let answers = others.concurrentMap {
            await Self.ask($0, .stateDigestAt(index), cluster, within: Self.timeout)
        }
        let start = ContinuousClock.now
        let own = await store.stateStore.digest(at: index, within: PeerRequest.indexTimeout)
        let took = own == nil ? .zero : start.duration(to: .now)
        let replies =
            Array(zip(others, await answers))
            + members.filter { $0.node == cluster.identity.node }.map { ($0, own) }
        return (replies.compactMap { MemberDigest($0, $1, at: index) }, took)
    }

    /// Asks every member for the digest of its present state, and compares those at the same index
    /// as this node. `nil` if there is no other member.
    func compareNow(_ view: ClusterFacts) async -> ClusterStatusAnswer.DigestComparison? {
        guard let cluster, let own = view.members[cluster.identity.node], view.list.count > 1 else {
            report([], among: [])
            return nil
        }
        let replies = Array(
            zip(
                view.list,
                await view.list.concurrentMap { member in
                    member.node == own.node
                        ? await store.stateStore.digest()
                        : await Self.ask(member, .stateDigest, cluster, within: Self.statusTimeout)
                }))
        return compare(replies, at: replies.first { $0.0 == own }?.1?.index ?? view.index)
    }

    /// Compares the digests of the members that replied at `index`, and sets or ends the problem.
    func compare(
        _ replies: [(Member, StateDigest?)], at index: UInt64
    ) -> ClusterStatusAnswer.DigestComparison {
        let digests = replies.compactMap { MemberDigest($0, $1, at: index) }
        report(digests, among: replies.map(\.0))
        let nodes = replies.map { member, reply in
            ClusterStatusAnswer.NodeDigest(
                node: ClusterNode(member), digest: MemberDigest(member, reply, at: index)?.digest)
        }
        return ClusterStatusAnswer.DigestComparison(
            index: index, isEqual: Set(digests.map(\.digest)).count <= 1, nodes: nodes)
    }

    /// Sets or ends the problem. A member that differed counts until it is compared again or gone.
    private func report(_ digests: [MemberDigest], among members: [Member]) {
        let groups = Dictionary(grouping: digests, by: \.digest).values.sorted {
            $0.count > $1.count
        }
        guard groups.count > 1 else {
            let former = parts.current.divergentMembers
            guard !former.isEmpty else { return }
            let equal = digests.count > 1 ? digests.map(\.member.node) : []
            let left = former.intersection(members.map(\.node)).subtracting(equal)
            parts.update { $0.divergentMembers = members.count > 1 ? left : [] }
            if left.isEmpty || members.count <= 1 { parts.set([], of: .digests) }
            return
        }
        let isDecided = groups[0].count > groups[1].count
        let divergent = groups.dropFirst(isDecided ? 1 : 0).joined().map(\.member)
        let nodes = Set(divergent.map(\.node))
        parts.update { $0.divergentMembers = nodes }
        parts.set(
            [.statesDiffer(on: divergent.map(\.name).sorted(), isDecided: isDecided)], of: .digests)
    }

    private static func ask(
        _ member: Member, _ request: PeerRequest, _ cluster: ClusterRuntime,
        within timeout: Duration
    ) async -> StateDigest? {
        guard let replica = ReplicaID(member.replica) else { return nil }
        // A member that does not answer is not compared.
        let octets = try? await cluster.ask(replica, request.octets, within: timeout)
        return octets.flatMap { PeerJSON.decode(StateDigest.self, $0) }
    }
}

/// The digest of one member's state.
private struct MemberDigest {
    let member: Member
    let digest: String

    /// `nil` unless the member has replied at that index.
    init?(_ member: Member, _ reply: StateDigest?, at index: UInt64) {
        guard let reply, reply.index == index else { return nil }
        self.member = member
        digest = reply.digest
    }
}
