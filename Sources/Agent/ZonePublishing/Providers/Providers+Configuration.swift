package import AddressAllocation
package import AgentStatus
package import ConfigurationFiles
import HTTPClient
package import Inventory
package import Planning
package import ProviderDescriptors
package import StateStorage

extension Configuration {
    /// Called with the report of each finished request.
    package typealias PublishingListener = @Sendable (PublishingReport, PublishingRequest) -> Void

    /// A reconciler for each provider, with its schedule. This reads the files of CAs and connects
    /// to no server.
    ///
    /// - Parameter cluster: see `ReplicatedState.markingCluster`.
    /// - Parameter former: see `ReplicatedState.formerClusters`.
    package func makeReconcilers(
        cluster: ClusterID, former: FormerClusters = FormerClusters(), stateStore: StateStore,
        onReport: @escaping PublishingListener
    ) throws -> [(any Reconciler, ReconcilerLoop.Schedule)] {
        let providers = providers.prepared(cluster: cluster, former: former)
        return try providers.dns.map {
            (try $0.makeReconciler(stateStore, onReport: onReport), schedule(delay: $0.delay))
        }
            + providers.ipam.map {
                (try $0.makeReconciler(stateStore, onReport: onReport), schedule(delay: $0.delay))
            }
    }

    /// Creates the clients of the IPAM servers for claims, without connecting.
    package func makeAddressServers(
        cluster: ClusterID, former: FormerClusters, stateStore: StateStore
    ) throws -> [AddressServers.Entry] {
        try providers.prepared(cluster: cluster, former: former).ipam.map {
            try $0.makeAddressServer(stateStore)
        }
    }

    private func schedule(delay: Duration) -> ReconcilerLoop.Schedule {
        .init(delay: delay, driftCheck: driftCheckInterval, fullReconcile: fullReconcileInterval)
    }
}

extension ConfiguredProviders {
    /// The providers with what no file says: whose marks are ours, and where the agent can read
    /// their CAs.
    ///
    /// - Parameter caFile: the file to read in place of each `ca_file`.
    package func prepared(
        cluster: ClusterID, former: FormerClusters = FormerClusters(), caFile: String? = nil
    ) -> Self {
        var prepared = self
        for index in all.indices {
            if var secured = all[index] as? any HTTPSDescriptor {
                let path = secured.trust.acceptsAnyServer ? nil : caFile ?? secured.trust.caFile
                secured.trust.caFile = path.map { FileCopies.readable($0) }
                prepared.all[index] = secured
            }
            prepared.all[index].cluster = cluster
            prepared.all[index].former = former
        }
        return prepared
    }
}

extension DNSDescriptor {
    /// Makes the provider, with the replicated state for the marks that its server cannot keep.
    func makeProvider(_ store: StateStore) throws(ProviderError) -> Writer {
        try makeProvider(marks: ReplicatedMarks(provider: name, stateStore: store))
    }

    /// Makes the provider and its reconciler, without connecting.
    package func makeReconciler(
        _ store: StateStore, onReport: @escaping Configuration.PublishingListener = { _, _ in }
    ) throws(ProviderError) -> any Reconciler {
        RecordReconciler(
            provider: try makeProvider(store), stateStore: store, onReport: onReport,
            settling: max(timeout, .seconds(4)))
    }
}

extension IPAMDescriptor {
    func makeAddressServer(_ store: StateStore) throws(ProviderError) -> AddressServers.Entry {
        .init(try makeAddressServer(claims: store.claimLookup), givesIn: claimNetworks)
    }

    /// Makes the provider and its reconciler, without connecting.
    func makeReconciler(
        _ store: StateStore, onReport: @escaping Configuration.PublishingListener = { _, _ in }
    ) throws(ProviderError) -> any Reconciler {
        func reconciler(of provider: some IPAMProvider) throws(ProviderError) -> any Reconciler {
            GuestReconciler(
                provider: provider, claimsAt: try makeAddressServer(store), stateStore: store,
                onReport: onReport, settling: timeout)
        }
        return try reconciler(of: try makeProvider())
    }
}
