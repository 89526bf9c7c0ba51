import NodeEnrolment
import Synchronization
import PeerConnections
import ClusterState
import Consensus
import Inventory
import Logging
import StateStorage
import Threads

/// On the leader: decides which nodes may join. A node repeats its request until it finds itself in
/// the state, so nothing about requests has to be stored.
struct JoinHandler: Sendable {
    let cluster: ClusterID
    let runtime: ClusterRuntime

    private var stateStore: StateStore { runtime.stateStore }

    /// Decides about one request. Call it only on the leader.
    func answer(_ candidate: JoinCandidate) async -> JoinReply {
        // A member of 0.8.0 names no site, and is at home, where the leader is.
        let site = candidate.site.flatMap { SiteID($0) } ?? stateStore.site
        guard let request = candidate.request(at: site) else {
            return JoinReply(state: .refused, reason: "the request to join is invalid")
        }
        if let member = await stateStore.read({ $0.members[request.node] }) {
            guard member.replica == candidate.replica else {
                return JoinReply(
                    state: .refused,
                    reason: "node \(request.node) is already a member with another replica ID; "
                        + "run pipam reset on it, so that it joins as a new node")
            }
            if member.addresses != request.addresses || member.level != request.level {
                await update(member, as: request)
            }
            return JoinReply(state: .member, contacts: await contacts())
        }
        let hosts = await stateStore.read {
            $0.guests.isEmpty ? [] : $0.hosts(at: request.host.site)
        }
        if let foreignHost = candidate.installation?.foreignHost(among: hosts) {
            return JoinReply(
                state: .refused,
                reason: "its Proxmox host \(foreignHost.prefix(63)) belongs to another Proxmox "
                    + "installation than this cluster, so guests with the same VMID would be "
                    + "confused; run pipam reset --alone on this host, and let it join as a "
                    + "site: see pipamctl site invite --help")
        }
        // The level is not known before the cluster is founded.
        guard let level = await stateStore.read({ $0.cluster == nil ? nil : $0.level }) else {
            return JoinReply(state: .leaderless, reason: "the cluster is being founded")
        }
        let objection = await objection(to: request, at: candidate.place, level: level)
        runtime.refusedJoins.withLock { $0.record(objection, of: request.name, at: .now) }
        if let objection { return JoinReply(state: .refused, reason: objection.reason) }
        do {
            return try await admit(request, candidate)
        } catch {
            return JoinReply(state: .leaderless, reason: "\(error)")
        }
    }

    private func objection(
        to request: ClusterState.JoinRequest, at place: ProxmoxPlace?, level: UInt32
    ) async -> JoinObjection? {
        guard request.level >= max(level, Level.v080) else {
            return .tooOld(version: request.version)
        }
        guard request.host.site == stateStore.site else { return nil }
        // Not the other way round: just after `pvecm add`, the leader's list may lack the host.
        return place?.lacks(await runtime.split.ownPlace()) == true ? .splitOff : nil
    }

    /// Whether the member of this name is what the host was before `pipam reset`, and no longer
    /// runs. Then nobody has to confirm the replacement.
    private func replacesItself(_ candidate: JoinCandidate, on host: HostID) async -> Bool {
        guard let holder = await stateStore.read({ $0.member(on: host) }),
            holder.node == candidate.predecessor, holder.node != runtime.identity.node,
            let connected = await runtime.current?.network.reachable()
        else { return false }
        return !connected.contains { $0.number == holder.replica }
    }

    /// Records the new addresses or level of a member, which asks again if this fails. It cannot
    /// report them itself while this node does not reach it, or has no snapshot for it in a pause.
    private func update(_ member: Member, as request: ClusterState.JoinRequest) async {
        let report = MemberReport(
            node: member.node, version: request.version, level: request.level,
            addresses: request.addresses, sealingKey: member.sealingKey)
        try? await stateStore.propose([.reportMember(report)], atSeconds: WallClock.nowSeconds())
    }

    private func admit(
        _ request: ClusterState.JoinRequest, _ candidate: JoinCandidate
    ) async throws -> JoinReply {
        let now = WallClock.nowSeconds()
        let permit: [Command.Body] =
            await replacesItself(candidate, on: request.host)
            ? [.allowReplacement(name: request.name)] : []
        let receipt = try await stateStore.submit(permit + [.requestJoin(request)], atSeconds: now)
        switch receipt.outcomes.last {
        case .admitted(let replaced):
            return try await add(request, candidate, replacing: replaced)
        case .refused(let refusal) where refusal.reason == .nameHeld:
            return JoinReply(state: .waiting, reason: "\(refusal)")
        case .refused(let refusal) where refusal.reason == .alreadyMember:
            return JoinReply(state: .joining, contacts: await contacts())
        case .refused(let refusal):
            return JoinReply(state: .refused, reason: "\(refusal)")
        default:
            return JoinReply(state: .leaderless, reason: "no answer")
        }
    }

    private func add(
        _ request: ClusterState.JoinRequest, _ candidate: JoinCandidate, replacing replaced: NodeID?
    ) async throws -> JoinReply {
        let member = Member(
            node: request.node, replica: candidate.replica, name: request.host.name,
            site: request.host.site, kind: request.kind,
            addresses: request.addresses, version: request.version, level: request.level)
        guard let id = ReplicaID(candidate.replica) else {
            return JoinReply(state: .refused, reason: "replica 0 is nobody")
        }
        let author = candidate.author.map { CommandAuthor($0, host: request.name) }
        let context = MembershipContext(
            timeSeconds: WallClock.nowSeconds(), member: member, replaced: replaced,
            author: author)
        let outcome = await runtime.handle.propose(.addLearner(id), context: context.encoded())
        if outcome == .accepted {
            runtime.logger.notice(
                "a node joins", metadata: ["name": "\(request.name)", "id": "\(request.node)"])
        }
        return JoinReply(state: .joining, contacts: await contacts())
    }

    private func contacts() async -> [JoinReply.Contact] {
        await stateStore.read { JoinReply.everybody($0, in: cluster) }
    }
}
