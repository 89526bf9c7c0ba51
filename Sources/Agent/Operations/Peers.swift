import ClusterMembership
import ClusterState
import ConfigurationFiles
import Consensus
import Control
import ControlServing
import Inventory
import StateStorage

/// This node's way to the other members of its cluster, for requests that one of them has to answer.
struct Peers: ControlHost {
    /// How long the leader may take to answer.
    private static let timeout = Duration.seconds(50)
    /// How long it may take for long requests: a little less than the agent that forwards them.
    private static let longTimeout = Duration.seconds(590)

    let store: ControlStore
    /// `nil` where a state store is used without a cluster around it.
    let cluster: ClusterRuntime?
    /// The host name of this machine.
    let host: String

    /// This host's name among the members.
    var nodeName: String { cluster?.nodeName ?? host }

    /// This node is a witness: it reads no guests and answers no DNS.
    var isWitness: Bool { cluster?.configuration.cluster.role == .witness }

    /// This node's membership. Throws if the host belongs to no cluster.
    func member() throws(ControlError) -> (ClusterRuntime, ClusterRuntime.Membership) {
        guard let cluster, let membership = cluster.current else {
            throw .unavailable(
                "this host belongs to no pipam cluster yet",
                remedy: "on a Proxmox host, run pipam enroll as root; elsewhere, run pipamctl "
                    + "cluster token on a host of the cluster, then pipamctl cluster join "
                    + "TOKEN here")
        }
        return (cluster, membership)
    }

    func awaitState() async throws(ControlError) {
        guard let cluster, await !cluster.loading.wait(within: ClusterRuntime.loadingTimeout) else {
            return
        }
        if cluster.start.decision == nil { _ = try member() }
        throw .unavailable(
            "this host has not loaded the cluster's state yet",
            remedy: "try again; pipamctl status says what it waits for")
    }

    func catchUp() async throws(ControlError) { try await store.catchUp() }

    func forwardToLeader<Answer>(_ call: ControlCall<Answer>) async throws(ControlError) -> [UInt8]?
    {
        if call.endpoint.answerer == .leaderIfAny, await store.lead.leader == nil { return nil }
        return try await sendToLeader(call, within: nil)
    }

    /// The leader's answer; `nil` if this node leads, or must not pass the request on.
    func askLeader<Answer: Decodable>(_ call: ControlCall<Answer>, within timeout: Duration? = nil)
        async throws(ControlError) -> Answer?
    {
        try await sendToLeader(call, within: timeout).map(call.answer)
    }

    /// A member's answer; `nil` if none arrives in time. Throws the error that the member sent.
    func ask<Answer: Decodable>(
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
        if await store.read(\.rules.keepsHistory) {
            request.author = ControlAuthor.current
            if request.author?.host.isEmpty ?? false { request.author?.host = nodeName }
        }
        return PeerRequest.control(try request.encoded()).octets
    }
}
