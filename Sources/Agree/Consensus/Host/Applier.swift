import Logging
import Synchronization
import Threads

/// Applies committed entries to the state machine, in order, and starts snapshots of it.
struct Applier {
    enum Work: Sendable {
        case restore(SnapshotDescriptor)
        case apply([CommittedEntry])
        /// A snapshot was written or failed: check whether the next one is due.
        case reconsider
        /// A snapshot is needed before the next one would be due.
        case snapshot
        /// The host is about to stop. A snapshot now makes the next start faster. The stream ends
        /// when the snapshot is on the disk, or at once if the last one is up to date.
        case lastSnapshot(AsyncStream<Void>.Continuation)
        /// All entries that were known to be committed when the log was opened have been passed on.
        case restored
    }

    let settings: HostSettings
    let machine: any StateMachine
    let store: SnapshotStore
    let outlet: ReplicaOutput
    private var progress = Progress()
    /// The last entry that was applied. A log that is opened again also passes on older ones.
    private var applied: UInt64 = 0
    /// The callers that wait for the final snapshot before a stop.
    private var waiting: [AsyncStream<Void>.Continuation] = []
    private let writing = SnapshotWriting()
    /// Whether the log has been replayed after the start. No snapshot is taken before that, since
    /// it would delay the first answers.
    private var isRestored = false
    /// From when on the next entry repeats a snapshot that was not written.
    private var nextRetry = ContinuousClock.now

    private static let retryPause = Duration.seconds(60)

    init(
        settings: HostSettings, machine: any StateMachine, store: SnapshotStore,
        outlet: ReplicaOutput
    ) {
        self.settings = settings
        self.machine = machine
        self.store = store
        self.outlet = outlet
    }

    /// The last applied entry, and what was applied since the last snapshot.
    private struct Progress {
        var position = LogPosition(index: 0, term: 0)
        var configuration = ReplicaConfiguration()
        /// The members in the last snapshot; `nil` before the first, while the log has every entry.
        var known: ReplicaConfiguration?
        var entries = 0
        var octets = 0
        /// How long the state machine took to apply these entries.
        var cost = Duration.zero
        var isSnapshotWanted = false

        /// The last snapshot does not know all members. A replica ignores a snapshot without
        /// itself, so a member that joined since then needs a new one.
        var leavesMembersOut: Bool {
            known.map { !Set(configuration.members).isSubset(of: $0.members) } ?? false
        }
    }

    mutating func run(_ work: Work) async throws {
        switch work {
        case .restore(let descriptor):
            if descriptor.index > applied { try await restore(descriptor) }
            progress = Progress(
                position: descriptor.position, configuration: descriptor.configuration,
                known: descriptor.configuration)
        case .apply(let entries): try await apply(entries)
        case .reconsider: break
        case .snapshot: progress.isSnapshotWanted = progress.entries > 0
        case .lastSnapshot(let continuation):
            waiting.append(continuation)
            if progress.entries == 0 { resumeWaiting() }
        case .restored:
            isRestored = true
            settings.restored()
        }
        let isDue =
            progress.isSnapshotWanted || !waiting.isEmpty
            || progress.entries >= settings.snapshotEntries
            || progress.octets >= settings.snapshotOctets || progress.leavesMembersOut
            || progress.cost >= max(settings.snapshotCost, writing.lastDuration * 2)
            || outlet.snapshotProblem != nil && .now >= nextRetry
        // A log that is opened again passes on entries that the state machine already has.
        if isDue, isRestored, progress.position.index == applied, writing.begin() {
            guard let capture = try await machine.capture() else {
                writing.end()
                return resumeWaiting()
            }
            try beginSnapshot(capture)
            nextRetry = .now + Self.retryPause
            progress.known = progress.configuration
            progress.entries = 0
            progress.octets = 0
            progress.cost = .zero
            progress.isSnapshotWanted = false
        }
    }

    /// Wakes the callers that wait for the final snapshot, without writing one.
    private mutating func resumeWaiting() {
        for continuation in waiting { continuation.finish() }
        waiting = []
    }

