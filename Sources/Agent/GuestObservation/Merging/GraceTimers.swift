/// Times the grace periods of parts of guests, such as addresses or bridges, that have gone
/// missing.
struct GraceTimers<Part: Hashable & Sendable> {
    let gracePeriod: Duration
    /// The number of affected guests above which a common outage is assumed. All then keep their
    /// parts until no guest has joined or recovered for `gracePeriod`, but at most five times as
    /// long.
    private let outageThreshold: Int
    private var missingSince: [UInt32: [Part: ContinuousClock.Instant]] = [:]
    /// When a guest last joined a common outage, and when one last joined or recovered.
    private var outageTimes: (joined: ContinuousClock.Instant, changed: ContinuousClock.Instant)?

    init(keptFor length: Duration, crowd: Int = .max) {
        self.gracePeriod = length
        self.outageThreshold = crowd
    }

    /// When the next part has to be dropped; `nil` if none is kept.
    var nextExpiry: ContinuousClock.Instant? {
        missingSince.values.lazy.compactMap { $0.values.min() }.min().map(end(ofAbsenceSince:))
    }

    /// The guests with a missing part whose grace period is over.
    func due(at now: ContinuousClock.Instant) -> Set<UInt32> {
        Set(
            missingSince.filter { $0.value.values.contains { end(ofAbsenceSince: $0) <= now } }.keys
        )
    }

    /// A guest's missing parts whose grace period is over.
    func overdue(of vmid: UInt32, at now: ContinuousClock.Instant) -> Set<Part> {
        Set((missingSince[vmid] ?? [:]).filter { end(ofAbsenceSince: $0.value) <= now }.keys)
    }

    func hasMissingPart(_ vmid: UInt32) -> Bool { missingSince[vmid] != nil }

    /// Records that a part is missing, and returns whether its grace period is still running.
    mutating func recordMissing(_ part: Part, of vmid: UInt32, at now: ContinuousClock.Instant)
        -> Bool
    {
        let start = missingSince[vmid]?[part] ?? now
        let isNew = missingSince[vmid] == nil
        missingSince[vmid, default: [:]][part] = start
        if isNew, missingSince.count > outageThreshold { outageTimes = (now, now) }
        return now < end(ofAbsenceSince: start)
    }

    /// Extends the other guests' grace periods in a common outage if a part of this guest is back.
    mutating func extendGracePeriods(
        of vmid: UInt32, unless isMissing: (Part) -> Bool, at now: ContinuousClock.Instant
    ) {
        guard let times = outageTimes, now < times.changed + gracePeriod,
            missingSince[vmid]?.contains(where: { !isMissing($0.key) && $0.value <= times.joined })
                == true
        else { return }
        outageTimes?.changed = now
    }

    /// Ends the grace periods of a guest's parts, except those that `isMissing` selects.
    mutating func end(of vmid: UInt32, unless isMissing: (Part) -> Bool = { _ in false }) {
        guard let left = missingSince[vmid]?.filter({ isMissing($0.key) }) else { return }
        missingSince[vmid] = left.isEmpty ? nil : left
    }

    private func end(ofAbsenceSince start: ContinuousClock.Instant) -> ContinuousClock.Instant {
        min(max(start, outageTimes?.changed ?? start) + gracePeriod, start + gracePeriod * 5)
    }
}
