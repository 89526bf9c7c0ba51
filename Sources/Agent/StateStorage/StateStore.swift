package import ClusterState
package import Consensus
package import Inventory
import Records
import Synchronization
import Threads
package import Zones

/// Holds the replicated state. It submits commands to the log, applies committed entries in order,
/// and publishes the zones that changed. Applied entries are on the disks of a majority, so no
/// crash undoes an outcome that was reported.
///
///     submit ──> Submissions ──> CommandLog ──(a majority has it)──> apply ──> Publisher
///        └───────────────── outcome <──────────────────────────────────┘
package actor StateStore {
    /// Atomically publishes the zone changes from one call of `apply`.
    package typealias Publisher = @Sendable ([ZoneChange]) throws -> Void

    /// Called after commands were applied and their zones published.
    package typealias Listener = @Sendable (AppliedChanges) -> Void

    /// Reads the state after it has changed, and before its zones are published.
    package typealias Preparer = @Sendable (borrowing ReplicatedState) -> Void

    /// Gets the journals of changed zones before the changes are published; `nil` for a removed
    /// zone.
    package typealias JournalReader = @Sendable ([DomainName: ZoneJournal?]) -> Void

    /// The replicated state as far as this node has applied it.
    package internal(set) var state = ReplicatedState()
    /// Why the zones could not be published; `nil` if they were. The next change tries again.
    package internal(set) var publishingProblem: String?
    /// Whether this is only a copy of a state, which is part of no cluster.
    package private(set) var isCopy = false
    /// What this node's loops keep failing at. It is here since every loop has the store.
    package nonisolated let failures = OngoingFailures()
    /// The storage of `site`.
    nonisolated let ownSite: Mutex<SiteID>
    /// Its site as last known, if that is not home. The state does not say so of a node that is no
    /// member yet, or any more.
    private var siteBesideHome: SiteID?

    var submissions: Submissions
    var log: (any CommandLog)?
    var waiters: [UInt64: CheckedContinuation<Submissions.Resolution, Never>] = [:]
    var lastTicket: UInt64 = 0
    /// The changes made by commands from `submitReporting`, keyed by ticket. A value is `nil` until
    /// its command is applied.
    var reportedSteps: [UInt64: AppliedStep?] = [:]
    var readers: [(index: UInt64, continuation: CheckedContinuation<Bool, Never>)] = []
    var leaderWaiters: [(endsTicks: UInt64, continuation: CheckedContinuation<Bool, Never>)] =
        []
    /// Callers that wait for a state that fulfils a condition.
    var followers: [AsyncStream<Void>.Continuation] = []
    var isStopped = false
    private let clock = ContinuousClock()
    /// Returns the monotonic time that drives retries and timeouts of submissions.
    private let elapsed: @Sendable () -> Duration
    let ticking = Signal()
    /// Sent whenever entries were applied.
    var changeSignals: [Signal] = []
    let outbox: AsyncStream<[UInt8]>.Continuation
    private let outgoing: AsyncStream<[UInt8]>
    let keepJournals: JournalReader
    let publish: Publisher
    /// The last entry that was applied.
    package internal(set) var lastEntry = LogPosition(index: 0, term: 0)
    /// The digests of the zones at their latest serials.
    package var digests = DigestHistory()
    /// The index of the last entry that did more than move the cluster's time.
    package internal(set) var changedIndex: UInt64 = 0
    /// The index at which the state is to be hashed when this node gets there.
    var awaitedDigestIndex: UInt64?
    /// The latest state that was hashed, or is being hashed.
    var hashing: (index: UInt64, digest: Task<Digest128?, Never>)?
    /// Zones that were removed while publishing failed.
    var removedZones: Set<DomainName> = []
    var listener: Listener = { _ in }
    var preparer: Preparer?
    /// Records applied commands in the history log; `nil` if no such log is attached.
    var recorder: HistoryRecorder?

    /// The unit of time for submissions.
    private static let tick = Duration.milliseconds(500)
    /// A proposal without an outcome is repeated after this many ticks.
    private static let retry: UInt64 = 4
    /// How many ticks a submission waits for its outcome. An election takes up to 10 s, and twice
    /// that if the votes are split.
    private static let deadline: UInt64 = 60
    /// How many ticks a submission waits for a leader.
    static let leaderTimeoutTicks: UInt64 = 30
    /// How long a submission waits for the end of a pause.
    static let upgradeTimeout = Duration.seconds(10)
    /// The largest size of the commands in one submission, which has to fit in a log entry.
    package static let maximumOctets = 900 << 10
    /// How many callers may wait at a time; further ones fail.
    static let maximumReaders = 1_024

    /// Creates a store, whose state is empty until a log is attached.
    ///
    /// - Parameter incarnation: higher than at any earlier start of the node.
    /// - Parameter siteBesideHome: its site, if it is known to be at another one than home.
    /// - Parameter elapsed: a clock that never goes back; `nil` for the system's.
    package init(
        node: NodeID, incarnation: UInt64, siteBesideHome: SiteID? = nil,
        elapsed: (@Sendable () -> Duration)? = nil,
        keepJournals: @escaping JournalReader = { _ in },
        publish: @escaping Publisher
    ) {
        self.siteBesideHome = siteBesideHome
        ownSite = Mutex(siteBesideHome ?? .lone)
        var settings = Submissions.Settings()
        settings.retryTicks = Self.retry
        settings.deadlineTicks = Self.deadline
        submissions = Submissions(node: node, incarnation: incarnation, settings: settings)
        self.elapsed = elapsed ?? { [clock, started = clock.now] in clock.now - started }
        // A proposal that this queue drops is repeated later.
        (outgoing, outbox) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1_024))
        self.keepJournals = keepJournals
        self.publish = publish
    }

    /// Holds a copy of a state, for plans that are only shown. It has no log: commands change
    /// only the copy.
    package init(copy state: ReplicatedState) async {
        self.init(node: NodeID(high: 0, low: 0), incarnation: 0) { _ in }
        self.state = state
        isCopy = true
        updateSite()
    }

    /// This node's site, as of the last entry that was applied.
    package nonisolated var site: SiteID { ownSite.withLock { $0 } }

    /// Follows the state after this node has joined, or its site has got a name.
    func updateSite() {
        if let own = state.members[submissions.node]?.host.site {
            siteBesideHome = own == state.sites.home ? nil : own
        }
        let site = siteBesideHome ?? state.sites.home
        ownSite.withLock { $0 = site }
    }

    /// Whether this node reports what concerns its whole site: it leads, or is that site's
    /// reporter.
    package var reportsForSite: Bool {
        lead.isOurs || state.sites[site].attendance.reporter == submissions.node
    }

    /// Whether no submission waits for its outcome.
    package var isIdle: Bool { submissions.count == 0 }

    /// Submits commands to this log from now on.
    package func attach(_ log: any CommandLog) {
        self.log = log
    }

    /// Sets the callback that runs after commands were applied.
    package func listen(_ listener: @escaping Listener) {
        self.listener = listener
    }

    /// Sets the callback that runs before a change is published, and calls it at once.
    package func prepare(with preparer: @escaping Preparer) {
        self.preparer = preparer
        preparer(state)
    }

    /// Records the history in this log from now on.
    package func record(in history: HistoryLog) {
        recorder = HistoryRecorder(history)
    }

    /// Reads the state without copying it. While a copy existed, the next command would have to
    /// copy the whole state.
    package func read<Value: Sendable>(
        _ body: @Sendable (borrowing ReplicatedState) throws -> Value
    ) rethrows -> Value {
        try body(state)
    }

    /// Sends submissions to the log, repeats lost ones, and gives up those that take too long,
    /// until the task is cancelled. Then all waiting callers get an error.
    package func run() async {
        let log = log
        await withDiscardingTaskGroup { group in
            group.addTask { await self.runTimer() }
            // Proposals run in parallel, so that those waiting for the disk share one sync.
            for await octets in outgoing {
                group.addTask { await log?.propose(octets) }
            }
            group.cancelAll()
        }
        stop()
    }

    /// Proposes everything in flight again. Call it for a new leader, which may have missed some.
    package func proposeAgain() {
        wakeLeaderWaiters()
        perform(submissions.proposeAgain(nowTicks: nowTicks))
    }

    private func runTimer() async {
        while !Task.isCancelled {
            guard submissions.count > 0 || !leaderWaiters.isEmpty else {
                await ticking.wait(until: clock.now + .seconds(3_600))
                continue
            }
            await Task.pause(for: Self.tick)
            perform(submissions.tick(nowTicks: nowTicks))
            wakeLeaderWaiters()
        }
    }

    private func stop() {
        isStopped = true
        for waiter in waiters.values { waiter.resume(returning: .unknown) }
        waiters = [:]
        for reader in readers { reader.continuation.resume(returning: false) }
        readers = []
        for waiter in leaderWaiters { waiter.continuation.resume(returning: false) }
        leaderWaiters = []
        for follower in followers { follower.finish() }
        followers = []
    }

    var nowTicks: UInt64 {
        UInt64(elapsed() / Self.tick)
    }
}
