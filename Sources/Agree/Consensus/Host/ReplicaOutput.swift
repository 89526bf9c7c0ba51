import Logging
import Synchronization

/// Dispatches the results of the replica's thread: messages, committed entries and the status. No
/// call blocks that thread.
final class ReplicaOutput: Sendable {
    let transport: any PeerTransport
    let mailbox: Mailbox
    let backlog = Backlog()
    let logger: Logger
    /// Queues work for the `Applier`.
    private let works: AsyncStream<Applier.Work>.Continuation
    private let snapshotsToSend: AsyncStream<OutgoingMessage>.Continuation
    private let state = Mutex(State())

    /// How many snapshots may wait to be sent; the engine asks again for any others.
    static let maximumSnapshotsWaiting = 4

    private struct State {
        var store: SnapshotStore?
        var status: ReplicaStatus?
        var leadsSince: ContinuousClock.Instant?
        var watchers: [UInt64: AsyncStream<ReplicaStatus>.Continuation] = [:]
        var lastWatcher: UInt64 = 0
        var isOver = false
        var problem: String?
        var snapshotProblem: String?
    }

    init(
        transport: any PeerTransport, mailbox: Mailbox, logger: Logger,
        works: AsyncStream<Applier.Work>.Continuation,
        snapshotsToSend: AsyncStream<OutgoingMessage>.Continuation
    ) {
        self.transport = transport
        self.mailbox = mailbox
        self.logger = logger
        self.works = works
        self.snapshotsToSend = snapshotsToSend
    }

    /// Keeps the snapshot store of a newly opened log, and queues its snapshot to be restored.
    func begin(_ store: SnapshotStore, restored: SnapshotDescriptor?) {
        state.withLock { $0.store = store }
        if let restored { works.yield(.restore(restored)) }
    }

    func send(_ messages: [OutgoingMessage]) {
        transport.send(
            messages.filter { message in
                guard case .snapshot = message.kind else { return true }
                if case .enqueued = snapshotsToSend.yield(message) { return false }
                _ = mailbox.put(
                    .sentSnapshot(message.receiver, isDelivered: false), isUrgent: true)
                return false
            })
    }

    /// Queues a Raft round's snapshot and committed entries for the state machine.
    func handle(_ progress: Progress) {
        if let snapshot = progress.snapshot { works.yield(.restore(snapshot)) }
        guard !progress.committed.isEmpty else { return }
        backlog.add(progress.committed.reduce(0) { $0 + $1.sizeOctets })
        works.yield(.apply(progress.committed))
    }

    /// Makes the `Applier` check whether another snapshot is due, after one was written or failed.
    func reconsider() { works.yield(.reconsider) }

    /// Asks for a snapshot before the next one would be due.
    func requestSnapshot() { works.yield(.snapshot) }

    /// Asks for a last snapshot. The stream ends when it is on the disk or not needed.
    func requestLastSnapshot() -> AsyncStream<Void> {
        let (stream, continuation) = AsyncStream.makeStream(of: Void.self)
        if case .enqueued = works.yield(.lastSnapshot(continuation)) { return stream }
        continuation.finish()
        return stream
    }

    /// Tells the `Applier` that all entries known to be committed at the log's opening are queued.
    func markRestored() { works.yield(.restored) }

    /// Why the log cannot be written; `nil` if it can.
    var problem: String? { state.withLock { $0.problem } }

    /// Why the last snapshot was not written; `nil` if it was.
    var snapshotProblem: String? {
        get { state.withLock { $0.snapshotProblem } }
        set { state.withLock { $0.snapshotProblem = newValue } }
    }

    /// Records that the log cannot be written, and publishes a status without a leader.
    func halt(_ error: ConsensusError) {
        let (status, isChanged) = state.withLock { state in
            defer { state.problem = "\(error)" }
            return (state.status, state.problem == nil)
        }
        if let status { publish(status.withoutLead) }
        guard isChanged else { return }
        logger.error("\(error); DNS still answers, changes wait until the log can be written")
    }

    /// Clears the problem that `halt` recorded, once the log is open and writable.
    func goOn() {
        let wasHalted = state.withLock { state in
            defer { state.problem = nil }
            return state.problem != nil
        }
        if wasHalted { logger.notice("the log can be written again") }
    }

    var status: ReplicaStatus? { state.withLock { $0.status } }

    /// For how long this replica has been leading; zero if it does not lead.
    var timeInLead: Duration { state.withLock { $0.leadsSince?.duration(to: .now) ?? .zero } }

    var store: SnapshotStore? { state.withLock { $0.store } }

    /// Publishes a status, and notifies watchers if role, leader, term or members changed.
    func publish(_ status: ReplicaStatus) {
        let watchers = state.withLock { state in
            let isChanged = state.status.map { !$0.isAlike(status) } ?? true
            state.status = status
            state.leadsSince = status.role == .leader ? state.leadsSince ?? .now : nil
            return isChanged ? Array(state.watchers.values) : []
        }
        for watcher in watchers { watcher.yield(status) }
    }

    /// Returns a stream of the current status, and of each change of role, leader, term or members.
    func watch() -> AsyncStream<ReplicaStatus> {
        let (stream, watcher) = AsyncStream.makeStream(
            of: ReplicaStatus.self, bufferingPolicy: .bufferingNewest(1))
        let (number, now, isOver) = state.withLock { state in
            state.lastWatcher += 1
            state.watchers[state.lastWatcher] = watcher
            return (state.lastWatcher, state.status, state.isOver)
        }
        watcher.onTermination = { [weak self] _ in
            self?.state.withLock { _ = $0.watchers.removeValue(forKey: number) }
        }
        if let now { watcher.yield(now) }
        if isOver { watcher.finish() }
        return stream
    }

    /// Finishes all streams, after the replica's thread has stopped.
    func end() {
        works.finish()
        snapshotsToSend.finish()
        let watchers = state.withLock { state in
            state.isOver = true
            return Array(state.watchers.values)
        }
        for watcher in watchers { watcher.finish() }
    }
}

extension ReplicaStatus {
    /// The status without a leader, for a replica that takes no part in its cluster.
    package var withoutLead: ReplicaStatus {
        ReplicaStatus(
            id: id, term: term, role: .follower, leader: nil, successor: nil, commit: commit,
            applied: applied, first: first, last: last, configuration: configuration, progress: [:])
    }

    /// Role, leader, term and configuration are the same: watchers need not be notified.
    fileprivate func isAlike(_ other: ReplicaStatus) -> Bool {
        term == other.term && role == other.role && leader == other.leader
            && configuration == other.configuration
    }
}
