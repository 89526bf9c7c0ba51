import AddressAllocation
import AgentStatus
import ClusterMembership
import ConfigurationFiles
import DNSWire
import Inventory
import Logging
import Nameserver
import NodeEnrolment
import Operations
import ServiceLifecycle
import StateStorage
import Threads
import ZonePublishing

/// How the agreed state gets to DNS clients and providers.
extension Agent {
    /// Signs and compares the zones, and removes ended claims from IPAM servers.
    var publishingServices: [any Service] {
        [
            SigningService(stateStore: stateStore, signing: signing, logger: logger),
            AllocationService(
                stateStore: stateStore, servers: addressServers, changed: claimsEnded,
                logger: logger, onConflict: { await compare(provider: $0) }),
            zoneGuard,
        ]
    }

    /// Compares everything at a provider without writing, so that its conflicts are up to date.
    private func compare(provider name: String) async {
        for reconciler in reconcilers.current where reconciler.name == name {
            _ = await reconciler.perform(PublishingRequest(.show, .everything))
        }
    }

    func nameservers(_ configuration: Configuration) throws -> [any Service] {
        guard let settings = try NameserverSettings(configuration) else { return [] }
        parts.update { $0.nameserver = .init() }
        let identity = ServedIdentity(asksForCertificates: settings.transfer.asksForCertificates)
        let certificate = ServerCertificateFiles(configuration).map {
            CertificateService(
                $0, served: identity, parts: parts, logger: logger,
                clock: { [stateStore] in await stateStore.plausibleSeconds() })
        }
        let updates = UpdateService(queue: store.updates, cluster: cluster, notices: updateNotices)
        let restored: @Sendable () async -> Void = { [cluster] in
            await cluster.restored()
            await updates.grantKeys()
        }
        copyGuard.begin(settings)
        // First, so that the certificate is there when the name server starts.
        return (certificate.map { [$0] } ?? []) + [
            NameserverService(
                configuration: configuration, firstSettings: settings, store: store,
                identity: identity, parts: parts, statistics: statistics,
                failures: stateStore.failures, logger: logger,
                restored: restored),
            BackgroundService { await keepCookieKeys() },
            updates,
            BackgroundService {
                await cluster.restored()
                await copyGuard.run()
            },
        ]
    }

    /// Gives the name server new cookie keys when the cluster's secret or the time of day requires
    /// it. Until there is a secret, the name server uses a random one of its own.
    private func keepCookieKeys() async {
        var known: CookieSecrets?
        while !Task.isCancelled {
            let keys = CookieKeys.keys(from: cluster.secrets, atSeconds: WallClock.nowSeconds())
            if let keys, keys != known {
                store.use(keys)
                known = keys
            }
            // Not longer, since the wall clock may be changed.
            await cluster.secretsChanged.wait(until: .now + .seconds(60))
        }
    }

    func publishingLoops(
        _ configuration: Configuration, cluster: ClusterID, former: FormerClusters
    ) throws -> [ReconcilerLoop] {
        let reconcilers = try configuration.makeReconcilers(
            cluster: cluster, former: former, stateStore: stateStore, onReport: recordOutcome)
        return reconcilers.map { reconciler, schedule in
            ReconcilerLoop(
                reconciler: reconciler, schedule: schedule, signal: Signal(),
                stateStore: stateStore, parts: parts)
        }
    }

    /// Updates a provider's status with a report, and records events about it.
    private func recordOutcome(_ report: PublishingReport, _ request: PublishingRequest) {
        let now = WallClock.nowSeconds()
        let conflicts = parts.recordProvider(report, for: request, atSeconds: now)
        feed.record(report, newConflicts: conflicts)
        problemsChanged.send()
    }

    private var zoneGuard: ZoneGuard {
        ZoneGuard(
            stateStore: stateStore, node: cluster.identity.node,
            ask: { [cluster] in await cluster.answer(of: $0, to: $1) },
            withhold: { [store] in store.withhold($0) }, results: comparison, logger: logger)
    }
}