    private mutating func apply(_ entries: [CommittedEntry]) async throws {
        let new = Array(entries.drop { $0.index <= applied })
        if let last = new.last {
            let start = ContinuousClock.now
            if try await machine.apply(new) == .now { progress.isSnapshotWanted = true }
            progress.cost += .now - start
            applied = last.index
        }
        count(entries)
    }

    /// Adds applied entries to the counters that trigger the next snapshot, and subtracts their
    /// size from the backlog.
    private mutating func count(_ entries: [CommittedEntry]) {
        var octets = 0
        for entry in entries {
            progress.position = LogPosition(index: entry.index, term: entry.term)
            octets += entry.sizeOctets
            if case .configuration(_, _, let now, _) = entry.content {
                progress.configuration = now
            }
        }
        progress.entries += entries.count
        progress.octets += octets
        outlet.backlog.remove(octets)
    }

    private mutating func restore(_ descriptor: SnapshotDescriptor) async throws {
        let reader = try store.read(descriptor)
        try await machine.restore(descriptor) { try reader.next() }
        applied = descriptor.index
        outlet.logger.info(
            "state restored",
            metadata: ["index": "\(descriptor.index)", "bytes": "\(descriptor.sizeOctets)"])
    }

    /// Starts to write the present state on another thread; entries are applied meanwhile.
    private mutating func beginSnapshot(_ capture: SnapshotCapture) throws {
        precondition(
            capture.appliedIndex == progress.position.index,
            "a capture at \(capture.appliedIndex), applied is \(progress.position.index)")
        let position = progress.position
        let configuration = progress.configuration
        let continuation = waiting
        waiting = []
        try OwnThread.start("pipam-snapshot") { [store, outlet, writing] in
            defer {
                writing.end()
                for one in continuation { one.finish() }
                outlet.reconsider()
            }
            do {
                let descriptor = try store.write(
                    capture, at: position, configuration: configuration)
                _ = outlet.mailbox.put(.wroteSnapshot(descriptor), isUrgent: true)
                outlet.snapshotProblem = nil
            } catch {
                defer { outlet.snapshotProblem = "\(error)" }
                guard outlet.snapshotProblem == nil else { return }
                outlet.logger.error(
                    "snapshot not written, trying again later",
                    metadata: [
                        "index": "\(position.index)", "reason": "\(error)",
                    ])
            }
        }
    }
}

/// Counts the bytes of committed entries that wait to be applied.
final class Backlog: Sendable {
    private let octets = Atomic(0)
    func add(_ count: Int) { octets.add(count, ordering: .relaxed) }
    func remove(_ count: Int) { octets.subtract(count, ordering: .relaxed) }
    /// The current size of the backlog, in bytes.
    var now: Int { octets.load(ordering: .relaxed) }
}

/// Whether a snapshot is being written, and how long the last one took.
final class SnapshotWriting: Sendable {
    private let state = Mutex<(since: ContinuousClock.Instant?, last: Duration)>((nil, .zero))

    /// Marks a snapshot as being written. Returns `false` if one already is.
    func begin() -> Bool {
        state.withLock { state in
            guard state.since == nil else { return false }
            state.since = .now
            return true
        }
    }

    func end() {
        state.withLock { state in
            if let since = state.since { state = (nil, .now - since) }
        }
    }

    var lastDuration: Duration { state.withLock { $0.last } }
}

/// A flag that only one caller can set until it is cleared.
final class Flag: Sendable {
    private let isSet = Atomic(false)
    /// Sets the flag. Returns `false` if it was already set.
    func set() -> Bool {
        isSet.compareExchange(expected: false, desired: true, ordering: .acquiringAndReleasing)
            .exchanged
    }
    func clear() { isSet.store(false, ordering: .releasing) }
}

extension CommittedEntry {
    /// Roughly the memory that the entry takes.
    var sizeOctets: Int {
        switch content {
        case .command(let octets): octets.count + 64
        case .configuration(_, let context, _, _): context.count + 64
        case .empty: 64
        }
    }
}
