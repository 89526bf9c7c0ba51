import ClusterState
import Consensus
import Inventory
import Logging
import NodeEnrolment
import StateStorage
import Synchronization
import Threads

/// What this node does when the leader changes.
extension ClusterRuntime {
    /// The leader reports the guests of a member that has been silent for this long.
    private static let silence = Duration.seconds(SiteAttendance.silenceSeconds)

    /// Watches the replica's status. Logs each change of leader, and resubmits pending proposals to
    /// the new one.
    func followLead(_ host: ReplicaHost, _ leadChanged: () -> Void) async {
        var last: ReplicaID?
        for await status in host.statusChanges() {
            if status.leader != last {
                last = status.leader
                removals.news.send()
                leaderless.withLock { $0 = last == nil ? .now : nil }
                await forgetIntroducedPeers(under: last)
                let name = await stateStore.read { state in
                    state.members.values.first { $0.replica == status.leader?.number }?.name
                }
                let leader = name ?? last?.description ?? "nobody"
                logger.notice(
                    "leader changed",
                    metadata: ["leader": "\(leader)", "term": "\(status.term)"])
                if last != nil {
                    joinObstacle.withLock { $0 = nil }
                    await stateStore.proposeAgain()
                }
            }
            leadChanged()
        }
    }

    /// Which guests of its site this node reads and reports.
    package func watchAssignment() async -> WatchAssignment {
        let silent = silentMembers.filter { $0.value >= Self.silence }
        let (own, host) = (identity.node, host)
        let (others, absent) = await stateStore.read { state in
            let members = state.members.values.filter {
                $0.kind == .full && $0.successor == nil && $0.node != own
                    && $0.host.site == host.site
            }
            return (
                Set(members.map(\.host.name)),
                Set(members.filter { silent[$0.node] != nil }.map(\.host.name))
                    .union(state.sites[host.site].attendance.silentHosts)
            )
        }
        return WatchAssignment(
            node: host.name, others: others, silent: absent,
            isLeader: await stateStore.reportsForSite)
    }

    /// Tells a member at this site that the list of guests was read, so that it need not read it.
    package func send(_ notice: ListNotice, to name: String) async {
        let host = HostID(name, at: stateStore.site)
        guard let member = await stateStore.read({ $0.member(on: host) }), member.kind == .full
        else { return }
        _ = await answer(of: member, to: PeerRequest.list(notice).octets)
    }
}
