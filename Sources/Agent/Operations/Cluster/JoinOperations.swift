import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import GuardedFiles
import Inventory
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization

/// Makes join tokens, and joins a cluster with one.
struct JoinOperations: Sendable {
    let store: ControlStore
    let peers: Peers
    let cluster: ClusterRuntime?

    var routes: [Route] { [Route(ClusterAPI.makeToken, makeToken), Route(ClusterAPI.join, join)] }

    func makeToken(
        _ request: ClusterTokenRequest
    ) async throws(ControlError) -> ClusterTokenAnswer {
        let (cluster, _) = try peers.member()
        try await store.requireHome(to: "let a host join by a token")
        let now = store.clock()
        let own = cluster.identity.node
        let addresses = await store.read { state in
            Self.addresses(of: state.members(at: state.sites.home), from: own)
        }
        do {
            let token = try cluster.enrolment.issueToken(
                addresses: Array(addresses.prefix(MemberAddress.maximumCount)),
                nowSeconds: Int64(now), lifetimeSeconds: request.expiresSeconds,
                isForWitness: request.witness)
            return ClusterTokenAnswer(
                token: token.text, expiresAt: token.expiresSeconds, isWitness: request.witness)
        } catch {
            throw .unavailable("\(error)", remedy: "")
        }
    }

    /// The addresses in a token. The issuer's come first, since no other member knows the token.
    static func addresses(of members: [Member], from issuer: NodeID) -> [MemberAddress] {
        let ordered = members.filter { $0.node == issuer } + members.filter { $0.node != issuer }
        return ordered.flatMap(\.addresses).compactMap { MemberAddress($0) }
    }

    func join(
        _ request: ClusterJoinRequest
    ) async throws(ControlError) -> ClusterJoinAnswer {
        guard let cluster else {
            throw .unavailable("no agent runs here", remedy: "run systemctl start pipam")
        }
        guard cluster.current == nil else {
            let isAlone = await store.read { $0.members.count } < 2
            throw .conflict(
                "this host belongs to a cluster already",
                remedy: isAlone
                    ? "it is the only member, so set cluster.directory = \"\" and run pipam reset"
                    : "run pipamctl cluster leave first")
        }
        let token: JoinToken
        do {
            token = try JoinToken(request.token)
        } catch {
            throw .invalid("\(error)", remedy: "")
        }
        do {
            let start = try await enrol(cluster, token, at: request.address)
            let author = ControlAuthor.current
            cluster.joinAuthor.withLock { $0 = author }
            cluster.enter(start)
            guard let view = start.view else {
                throw ControlError.broken("the cluster's answer names no cluster", remedy: "")
            }
            return ClusterJoinAnswer(
                id: "\(view.cluster)", name: view.name,
                node: ClusterNode(
                    name: cluster.nodeName, id: "\(start.identity.node)"),
                standing: try await membership(of: start.identity.node, cluster))
        } catch let error as ControlError {
            throw error
        } catch let error as OperationError {
            // The error names the remedy itself.
            throw .unavailable("\(error)", remedy: "")
        } catch {
            throw .unavailable(
                "\(error)",
                remedy: "check with pipamctl cluster status that the pipam cluster has a "
                    + "leader, and try again")
        }
    }

    /// Waits until the node is a member, awaits approval to replace one, or `joinTimeout` has
    /// passed. Returns which of these happened; throws if the cluster refuses the node.
    private func membership(
        of node: NodeID, _ cluster: ClusterRuntime
    ) async throws -> ClusterStatusAnswer.Membership {
        let deadline = ContinuousClock.now + Self.joinTimeout
        while ContinuousClock.now < deadline {
            if await store.read({ $0.members[node] != nil }) { return .member }
            switch cluster.joinReply?.state {
            case .waiting: return .awaitingReplace
            case .refused:
                throw ControlError.conflict(
                    "the cluster does not let this host in: \(cluster.joinReply?.reason ?? "")",
                    remedy: "")
            case .member, .joining, .leaderless, nil: break
            }
            try await Task.sleep(for: .milliseconds(100))
        }
        return .joining
    }

    /// How long a join waits for membership, which normally takes seconds.
    private static let joinTimeout = Duration.seconds(10)
    /// The enrolment timeout: longer than a member waits for root to sign the certificate.
    private static let answerTimeout = Duration.seconds(25)

    /// Presents the join token to a member, and stores the certificate that it returns.
    private func enrol(
        _ cluster: ClusterRuntime, _ token: JoinToken, at address: String?
    ) async throws -> ClusterStart {
        let configuration = cluster.configuration
        let now = Int64(store.clock())
        let enrolment = try TokenEnrolment(dataDirectory: configuration.dataDirectory)
        let pending = try cluster.openJoin.withLock { open in
            if let open, open.token == token.text { return open.pending }
            let pending = try enrolment.begin(
                token: token, name: cluster.host.name, role: configuration.cluster.role,
                addresses: try configuration.cluster.memberAddresses(), nowSeconds: now)
            open = (token.text, pending)
            return pending
        }
        let peerRequest = PeerRequest.enrolment(pending.peerRequest).octets
        let octets = try await PeerJoin.ask(
            addresses: address.map { [$0] } ?? token.addresses.map(\.text),
            ca: token.ca, within: Self.answerTimeout, request: peerRequest)
        if case .refused(let reason, isTransient: true) = EnrolmentAnswer(octets: octets) {
            throw ControlError.unavailable(
                reason, remedy: "then run pipamctl cluster join here again, with the same token")
        }
        try cluster.openJoin.withLock { open in
            try enrolment.finish(pending, answer: octets, nowSeconds: now, closing: &open)
        }
        return try ClusterStart.afterJoining(
            configuration, identity: cluster.identity)
    }
}
