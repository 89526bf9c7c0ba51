import AgentStatus
import ClusterState
import Planning
import Problems
import StateStorage
import Threads

/// What reconcilers need from the cluster.
extension StateStore {
    /// Returns the Raft term in which this node is the leader. Throws on other nodes, because two
    /// nodes that write to a provider would undo each other's changes.
    func writingTerm(settling: Duration) async throws(ProviderError) -> UInt64 {
        // A copy leads no term, so `checkMayWrite` lets nothing be written from it.
        guard !isCopy else { return 0 }
        guard let term = await confirmedTerm(settling: settling) else {
            throw ProviderError(.cancelled, reason: "another node leads")
        }
        return term
    }

    /// Called before each portion is written. Throws if another node leads now, or if publishing or
    /// all changes are paused.
    func checkMayWrite(
        for request: PublishingRequest, under term: UInt64
    ) async throws(ProviderError) {
        guard await confirmedTerm() == term else {
            throw ProviderError(.cancelled, reason: "another node leads now")
        }
        do { try await awaitUpgrade() } catch {
            throw ProviderError(.transient, reason: "\(error)")
        }
        if !request.isClean, read({ $0.isPublishingPaused }) {
            throw ProviderError(
                .permanent, reason: "publishing is paused",
                remedies: ProblemCode.publishingPaused.remedies)
        }
    }

    /// Proposes commands that record what was written to a provider.
    func keep(
        _ bodies: [Command.Body], doneAt provider: String, under term: UInt64
    ) async throws(ProviderError) {
        guard !isCopy else { return }
        do {
            try await propose(bodies, atSeconds: WallClock.nowSeconds(), underTerm: term)
        } catch {
            // Nothing is lost: the provider's records are read again before the next write.
            throw ProviderError(
                .transient, reason: "cannot record what was written to \(provider): \(error)")
        }
    }
}
