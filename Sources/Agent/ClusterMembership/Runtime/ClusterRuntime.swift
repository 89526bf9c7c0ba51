package import ClusterState
package import ConfigurationFiles
package import Consensus
package import ControlServing
package import Inventory
package import Logging
package import NodeEnrolment
import OpenSSL
import PeerConnections
package import Problems
import ServiceLifecycle
package import StateStorage
package import Synchronization
package import Threads

/// This node's membership in its cluster: the log, the connections to other members, and the tasks
/// that keep both running. A host without a cluster waits here until it is enrolled.
package final class ClusterRuntime: Sendable {
    /// The running Raft replica and peer network, which exist once the log is open.
    package struct Membership: Sendable {
        /// The cluster's id.
        package let cluster: ClusterID
        /// This node's name among the members.
        package let name: String
        let network: PeerNetwork
        /// Runs the replica of the log.
        package let host: ReplicaHost
    }

    /// How long a request waits for the state of a starting agent, before it is refused.
    package static let loadingTimeout = Duration.seconds(3)
    /// How long a leader waits for another one before it stops.
    private static let handOverTimeout = Duration.seconds(2)
    /// How long a stopping node waits for its last snapshot, which makes the next start faster.
    private static let saveTimeout = Duration.seconds(5)

    /// The configuration at the agent's start; changes reach these parts only after a restart.
    package let configuration: Configuration
    /// The replicated state; empty until there is a cluster.
    package let stateStore: StateStore
    /// The history: who changed what.
    package let history: HistoryLog
    let handle = LogHandle()
    /// Knows whether this node was removed, and which removed hosts are back.
    package let removals: RemovalWatch
    /// Knows which other members run on an old copy of their data directory.
    package let oldCopies: OldCopies
    /// Knows which members are no longer in this host's Proxmox cluster.
    package let split: SplitWatch
    let roster: RosterKeeper
    /// On the leader: why it has lately refused hosts, by their names.
    let refusedJoins = Mutex(RecentCalls<String, JoinObjection>())
    /// Opens when the state is the cluster's: read from the disk, or received after joining.
    package let loading = Latch()
    /// Makes tokens, and answers hosts that join with one.
    package let enrolment: EnrolmentHandler
    /// This node's identity at the agent's start.
    package let identity: NodeIdentity
    /// The secrets of the cluster that this node knows.
    package let secrets = SecretStore()
    /// Sent when this node has learnt new secrets.
    package let secretsChanged = Signal()
    /// The key that opens this node's copies of the secrets; `nil` for a witness, which gets none.
    let sealingKey: AgreementKey?
    let logger: Logger
    private let lock: DataDirectoryLock
    /// The storage of `start`, replaced when the host joins a cluster while the agent runs.
    private let begun: Mutex<ClusterStart>
    let membership = Mutex<Membership?>(nil)
    /// Why other members cannot reach this one; `nil` if they can.
    package let listeningProblem = Mutex<Problem?>(nil)
    /// Where this node listens for other members.
    package let listeningEndpoints = Mutex<[String]>([])
    /// On the leader: how long each unresponsive member has been silent.
    let silent = Mutex<[NodeID: Duration]>([:])
    /// When members announced that their hosts are shutting down, keyed by replica ID.
    let departures = Mutex<[UInt64: ContinuousClock.Instant]>([:])
    let introductions = Mutex(PeerIntroductions())
    let movedMembers = Mutex(MovedMembers())
    /// Since when there has been no leader; `nil` while there is one.
    let leaderless = Mutex<ContinuousClock.Instant?>(.now)
    /// Delivers the new `ClusterStart` to `run` when a host without a cluster is enrolled.
    private let joined: AsyncStream<ClusterStart>
    private let join: AsyncStream<ClusterStart>.Continuation
    private let memberChanges: AsyncStream<Void>
    private let memberChange: AsyncStream<Void>.Continuation
    /// Opens when a graceful shutdown begins.
    private let ending = Latch()
    /// Opens after `pipamctl cluster recover` to end the agent, which must restart with the new
    /// log.
    let recovery = Latch()
    let isRecovering = Atomic(false)
    /// Opens when this node has resumed its log or finished joining; see `isReady`.
    let ready = Latch()
    /// Opens when this node has applied everything that it knew when it last ran.
    let restoration = Latch()
    /// Why no member accepted this node's request to join; `nil` if one did or none was asked.
    let joinObstacle = Mutex<String?>(nil)
    /// The members refuse for good to let this node in.
    let isRefused = Mutex(false)
    let lastJoinReply = Mutex<JoinReply?>(nil)
    /// An unanswered request to join, repeated unchanged: a token is good for one request.
    package let openJoin = Mutex<(token: String, pending: TokenEnrolment.Pending)?>(nil)
    /// An unanswered request to renew the certificate.
    let openRenewal = Mutex<TokenEnrolment.Pending?>(nil)
    /// The user who let this node join by a token, if that was since the agent's start.
    package let joinAuthor = Mutex<ControlAuthor?>(nil)

    /// Reads or makes this node's identity, and locks its data. Nothing listens before `run`.
    package init(
        configuration: Configuration,
        keepJournals: @escaping StateStore.JournalReader = { _ in },
        publish: @escaping StateStore.Publisher, logger: Logger
    ) async throws {
        self.configuration = configuration
        var logger = logger
        logger[metadataKey: "node"] = "\(configuration.cluster.node ?? LocalHost.name())"
        self.logger = logger
        lock = try DataDirectoryLock(directory: configuration.dataDirectory)
        let start = try await ClusterStart.prepare(
            configuration, nowSeconds: WallClock.nowSeconds())
        for warning in start.warnings { logger.warning("\(warning)") }
        identity = start.identity
        sealingKey =
            configuration.cluster.role == .witness
            ? nil : try SealingKey.loadOrCreate(in: DataDirectory.open(configuration.dataDirectory))
        begun = Mutex(start)
        roster = try RosterKeeper(dataDirectory: configuration.dataDirectory)
        stateStore = StateStore(
            node: start.identity.node, incarnation: start.identity.incarnation,
            siteBesideHome: roster.sites?.ownBesideHome.flatMap { SiteID($0) },
            keepJournals: keepJournals, publish: publish)
        oldCopies = OldCopies(roster: roster, logger: logger)
        split = SplitWatch(
            node: start.identity.node, configuration: configuration, stateStore: stateStore,
            roster: roster)
        removals = try RemovalWatch(
            identity: start.identity, configuration: configuration, stateStore: stateStore,
            handle: handle, oldCopies: oldCopies, roster: roster, logger: logger)
        history = HistoryLog(
            directory: "\(configuration.dataDirectory)/history",
            keptSeconds: UInt64(configuration.historyDays) * 86_400, logger: logger)
        enrolment = EnrolmentHandler(dataDirectory: configuration.dataDirectory)
        (joined, join) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        (memberChanges, memberChange) = AsyncStream.makeStream(
            bufferingPolicy: .bufferingNewest(1))
        await stateStore.attach(handle)
        await stateStore.record(in: history)
    }

    /// The membership; `nil` until this node belongs to a cluster.
    package var current: Membership? { membership.withLock { $0 } }

    /// The identity, cluster and decision about the log that this node started with.
    package var start: ClusterStart { begun.withLock { $0 } }

    /// On the leader: the silent members, and for how long they have been silent.
    package var silentMembers: [NodeID: Duration] { silent.withLock { $0 } }

    /// Waits until this node belongs to a cluster. `false` if the agent is stopped before.
    package func isReady() async -> Bool { await ready.wait() }

    /// Waits until this node has applied everything that it knew when it last ran, so that DNS is
    /// not answered from an older state. Then it knows its secrets too. Returns at once on a host
    /// without a log.
    package func restored() async {
        guard await restoration.wait() else { return }
        await secretTask()?.openCopies()
    }

    /// Decrypts this node's copies of a state's secrets, without waiting for `SecretTask`'s round.
    package func openSecrets(of state: borrowing ReplicatedState) {
        secretTask()?.openCopies(in: state)
    }

    /// This node's host.
    package var host: HostID {
        HostID(configuration.cluster.node ?? LocalHost.name(), at: stateStore.site)
    }

    /// This host's name among the nodes, as people write it.
    package var nodeName: String { host.description }

    /// Whether this host is at another site than home, also before it has the state.
    package var isAwayFromHome: Bool { roster.sites?.isHome == false }

    /// This node was removed from the cluster, left it, or was refused when it asked to join.
    package var wasRemoved: Bool {
        handle.isFenced || isRefused.withLock { $0 }
    }

    /// Waits until this node is shut out, and its state begins to age. `false` if the task is
    /// cancelled before.
    package func awaitFencing() async -> Bool { await handle.fencing.wait() }

    /// On the leader: the hosts that ask to join in vain, by their names.
    package var refusedHosts: [String: JoinObjection] { refusedJoins.withLock { $0.all(at: .now) } }

    /// The replica's status; `nil` if it does not run. A removed node neither leads nor follows.
    package func replicaStatus() async -> ReplicaStatus? { try? await handle.status() }

    /// The log's disk space, in octets.
    package func logOctets() -> UInt64 {
        DirectorySize.octets(below: ClusterStart.logDirectory(configuration))
    }

    /// Why nothing can be written to the log, with the remedy; `nil` if it can.
    package var diskProblem: String? { current?.host.problem }

    /// Why the members refuse this node's request to join; `nil` if they do not.
    package var obstacle: String? { joinObstacle.withLock { $0 } }

    /// The last answer to this node's request to join; `nil` if there is none.
    package var joinReply: JoinReply? { lastJoinReply.withLock { $0 } }

    /// This node has to join, and no leader has answered its request.
    package var isUnanswered: Bool {
        guard let view = start.view, view.bootstrapNode != identity.node else { return false }
        return restoration.isOpen && !loading.isOpen
            && (joinReply?.state ?? .leaderless) == .leaderless
    }

    /// Continues the start after this host got what it needs to join a cluster.
    package func enter(_ start: ClusterStart) {
        begun.withLock { $0 = start }
        join.yield(start)
    }

    /// Runs this member until the task is cancelled or the log fails. A failure ends the agent: a
    /// node must not go on without knowing what it confirmed to others.
    package func run(calling handlers: ClusterHandlers = ClusterHandlers()) async throws {
        await stateStore.listen { [memberChange, roster, identity, weak removals] applied in
            if applied.ownStarts.contains(where: identity.starts.lacks) { removals?.markOldCopy() }
            for (first, former) in applied.begunTerms {
                roster.recordTerm(at: first, after: former)
            }
            if applied.changesMembers {
                memberChange.yield()
                roster.changed.send()
            }
            if applied.beginsLead { handlers.leadChanged() }
            handlers.applied(applied)
        }
        try await withGracefulShutdownHandler { [self] in
            var start = start
            if start.decision == nil {
                restoration.open()
                logger.notice(
                    """
                    this host belongs to no cluster yet; run pipam enroll as root, or pipamctl \
                    cluster join with a token
                    """)
                guard let entered = await joined.first(where: { _ in true }) else { return }
                start = entered
            }
            try await run(from: start, handlers)
        } onGracefulShutdown: { [self] in
            // Leadership is passed on, so that the others need not wait for an election time-out.
            ending.open()
            join.finish()
        }
    }

    /// Runs the replica. A copy that was made during the agent's last run lacks no start, so only
    /// the engine notices it. The next start then answers DNS, and names the remedy.
    private func run(_ host: ReplicaHost) async throws {
        do {
            try await host.run()
        } catch {
            if (error as? ConsensusError)?.isAboutLostEntries == true { removals.markOldCopy() }
            throw error
        }
    }

    private func run(from start: ClusterStart, _ handlers: ClusterHandlers) async throws {
        guard let view = start.view, let decision = start.decision else { return }
        defer { history.finish() }
        let membership = try await open(view, decision, handlers)
        self.membership.withLock { $0 = membership }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [self] in
                // Cancelled when the network ends and this scope is left.
                async let _ = listen(membership.network)
                await membership.network.run()
            }
            group.addTask { [self] in try await run(membership.host) }
            group.addTask { [self] in await stateStore.run() }
            group.addTask { [self] in await followLead(membership.host, handlers.leadChanged) }
            group.addTask { [self] in
                for await _ in memberChanges { await updatePeers() }
            }
            group.addTask { [self] in await introduceMyself() }
            group.addTask { [self] in await watchMembership() }
            group.addTask { [self] in await leaderTasks().run() }
            if let task = secretTask() { group.addTask { await task.run() } }
            group.addTask { [self] in await keepCredentials(membership.network) }
            group.addTask { [self] in
                // Cancelled when this scope is left.
                async let _ = announceReturn()
                try await belong(view, decision, handlers)
            }
            group.addTask { [self] in
                guard await ending.wait() else { return }
                await announceShutdown(of: membership.host, handsOver: handlers.handsOverVote())
                _ = await membership.host.handOver(within: Self.handOverTimeout)
                await membership.host.saveForRestart(within: Self.saveTimeout)
            }
            group.addTask { [self] in
                guard await recovery.wait() else { return }
                // The answer to pipamctl has to leave before the agent ends.
                try await Task.sleep(for: .milliseconds(300))
                throw RecoveryDone()
            }
            // The first task that ends stops all others. A task that follows the host may end
            // before it, but only the host's error gives the reason, so all are waited for.
            try await group.next()
            group.cancelAll()
            do {
                try await group.waitForAll()
            } catch is CancellationError {
                // A cancelled task has nothing to report.
            }
        }
    }
}
