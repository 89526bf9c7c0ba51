import ClusterState
import ConfigurationFiles
import Consensus
import Control
import Logging
import NodeEnrolment
import PeerConnections
import StateStorage
import Threads

/// Receives messages and requests from other nodes, and passes each to the part that handles it.
struct ClusterPeers: PeerHandler {
    let runtime: ClusterRuntime
    let handlers: ClusterHandlers

    private var stateStore: StateStore { runtime.stateStore }

    // MARK: The engine

    func received(message: [UInt8], from replica: ReplicaID) {
        guard runtime.handle.acceptsMessages else { return }
        runtime.current?.host.received(message, from: replica)
    }

    func beginSnapshot(
        from replica: ReplicaID, descriptor: SnapshotDescriptor
    ) async throws(ConsensusError) -> any SnapshotSink {
        guard let host = runtime.current?.host else { throw .stopped }
        guard await runtime.removals.acceptsSnapshot(from: replica) else {
            throw .noAnswer(reason: "the leader has not shown that it goes on from this host's log")
        }
        return SnapshotReceiver(snapshot: try host.receiveSnapshot(descriptor), sender: replica)
    }

    func reached(_ replica: ReplicaID) {
        runtime.logger.info("connected to a member", metadata: ["replica": "\(replica)"])
        runtime.removals.news.send()
    }

    func lost(_ replica: ReplicaID) {
        runtime.current?.host.reportUnreachable(replica)
    }

    func accepts(incarnation: UInt64, recent: [UInt64], of replica: ReplicaID) -> Bool {
        runtime.oldCopies.admits(StartHistory(latest: incarnation, recent: recent), of: replica)
    }

    // MARK: Requests

    func request(_ octets: [UInt8], from caller: PeerCaller) async -> [UInt8] {
        guard let peerRequest = PeerRequest(octets) else { return [] }
        switch (peerRequest, caller) {
        case (.enrolment(let octets), _):
            let answer = await runtime.enrolment.answer(
                octets, from: await enrolmentCaller(caller),
                nowSeconds: Int64(clamping: await stateStore.plausibleSeconds()))
            return answer.octets
        case (.site(let octets), .anonymous): return await handlers.answerSite(octets)
        case (.knock, _): return [1]
        case (.join(let candidate), _): return await answer(candidate, from: caller)
        case (.claim(let octets), .member): return await handlers.answerClaim(octets)
        case (.control(let octets), .member):
            return await handlers.answerForwarded(octets)
        case (.mail(let octets), .member): return await handlers.answerMail(octets)
        case (.stateDigest, .member):
            return await stateStore.digest().map(PeerJSON.encode) ?? []
        case (.stateDigestAt(let index), .member):
            return await stateStore.digest(at: index, within: PeerRequest.indexTimeout)
                .map(PeerJSON.encode) ?? []
        case (.digests(let requests), .member):
            return PeerJSON.encode(await stateStore.digests.answer(requests))
        case (.list(let notice), .member):
            handlers.listRead(notice)
            return [1]
        case (.presence(let presence), .member(let replica, _)):
            return await runtime.follow(presence, of: replica) ? [1] : [0]
        case (.refusals(let octets), .member):
            await handlers.refusals(octets)
            return [1]
        case (.providers, .member):
            return PeerJSON.encode(handlers.providers())
        case (.introduction(let contacts), .certified(let identity, let site)):
            await runtime.record(contacts, from: identity, at: site)
            return [1]
        case (.introduction(let contacts), .member(let replica, let identity)):
            if let sender = contacts.first(where: { $0.identity == identity }) {
                await runtime.reach(replica, at: sender.addresses)
            }
            return [1]
        case (.place(let place), .member(_, let identity)):
            guard let node = MemberURI(identity)?.node else { return [] }
            return PeerJSON.encode(await runtime.split.answer(place, of: node))
        case (.restored, .member):
            await handlers.adoptRestore()
            return [1]
        case (.membership(let peerRequest), .member(_, let identity)),
            (.membership(let peerRequest), .certified(let identity, _)):
            return await answer(peerRequest, of: identity)
        case (.membership, .removed):
            return PeerJSON.encode(await runtime.removals.reportForRemovedSite())
        case (_, .anonymous), (_, .certified), (_, .removed), (.site, .member): return []
        }
    }

    private func answer(_ peerRequest: MembershipReport, of identity: String) async -> [UInt8] {
        guard let node = MemberURI(identity)?.node,
            await runtime.restoration.wait(within: .seconds(3))
        else { return [] }
        return PeerJSON.encode(await runtime.removals.answer(peerRequest, of: node))
    }

    private func enrolmentCaller(_ caller: PeerCaller) async -> EnrolmentHandler.Caller {
        guard case .member(_, let identity) = caller, let node = MemberURI(identity)?.node,
            let member = await stateStore.read({ $0.members[node] })
        else { return .unauthenticated }
        return .member(node, member.kind == .witness ? .witness : .full)
    }

    private func answer(_ candidate: JoinCandidate, from caller: PeerCaller) async -> [UInt8] {
        var candidate = candidate
        switch caller {
        case .certified(let identity, let site):
            guard MemberURI(identity)?.node.description == candidate.node else { return [] }
            candidate.site = site ?? stateStore.site.key
            return PeerJSON.encode(await answer(candidate, mayAskLeader: true))
        case .member(let replica, let identity):
            // A member asks for itself, or passes on another node's request.
            let isItself = MemberURI(identity)?.node.description == candidate.node
            if isItself, await stateStore.lead.leader == nil {
                await runtime.reach(replica, at: candidate.addresses)
            }
            return PeerJSON.encode(await answer(candidate, mayAskLeader: isItself))
        case .removed:
            let reason = "its site was removed; run pipamctl site leave there"
            return PeerJSON.encode(JoinReply(state: .refused, reason: reason))
        case .anonymous: return []
        }
    }

    private func answer(_ candidate: JoinCandidate, mayAskLeader: Bool) async -> JoinReply {
        let nobody = JoinReply(state: .leaderless, reason: "the cluster has no leader")
        guard let cluster = runtime.current?.cluster else { return nobody }
        let lead = await stateStore.lead
        if lead.isOurs {
            return await JoinHandler(cluster: cluster, runtime: runtime).answer(candidate)
        }
        guard mayAskLeader, let leader = lead.leader,
            let octets = try? await runtime.ask(
                leader, PeerRequest.join(candidate).octets, within: .seconds(5)),
            let reply = PeerJSON.decode(JoinReply.self, octets)
        else { return nobody }
        return reply
    }
}

/// Writes a received snapshot to the disk.
private struct SnapshotReceiver: SnapshotSink {
    let snapshot: IncomingSnapshot
    let sender: ReplicaID

    func write(_ chunk: [UInt8]) throws(ConsensusError) { try snapshot.write(chunk) }

    func finish(message: [UInt8]) throws(ConsensusError) {
        try snapshot.finish(message: message, from: sender)
    }

    /// Dropping `snapshot` removes its file.
    func abandon() {}
}
