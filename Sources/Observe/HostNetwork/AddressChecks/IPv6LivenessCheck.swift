import Inventory

/// Checks whether a guest still has an IPv6 address, by neighbour solicitations with exponential
/// backoff. An unanswered solicitation is a miss only if the guest sent other traffic at
/// about that time. After seven misses the address is reported as silent.
///
///     at rest ── due, or the guest's network changes ──> asked ── 2 s ──> answered
///                   ^                                      ├── no traffic: proves nothing
///                   └─────────── 4 s after the last ───────┴── missed ── 7 times ──> silent
struct IPv6LivenessCheck: Sendable {
    private typealias Instant = ContinuousClock.Instant

    /// The shortest interval between two solicitations.
    private static let minimumInterval = Duration.seconds(4)
    /// The timeout of a solicitation. Traffic up to this long before the solicitation also counts
    /// as proof that the guest was running.
    private static let replyTimeout = Duration.seconds(2)
    /// After this time without a reply, another address is queried to see whether the guest is up.
    private static let controlProbeDelay = Duration.milliseconds(500)
    /// How many misses show that the address is gone, normally and after its lease has expired.
    /// Seven give a booting guest about 25 s to receive a router advertisement.
    private static let missLimit = (usual: 7, afterLease: 2)
    /// A broadcast from the guest triggers a solicitation only if the last one is this old.
    private static let intervalAfterBroadcast = Duration.seconds(30)

    var request: LivenessCheckRequest
    /// `nil`, unless the address is silent or its lease has run out.
    private(set) var progress: LivenessCheckRequest.Progress?
    private var solicitedAt: Instant?
    /// Whether the last solicitation is unanswered and has not timed out yet.
    private var awaitsReply = false
    /// Whether the last solicitation timed out with the guest idle. Any traffic triggers a retry.
    private var retriesOnTraffic = false
    private var misses = 0
    private var nextSolicitation: Instant
    private var backoff = ProbeBackoff()
    private var leaseEnd: Instant?
    private var isLeaseOver = false

    init(_ request: LivenessCheckRequest, at now: ContinuousClock.Instant) {
        self.request = request
        nextSolicitation = now
    }

    /// The deadlines at which `advance` has something to do.
    var deadlines: [ContinuousClock.Instant?] {
        guard request.mayProbe else { return [leaseEnd] }
        guard awaitsReply, let solicitedAt else { return [leaseEnd, nextSolicitation] }
        return [solicitedAt + Self.controlProbeDelay, solicitedAt + Self.replyTimeout]
    }

    /// Whether to query another address of the guest, because a solicitation is unanswered and no
    /// traffic shows that the guest is running.
    func needsControlProbe(at now: ContinuousClock.Instant, lastActivity: ContinuousClock.Instant?)
        -> Bool
    {
        guard awaitsReply, progress == nil, let solicitedAt else { return false }
        return now >= solicitedAt + Self.controlProbeDelay && !isNearLastSolicitation(lastActivity)
    }

    // MARK: Frames

    /// The guest has answered for the address, or has used it.
    mutating func recordUse() {
        awaitsReply = false
        retriesOnTraffic = false
        misses = 0
        progress = nil
    }

    /// Records traffic from the guest. Solicits early if the guest was idle during the last
    /// attempt, or after a broadcast, which may come from a system that has just booted.
    mutating func recordTraffic(isBroadcast: Bool, at now: ContinuousClock.Instant) {
        if retriesOnTraffic
            || isBroadcast && now >= (solicitedAt ?? now) + Self.intervalAfterBroadcast
        {
            scheduleEarly(to: now)
        }
    }

    /// Resets the backoff, and schedules the next solicitation as early as allowed.
    mutating func resetBackoff(at now: ContinuousClock.Instant) {
        backoff = ProbeBackoff()
        scheduleEarly(to: now)
    }

    /// Resets the misses and the backoff when the guest's NIC comes up, to give it time to boot.
    mutating func resetForBoot(at now: ContinuousClock.Instant) {
        misses = 0
        resetBackoff(at: now)
    }

    /// Marks the DHCPv6 lease as ended: it expired, the server revoked it or the guest declined it.
    mutating func endLease() {
        awaitsReply = false
        progress = .leaseRunOut
    }

    // MARK: Time

    /// Handles timeouts and lease expiry, and returns whether to send a solicitation now.
    ///
    /// - Parameter start: the instant from which `request.delaySeconds` counts.
    mutating func advance(
        to now: ContinuousClock.Instant, since start: ContinuousClock.Instant,
        lastActivity: ContinuousClock.Instant?
    ) -> Bool {
        leaseEnd = request.delaySeconds.map { start + .seconds($0) }
        let hasExpired = leaseEnd.map { now >= $0 } ?? false
        if hasExpired, !isLeaseOver { resetBackoff(at: now) }
        isLeaseOver = hasExpired
        guard request.mayProbe else {
            if hasExpired { endLease() }
            return false
        }
        if awaitsReply, let solicitedAt, now >= solicitedAt + Self.replyTimeout {
            handleTimeout(isAlive: isNearLastSolicitation(lastActivity), at: now)
        }
        guard !awaitsReply, now >= nextSolicitation else { return false }
        solicitedAt = now
        awaitsReply = true
        retriesOnTraffic = false
        nextSolicitation = now + backoff.next()
        return true
    }

    private mutating func handleTimeout(isAlive: Bool, at now: Instant) {
        awaitsReply = false
        guard progress == nil else { return }
        retriesOnTraffic = !isAlive
        guard isAlive else { return }
        misses += 1
        if misses < (isLeaseOver ? Self.missLimit.afterLease : Self.missLimit.usual) {
            resetBackoff(at: now)
        } else {
            progress = isLeaseOver ? .leaseRunOut : .silent
        }
    }

    private func isNearLastSolicitation(_ lastActivity: Instant?) -> Bool {
        guard let lastActivity, let solicitedAt else { return false }
        return lastActivity + Self.replyTimeout >= solicitedAt
    }

    private mutating func scheduleEarly(to now: Instant) {
        nextSolicitation = min(
            nextSolicitation, max(now, solicitedAt.map { $0 + Self.minimumInterval } ?? now))
    }
}
