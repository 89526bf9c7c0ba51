package import ClusterMembership
import ClusterState
import Consensus
package import Control
import ControlServing
import Inventory
import StateStorage

/// Passes requests that only the leader can answer to the leader.
extension AgentControl {
    /// How long the leader may take to answer.
    private static let timeout = Duration.seconds(50)
    /// How long it may take for long requests: a little less than the agent that forwards them.
    private static let longTimeout = Duration.seconds(590)

    /// Runs `here` if this node leads, or if there is no cluster; otherwise the leader answers.
    package func onLeader<Answer>(
        _ call: @autoclosure () throws(ControlError) -> ControlCall<Answer>,
        within timeout: Duration? = nil,
        _ here: () async throws(ControlError) -> Answer
    ) async throws(ControlError) -> Answer {
        guard let cluster, !ControlForwarding.isUnderWay else { return try await here() }
        let lead = await stateStore.lead
        guard !lead.isOurs else { return try await here() }
        guard let leader = lead.leader else {
            if let obstacle = await stateStore.obstacle { throw ControlError(obstacle) }
            throw .unavailable(
                "the pipam cluster has no leader now",
                remedy: "pipamctl cluster members --stale lists the voters")
        }
        let call = try call()
        var request = call.forwarded
        if await stateStore.read(\.rules.keepsHistory) {
            request.author = ControlAuthor.current
            if request.author?.host.isEmpty ?? false { request.author?.host = cluster.nodeName }
        }
        let peerRequest = PeerRequest.control(try request.encoded())
        let octets: [UInt8]
        do {
            octets = try await cluster.ask(
                leader, peerRequest.octets,
                within: timeout ?? (call.isLong ? Self.longTimeout : Self.timeout))
        } catch {
            throw .unknownOutcome(
                "the leader did not answer: \(error)",
                remedy: "try again when pipamctl cluster status names a leader")
        }
        return try call.answer(from: try ForwardedAnswer(octets: octets))
    }

    package func awaitState() async throws(ControlError) {
        guard let cluster, await !cluster.loading.wait(within: ClusterRuntime.loadingTimeout) else {
            return
        }
        if cluster.start.decision == nil { _ = try member() }
        throw .unavailable(
            "this host has not loaded the cluster's state yet",
            remedy: "try again; pipamctl status says what it waits for")
    }

    package func catchUp() async throws(ControlError) {
        do {
            try await stateStore.catchUp()
        } catch {
            throw .unavailable(
                "cannot read the cluster's current state: \(error)",
                remedy: "add --stale to read this host's copy; pipamctl cluster status shows "
                    + "whether a majority of pipam's hosts is up")
        }
    }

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
}
