import Inventory
import Proxmox

/// Decides when to read guests from Proxmox, and how many of them. It has no clock: times are
/// arguments.
///
///     full ──> changes ──> changes ... (the full one comes to its end) ... ──> full
///
/// Between two readings of the list, and while another member reports changes in it, only guests
/// that are due are read.
struct PollSchedule {
    /// What no observer reports of the cluster, but changes the result of a full collection.
    struct ClusterShape: Equatable {
        /// At a higher level the cluster stores more of each guest.
        var level: UInt32 = 0
        /// The addresses of the members whose hosts this node reports; only a leader has any.
        var members: [HostID: [String]] = [:]
    }

    /// How many octets of the list are read in a second at most: with more guests, the list is read
    /// less often. 10,000 guests take 3 MiB.
    static let listOctetsPerSecond = 2.0 * 1024 * 1024
    /// How much later a full collection may come while the host reports all guests in scope.
    static let quietHostExtraDelay = Duration.seconds(600)
    /// The interval between full collections while the API has a problem, since only a full one
    /// shows that it is over. Very large guest lists lengthen it.
    static let recheckInterval = Duration.seconds(8)
    /// How often results are fetched while API calls are still under way.
    static let busyInterval = Duration.seconds(2)

    private let quickInterval: Duration
    private let fullInterval: Duration
    private var nextFull: ContinuousClock.Instant
    private var nextList: ContinuousClock.Instant
    /// When the last full collection began.
    private var lastFull: ContinuousClock.Instant
    private var scope: CollectionScope?
    private var fullCollectionStart: ContinuousClock.Instant?
    private var listOctets = 0
    private var hasPendingCalls = false
    private var isIdle = false
    /// A known guest is missing from Proxmox's list. A full collection follows at once, since a
    /// guest that replaces it may be waiting for proof of the deletion.
    var hasMissingGuests = false
    /// The API has a problem that fails `pipam health`.
    var hasProblem = false
    /// When this changes, a full collection follows, however quiet the host is.
    var shape = ClusterShape()
    private var shapeAtLastFull = ClusterShape()

    init(quickInterval: Duration, fullInterval: Duration, now: ContinuousClock.Instant) {
        self.quickInterval = quickInterval
        self.fullInterval = fullInterval
        nextFull = now
        nextList = now
        lastFull = now
    }

    var isFullCollectionRunning: Bool { fullCollectionStart != nil }

    /// Whether polling may pause for `Collection.outlook`, provided the observer reports no change.
    var mayPausePolling: Bool {
        isIdle && !isFullCollectionRunning && !hasMissingGuests && !hasProblem
    }

    /// How long to wait after the list of guests was read before it is read again.
    var listInterval: Duration {
        max(quickInterval, .seconds(1) * (Double(listOctets) / Self.listOctetsPerSecond))
    }

    /// When a standing problem is checked again; `nil` without one.
    private var nextRecheck: ContinuousClock.Instant? {
        let reading = Duration.seconds(1) * (Double(listOctets) / Self.listOctetsPerSecond)
        return hasProblem ? min(nextFull, lastFull + max(Self.recheckInterval, reading)) : nil
    }

    /// What to read now.
    ///
    /// - Parameter scope: the part of the cluster that this node reads.
    /// - Parameter hasWaiters: somebody waits for a full collection.
    /// - Parameter isQuiet: the host itself reports all guests there, and nothing has happened to
    ///   them.
    /// - Parameter isListLeft: another member reads the list, and has seen no change of this node's
    ///   guests.
    mutating func next(
        at now: ContinuousClock.Instant, in scope: CollectionScope, hasWaiters: Bool,
        isQuiet: Bool = false, isListLeft: () -> Bool
    ) -> CollectionDepth {
        defer { self.scope = scope }
        let isFullDue =
            now >= (nextRecheck ?? (isQuiet ? nextFull + Self.quietHostExtraDelay : nextFull))
        let isOutdated = hasMissingGuests || shape != shapeAtLastFull
        if fullCollectionStart == nil, isFullDue || hasWaiters || isOutdated {
            fullCollectionStart = now
            lastFull = now
            shapeAtLastFull = shape
            hasMissingGuests = false
            nextList = now + listInterval
            return .full
        }
        // After a change of the scope, the list is needed to see its guests.
        guard scope != self.scope || now >= nextList && !isQuiet && !isListLeft() else {
            return .due
        }
        nextList = now + listInterval
        return .changes
    }

    /// Called after a collection that succeeded.
    mutating func record(_ collection: Collection) {
        if collection.listOctets > 0 { listOctets = collection.listOctets }
        hasPendingCalls = collection.pendingGuests > 0
        isIdle = collection.isIdle
        if collection.missesGuests { hasMissingGuests = true }
        guard collection.endsFullCollection, let began = fullCollectionStart else { return }
        nextFull = began + fullInterval
        fullCollectionStart = nil
    }

    /// Called after a collection that failed, or whose results were lost: everything is read again.
    mutating func recordFailure() {
        fullCollectionStart = nil
        hasPendingCalls = false
        isIdle = false
    }

    /// When to begin the next collection after one that began at `time`.
    ///
    /// - Parameter newAddressSeenAt: when a VM was last heard with a new address. It takes a moment
    ///   to set it, so its guest agent is asked again soon.
    func nextPoll(
        after time: ContinuousClock.Instant, newAddressSeenAt: ContinuousClock.Instant? = nil
    ) -> ContinuousClock.Instant {
        if hasMissingGuests, !isFullCollectionRunning { return time }
        if let newAddressSeenAt, time - newAddressSeenAt < .seconds(3) {
            return time + .milliseconds(400)
        }
        let interval =
            hasPendingCalls || isFullCollectionRunning
            ? min(quickInterval, Self.busyInterval) : quickInterval
        // If the list is due shortly after the next collection, that collection is put off until
        // then.
        let isListNext = nextList > time + interval && nextList < time + interval * 1.5
        let usual = isListNext ? nextList : time + interval
        guard let nextRecheck, !isFullCollectionRunning else { return usual }
        // After a failure the check is overdue, and is not repeated faster than this.
        return min(usual, nextRecheck > time ? nextRecheck : time + Self.recheckInterval)
    }
}
