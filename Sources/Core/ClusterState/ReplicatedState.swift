package import Inventory
package import Problems
import Records
package import Zones

/// The state that the whole cluster agrees on: settings, hosts, guests, and the zones that follow
/// from them. `apply` depends on nothing but the state and the command, so equal commands make
/// equal states on every node.
package struct ReplicatedState: Sendable {
    /// The index of the last entry of the log that was applied; 0 before the first.
    package internal(set) var index: UInt64 = 0
    /// The latest time that a command carried, in seconds since 1970. A time too far ahead is cut.
    package internal(set) var clockSeconds: UInt64 = 0
    /// The latest time by the leader's clock, in seconds since 1970. It decides what expires.
    package internal(set) var leaderClockSeconds: UInt64 = 0
    /// The value of `leaderClockSeconds` before its last large jump forward, as after a night with
    /// all hosts off; 0 if it has never jumped.
    var beforeClockJumpSeconds: UInt64 = 0
    /// The offset from the log `index` to `order`, which decides who had a name or address first.
    /// After a restore, guests keep orders from the lost cluster's log, and new ones must be
    /// greater.
    package internal(set) var orderOffset: UInt64 = 0
    /// The highest term that a leader's command carried.
    package internal(set) var leaderTerm: UInt64 = 0
    /// The level of the rules that zones are derived by.
    package internal(set) var level: UInt32
    /// The rules of the old log that this node has replayed; `nil` if it has not. While it is set,
    /// what is derived may differ from other members' states. It is not part of snapshots.
    package var replay: ReplayRules?
    /// The index from which changes are refused until all members adopt the leader's state.
    package internal(set) var adoptionIndex: UInt64?
    /// The cluster's id; `nil` until it was founded.
    package internal(set) var cluster: ClusterID?
    /// The lost cluster whose marks at providers count as ours, after a restore from its backup;
    /// `nil` if the marks name this cluster.
    package internal(set) var formerCluster: ClusterID?

    /// The Proxmox installations. The members and guests of each have its name in their ids.
    package internal(set) var sites = SiteTable() {
        didSet { deriveSettings() }
    }
    package internal(set) var members: [NodeID: Member] = [:]
    /// The voters of the Raft configuration.
    package internal(set) var voters: [UInt64] = []
    /// The learners of the Raft configuration.
    package internal(set) var learners: [UInt64] = []
    /// Nodes that may not join as long as another member has their name.
    package internal(set) var pendingJoins: [NodeID: PendingJoin] = [:]
    /// The hosts of members whose place the next node of that name may take.
    package internal(set) var replaceable: Set<HostID> = []
    /// Nodes that were members, the last `formerMemberLimit` of them. None may be a member again,
    /// since what it promised as one is forgotten.
    package internal(set) var formerMembers: [NodeID] = []
    /// The latest proposals of each member, with their outcomes.
    var proposalLedgers: [NodeID: ProposalLedger] = [:]

    /// The settings of the file, and beside them the networks that commands added.
    package internal(set) var configuredSettings = ClusterSettings() {
        didSet { deriveSettings() }
    }
    /// The subnets of each site's SDN, the entries of its IPAM, and what it publishes.
    package internal(set) var sdn = SDNTable() {
        didSet { deriveSettings() }
    }
    /// The settings in force: those of the file merged with the added networks, and each network in
    /// the routing domain of its bridge.
    package private(set) var settings = ClusterSettings()
    /// The version of `settings`. Versions count all changes, also those that were never in force.
    package internal(set) var settingsVersion: UInt64 = 0
    /// The version of the latest change, which may be pending or dropped.
    package internal(set) var lastSettingsVersion: UInt64 = 0
    /// Settings that wait for a person's approval; `nil` if none do.
    package internal(set) var pendingSettings: PendingSettings?

    /// The hosts, sorted by site and name.
    package internal(set) var hosts: [Host] = []
    /// The domain of the hosts whose network has none.
    var hostDomain: DomainName?
    /// The links that hosts reported.
    package internal(set) var links: [HostID: HostLinks] = [:]
    package var zones: ZoneSet
    package var guests: [GuestID: GuestEntry] = [:]
    /// What is pending for each provider of the settings, by name.
    package var providers: [String: ProviderLedger] = [:]
    /// What is pending for each IPAM server of the settings, by name.
    package internal(set) var ipamLedgers: [String: IPAMLedger] = [:]
    /// Nothing is written to providers and IPAM servers.
    package internal(set) var isPublishingPaused = false

    /// What is remembered of providers that left the settings; nothing is pending for them.
    var formerProviders: [String: ProviderLedger] = [:]
    /// The ledgers of IPAM servers that left the settings; nothing is pending for them.
    var formerIPAMLedgers: [String: IPAMLedger] = [:]
    /// The providers of a restored backup that have not been connected again. From level 9 on.
    package internal(set) var awaitedProviders: Set<String> = []
    /// The claims, reservations and allocations of addresses.
    package internal(set) var claimStore = ClaimStore()
    /// The devices that hosts have seen, and the addresses behind guests.
    package internal(set) var deviceStore = DeviceStore()
    /// The operator's entries for addresses.
    var entries = EntryTable()
    /// The problems that the operator accepts.
    package internal(set) var mutes = Mutes()
    /// The resolvers that the leader checks.
    package internal(set) var resolvers = WatchedResolvers()
    /// Which zones secondaries may copy unsigned. From level 8 on.
    package var transferVerdicts = TransferVerdicts()
    /// What destroyed guests have left behind, the latest last.
    package internal(set) var destroyedGuests: [DestroyedGuest] = []
    /// The operator's recent changes, the latest last.
    package internal(set) var revisions: [Revision] = []
    /// Who asked for the records of provisioned hosts: one note for each such record set.
    var provisionMetadata: [RecordSetKey: ProvisionMetadata] = [:]
    /// The keys for dynamic updates, by name.
    package internal(set) var updateKeys: [String: UpdateKey] = [:] {
        didSet { updateACMEKeys() }
    }
    /// When an update last succeeded, keyed by the name of its key.
    package internal(set) var keySuccessSeconds: [String: UInt64] = [:]
    /// The keys that no restore brings back. From level 9 on.
    var removedKeys = RemovedKeys()
    /// The updates that their clients may still repeat, the latest last.
    var recentUpdates: [RecentUpdate] = []
    /// Who gave which static records, and imports under way.
    var staticIndex = StaticIndex()
    /// The parts of a backup that is being restored.
    var stagedBackup: StagedBackup?
    /// The levels that this program knows the rules of.
    package internal(set) var knownLevels: ClosedRange<UInt32>

    /// The cluster's secrets, the latest last, each encrypted for the members that use it.
    package internal(set) var secrets: [StoredSecret] = []

    // The rest is derived, and not part of snapshots.

    /// What the last command did if it was an `edit`, and how entries followed it.
    package internal(set) var lastSteps: [EditStep] = []

    /// Whether every change of the settings derives all guests and zones again. Tests set this to
    /// compare the outcomes.
    var derivesEverything = false

    /// The guests' DNS names at which the current command has edited a record or an alias.
    var editedGuestNames: Set<DomainName> = []

    /// The networks of `settings`, indexed by prefix.
    private(set) var configuredNetworks = ConfiguredNetworks()
    var guestAddresses = GuestAddresses()
    /// The host that has an address.
    var hostAddresses: [ScopedAddress: HostID] = [:]
    /// The same for the hosts' other addresses, which only keep claims away.
    var otherHostAddresses: [ScopedAddress: HostID] = [:]
    package internal(set) var guestIndex = GuestIndex()
    /// When a guest has to be checked again though nothing is reported, in seconds since 1970.
    var dueSeconds: [GuestID: UInt64] = [:]

    /// The cluster id that pipam writes into its ownership marks at providers.
    package var markingCluster: ClusterID? { formerCluster ?? cluster }

    /// The other clusters whose ownership marks count as ours. After a restore this cluster is one
    /// of them, since it may have written to providers before.
    package var formerClusters: FormerClusters {
        var all = FormerClusters(formerCluster == nil ? nil : cluster)
        let present = sites.all.flatMap { site in sites[site].formerClusters.map { ($0, site) } }
        for (id, site) in sites.removedClusters.map({ ($0.id, $0.site) }) + present
        where id != markingCluster {
            all.add(id, of: site == sites.first ? .lone : site)
        }
        return all
    }

    /// The current command's sequence number, which keeps rising across restores. It is stamped on
    /// the names and addresses that guests get, to decide who had them first.
    var order: UInt64 { index + orderOffset }

    /// An empty state of a program that knows these levels.
    package init(knownLevels: ClosedRange<UInt32> = DerivationRules.knownLevels) {
        self.knownLevels = knownLevels
        level = knownLevels.lowerBound
        zones = ZoneSet()
    }

    private mutating func deriveSettings() {
        settings = configuredSettings.withAddedNetworksMerged.withRoutingDomains(from: sdnLayout)
        settings.naming.buildIndex()
        configuredNetworks = ConfiguredNetworks(settings, given: configuredSettings)
    }

    /// The SDN of home, whose bridges and vnets the settings name.
    package var sdnLayout: SDNLayout { sdn.layout(at: sites.home) }

    /// What the cluster knows of its networks. Do not keep it: it retains a copy of the state.
    package var networks: NetworkResolver { NetworkResolver(self, file: LocalNetworkSettings()) }

    /// The rules that zones are derived by.
    package var rules: DerivationRules {
        DerivationRules(level: level, replay: replay ?? ReplayRules())
    }

    /// Applies a command outside a log, for a result that no other node needs. The command gets the
    /// next index, and its time is not checked.
    ///
    /// Throws for a command that is refused.
    ///
    /// Returns what happened to the zones.
    package mutating func apply(_ command: Command) throws(ClusterStateError) -> [ZoneChange] {
        try checkLevel(command)
        index += 1
        advanceClockUnchecked(command.timeSeconds)
        let (outcome, changes) = execute(command, by: nil)
        if case .refused(let refusal) = outcome { throw .refused(refusal) }
        return changes
    }

    /// Dry-runs a command on a copy of the state. Returns its result and the changed copy.
    package func dryRun(_ command: Command) -> (step: Applied.Step, state: ReplicatedState) {
        var state = self
        state.index += 1
        let (outcome, changes) = state.execute(command, by: nil)
        return (Applied.Step(command: command, outcome: outcome, changes: changes), state)
    }

    /// When the next `advance` would do something, in seconds since 1970; `nil` if never. Nodes
    /// that wait to join do not count.
    package var nextDueSeconds: UInt64? {
        [
            dueSeconds.values.min(), zones.nextDueSeconds, claimStore.active.nextExpirySeconds,
            staticIndex.nextExpirySeconds, nextZoneExpiry?.seconds,
        ]
        .compactMap(\.self).min()
    }

    /// The guest that has this VMID now, or had it last; `nil` if none is known.
    package func guest(numbered vmid: VMID) -> GuestEntry? {
        guestIndex.byVMID[vmid].flatMap { guests[$0] }
    }

    /// The guests that are due for another check by this time, sorted.
    package func guestsDue(bySeconds seconds: UInt64) -> [GuestID] {
        dueSeconds.filter { $0.value <= seconds }.keys.sorted()
    }

    /// Whether the report would change something.
    package func isChange(_ report: GuestReport) -> Bool {
        guard let entry = guests[report.guest.id], entry.goneAtSeconds == nil,
            entry.awaitedUntilSeconds == nil
        else { return true }
        return entry.reported.updated(by: report, under: rules) != entry.reported
    }
}
