package import AgentStatus
package import ClusterState
package import ConfigurationFiles
import DynamicUpdate
import Inventory
import NetBox
import PHPIPAM
import Planning
import Records
import StateStorage

/// Tries settings for a provider before any agent has them: it makes the plan that the leader would
/// make, by the same reconciler, and checks that the server would let it be carried out. Nothing is
/// written.
package struct ProviderTrial {
    /// What a server that accepts the settings has shown.
    package struct Outcome {
        package let report: PublishingReport
        /// The names of the custom fields that NetBox lacks.
        package var missingFields: [String] = []
        /// Whether the provider's token may create them.
        package var mayMakeFields = false
    }

    private let name: String
    private let configuration: Configuration
    private let state: ReplicatedState
    private let cluster: ClusterID

    /// Prepares the trial of the provider `name`.
    ///
    /// - Parameter state: with the settings of `configuration` in force.
    /// - Parameter caFile: the file to read in place of the provider's `ca_file`.
    package init(
        _ name: String, of configuration: Configuration, state: ReplicatedState, caFile: String?
    ) {
        self.name = name
        self.configuration = configuration.keepingOnly(name, caFile: caFile)
        self.state = state
        cluster = state.markingCluster ?? ClusterID(high: 0, low: 0)
    }

    /// Throws `ProviderError` if the server does not answer, or refuses anything that pipam needs.
    package func run() async throws -> Outcome {
        let store = await StateStore(copy: state)
        if let settings = NetBoxSettings(configuration, cluster: cluster) {
            let setup = try NetBoxSetup(settings)
            try await setup.checkPermissions()
            let missing = try await setup.missingFields().map(\.name)
            if !missing.isEmpty {
                return Outcome(
                    report: try await planWithoutFields(settings, store), missingFields: missing,
                    mayMakeFields: try await setup.mayMakeFields())
            }
        }
        let reconcilers = try configuration.makeReconcilers(
            cluster: cluster, interim: state.interimCluster, stateStore: store
        ) { _, _ in }
        guard let reconciler = reconcilers.first?.0 else {
            throw ProviderError("the settings have no \(name) with its secret")
        }
        let report = try await plan(by: reconciler)
        try await checkWriting(report)
        return Outcome(report: report)
    }

    /// Creates the custom fields that NetBox lacks.
    ///
    /// - Parameter token: one that may do so; `nil` for the provider's own.
    package func makeFields(token: String?) async throws {
        guard let settings = NetBoxSettings(configuration, cluster: cluster) else { return }
        let setup = try NetBoxSetup(settings, token: token.flatMap { Secret($0) })
        for field in try await setup.missingFields() { try await setup.make(field) }
    }

    private func plan(by reconciler: any Reconciler) async throws(ProviderError) -> PublishingReport
    {
        let report = await reconciler.perform(PublishingRequest(.show))
        if let failure = report.failure { throw failure }
        return report
    }

    private func planWithoutFields(_ settings: NetBoxSettings, _ store: StateStore)
        async throws(ProviderError) -> PublishingReport
    {
        var settings = settings
        settings.awaitsFields = true
        return try await plan(
            by: GuestReconciler(provider: try NetBoxProvider(settings), stateStore: store))
    }

    /// A plan shows only that pipam may read. PowerDNS has one key for everything.
    private func checkWriting(_ report: PublishingReport) async throws(ProviderError) {
        if let settings = PHPIPAMSettings(configuration, cluster: cluster) {
            try await PHPIPAMClient(settings).checkWriting()
        }
        guard let settings = DynamicUpdateSettings(configuration, cluster: cluster) else { return }
        let provider = DynamicUpdateProvider(settings)
        for zone in report.zones {
            guard let plan = zone.plan, let apex = DomainName(zone.zone),
                let key = plan.groups.first?.steps.first?.key ?? plan.settled.first
            else { continue }
            try await provider.checkWriting(key, in: apex)
        }
    }
}

extension Configuration {
    /// The configuration without the other providers, whose files a trial may be unable to read.
    fileprivate func keepingOnly(_ name: String, caFile: String?) -> Configuration {
        var kept = self
        kept.webhooks = []
        if name != ProviderName.powerDNS { kept.powerDNS = nil }
        if name != ProviderName.dynamicUpdate { kept.dynamicUpdate = nil }
        if name != ProviderName.netBox { kept.netBox = nil }
        if name != ProviderName.phpIPAM { kept.phpIPAM = nil }
        if let caFile {
            kept.powerDNS?.trust.caFile = caFile
            kept.netBox?.trust.caFile = caFile
            kept.phpIPAM?.trust.caFile = caFile
        }
        return kept
    }
}
