package import ClusterState
import ConfigurationFiles
import Consensus
package import Control
package import ControlServing
import Inventory
import Problems
package import StateStorage

/// Forwards control requests to the leader or to another member of this node's cluster.
package struct Peers: ControlHost {
    /// How long the leader may take to answer.
    private static let timeout = Duration.seconds(50)
    /// The leader's timeout for long requests: a little less than the forwarding agent's.
    private static let longTimeout = Duration.seconds(590)
    /// For this long after the leader changes or is lost, a write waits for an election to end.
    private static let electionTime = Duration.seconds(10)

    package let store: ControlStore
    /// The cluster's runtime; `nil` where a state store is used without a cluster.
    package let cluster: ClusterRuntime?
    /// The local host name.
    package let host: String

    package init(store: ControlStore, cluster: ClusterRuntime?, host: String) {
        self.store = store
        self.cluster = cluster
        self.host = host
    }

    /// This host's name among the members.
    package var nodeName: String { cluster?.nodeName ?? host }

    /// This node is a witness: it reads no guests and answers no DNS.
    package var isWitness: Bool { cluster?.configuration.cluster.role == .witness }

    /// This node's membership. Throws if the host belongs to no cluster.
    package func member() throws(ControlError) -> (ClusterRuntime, ClusterRuntime.Membership) {
        guard let cluster, let membership = cluster.current else {
            throw .unavailable(
                "this host belongs to no pipam cluster yet",
                remedy: "on a Proxmox host, run pipam enroll as root; elsewhere, run pipamctl "
                    + "cluster token on a host of the cluster, then pipamctl cluster join "
                    + "TOKEN here")
        }
        return (cluster, membership)
    }

    /// Waits until this host has loaded the cluster's state; throws if that takes too long.
    package func awaitState() async throws(ControlError) {
        guard let cluster, await !cluster.loading.wait(within: ClusterRuntime.loadingTimeout) else {
            return
        }
        if cluster.start.decision == nil { _ = try member() }
        let way = cluster.isUnanswered ? "; " + [Remedy.foundAnew].line : ""
        throw .unavailable(
            "this host has not loaded the cluster's state yet",
            remedy: "try again; pipamctl status says what it waits for" + way)
    }

    /// Waits until this host has applied all that the cluster has committed.
    package func catchUp() async throws(ControlError) { try await store.catchUp() }

    /// What applies to the users of this host's Proxmox; `nil` while there is one site.
    package func loginLimit() async -> LoginLimit? {
        let sites = await store.read(\.sites)
        let site = store.site
        guard site != .lone else { return nil }
        let right: RemoteUser.Right =
            switch site == sites.home ? .change : sites[site].logins {
            case .nothing: .nothing
            case .look: .look
            case .change: .change
            }
        return LoginLimit(right, at: site, isFirst: site == sites.first)
    }

    /// The leader's answer to a call; `nil` if this host is to answer it.
    package func forwardToLeader<Answer>(_ call: ControlCall<Answer>) async throws(ControlError)
        -> [UInt8]?
    {
        if call.endpoint.answerer == .leaderIfAny, await store.lead.leader == nil { return nil }
        // A change waits for an election that is under way, such as just after the start.
        if call.endpoint.kind != .read, await store.lead.since + Self.electionTime > .now,
            await store.stateStore.obstacle == nil
        {
            await store.stateStore.waitForLead()
        }
        return try await sendToLeader(call, within: nil)
    }

    /// Sends a request to the leader; `nil` if this node leads, or must not forward the request.
    package func askLeader<Answer: Decodable>(
        _ call: ControlCall<Answer>, within timeout: Duration? = nil
    )
        async throws(ControlError) -> Answer?
    {
        try await sendToLeader(call, within: timeout).map(call.answer)
    }

    /// Sends a request to a member; `nil` if no answer arrives in time. Throws the member's error.
    package func ask<Answer: Decodable>(
        _ member: Member, _ call: ControlCall<Answer>, within timeout: Duration
    ) async throws(ControlError) -> Answer? {
        let request = try await encode(call)
        guard let replica = ReplicaID(member.replica),
            let octets = try? await cluster?.ask(replica, request, within: timeout)
        else { return nil }
        return try call.answer(from: try ForwardedAnswer(octets: octets).content())
    }

    private func sendToLeader<Answer>(_ call: ControlCall<Answer>, within timeout: Duration?)
        async throws(ControlError) -> [UInt8]?
    {
        let lead = await store.lead
        guard let cluster, !ControlForwarding.isUnderWay, !lead.isOurs else { return nil }
        guard let leader = lead.leader else {
            if let obstacle = await store.stateStore.obstacle { throw ControlError(obstacle) }
            throw .unavailable(
                "the pipam cluster has no leader now",
                remedy: "pipamctl cluster members --stale lists the voters")
        }
        let request = try await encode(call)
        let usual = call.endpoint.isLong ? Self.longTimeout : Self.timeout
        let octets: [UInt8]
        do {
            octets = try await cluster.ask(leader, request, within: timeout ?? usual)
        } catch {
            throw .unknownOutcome(
                "the leader did not answer: \(error)",
                remedy: "try again when pipamctl cluster status names a leader")
        }
        return try ForwardedAnswer(octets: octets).content()
    }

    private func encode<Answer>(_ call: ControlCall<Answer>) async throws(ControlError) -> [UInt8] {
        var request = ForwardedRequest(call)
        request.author = ControlAuthor.current
        if request.author?.host.isEmpty ?? false { request.author?.host = nodeName }
        return PeerRequest.control(try request.encoded()).octets
    }
}
