import Inventory
import Records

/// One secondary's copy of one zone, judged by the serial that it serves. Refused requests only
/// explain why it lacks ours: anybody can cause those. It has no clock: callers give the time in
/// milliseconds.
///
///     unknown, or in step ──lacks our serial──> stalled ──we keep refusing it, or minutes──> lag
///              ^                                 │  ^ any later serial begins anew            │
///              └──── has it, or does not say ────┴────────────────────────────────────────────┘
struct ZoneCopy {
    /// A NOTIFY that makes the secondary try again, so that a lasting cause shows at once, and a
    /// passing one leaves no lag.
    enum Reminder {
        /// To be sent unless one is pending.
        case plain
        /// To be sent even before changes have been gathered.
        case urgent
    }

    /// The time during which the secondary has lacked our serial, without getting a later one.
    private struct Stall {
        let since: Int64
        let serial: SerialNumber?
        var answeredAt: Int64
        var remindedAt: Int64?
        /// How much of that time it spent in transfers from this host.
        var transferring: Int64 = 0
        var hasTimedOut = false
    }

    /// The refusals since the secondary last made progress.
    private struct Refusals {
        var latest: TransferRefusal
        let firstAt: Int64
        var lastAt: Int64
        /// Whether one of them named the serial that the secondary serves.
        var namesSerial = false
    }

    /// How often a secondary that has our serial is asked.
    static let restMilliseconds: Int64 = 60_000
    /// How often one is asked that does not say. It may log each query that it denies.
    static let unknownMilliseconds: Int64 = 300_000
    /// After so many unanswered queries, its serial is unknown.
    private static let maximumUnanswered = 3
    /// How long a stall lasts before it is a lag. With the minute until it is found and the five
    /// that mail waits, the owner hears of it within ten.
    static let lagMilliseconds: Int64 = 240_000
    /// The same while we keep refusing the secondary.
    static let refusedMilliseconds: Int64 = 14_000
    /// Refusals that are closer together are one attempt, such as an IXFR and then an AXFR.
    private static let attemptMilliseconds: Int64 = 4_000
    /// A secondary that was not refused for this long may have been corrected.
    private static let recentMilliseconds: Int64 = 12_000
    /// How long the last refusal explains a lag.
    private static let refusalMilliseconds: Int64 = 300_000
    /// How often a stalled secondary is reminded if nothing was refused. Each time, it may fetch
    /// the whole zone and drop it.
    private static let reminderMilliseconds: Int64 = 100_000
    /// A request that comes this soon after a NOTIFY is taken for the reaction to it.
    private static let reactionMilliseconds: Int64 = 2_000

    /// The serial that this host serves.
    var own: SerialNumber
    /// How many transfers to the secondary are under way.
    private(set) var transfers = 0
    /// When the secondary is to be asked for its serial.
    private(set) var dueAt: Int64
    /// What is wrong, as of its last answer.
    private(set) var lag: SecondaryStatus.Lag?
    private let notifyDelay: Int64
    private let transferTimeout: Int64
    private var served: SerialNumber?
    /// For a secondary that signs by itself: its serial, and ours when it was first seen with that.
    private var signed: (serial: SerialNumber, own: SerialNumber)?
    private var unanswered = 0
    private var notifiedAt: Int64?
    private var stall: Stall?
    /// Refusals of requests with the secondary's address or key.
    private var refusals: Refusals?
    /// Refusals of another address, which behaves as if it were the secondary's.
    private var suspected: Refusals?

    init(own: SerialNumber, settings: TransferSettings, now: Int64) {
        self.own = own
        notifyDelay = Int64(settings.notifyDelay / .milliseconds(1))
        transferTimeout = Int64(settings.timeout / .milliseconds(1))
        dueAt = now + Self.restMilliseconds
    }

    mutating func notified(now: Int64) { notifiedAt = now }

    /// Records a query for the secondary's serial.
    mutating func asked(now: Int64) {
        guard unanswered < Self.maximumUnanswered else { return forget(now: now) }
        unanswered += 1
        dueAt = now
    }

    /// Records the secondary's answer, and returns whether it should be notified again.
    ///
    /// - Parameter signsItself: its serials are its own, so it lags only if they stand still.
    mutating func answered(
        _ holding: SerialReply.Holding, signsItself: Bool = false, now: Int64
    ) -> Reminder? {
        unanswered = 0
        switch holding {
        case .untold:
            forget(now: now)
            return nil
        case .nothing: served = nil
        case .serial(let serial):
            served = serial
            guard signsItself ? lacksChange(atOwn: serial) : own.isLater(than: serial) else {
                endStall()
                dueAt = now + Self.restMilliseconds
                return nil
            }
            if let stall, stall.serial.map(serial.isLater) ?? true { endStall() }
        }
        var stall = stall ?? Stall(since: now, serial: served, answeredAt: now)
        if transfers > 0 {
            stall.transferring += now - stall.answeredAt
            refusals = nil
            suspected = nil
        }
        if hasSuspectIgnoredNotify(now: now) { suspected = nil }
        stall.answeredAt = now
        lag = lag(in: stall, now: now)
        let reminder = reminder(in: stall, now: now)
        if reminder != nil { stall.remindedAt = now }
        self.stall = stall
        dueAt = now
        return reminder
    }

