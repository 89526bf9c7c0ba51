package import AgentStatus
package import ClusterState
package import ConfigurationFiles
import DynamicUpdate
package import Inventory
import NetBox
import PHPIPAM
package import Planning
import PowerDNS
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
        /// The reverse zones that pipam may read and not change, with the server's refusal.
        package var readOnlyZones: [DomainName: ProviderError] = [:]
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
        if let settings = PHPIPAMSettings(configuration, cluster: cluster) {
            try await PHPIPAMClient(settings).checkWriting()
        }
        return Outcome(report: report, readOnlyZones: try await checkWriting(report))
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

    /// Finds out whether pipam may change the zones, since a plan shows only that it may read them.
    /// Returns the reverse zones that refuse, and have nothing of ours; throws for any other.
    private func checkWriting(_ report: PublishingReport) async throws(ProviderError)
        -> [DomainName: ProviderError]
    {
        let powerDNS = try PowerDNSSettings(configuration, cluster: cluster).map {
            settings throws(ProviderError) in try PowerDNSProvider(settings)
        }
        let updates = DynamicUpdateSettings(configuration, cluster: cluster).map {
            DynamicUpdateProvider($0)
        }
        try await powerDNS?.probe()
        try await updates?.probe()
        var refusals: [DomainName: ProviderError] = [:]
        for zone in report.zones {
            guard let plan = zone.plan, let apex = DomainName(zone.zone),
                let key = plan.groups.first?.steps.first?.key ?? plan.settled.first
            else { continue }
            do {
                try await powerDNS?.checkWriting(in: zone.zone)
                try await updates?.checkWriting(key, in: apex)
            } catch {
                let isNew =
                    plan.settled.isEmpty && (plan.groups + plan.held).allSatisfy(\.isCreation)
                guard apex.isReverse, isNew, error.kind == .permanent else { throw error }
                refusals[apex] = error
            }
        }
        return refusals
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
