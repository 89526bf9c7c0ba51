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
    /// - `cluster`, `interim`: see `ReplicatedState.markingCluster` and `interimCluster`.
    package func makeReconcilers(
        cluster: ClusterID, interim: ClusterID? = nil, stateStore: StateStore,
        onReport: @escaping PublishingListener
    ) throws -> [(any Reconciler, ReconcilerLoop.Schedule)] {
        var reconcilers: [(any Reconciler, ReconcilerLoop.Schedule)] = []
        if let powerDNS, var settings = PowerDNSSettings(self, cluster: cluster) {
            settings.interim = interim
            reconcilers.append(
                reconciler(
                    try PowerDNSProvider(settings), delay: powerDNS.delay,
                    timeout: powerDNS.timeout, stateStore, onReport))
        }
        if let dynamicUpdate, var settings = DynamicUpdateSettings(self, cluster: cluster) {
            settings.interim = interim
            reconcilers.append(
                reconciler(
                    DynamicUpdateProvider(settings), delay: dynamicUpdate.delay,
                    timeout: dynamicUpdate.timeout, stateStore, onReport))
        }
        for webhook in webhooks {
            var settings = WebhookSettings(webhook, cluster: cluster)
            settings.interim = interim
            let provider = try WebhookProvider(
                settings,
                store: ReplicatedMarks(provider: webhook.providerName, stateStore: stateStore))
            reconcilers.append(
                reconciler(
                    provider, delay: webhook.delay, timeout: webhook.timeout, stateStore, onReport))
        }

        if let netBox, var settings = NetBoxSettings(self, cluster: cluster) {
            settings.interim = interim
            let reconciler = GuestReconciler(
                provider: try NetBoxProvider(settings), stateStore: stateStore, onReport: onReport,
                settling: netBox.timeout)
            reconcilers.append((reconciler, schedule(delay: netBox.delay)))
        }
        if let phpIPAM, var settings = PHPIPAMSettings(self, cluster: cluster) {
            settings.interim = interim
            let reconciler = GuestReconciler(
                provider: try PHPIPAMProvider(settings), stateStore: stateStore, onReport: onReport,
                settling: phpIPAM.timeout)
            reconcilers.append((reconciler, schedule(delay: phpIPAM.delay)))
        }
        return reconcilers
    }

    private func reconciler<P: Provider>(
        _ provider: P, delay: Duration, timeout: Duration, _ stateStore: StateStore,
        _ onReport: @escaping PublishingListener
    ) -> (any Reconciler, ReconcilerLoop.Schedule)
    where P.Key == RecordSetKey, P.Content == RecordSet {
        let reconciler = RecordReconciler(
            provider: provider, stateStore: stateStore, onReport: onReport,
            settling: max(timeout, .seconds(4)))
        return (reconciler, schedule(delay: delay))
    }

    private func schedule(delay: Duration) -> ReconcilerLoop.Schedule {
        var schedule = ReconcilerLoop.Schedule()
        schedule.delay = delay
        schedule.driftCheck = driftCheckInterval
        schedule.fullReconcile = fullReconcileInterval
        return schedule
    }
}
