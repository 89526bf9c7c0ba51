import Inventory

/// Checks whether a guest still has an IPv6 address, by neighbour solicitations with exponential
/// backoff. An unanswered solicitation is a miss only if the guest sent other traffic ("life") at
/// about that time. After seven misses the address is reported as silent.
///
///     at rest ── due, or the guest's network changes ──> asked ── 2 s ──> answered
///                   ^                                      ├── no life: proves nothing
///                   └─────────── 4 s after the last ───────┴── missed ── 7 times ──> silent
struct NeighbourCheck: Sendable {
    private typealias Instant = ContinuousClock.Instant

    /// The shortest interval between two solicitations.
    private static let roundLength = Duration.seconds(4)
    /// The timeout of a solicitation. Traffic up to this long before the solicitation also counts
    /// as proof that the guest was running.
    private static let answerLength = Duration.seconds(2)
    /// After this time without a reply, another address is queried to see whether the guest is up.
    private static let witnessDelay = Duration.milliseconds(500)
    /// How many misses show that the address is gone, normally and after its lease has expired.
    /// Seven give a booting guest about 25 s to receive a router advertisement.
    private static let missLimit = (usual: 7, afterLease: 2)
    /// A broadcast from the guest triggers a solicitation only if the last one is this old.
    private static let broadcastPause = Duration.seconds(30)

    var order: AddressCheck
    /// `nil`, unless the address is silent or its lease has run out.
    private(set) var progress: AddressCheck.Progress?
    private var askedAt: Instant?
    /// Whether the last solicitation is unanswered and has not timed out yet.
    private var isOpen = false
    /// Whether the last solicitation timed out with the guest idle. Any traffic triggers a retry.
    private var awaitsLife = false
    private var misses = 0
    private var nextRound: Instant
    private var pause = GrowingPause()
    private var leaseEnd: Instant?
    private var isLeaseOver = false

    init(_ order: AddressCheck, at now: ContinuousClock.Instant) {
        self.order = order
        nextRound = now
    }

    /// The deadlines at which `advance` has something to do.
    var changes: [ContinuousClock.Instant?] {
        guard order.mayAsk else { return [leaseEnd] }
        guard isOpen, let askedAt else { return [leaseEnd, nextRound] }
        return [askedAt + Self.witnessDelay, askedAt + Self.answerLength]
    }

    /// Whether to query another address of the guest, because a solicitation is unanswered and no
    /// traffic shows that the guest is running.
    func needsWitness(at now: ContinuousClock.Instant, lastActivity: ContinuousClock.Instant?)
        -> Bool
    {
        guard isOpen, progress == nil, let askedAt else { return false }
        return now >= askedAt + Self.witnessDelay && !isNearQuestion(lastActivity)
    }

    // MARK: Frames

    /// The guest has answered for the address, or has used it.
    mutating func hear() {
        isOpen = false
        awaitsLife = false
        misses = 0
        progress = nil
    }

    /// Records traffic from the guest. Solicits early if the guest was idle during the last
    /// attempt, or after a broadcast, which may come from a system that has just booted.
    mutating func recordSignOfLife(isBroadcast: Bool, at now: ContinuousClock.Instant) {
        if awaitsLife || isBroadcast && now >= (askedAt ?? now) + Self.broadcastPause {
            bringForward(to: now)
        }
    }

    /// Resets the backoff, and schedules the next solicitation as early as allowed.
    mutating func resetBackoff(at now: ContinuousClock.Instant) {
        pause = GrowingPause()
        bringForward(to: now)
    }

    /// Resets the misses and the backoff when the guest's NIC comes up, to give it time to boot.
    mutating func resetForBoot(at now: ContinuousClock.Instant) {
        misses = 0
        resetBackoff(at: now)
    }

    /// Marks the DHCPv6 lease as ended: it expired, the server revoked it or the guest declined it.
    mutating func endLease() {
        isOpen = false
        progress = .leaseRunOut
    }

    // MARK: Time

    /// Handles timeouts and lease expiry, and returns whether to send a solicitation now.
    ///
    /// - Parameter start: the instant from which `order.delaySeconds` counts.
    mutating func advance(
        to now: ContinuousClock.Instant, since start: ContinuousClock.Instant,
        lastActivity: ContinuousClock.Instant?
    ) -> Bool {
        leaseEnd = order.delaySeconds.map { start + .seconds($0) }
        let isOver = leaseEnd.map { now >= $0 } ?? false
        if isOver, !isLeaseOver { resetBackoff(at: now) }
        isLeaseOver = isOver
        guard order.mayAsk else {
            if isOver { endLease() }
            return false
        }
        if isOpen, let askedAt, now >= askedAt + Self.answerLength {
            conclude(isAlive: isNearQuestion(lastActivity), at: now)
        }
        guard !isOpen, now >= nextRound else { return false }
        askedAt = now
        isOpen = true
        awaitsLife = false
        nextRound = now + pause.next()
        return true
    }

    private mutating func conclude(isAlive: Bool, at now: Instant) {
        isOpen = false
        guard progress == nil else { return }
        awaitsLife = !isAlive
        guard isAlive else { return }
        misses += 1
        if misses < (isLeaseOver ? Self.missLimit.afterLease : Self.missLimit.usual) {
            resetBackoff(at: now)
        } else {
            progress = isLeaseOver ? .leaseRunOut : .silent
        }
    }

    private func isNearQuestion(_ life: Instant?) -> Bool {
        guard let life, let askedAt else { return false }
        return life + Self.answerLength >= askedAt
    }

    private mutating func bringForward(to now: Instant) {
        nextRound = min(nextRound, max(now, askedAt.map { $0 + Self.roundLength } ?? now))
    }
}
