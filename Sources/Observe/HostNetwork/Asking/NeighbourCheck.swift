import Inventory

/// Carries out the `AddressCheck` of an IPv6 address: asks for it at growing intervals, and finds
/// it silent once the guest has shown life beside seven unanswered questions.
///
///     at rest ── due, or the guest's network changes ──> asked ── 2 s ──> answered
///                   ^                                      ├── no life: proves nothing
///                   └─────────── 4 s after the last ───────┴── missed ── 7 times ──> silent
struct NeighbourCheck: Sendable {
    private typealias Instant = ContinuousClock.Instant

    /// The shortest pause between two questions.
    private static let roundLength = Duration.seconds(4)
    /// How long an answer may take, and how far from the question a sign of life may be.
    private static let answerLength = Duration.seconds(2)
    /// After this time without an answer, the guest is asked for another address.
    private static let witnessDelay = Duration.milliseconds(500)
    /// The misses after which an address is silent. They leave a booting guest 25 s for its router.
    private static let missLimit = (usual: 7, afterLease: 2)
    /// The shortest time from one question to another that a broadcast causes.
    private static let broadcastPause = Duration.seconds(30)

    var order: AddressCheck
    /// `nil`, unless the address is silent or its lease has run out.
    private(set) var progress: AddressCheck.Progress?
    private var askedAt: Instant?
    /// The last question has no answer yet, and still has time.
    private var isOpen = false
    /// It has had its time, and the guest has shown no life since.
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

    /// Whether a question is unanswered, and nothing shows yet that the guest is awake.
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

    /// The guest has sent something. A broadcast may come from a system that has just booted.
    mutating func noteLife(isBroadcast: Bool, at now: ContinuousClock.Instant) {
        if awaitsLife || isBroadcast && now >= (askedAt ?? now) + Self.broadcastPause {
            bringForward(to: now)
        }
    }

    /// Asks soon, and begins the pauses anew.
    mutating func noteChange(at now: ContinuousClock.Instant) {
        pause = GrowingPause()
        bringForward(to: now)
    }

    /// The guest's NIC has come up, so that it has all its time again.
    mutating func noteStart(at now: ContinuousClock.Instant) {
        misses = 0
        noteChange(at: now)
    }

    /// The server has taken the lease back, or the guest has declined it.
    mutating func endLease() {
        isOpen = false
        progress = .leaseRunOut
    }

    // MARK: Time

    /// Returns whether the question has to be sent now.
    ///
    /// - `start`: when the order's delay began.
    mutating func advance(
        to now: ContinuousClock.Instant, since start: ContinuousClock.Instant,
        lastActivity: ContinuousClock.Instant?
    ) -> Bool {
        leaseEnd = order.delaySeconds.map { start + .seconds($0) }
        let isOver = leaseEnd.map { now >= $0 } ?? false
        if isOver, !isLeaseOver { noteChange(at: now) }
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
            noteChange(at: now)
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
