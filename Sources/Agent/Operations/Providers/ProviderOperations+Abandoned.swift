import ClusterState
import Control
import Inventory
import Planning
import ProviderCatalog
import ProviderDescriptors
import StateStorage
import ZonePublishing

// Providers that left the configuration. Their records stay until a person removes them.

extension ProviderOperations {
    /// Removes our records at a provider that is no longer configured, or forgets that there are
    /// some. Publishing to other providers need not be paused for it.
    func removePublished(
        _ request: CleanRequest, fromAbandoned name: String
    ) async throws(ControlError) -> CleanAnswer {
        let (ledger, known, cluster, former) = await store.read { state in
            (
                state.abandonedProviders[name], state.abandonedProviders.keys.sorted(),
                state.markingCluster, state.formerClusters
            )
        }
        if request.forget, await store.read({ $0.awaitedProviders.contains(name) }) {
            if !request.dryRun { try await store.propose([.forgetProvider(name)]) }
            return Cleaning(request).answer(isPaused: await store.read(\.isPublishingPaused))
        }
        guard let ledger, let cluster else {
            let all = reconcilers.current.map(\.name) + known
            throw .notFound(
                "there is no provider \(name)",
                remedy: all.isEmpty
                    ? "the configuration names none" : "known: \(all.joined(separator: ", "))")
        }
        if !request.dryRun { try await store.awaitUpgrade() }
        var cleaning = Cleaning(request)
        if !request.forget {
            await cleaning.clean(try reconciler(for: name, ledger, cluster, former: former))
        }
        let answer = cleaning.answer(isPaused: await store.read(\.isPublishingPaused))
        if !request.dryRun, answer.problems.isEmpty {
            try await store.propose([.forgetProvider(name)])
        }
        return answer
    }

    /// Makes a reconciler for a provider that is no longer configured. Throws if it needs a
    /// secret, since the state keeps none.
    private func reconciler(
        for name: String, _ ledger: ProviderLedger, _ cluster: ClusterID, former: FormerClusters
    ) throws(ControlError) -> any Reconciler {
        let kind = ProviderCatalog.kind(of: name) as? any DNSDescriptor.Type
        let zones = ledger.zones.keys.sorted().compactMap { DomainName($0) }
        guard var settings = kind?.abandoned(name: name, address: ledger.address, zones: zones)
        else {
            throw .conflict(
                """
                pipam cannot reach \(name), since its key was removed from the configuration with \
                it
                """,
                remedy:
                    """
                    put [dns.\(name)] back, run pipam clean --provider \(name), remove the section \
                    again, and run pipamctl publish resume; after that, or to leave the records \
                    there, run pipam clean --provider \(name) --forget
                    """)
        }
        settings.cluster = cluster
        settings.former = former
        do {
            return try settings.makeReconciler(store.stateStore)
        } catch {
            throw .unavailable(error.reason, remedy: error.remedy)
        }
    }
}