    /// Whether a client that only its timing made suspect has let the last NOTIFY pass.
    private func hasSuspectIgnoredNotify(now: Int64) -> Bool {
        guard let suspected, !suspected.namesSerial, let notifiedAt else { return false }
        return suspected.lastAt < notifiedAt && now - notifiedAt > Self.reactionMilliseconds
    }

    /// Whether a secondary that signs has kept its serial although ours has changed.
    private mutating func lacksChange(atOwn serial: SerialNumber) -> Bool {
        // One that we refuse has hardly got our serial.
        if signed == nil, refusals != nil { return own.isLater(than: serial) }
        if signed?.serial != serial { signed = (serial, own) }
        return signed?.own != own && own.isLater(than: serial)
    }

    /// Records the refusal of a request with the secondary's address or key.
    mutating func refused(_ refusal: TransferRefusal, now: Int64) {
        dueAt = min(dueAt, now)
        refusals = Self.adding(refusal, to: refusals, now: now)
    }

    /// Records the refusal of an address that is no secondary's. A secondary with several addresses
    /// gives itself away by the serial in its IXFR, or by asking when it is notified.
    mutating func refusedStranger(
        _ refusal: TransferRefusal, having: SerialNumber?, isInRound: Bool, now: Int64
    ) {
        dueAt = min(dueAt, now)
        let former = suspected?.latest.client == refusal.client ? suspected : nil
        let namesSerial = having != nil && having == served
        let isReaction = notifiedAt.map { now - $0 <= Self.reactionMilliseconds } ?? false
        if namesSerial || isReaction && (having == nil || served == nil) {
            suspected = Self.adding(refusal, to: former, now: now)
            if namesSerial { suspected?.namesSerial = true }
        } else if former?.namesSerial == false, !isInRound {
            // Whoever asks all the time also asks just after a NOTIFY. In a round, though, a
            // secondary also reacts to other hosts.
            suspected = nil
        }
    }

    mutating func transferBegan() { transfers += 1 }

    mutating func transferEnded(hasTimedOut: Bool) {
        // The zone may have been removed and added meanwhile.
        transfers = max(transfers - 1, 0)
        if hasTimedOut { stall?.hasTimedOut = true }
    }

    private static func adding(_ refusal: TransferRefusal, to former: Refusals?, now: Int64)
        -> Refusals
    {
        guard var all = former, now - all.lastAt <= refusalMilliseconds else {
            return Refusals(latest: refusal, firstAt: now, lastAt: now)
        }
        all.latest = refusal
        all.lastAt = now
        return all
    }

    private mutating func forget(now: Int64) {
        endStall()
        served = nil
        dueAt = now + Self.unknownMilliseconds
    }

    private mutating func endStall() {
        stall = nil
        lag = nil
        refusals = nil
        suspected = nil
    }

    private func lag(in stall: Stall, now: Int64) -> SecondaryStatus.Lag? {
        let age = lag?.refusal == nil ? Self.recentMilliseconds : Self.refusalMilliseconds
        let lasting = [refusals, suspected].compactMap(\.self).first {
            $0.lastAt - $0.firstAt >= Self.attemptMilliseconds && now - $0.lastAt <= age
        }
        if let lasting, now - stall.since >= Self.refusedMilliseconds {
            return SecondaryStatus.Lag(served: served, refusal: lasting.latest)
        }
        // Bounded, since a secondary may fetch a zone again and again, and drop it each time.
        let excused = stall.hasTimedOut ? 0 : min(stall.transferring, transferTimeout)
        guard now - stall.since - excused >= Self.lagMilliseconds + notifyDelay else { return nil }
        return SecondaryStatus.Lag(served: served, hasTimedOut: stall.hasTimedOut)
    }

    private func reminder(in stall: Stall, now: Int64) -> Reminder? {
        let pause = now - (stall.remindedAt ?? stall.since)
        guard transfers == 0, pause >= Self.attemptMilliseconds else { return nil }
        if lag?.refusal != nil { return pause >= Self.refusedMilliseconds ? .urgent : nil }
        let isRefused = [refusals, suspected].contains { all in
            all.map { now - $0.lastAt <= Self.recentMilliseconds } ?? false
        }
        if isRefused { return .urgent }
        return stall.remindedAt == nil || pause >= Self.reminderMilliseconds ? .plain : nil
    }
}
