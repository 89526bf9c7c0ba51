package import AgentStatus
package import ClusterState
package import ConfigurationFiles
import ForeignZones
package import Inventory
package import Planning
import ProviderDescriptors
import Records
import StateStorage

/// Tries settings for a provider before any agent has them: it makes the plan that the leader would
/// make, by the same reconciler, and checks that the server would let it be carried out. Nothing is
/// written.
package struct ProviderTrial {
    /// What a server that accepts the settings has shown.
    package struct Outcome {
        package let report: PublishingReport
        /// The names of the custom fields that an IPAM server lacks.
        package var missingFields: [String] = []
        /// Whether the provider's token may create them.
        package var mayMakeFields = false
        /// The reverse zones that pipam may read and not change, with the server's refusal.
        package var readOnlyZones: [DomainName: ProviderError] = [:]
    }

    private let name: String
    /// The provider alone, since a trial may be unable to read the files of others.
    private let provider: (any ProviderDescriptor)?
    private let state: ReplicatedState

    /// Prepares the trial of the provider `name`.
    ///
    /// - Parameter state: with the settings of `configuration` in force.
    /// - Parameter caFile: the file to read in place of the provider's `ca_file`.
    package init(
        _ name: String, of configuration: Configuration, state: ReplicatedState, caFile: String?
    ) {
        self.name = name
        self.state = state
        provider =
            configuration.providers.prepared(
                cluster: state.markingCluster ?? .placeholder, former: state.formerClusters,
                caFile: caFile)[name]
    }

    /// Throws `ProviderError` if the server does not answer, or refuses anything that pipam needs.
    package func run() async throws -> Outcome {
        let store = await StateStore(copy: state)
        if let dns = provider as? any DNSDescriptor { return try await run(dns, store) }
        guard let ipam = provider as? any IPAMDescriptor else {
            throw ProviderError("the settings have no \(name) with its secret")
        }
        if let missing = try await ipam.missingFields() {
            return Outcome(
                report: try await preview(by: missing.preview, store),
                missingFields: missing.names, mayMakeFields: missing.mayMake)
        }
        let report = try await plan(by: try ipam.makeReconciler(store))
        try await ipam.checkWriting()
        return Outcome(report: report)
    }

    /// Creates the custom fields that an IPAM server lacks.
    ///
    /// - Parameter token: one that may do so; `nil` for the provider's own.
    package func makeFields(token: String?) async throws {
        try await (provider as? any IPAMDescriptor)?.makeFields(token: token.flatMap { Secret($0) })
    }

    private func plan(by reconciler: any Reconciler) async throws(ProviderError) -> PublishingReport
    {
        let report = await reconciler.perform(PublishingRequest(.show))
        if let failure = report.failure { throw failure }
        return report
    }

    private func preview(by provider: some IPAMProvider, _ store: StateStore)
        async throws(ProviderError) -> PublishingReport
    {
        try await plan(by: GuestReconciler(provider: provider, stateStore: store))
    }

    /// Makes the plan, and finds out whether pipam may change the zones, since a plan shows only
    /// that it may read them. Throws for a zone that refuses, unless it is a reverse zone with
    /// nothing of ours.
    private func run(_ dns: some DNSDescriptor, _ store: StateStore) async throws(ProviderError)
        -> Outcome
    {
        var outcome = Outcome(report: try await plan(by: try dns.makeReconciler(store)))
        let provider = try dns.makeProvider(store)
        guard let checker = provider as? any WriteChecking else { return outcome }
        try await provider.probe()
        for zone in outcome.report.zones {
            guard let plan = zone.plan, let apex = DomainName(zone.zone),
                let key = plan.groups.first?.steps.first?.key ?? plan.settled.first
            else { continue }
            do {
                try await checker.checkWriting(key, in: apex)
            } catch {
                let isNew =
                    plan.settled.isEmpty && (plan.groups + plan.held).allSatisfy(\.isCreation)
                guard apex.isReverse, isNew, error.kind == .permanent else { throw error }
                outcome.readOnlyZones[apex] = error
            }
        }
        return outcome
    }
}
