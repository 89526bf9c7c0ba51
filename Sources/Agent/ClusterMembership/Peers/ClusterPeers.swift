import ClusterState
import ConfigurationFiles
import Consensus
import Control
import Logging
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization

/// Receives messages and requests from other nodes, and passes each to the part that handles it.
final class ClusterPeers: PeerHandler {
    /// The parts that handle peers' messages and requests; they exist once the log is open.
    struct Parts: Sendable {
        let host: ReplicaHost
        /// Whether the engine may get messages now.
        let acceptsMessages: @Sendable () -> Bool
        let joins: JoinHandler
        /// Answers a request of the control API, as the leader.
        let control: @Sendable ([UInt8]) async -> [UInt8]
        /// Sends a request to another member; `nil` without an answer.
        let ask: @Sendable (ReplicaID, [UInt8]) async -> [UInt8]?
        /// Called when a node that is no member here sends its list of members.
        let introduced: @Sendable ([JoinReply.Contact], String) async -> Void
        /// Called when a member reports its addresses while nobody leads.
        let moved: @Sendable (ReplicaID, [String]) async -> Void
        /// Called when the leader has read the list of guests.
        let listed: @Sendable (ListNotice) -> Void
        /// Called when a member leaves or is back; `false` if it should ask again.
        let presence: @Sendable (Presence, ReplicaID) async -> Bool
        /// What this host's configuration says of providers.
        let providers: @Sendable () -> ProviderDigests
        let refusals: @Sendable ([UInt8]) async -> Void
        /// Answers a member that exchanges what was sent by mail.
        let mail: @Sendable ([UInt8]) async -> [UInt8]
        /// Answers a node that asks whether it is still a member; `nil` if that is not known yet.
        let membership: @Sendable (MembershipReport, NodeID) async -> MembershipReport?
    }

    private let enrolment: EnrolmentHandler
    private let stateStore: StateStore
    private let logger: Logger
    private let parts = Mutex<Parts?>(nil)
    private let rollback = Mutex<String?>(nil)

    init(enrolment: EnrolmentHandler, stateStore: StateStore, logger: Logger) {
        self.enrolment = enrolment
        self.stateStore = stateStore
        self.logger = logger
    }

    /// Uses these parts from now on.
    func attach(_ new: Parts) { parts.withLock { $0 = new } }

    // MARK: The engine

    func received(message: [UInt8], from replica: ReplicaID) {
        guard let parts = parts.withLock({ $0 }), parts.acceptsMessages() else { return }
        parts.host.received(message, from: replica)
    }

    func beginSnapshot(
        from replica: ReplicaID, descriptor: SnapshotDescriptor
    ) async throws(ConsensusError) -> any SnapshotSink {
        guard let host = parts.withLock({ $0 })?.host else { throw .stopped }
        return SnapshotReceiver(snapshot: try host.receiveSnapshot(descriptor), sender: replica)
    }

    func reached(_ replica: ReplicaID) {
        logger.info("connected to a member", metadata: ["replica": "\(replica)"])
    }

    func lost(_ replica: ReplicaID) {
        parts.withLock { $0 }?.host.reportUnreachable(replica)
    }

    func rolledBack(_ replica: ReplicaID, from seen: UInt64, to shown: UInt64) {
        logger.error(
            """
            a member runs on an older copy of its disk and is refused; empty its data_dir, so \
            that it joins as a new node
            """,
            metadata: ["replica": "\(replica)", "seen": "\(seen)", "shown": "\(shown)"])
    }

    // MARK: Requests

    func request(_ octets: [UInt8], from caller: PeerCaller) async -> [UInt8] {
        guard let peerRequest = PeerRequest(octets) else { return [] }
        switch (peerRequest, caller) {
        case (.enrolment(let octets), _):
            let answer = await enrolment.answer(
                octets, from: await enrolmentCaller(caller),
                nowSeconds: Int64(clamping: await stateStore.plausibleSeconds()))
            return answer.octets
        case (.join(let candidate), .certified(let identity)):
            guard MemberURI(identity)?.node.description == candidate.node else { return [] }
            return PeerJSON.encode(await answer(candidate, mayAskLeader: true))
        case (.join(let candidate), .member(let replica, let identity)):
            // A member asks for itself, or passes on another node's request.
            let isItself = MemberURI(identity)?.node.description == candidate.node
            if isItself, await stateStore.lead.leader == nil {
                await parts.withLock { $0 }?.moved(replica, candidate.addresses)
            }
            return PeerJSON.encode(await answer(candidate, mayAskLeader: isItself))
        case (.control(let octets), .member):
            return await parts.withLock { $0 }?.control(octets) ?? []
        case (.mail(let octets), .member): return await parts.withLock { $0 }?.mail(octets) ?? []
        case (.stateDigest, .member):
            return PeerJSON.encode(await stateStore.read { StateReply($0) })
        case (.digests(let requests), .member):
            return PeerJSON.encode(await stateStore.digests.answer(requests))
        case (.list(let notice), .member):
            parts.withLock { $0 }?.listed(notice)
            return [1]
        case (.presence(let presence), .member(let replica, _)):
            return await parts.withLock { $0 }?.presence(presence, replica) == true ? [1] : [0]
        case (.refusals(let octets), .member):
            await parts.withLock { $0 }?.refusals(octets)
            return [1]
        case (.providers, .member):
            return parts.withLock { $0 }.map { PeerJSON.encode($0.providers()) } ?? []
        case (.introduction(let contacts), .certified(let identity)):
            await parts.withLock { $0 }?.introduced(contacts, identity)
            return [1]
        case (.introduction, .member): return [1]
        case (.membership(let peerRequest), .member(_, let identity)),
            (.membership(let peerRequest), .certified(let identity)):
            return await answer(peerRequest, of: identity)
        case (_, .anonymous), (_, .certified): return []
        }
    }

    private func answer(_ peerRequest: MembershipReport, of identity: String) async -> [UInt8] {
        guard let node = MemberURI(identity)?.node,
            let report = await parts.withLock({ $0 })?.membership(peerRequest, node)
        else { return [] }
        return PeerJSON.encode(report)
    }

    private func enrolmentCaller(_ caller: PeerCaller) async -> EnrolmentHandler.Caller {
        guard case .member(_, let identity) = caller, let node = MemberURI(identity)?.node,
            let member = await stateStore.read({ $0.members[node] })
        else { return .unauthenticated }
        return .member(node, member.kind == .witness ? .witness : .full)
    }

    private func answer(_ candidate: JoinCandidate, mayAskLeader: Bool) async -> JoinReply {
        let nobody = JoinReply(
            state: .leaderless, reason: "the cluster has no leader", contacts: [])
        guard let parts = parts.withLock({ $0 }) else { return nobody }
        let lead = await stateStore.lead
        if lead.isOurs { return await parts.joins.answer(candidate) }
        guard mayAskLeader, let leader = lead.leader,
            let octets = await parts.ask(leader, PeerRequest.join(candidate).octets),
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
