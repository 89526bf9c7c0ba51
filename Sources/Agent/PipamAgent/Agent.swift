import AddressAllocation
import AgentStatus
import ClusterMembership
import ConfigurationFiles
import GuestObservation
import Logging
import Monitor
import Nameserver
import Operations
import ServiceLifecycle
import SmartProxy
import StateStorage
import Threads
import ZonePublishing

/// The agent reads guests, agrees on the state with other members, and publishes zones.
///
///     Proxmox ──> activityService ──> clusterServices ──> nameservers, publishingServices
///                 (Agent+Observe)     (Agent+Agree)       (Agent+Publish)
///                        ^                   ^
///                 reloadServices      controlServices, smartProxyServices <── pipamctl, Foreman
///                 (Agent+Reload)      (Agent+Serve)
package struct Agent: Sendable {
    /// The configuration file; `nil` to search the usual places.
    let path: String?
    let environment: [String: String]
    /// The configuration at the agent's start. The current one is `files.loaded`.
    let loaded: ConfigurationFile.Loaded
    let cluster: ClusterRuntime
    let store: ZoneStore
    /// The status and problems of each part of the agent.
    let parts: PartStatus
    /// Sent when problems may have begun or ended that no part sets itself.
    let problemsChanged = Signal()
    /// Sent when the web page may have been turned on or off.
    let pageSwitched = Signal()
    let requests = CollectionRequests()
    /// What `pipam-observer` reports about this host.
    let host = HostView()
    let devices: DeviceWatch
    let presence = ProxmoxPresence()
    let reconcilers = Reconcilers()
    let statistics = StatisticsSource()
    let feed: EventFeed
    let signing: SigningServices
    let copyGuard: CopyGuard
    let updateNotices: UpdateNotices
    let comparison = ComparisonResults()
    /// Sent when the activity may be for other ownership marks, or another site, than the state
    /// says.
    let activityOutdated = Signal()
    let observedSite = ObservedSite()
    let proxyLog = RequestLog()
    let hints = DeviceHints.ofThisHost()
    let reservationsChanged = (forFiles: Signal(), forLeases: Signal())
    let addressServers: AddressServers
    /// Sent when claims of addresses may have ended.
    let claimsEnded = Signal()
    /// Sent when commands were applied, for the address tags.
    let stateChanged = Signal()
    /// Holds the current configuration, and proposes its settings to the cluster.
    let files: SettingsProposer
    let mail: MailExchange
    /// `nil` on a witness, which lacks the secrets for a backup.
    let backupWatch: BackupWatch?
    /// The activities for configurations that were read again; only the latest counts.
    let replacements = AsyncStream.makeStream(
        of: Activity.self, bufferingPolicy: .bufferingNewest(1))
    let manager: ServiceManager?
    let threshold: LogThreshold
    let logger: Logger

    var stateStore: StateStore { cluster.stateStore }

    /// Reads the configuration and this node's identity. No port is opened and no server asked
    /// before `run`.
    ///
    /// - Parameter path: the configuration file; `nil` to search the usual places.
    package init(path: String?, environment: [String: String]) async throws {
        self.path = path
        self.environment = environment
        await FileCopies.awaitSharedSettings()
        loaded = try ConfigurationFile.load(path: path, environment: environment, for: .start)
        let configuration = loaded.configuration
        addressServers = AddressServers(
            isAwaited: !configuration.providers.ipam.isEmpty && configuration.cluster.role == .full)
        manager = ServiceManager(environment: environment)
        threshold = LogThreshold(configuration.loggerLevel)
        logger = .standardError(threshold, isJournal: JournalStream.isStandardError(environment))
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
        parts.update { $0.page = configuration.web }
        cluster = try await ClusterRuntime(
            configuration: loaded.configuration, keepJournals: { store.keep($0) },
            publish: { try store.publish($0) }, logger: logger)
        signing = SigningServices(secrets: cluster.secrets)
        copyGuard = CopyGuard(stateStore: cluster.stateStore, store: store)
        updateNotices = UpdateNotices(
            failures: store.updates.failures, cluster: cluster, parts: parts, logger: logger)
        devices = DeviceWatch(view: host, stateStore: cluster.stateStore, logger: logger)
        mail = MailExchange(cluster: cluster, logger: logger) { [parts] in parts.current.page?.url }
        backupWatch =
            configuration.cluster.role == .full
            ? BackupWatch(
                stateStore: cluster.stateStore, parts: parts,
                dataDirectory: configuration.dataDirectory) : nil
        files = SettingsProposer(loaded, stateStore: cluster.stateStore, logger: logger) {
            try ConfigurationFile.load(path: path, environment: environment)
        }
    }

    /// Runs until SIGTERM or SIGINT. SIGHUP reads the configuration again.
    package func run() async throws {
        // A witness only agrees, and answers pipamctl.
        var services = controlServices + clusterServices + reloadServices
        if loaded.configuration.cluster.role == .full {
            // The name server comes first, so that it is stopped last.
            services = try nameservers(loaded.configuration) + services
            services += [activityService] + publishingServices + (try smartProxyServices())
        }
        logger.info("pipam runs", metadata: ["configuration": "\(loaded.path)"])
        // The last service is stopped first, so systemd is told of the stop at once.
        if let readiness { services.append(readiness) }
        try await ServiceGroup.runUntilSignal(services)
        logger.info("pipam stopped")
    }
}
