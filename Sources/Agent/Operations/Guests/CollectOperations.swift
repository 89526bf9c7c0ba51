import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import Problems
import StateStorage

/// Reads all guests from Proxmox on request.
struct CollectOperations: Sendable {
    let store: ControlStore
    let peers: Peers
    let cluster: ClusterRuntime?
    let parts: PartStatus
    /// Polls Proxmox at once. Returns why that failed, or `nil` on success.
    let collectNow: @Sendable () async -> String?

    var routes: [Route] { [Route(GuestAPI.collect, collect)] }

    func collect() async throws(ControlError) -> CollectAnswer {
        try checkReading()
        let before = await store.read(\.index)
        if let failure = await collectNow() {
            throw .unavailable(
                "nothing was collected: \(failure)",
                remedy: "fix that and try again; pipamctl status shows the state of the Proxmox "
                    + "API")
        }
        let parts = parts.current
        let (guests, after) = await store.read { ($0.guests.count, $0.index) }
        var answer = CollectAnswer(
            guests: guests, changedGuests: after > before ? parts.source.lastChanged : 0,
            problems: (parts.source.gaps + parts.source.problems).map {
                ReportedProblem($0, about: "\($0.subject)")
            })
        answer.unaskedGuests = parts.source.lastUnasked > 0 ? parts.source.lastUnasked : nil
        answer.guestsElsewhere = parts.source.lastElsewhere > 0 ? parts.source.lastElsewhere : nil
        return answer
    }

    /// Throws on a host that never reads guests, where the request would wait without an end.
    private func checkReading() throws(ControlError) {
        guard let cluster else { return }
        guard cluster.configuration.cluster.role == .full else {
            throw .unavailable("a witness reads no guests", remedy: "run this on another host")
        }
        if cluster.start.decision == nil { _ = try peers.member() }
    }
}
