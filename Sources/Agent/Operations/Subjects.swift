package import AddressAllocation
package import AgentStatus
package import ClusterMembership
import Control
package import ControlServing
package import Inventory
package import Monitor
package import SmartProxy
package import StateStorage
import Threads
package import ZonePublishing

/// Wires up the control API: builds the operations of each subject, such as zones or keys, from the
/// parts of the agent that they use.
package struct Subjects: Sendable {
    let store: ControlStore
    let parts: PartStatus
    private let host: String
    private let siteUploads = SiteUploads()
    /// The latest events, for clients that follow them.
    package var events = EventBuffer()
    /// This node's membership in its cluster.
    package var cluster: ClusterRuntime?
    /// The settings in this host's file; `nil` in a command that runs without an agent.
    package var files: SettingsProposer?
    /// The environment in which the agent reads its settings.
    package var environment: [String: String] = [:]
    /// Reads all guests now. Returns the reason if that failed.
    package var collectNow: @Sendable () async -> String? = { nil }
    /// Waits until a backup that was just restored has taken effect on all running members.
    package var awaitRestore: @Sendable () async -> Void = {}
    package var reconcilers = Reconcilers()
    package var signing = SigningServices(secrets: SecretStore())
    package var counters = NameServerCounters()
    package var network = LocalNetwork()
    /// The results of comparing this node's zones with the other members'.
    package var comparison = ComparisonResults()
    /// Counts of the requests to the Smart Proxy.
    package var proxyLog = RequestLog()
    /// The IPAM servers, which know addresses that others hold.
    package var addressServers = AddressServers()
    /// This host's backups; `nil` on a witness, and without an agent.
    package var backupWatch: BackupWatch?
    /// The one-time login links to the web page.
    package var webLinks = WebLinks { nil }
    /// The names of the hosts that Proxmox sees online.
    package var onlineHosts: @Sendable () async -> Set<String> = { [] }
    /// Asks Proxmox whether a guest still exists; `nil` if it does not say.
    package var guestExists: @Sendable (Guest) async -> Bool? = { _ in true }

    /// Starts with the state store and status alone, as for a command that runs without an agent.
    package init(
        stateStore: StateStore, parts: PartStatus, host: String,
        clock: @escaping SecondsClock = WallClock.nowSeconds
    ) {
        store = ControlStore(stateStore: stateStore, clock: clock)
        self.parts = parts
        self.host = host
    }

    /// The router for all endpoints of the control API.
    package var router: Router {
        let routes: [[Route]] = [
            keys.routes, guests.routes, guestEdits.routes, hosts.routes, entries.routes,
            claims.routes, addresses.routes, networks.routes, networkEdits.routes, scans.routes,
            search.routes, zones.routes, zoneEdits.routes, records.routes, resolvers.routes,
            provisioning.routes, dnssec.routes, plans.routes, providers.routes, collection.routes,
            settings.routes, history.routes, undo.routes, backups.routes, clusterStatus.routes,
            memberList.routes, members.routes, joins.routes, statusRoutes,
            links.routes, muting.routes, notify.routes, resolverEdits.routes, providerList.routes,
            restores.routes, sites.routes, siteJoins.routes, siteLeaves.routes, homes.routes,
        ]
        return Router(Array(routes.joined()), events: events, host: peers)
    }

    /// Makes a claim for a host of another site, and returns the encoded answer.
    package func answer(forwardedClaim octets: [UInt8]) async -> [UInt8] {
        await claims.answer(forwarded: octets)
    }

    private var statusRoutes: [Route] {
        [
            Route(StatusAPI.status, status.status),
            Route(StatusAPI.health, health.health, status: \.httpStatus),
        ]
    }

    private var peers: Peers { .init(store: store, cluster: cluster, host: host) }
    var keys: KeyOperations {
        .init(
            store: store, editor: editor, peers: peers, secrets: signing.keys.secrets, files: files,
            resolvers: resolvers)
    }
    var guests: GuestOperations {
        .init(store: store, peers: peers, parts: parts, files: files, diagnosis: diagnosis)
    }
    var guestEdits: GuestEditOperations { .init(editor: editor) }
    var hosts: HostOperations { .init(store: store, memberList: memberList) }
    var entries: EntryOperations {
        .init(store: store, editor: editor, claims: claims)
    }
    var claims: ClaimOperations {
        let claims = AddressClaims(
            stateStore: store.stateStore, servers: addressServers, clock: store.clock)
        return .init(
            store: store, peers: peers, files: files, addressClaims: claims, network: network,
            departures: GuestDepartures(store: store, exists: guestExists, collectNow: collectNow))
    }
    var addresses: AddressListOperations {
        .init(store: store, files: files, hints: network.hints, servers: addressServers)
    }
    var networks: NetworkOperations {
        .init(
            store: store, files: files, memberList: memberList, hints: network.hints,
            servers: addressServers)
    }
    var networkEdits: NetworkEditOperations {
        .init(editor: editor, files: files, newDomains: newDomains, servers: addressServers)
    }
    var scans: ScanOperations { .init(store: store, peers: peers, network: network) }
    var search: SearchOperations {
        .init(
            store: store, hosts: hosts, files: files, hints: network.hints, servers: addressServers)
    }
    var zones: ZoneOperations { .init(store: store, parts: parts, files: files) }
    var zoneEdits: ZoneEditOperations {
        .init(store: store, editor: editor, newDomains: newDomains)
    }
    var records: RecordOperations { .init(editor: editor) }
    var resolvers: ResolverOperations {
        .init(store: store, peers: peers, cluster: cluster, parts: parts, providers: providerList)
    }
    var resolverEdits: ResolverEditOperations { .init(editor: editor, parts: parts) }
    package var resolverWatch: ResolverWatch { .init(operations: resolvers) }
    var provisioning: ProvisioningOperations { .init(store: store, proxyLog: proxyLog) }
    var dnssec: SigningOperations { .init(store: store, signing: signing) }
    var plans: PlanOperations {
        .init(
            store: store, parts: parts, reconcilers: reconcilers, settings: settings,
            hints: network.hints)
    }
    package var providers: ProviderOperations {
        .init(store: store, reconcilers: reconcilers, plans: plans, collection: collection)
    }
    var providerList: ProviderListOperations {
        .init(store: store, peers: peers, files: files, parts: parts, survey: survey)
    }
    var collection: CollectOperations {
        .init(store: store, peers: peers, cluster: cluster, parts: parts, collectNow: collectNow)
    }
    var settings: SettingsOperations { .init(store: store, files: files, environment: environment) }
    var history: HistoryOperations {
        .init(store: store, peers: peers, cluster: cluster, files: files)
    }
    var muting: MuteOperations { .init(editor: editor, survey: survey) }
    var undo: UndoOperations { .init(editor: editor) }
    var backups: BackupOperations {
        .init(
            store: store, peers: peers, files: files, signing: signing, watch: backupWatch)
    }
    var restores: RestoreOperations {
        .init(
            store: store, peers: peers, files: files, signing: signing, awaitRestore: awaitRestore)
    }
    var clusterStatus: ClusterStatusOperations {
        .init(store: store, peers: peers, cluster: cluster, survey: survey, states: stateComparison)
    }
    package var stateComparison: StateComparison {
        .init(store: store, cluster: cluster, parts: parts)
    }
    var memberList: MemberListOperations { .init(store: store, peers: peers, cluster: cluster) }
    var members: MemberOperations { .init(store: store, peers: peers, cluster: cluster) }
    var joins: JoinOperations { .init(store: store, peers: peers, cluster: cluster) }
    var sites: SiteOperations { .init(store: store, peers: peers, members: members) }
    var siteJoins: SiteJoinOperations {
        .init(store: store, peers: peers, files: files, secrets: signing.keys.secrets)
    }
    var homes: SiteHomeOperations { .init(store: store, peers: peers, files: files) }
    var siteLeaves: SiteLeaveOperations { .init(store: store, peers: peers, files: files) }
    package var siteAdmissions: SiteAdmissions {
        .init(store: store, peers: peers, secrets: signing.keys.secrets, uploads: siteUploads)
    }
    package var status: StatusReport { .init(survey, backups: backupWatch) }
    package var health: HealthCheck { .init(survey) }
    var links: LinkOperations { .init(webLinks: webLinks) }
    var notify: NotifyOperations { .init(host: peers.nodeName, files: files, webLinks: webLinks) }
    package var metrics: AgentMetrics { .init(survey, proxyLog: proxyLog, backups: backupWatch) }
    package var survey: ProblemSurvey {
        .init(
            peers: peers, files: files, parts: parts, reconcilers: reconcilers, counters: counters,
            signing: signing, comparison: comparison, hints: network.hints,
            onlineHosts: onlineHosts)
    }
    var diagnosis: GuestDiagnosis { .init(files: files, parts: parts) }
    var newDomains: NewDomainCheck { .init(store: store, isOn: network.asksResolvers) }
    var editor: Editor { .init(store: store) }
}
