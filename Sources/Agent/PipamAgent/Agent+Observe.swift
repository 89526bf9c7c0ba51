import AddressTags
import AddressAllocation
import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import GuestObservation
import Inventory
import Logging
import Problems
import ServiceLifecycle
import StateStorage
import Threads
import ZonePublishing

/// How the agent reads guests. The readers and the providers' loops make up an `Activity`, which a
/// new configuration replaces.
extension Agent {
    var activityService: any Service {
        ActivityService(
            isReady: { await cluster.isReady() }, first: { await firstActivity() },
            replacements: replacements.stream)
    }

    /// The activity for the first configuration. If files cannot be read, it tries again: those in
    /// Proxmox's file system may be missing for a while.
    private func firstActivity() async -> Activity? {
        // The log says whose marks are ours.
        await cluster.restored()
        while !Task.isCancelled {
            do {
                let loaded = files.loaded
                let activity = try await activity(for: loaded)
                // A later activity has replaced this one already.
                guard !Task.isCancelled else { return nil }
                show(activity, under: loaded)
                await checkActivity()
                parts.set(loaded.problems, of: .configuration)
                return activity
            } catch {
                let problem = Problem(.configurationUnusable, .file(files.path), error: error)
                if parts.set([problem], of: .configuration) {
                    logger.error("cannot read guests: \(error), trying again")
                }
            }
            await Task.pause(for: .seconds(5))
        }
        return nil
    }

    /// Creates the activity for a configuration. It takes effect with `show`, and does nothing
    /// before it runs.
    func activity(for loaded: ConfigurationFile.Loaded) async throws -> Activity {
        guard let id = cluster.current?.cluster else {
            preconditionFailure("there is no cluster yet")
        }
        let site = stateStore.site
        let loaded = loaded.adding(await stateStore.read { $0.sites[site].routingDomains })
        let isAsked = loaded.sourceProblem == nil && !loaded.isHostAlone
        let proposer = GuestProposer(
            GuestMerge(loaded.configuration, site: site), stateStore: stateStore,
            split: cluster.split)
        let watch = isAsked ? try watch(for: loaded, proposer) : nil
        let hostWatch = HostWatch(
            view: host, configuration: loaded.configuration, proposer: proposer,
            stateStore: stateStore,
            parts: parts, logger: logger)
        let (markingCluster, former) = await stateStore.read {
            ($0.markingCluster ?? id, $0.formerClusters)
        }
        let tags = TagWatch(loaded.configuration, stateStore: stateStore, parts: parts)
        return Activity(
            proposer: proposer, watch: watch, hostWatch: hostWatch,
            otherHosts: otherHosts(loaded.configuration, proposer, at: hostWatch.socketPath),
            reviewGuests: { [cluster] in await proposer.run { await cluster.watchAssignment() } },
            watchDevices: {
                await devices.run(
                    onBridges: loaded.configuration.hearsDevices,
                    onPorts: loaded.configuration.listensToGuests == true,
                    asks: loaded.configuration.asksGuests == true)
            },
            watchTags: {
                await tags.run(
                    changed: stateChanged, picture: { host.observed },
                    rollbacks: host.drainRollbacks
                )
            },
            hosts: MemberHostReporter(stateStore: stateStore, logger: logger),
            publishing: try publishingLoops(
                loaded.configuration, cluster: markingCluster, former: former),
            addressServers: try loaded.configuration.makeAddressServers(
                cluster: markingCluster, former: former, stateStore: stateStore),
            networks: { await stateStore.state.networks.all().map(\.network.pool) },
            markingCluster: markingCluster,
            followSettings: { await files.run { try await adopt($0) } })
    }

    /// Registers an activity's providers and IPAM servers with the control API and the status.
    func show(_ activity: Activity, under loaded: ConfigurationFile.Loaded) {
        observedSite.record(activity)
        let loops = activity.publishing
        reconcilers.replace(with: loops.map { ($0.reconciler, $0.signal) })
        let hasOtherMarks = !addressServers.use(marksOf: activity.markingCluster)
        addressServers.replace(with: activity.addressServers, marking: activity.markingCluster)
        if hasOtherMarks { claimsEnded.send() }
        let names = Set(loops.map(\.reconciler.name))
        parts.updateSource { $0.isOff = loaded.isHostAlone }
        parts.update { values in
            values.guests = nil
            values.providers = values.providers.filter { names.contains($0.key) && !hasOtherMarks }
            for name in names where values.providers[name] == nil {
                values.providers[name] = ProviderStatus(name: name)
            }
        }
    }

    /// Creates the watch that reads the guests of silent hosts from this host's copy of Proxmox's
    /// files; `nil` if an API is configured or there is no observer.
    private func otherHosts(
        _ configuration: Configuration, _ proposer: GuestProposer, at path: String?
    ) -> OtherHostsWatch? {
        guard configuration.proxmox.urls.isEmpty, let path else { return nil }
        return OtherHostsWatch(
            path: path, view: host, proposer: proposer,
            stateStore: stateStore, assignment: { [cluster] in await cluster.watchAssignment() },
            logger: logger)
    }

    private func watch(
        for loaded: ConfigurationFile.Loaded, _ proposer: GuestProposer
    ) throws -> ClusterWatch {
        try loaded.configuration.proxmox.checkCA()
        return ClusterWatch(
            source: try loaded.makeSource(site: proposer.site), stateStore: stateStore,
            proposer: proposer, configuration: loaded.configuration,
            fallbackHosts: Self.fallbackHosts(loaded.configuration), requests: requests, host: host,
            assignment: { [cluster] in await cluster.watchAssignment() },
            notifier: ListNotifier { [cluster] in await cluster.send($0, to: $1) }, parts: parts,
            logger: logger)
    }

    /// This host, if neither Proxmox nor the operator names one: a zone needs a name server.
    private static func fallbackHosts(_ configuration: Configuration) -> [Host] {
        let addresses =
            configuration.nameserver.listen?.filter { !$0.isWildcard }.map(\.address)
            ?? (try? LocalHost.managementAddresses()) ?? []
        guard !addresses.isEmpty else { return [] }
        return [Host(name: LocalHost.name(), addresses: Set(addresses).sorted())]
    }
}
