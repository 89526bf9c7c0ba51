import ClusterState
import ConfigurationFiles
import Consensus
import Control
import Inventory
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization

/// What this node tells others of its membership, and of theirs.
extension RemovalWatch {
    /// Learns from another node's report, and returns this one's. `node` is from its certificate.
    func answer(_ request: MembershipReport, of node: NodeID) async -> MembershipReport {
        guard request.isProbe != true else { return await report(for: node) }
        await apply(request, of: node)
        guard await knowledge().otherHome(in: request) == nil else {
            return await report(for: node)
        }
        // One that is told of its removal now will be fenced in a moment.
        let isFenced = request.isRemoved || !request.hasRemovedReceiver
        await recordCall(of: node, name: request.shownName, isFenced: isFenced)
        return await report(for: node)
    }

    /// Notes that a node runs, if it is a former member.
    func recordCall(of node: NodeID, name: String?, isFenced: Bool) async {
        guard !handle.isFenced, await stateStore.read({ $0.formerMembers.contains(node) }) else {
            return
        }
        let lost = await knowledge().lost(node)
        let host = ReturnedHost(name: lost?.name ?? name ?? "\(node)", isFenced: isFenced)
        state.withLock { $0.returned.record(host, as: node, isLost: lost != nil, at: .now) }
    }

    func report(for node: NodeID) async -> MembershipReport {
        let (recovery, cluster) = state.withLock { ($0.recovery, $0.network?.cluster) }
        var report = MembershipReport(
            name: ownName,
            isRemoved: handle.isFenced,
            formerReplicas: recovery?.formerReplicas ?? [], recoveredSeconds: recovery?.atSeconds)
        report.hasRemovedReceiver = await stateStore.read { $0.formerMembers.contains(node) }
        let isMember = await stateStore.read { $0.members[node] != nil }
        if report.hasRemovedReceiver || isMember, !report.isRemoved, let cluster {
            report.members = await stateStore.read { JoinReply.everybody($0, in: cluster) }
        }
        report.standing = await standing(towards: node)
        return report
    }

    /// All that a host of a removed site is told. It names this node's home, since the remover may
    /// be a site that has made itself home during an outage.
    func reportForRemovedSite() async -> MembershipReport {
        var report = MembershipReport(name: ownName, hasRemovedReceiver: true, hasRemovedSite: true)
        report.standing = MembershipReport.Standing(
            isMember: false, site: stateStore.site.key,
            home: await stateStore.read(\.sites.home.key))
        return report
    }

    var ownName: String {
        stateStore.site.qualifying(configuration.cluster.node ?? LocalHost.name())
    }

    private func standing(towards node: NodeID) async -> MembershipReport.Standing {
        let connected = await state.withLock { $0.network }?.peers.reachable() ?? []
        let present = Set(connected.map(\.number) + [identity.replica.number])
        let (members, voters) = await stateStore.read { ($0.members, $0.voters) }
        let receiver = members[node]
        let others = voters.count { $0 != receiver?.replica && present.contains($0) }
        let copies = oldCopies.replicas
        let sound = voters.count { $0 != receiver?.replica && !copies.contains($0) }
        return MembershipReport.Standing(
            isMember: members[identity.node] != nil, hasLeader: handle.lead.leader != nil,
            isOldCopy: isOldCopy,
            needsReceiver: receiver?.isVoter == true && others <= voters.count / 2,
            hasTooFewVoters: receiver != nil && sound <= voters.count / 2,
            receiverStart: receiver.flatMap { oldCopies.latestStart(of: $0.replica) },
            terms: await terms, starts: identity.starts,
            site: members[identity.node]?.host.site.key,
            home: await stateStore.read(\.sites.home.key))
    }
}
