import AddressAllocation
package import AgentStatus
import ClusterMembership
package import ConfigurationFiles
import DynamicUpdate
package import Inventory
import NetBox
import PHPIPAM
import Planning
import PowerDNS
import Records
package import StateStorage
import Webhook

extension Configuration {
    /// Called with the report of each finished request.
    package typealias PublishingListener = @Sendable (PublishingReport, PublishingRequest) -> Void

    /// A reconciler for each provider, with its schedule. This reads the files of CAs and connects
    /// to no server.
    ///
    /// - Parameter cluster: see `ReplicatedState.markingCluster`.
    /// - Parameter interim: see `ReplicatedState.interimCluster`.
    package func makeReconcilers(
        cluster: ClusterID, interim: ClusterID? = nil, stateStore: StateStore,
        onReport: @escaping PublishingListener
    ) throws -> [(any Reconciler, ReconcilerLoop.Schedule)] {
        var reconcilers: [(any Reconciler, ReconcilerLoop.Schedule)] = []
        func add<P: Provider>(_ provider: P, delay: Duration, timeout: Duration)
        where P.Key == RecordSetKey, P.Content == RecordSet {
            let reconciler = RecordReconciler(
                provider: provider, stateStore: stateStore, onReport: onReport,
                settling: max(timeout, .seconds(4)))
            reconcilers.append((reconciler, schedule(delay: delay)))
        }
        let servers = try makeAddressServers(
            cluster: cluster, interim: interim, stateStore: stateStore)
        func add(_ provider: some IPAMProvider, delay: Duration, timeout: Duration) {
            let reconciler = GuestReconciler(
                provider: provider, claimsAt: servers.first { $0.name == provider.name },
                stateStore: stateStore, onReport: onReport, settling: timeout)
            reconcilers.append((reconciler, schedule(delay: delay)))
        }
        if let powerDNS, var settings = PowerDNSSettings(self, cluster: cluster) {
            settings.interim = interim
            add(try PowerDNSProvider(settings), delay: powerDNS.delay, timeout: powerDNS.timeout)
        }
        if let dynamicUpdate, var settings = DynamicUpdateSettings(self, cluster: cluster) {
            settings.interim = interim
            let provider = DynamicUpdateProvider(settings)
            add(provider, delay: dynamicUpdate.delay, timeout: dynamicUpdate.timeout)
        }
        for webhook in webhooks {
            var settings = WebhookSettings(webhook, cluster: cluster)
            settings.interim = interim
            let marks = ReplicatedMarks(provider: webhook.providerName, stateStore: stateStore)
            let provider = try WebhookProvider(settings, store: marks)
            add(provider, delay: webhook.delay, timeout: webhook.timeout)
        }

        if let netBox, var settings = NetBoxSettings(self, cluster: cluster) {
            settings.interim = interim
            add(try NetBoxProvider(settings), delay: netBox.delay, timeout: netBox.timeout)
        }
        if let phpIPAM, var settings = PHPIPAMSettings(self, cluster: cluster) {
            settings.interim = interim
            add(try PHPIPAMProvider(settings), delay: phpIPAM.delay, timeout: phpIPAM.timeout)
        }
        return reconcilers
    }

    private func schedule(delay: Duration) -> ReconcilerLoop.Schedule {
        .init(delay: delay, driftCheck: driftCheckInterval, fullReconcile: fullReconcileInterval)
    }
}
