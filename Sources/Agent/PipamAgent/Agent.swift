import AddressAllocation
import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Consensus
import Control
import ControlServing
import GuestObservation
import Inventory
import Logging
import Nameserver
import NodeEnrolment
import Operations
import Problems
import Proxmox
import ServiceLifecycle
import SmartProxy
import StateStorage
import Threads
import UnixSignals
import ZonePublishing

/// The agent reads guests, agrees on the state with other members, and publishes zones.
///
///     Proxmox ──> ClusterWatch ──> StateStore ──> ClusterRuntime ──> the other members
///     (observe)   (what is new)         │          (agree)
///                                       ├──> ZoneStore ──> DNSServer
///                                       │    (compiled)    (answers)
///                                       └──> RecordReconciler ──> PowerDNS, RFC 2136
///                                            (plan, write; on the leader)
package struct Agent: Sendable {
    private let path: String?
    private let environment: [String: String]
    private let loaded: ConfigurationFile.Loaded
    private let cluster: ClusterRuntime
    private let store: ZoneStore
    private let parts: PartStatus
    /// Sent when problems may have begun or ended that no part sets itself.
    private let problemsChanged = Signal()
    private let requests = CollectionRequests()
    private let host = HostView()
    private let devices: DeviceWatch
    private let presence = ProxmoxPresence()
    private let reconcilers = Reconcilers()
    private let statistics = StatisticsSource()
    private let feed: EventFeed
    private let signing: SigningServices
    private let comparison = ComparisonResults()
    /// Sent when a restored backup made another cluster's marks at providers ours.
    private let marks = Signal()
    private let proxyLog = RequestLog()
    private let reservationsChanged = Signal()
    private let addressServers: AddressServers
    /// Sent when claims of addresses may have ended.
    private let claimsEnded = Signal()
    private let files: SettingsProposer
    /// The activities for configurations that were read again; only the latest counts.
    private let replacements = AsyncStream.makeStream(
        of: Activity.self, bufferingPolicy: .bufferingNewest(1))
    private let manager: ServiceManager?
    private let threshold: LogThreshold
    private let logger: Logger

    private var stateStore: StateStore { cluster.stateStore }

    /// Reads the configuration and this node's identity. No port is opened and no server asked
    /// before `run`.
    ///
    /// - `path`: the configuration file; `nil` to search the usual places.
    package init(path: String?, environment: [String: String]) async throws {
        self.path = path
        self.environment = environment
        await FileCopies.awaitSharedSettings()
        loaded = try ConfigurationFile.load(path: path, environment: environment, for: .start)
        let configuration = loaded.configuration
        addressServers = AddressServers(
            isAwaited: configuration.hasAddressServers && configuration.cluster.role == .full)
        manager = ServiceManager(environment: environment)
        let threshold = LogThreshold(loaded.configuration.loggerLevel)
        let isJournal = JournalStream.isStandardError(environment)
        self.threshold = threshold
        logger = Logger(label: "pipam") { _ in
            StandardErrorLog(threshold: threshold, isJournal: isJournal)
        }
        Self.log(loaded, to: logger)
        if DataDirectory.otherOwner(of: configuration.dataDirectory) != nil {
            logger.warning("root runs the agent on another user's data_dir; run it as that user")
        }
        let store = ZoneStore(
            holdsPrivateZones: loaded.configuration.nameserver.holdsPrivateZones)
        self.store = store
        let feed = EventFeed(logger: logger)
        self.feed = feed
        parts = PartStatus(startedSeconds: WallClock.nowSeconds()) { feed.record($0, of: $1) }
        cluster = try await ClusterRuntime(
            configuration: loaded.configuration, keepJournals: { store.keep($0) },
            publish: { try store.publish($0) }, logger: logger)
        signing = SigningServices(secrets: cluster.secrets)
        devices = DeviceWatch(view: host, stateStore: cluster.stateStore, logger: logger)
        files = SettingsProposer(loaded, stateStore: cluster.stateStore, logger: logger) {
            try ConfigurationFile.load(path: path, environment: environment)
        }
    }

    /// Runs until SIGTERM or SIGINT. SIGHUP reads the configuration again.
    package func run() async throws {
        let configuration = loaded.configuration
        let readAgain: @Sendable () async throws -> Void = { try await reload(isAskedFor: false) }
        var services: [any Service] =
            control.services(configuration, logger: logger) + [
                ClusterService(cluster: cluster, handlers: clusterHandlers),
                LateEnrolment(cluster: cluster, logger: logger),
                ClusterChangeWatch(cluster: cluster),
                FormerRecords(
                    dataDirectory: configuration.dataDirectory, parts: parts, logger: logger),
                ReloadService(
                    path: loaded.path, parts: parts, manager: manager, logger: logger,
                    reload: { try await reload(isAskedFor: true) }),
                ClusterAccessWatch(
                    dataDirectory: configuration.dataDirectory, logger: logger, reload: readAgain),
                RestoredMarksWatch(changed: marks, logger: logger, reload: readAgain),
                ProblemWatch(control: control, changed: problemsChanged),
                UnitWatch(servesPage: configuration.web != nil, parts: parts),
            ]
        if configuration.cluster.role == .full {
            services =
                try nameservers(configuration) + services + [
                    ActivityService(
                        isReady: { await cluster.isReady() }, first: { await firstActivity() },
                        replacements: replacements.stream),
                    SigningService(stateStore: stateStore, signing: signing, logger: logger),
                    AllocationService(
                        stateStore: stateStore, servers: addressServers, changed: claimsEnded,
                        logger: logger),
                    zoneGuard,
                ] + (try configuration.smartProxy.map(smartProxy.services) ?? [])
        }
        logger.info("pipam runs", metadata: ["configuration": "\(loaded.path)"])
        // The last service is stopped first, so systemd is told of the stop at once.
        if let readiness { services.append(readiness) }
        try await ServiceGroup(
            services: services, gracefulShutdownSignals: [.sigterm, .sigint],
            logger: Logger(label: "lifecycle") { _ in SwiftLogNoOpLogHandler() }
        ).run()
        logger.info("pipam stopped")
    }

    private var control: AgentControl {
        var control = AgentControl(
            events: feed.events, stateStore: stateStore, cluster: cluster, files: files,
            parts: parts,
            collectNow: { [requests, files] in
                if let problem = files.loaded.sourceProblem { return problem }
                // The observer sends this host's guests by itself.
                if files.loaded.isHostAlone { return nil }
                return await requests.collect()
            }, reconcilers: reconcilers,
            statistics: { [statistics] in statistics.current },
            transfers: { [statistics] in statistics.transfers },
            transports: { [statistics] in statistics.transports },
            dnstap: { [statistics] in statistics.dnstap }, signing: signing,
            comparison: comparison, proxyLog: proxyLog, addressServers: addressServers,
            host: LocalHost.name())
        control.ownNetworks = loaded.configuration.smartProxy?.networks ?? []
        control.probe = loaded.configuration.smartProxy?.probe
        control.askNeighbour = { await NeighbourProbe.ask(for: $0, in: $1) }
        control.scan = { [devices] in await devices.scan($0, of: $1) }
        control.zoneOfVNet = { [host] in host.zone(of: $0) }
        control.onlineHosts = {
            await presence.onlineHosts(files.loaded, cluster: cluster.current?.cluster)
        }
        return control
    }

    /// Much longer than the longest `cluster.heartbeat_interval`.
    private static let replicaTimeout = Duration.seconds(20)

    private var readiness: ReadinessService? {
        let (cluster, control) = (cluster, control)
        return manager.map { manager in
            ReadinessService(
                manager: manager, parts: parts,
                turn: {
                    // All other parts depend on these two: the state and the replica. A replica
                    // may wait for its disk as long as it takes, since DNS is answered meanwhile.
                    _ = await cluster.stateStore.read(\.index)
                    while !Task.isCancelled,
                        cluster.current?.host.isStalled(longerThan: Self.replicaTimeout) ?? false
                    {
                        await Task.pause(for: .seconds(1))
                    }
                }, statusLine: { await control.statusLine() })
        }
    }

    private var smartProxy: SmartProxyServices {
        SmartProxyServices(
            stateStore: stateStore, loading: cluster.loading, addressServers: addressServers,
            parts: parts, log: proxyLog, reservationsChanged: reservationsChanged, logger: logger)
    }

    private var zoneGuard: ZoneGuard {
        ZoneGuard(
            stateStore: stateStore, node: cluster.identity.node,
            ask: { [cluster] in await cluster.answer(of: $0, to: $1) },
            withhold: { [store] in store.withhold($0) }, results: comparison, logger: logger)
    }

    private func nameservers(_ configuration: Configuration) throws -> [any Service] {
        guard let settings = try NameserverSettings(configuration) else { return [] }
        parts.update { $0.nameserver = .init() }
        let identity = ServedIdentity(asksForCertificates: settings.transfer.asksForCertificates)
        let certificate = ServerCertificateFiles(configuration).map {
            CertificateService(
                $0, served: identity, parts: parts, logger: logger,
                clock: { [stateStore] in await stateStore.plausibleSeconds() })
        }
        let updates = UpdateService(
            queue: store.updates, stateStore: stateStore, secrets: cluster.secrets, parts: parts)
        let restored: @Sendable () async -> Void = { [cluster] in
            await cluster.restored()
            await updates.grantKeys()
        }
        // First, so that the certificate is there when the name server starts.
        return (certificate.map { [$0] } ?? []) + [
            NameserverService(
                configuration: configuration, firstSettings: settings, store: store,
                identity: identity, parts: parts, statistics: statistics, logger: logger,
                restored: restored),
            CookieService(
                secretStore: cluster.secrets, changed: cluster.secretsChanged, store: store),
            updates,
        ]
    }

    private var clusterHandlers: ClusterHandlers {
        var handlers = ClusterHandlers()
        handlers.applied = { follow($0) }
        handlers.leadChanged = {
            wakePublishing()
            problemsChanged.send()
        }
        handlers.listRead = { requests.record($0) }
        handlers.answerForwarded = { [router = control.router] in
            await ControlForwarding.answer(to: $0, by: router)
        }
        handlers.handsOverVote = { files.loaded.configuration.handsOverVote }
        handlers.providers = { files.loaded.providers }
        handlers.installation = {
            guard let id = cluster.current?.cluster else { return nil }
            return await files.loaded.installation(cluster: id)
        }
        return handlers
    }

    /// Passes applied commands to the parts that follow them.
    private func follow(_ applied: StateStore.AppliedChanges) {
        feed.record(applied.commands)
        for command in applied.commands {
            logger.log(command.changes)
            signing.results.count(command.body)
            if command.body.bringsMarks { marks.send() }
            if command.body.mayEndClaims { claimsEnded.send() }
        }
        // A host that catches up by a snapshot does not see the restore in it.
        if applied.hasFormerCluster { marks.send() }
        let isBraked = parts.current.problems.all.contains { $0.code == .zoneBrake }
        if applied.commands.contains(where: { $0.held.isEmpty == isBraked }) {
            problemsChanged.send()
        }
        wakePublishing()
        if applied.changesReservations { reservationsChanged.send() }
    }

    private func wakePublishing() {
        reconcilers.wake()
        signing.signal.send()
    }

    /// The activity for the first configuration. If files cannot be read, it tries again: those in
    /// Proxmox's file system may be missing for a while.
    private func firstActivity() async -> Activity? {
        while !Task.isCancelled {
            do {
                let loaded = files.loaded
                let activity = try await activity(for: loaded)
                show(activity, under: loaded)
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
    private func activity(for loaded: ConfigurationFile.Loaded) async throws -> Activity {
        guard let id = cluster.current?.cluster else {
            preconditionFailure("there is no cluster yet")
        }
        let isAsked = loaded.sourceProblem == nil && !loaded.isHostAlone
        let proposer = GuestProposer(
            GuestMerge(loaded.configuration, cluster: id), stateStore: stateStore)
        let watch = isAsked ? try watch(for: loaded, cluster: id, proposer) : nil
        let hostWatch = HostWatch(
            view: host, configuration: loaded.configuration, proposer: proposer,
            stateStore: stateStore,
            parts: parts, logger: logger)
        let (markingCluster, interim) = await stateStore.read {
            ($0.markingCluster ?? id, $0.interimCluster)
        }
        return Activity(
            watch: watch, hostWatch: hostWatch,
            otherHosts: otherHosts(loaded.configuration, proposer, at: hostWatch.expectedPath),
            reviewGuests: { [cluster] in await proposer.run { await cluster.watchAssignment() } },
            watchDevices: { await devices.run(listens: loaded.configuration.hearsDevices) },
            hosts: MemberHosts(stateStore: stateStore, logger: logger),
            publishing: try publishingLoops(
                loaded.configuration, cluster: markingCluster, interim: interim),
            addressServers: try loaded.configuration.makeAddressServers(cluster: markingCluster),
            followSettings: { await files.run { try await adopt($0) } })
    }

    /// From now on, the control API uses this activity's providers.
    private func show(_ activity: Activity, under loaded: ConfigurationFile.Loaded) {
        let loops = activity.publishing
        reconcilers.replace(with: loops.map { ($0.reconciler, $0.signal) })
        addressServers.replace(with: activity.addressServers)
        let names = Set(loops.map(\.reconciler.name))
        parts.updateSource { $0.isOff = loaded.isHostAlone }
        parts.update { values in
            values.guests = nil
            values.providers = values.providers.filter { names.contains($0.key) }
            for name in names where values.providers[name] == nil {
                values.providers[name] = ProviderStatus(name: name)
            }
        }
    }

    /// Without an API, this host's copy of Proxmox's files has the guests of silent hosts.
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
        for loaded: ConfigurationFile.Loaded, cluster id: ClusterID, _ proposer: GuestProposer
    ) throws -> ClusterWatch {
        try loaded.configuration.proxmox.checkCA()
        return ClusterWatch(
            source: try loaded.makeSource(cluster: id), stateStore: stateStore,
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

    private func reload(isAskedFor: Bool) async throws {
        await FileCopies.awaitSharedSettings(at: files.loaded.shared?.file.path)
        let new = try ConfigurationFile.load(path: path, environment: environment)
        try await adopt(new, isAskedFor: isAskedFor)
    }

    /// Puts a new configuration into force. Throws, and keeps the old one, if it cannot be used.
    ///
    /// - `isAskedFor`: by a person. Otherwise the restart that a change needs may be on its way, as
    ///   it is during `pipamctl setup`.
    private func adopt(_ new: ConfigurationFile.Loaded, isAskedFor: Bool = false) async throws {
        try ClusterChangeWatch(cluster: cluster).check()
        _ = try ClusterSettings(new.configuration).resolvedZones()
        Self.log(new, to: logger)
        let waiting = new.configuration.changesNeedingRestart(since: loaded.configuration)
        if !waiting.isEmpty {
            let keys = waiting.joined(separator: ", ")
            if isAskedFor {
                logger.warning("\(keys): these change with a restart, ignoring until then")
            } else {
                logger.notice("\(keys): these change with the next restart")
            }
        }
        if cluster.current != nil, loaded.configuration.cluster.role == .full {
            let activity = try await activity(for: new)
            do {
                try await files.replace(with: new)
            } catch {
                // The new activity proposes the settings again.
                logger.warning("cannot pass the settings to the cluster: \(error), trying again")
            }
            show(activity, under: new)
            replacements.continuation.yield(activity)
        } else if loaded.configuration.cluster.role == .full {
            // The settings are proposed once there is a cluster.
            try await files.replace(with: new)
        }
        parts.set(new.problems, of: .configuration)
        threshold.level = new.configuration.loggerLevel
        logger.notice("configuration read again", metadata: ["configuration": "\(new.path)"])
    }

    private static func log(_ loaded: ConfigurationFile.Loaded, to logger: Logger) {
        for warning in loaded.warnings {
            if warning.key == "mapping", loaded.awaitsSetup {
                logger.notice("no domain is set yet; run pipamctl setup")
            } else {
                logger.warning("\(warning)")
            }
        }
    }
}

extension Configuration {
    fileprivate var loggerLevel: Logger.Level { Logger.Level(rawValue: logLevel.rawValue) ?? .info }

    /// The keys and sections that differ, and change only with a restart.
    fileprivate func changesNeedingRestart(since old: Configuration) -> [String] {
        [
            ("[cluster]", cluster == old.cluster), ("[nameserver]", nameserver == old.nameserver),
            ("[control]", control == old.control), ("[metrics]", metrics == old.metrics),
            ("[smart_proxy]", smartProxy == old.smartProxy), ("[web]", web == old.web),
            ("data_dir", dataDirectory == old.dataDirectory),
            ("history_days", historyDays == old.historyDays),
            ("observer_socket", observerSocket == old.observerSocket),
        ].filter { !$0.1 }.map(\.0)
    }
}

extension ConfigurationFile.Loaded {
    /// The host is as the package leaves it: nobody has written settings for it yet.
    fileprivate var awaitsSetup: Bool {
        configuration.mappings.isEmpty && (shared?.sight == .absent || sourceProblem != nil)
    }

    /// What is wrong with a configuration that can be used.
    fileprivate var problems: [Problem] {
        guard sourceProblem != nil else { return [] }
        return [
            Problem(
                .apiNotConfigured, .file(path),
                "no guests are read yet, since no Proxmox API is configured",
                remedy: "run pipamctl setup, or write [proxmox] and [mapping] to \(path), see "
                    + "pipam.toml(5)")
        ]
    }
}

// MARK: - Providers

extension Agent {
    private func publishingLoops(
        _ configuration: Configuration, cluster: ClusterID, interim: ClusterID?
    ) throws -> [ReconcilerLoop] {
        let reconcilers = try configuration.makeReconcilers(
            cluster: cluster, interim: interim, stateStore: stateStore, onReport: recordOutcome)
        return reconcilers.map { reconciler, schedule in
            ReconcilerLoop(
                reconciler: reconciler, schedule: schedule, signal: Signal(),
                stateStore: stateStore, parts: parts)
        }
    }

    /// Updates a provider's status with a report, and records events about it.
    private func recordOutcome(_ report: PublishingReport, _ request: PublishingRequest) {
        let now = WallClock.nowSeconds()
        let before = parts.current.providers[report.provider]
        parts.update { $0.providers[report.provider]?.record(report, for: request, atSeconds: now) }
        feed.record(
            report, request, before: before, after: parts.current.providers[report.provider])
        problemsChanged.send()
    }
}
