/// Times the grace periods of parts of guests, such as addresses or bridges, that have gone
/// missing.
struct Absences<Part: Hashable & Sendable> {
    /// How long a part is kept.
    let length: Duration
    /// The number of affected guests above which a common outage is assumed. All then keep their
    /// parts until no guest has joined or recovered for `length`, but at most five times as long.
    private let crowd: Int
    private var starts: [UInt32: [Part: ContinuousClock.Instant]] = [:]
    /// When a guest last joined a common outage, and when one last joined or recovered.
    private var crowdTimes: (joined: ContinuousClock.Instant, changed: ContinuousClock.Instant)?

    init(keptFor length: Duration, crowd: Int = .max) {
        self.length = length
        self.crowd = crowd
    }

    /// When the next part has to be dropped; `nil` if none is kept.
    var nextReview: ContinuousClock.Instant? {
        starts.values.lazy.compactMap { $0.values.min() }.min().map(end(ofAbsenceSince:))
    }

    /// The guests with a missing part whose grace period is over.
    func due(at now: ContinuousClock.Instant) -> Set<UInt32> {
        Set(starts.filter { $0.value.values.contains { end(ofAbsenceSince: $0) <= now } }.keys)
    }

    /// A guest's missing parts whose grace period is over.
    func overdue(of vmid: UInt32, at now: ContinuousClock.Instant) -> Set<Part> {
        Set((starts[vmid] ?? [:]).filter { end(ofAbsenceSince: $0.value) <= now }.keys)
    }

    /// Whether a part of the guest is missing.
    func concern(_ vmid: UInt32) -> Bool { starts[vmid] != nil }

    /// Records that a part is missing, and returns whether its grace period is still running.
    mutating func keep(_ part: Part, of vmid: UInt32, at now: ContinuousClock.Instant) -> Bool {
        let start = starts[vmid]?[part] ?? now
        let isNew = starts[vmid] == nil
        starts[vmid, default: [:]][part] = start
        if isNew, starts.count > crowd { crowdTimes = (now, now) }
        return now < end(ofAbsenceSince: start)
    }

    /// Extends the other guests' grace periods in a common outage if a part of this guest is back.
    mutating func extendGracePeriods(
        of vmid: UInt32, unless isMissing: (Part) -> Bool, at now: ContinuousClock.Instant
    ) {
        guard let times = crowdTimes, now < times.changed + length,
            starts[vmid]?.contains(where: { !isMissing($0.key) && $0.value <= times.joined })
                == true
        else { return }
        crowdTimes?.changed = now
    }

    /// Ends the grace periods of a guest's parts, except those that `isMissing` selects.
    mutating func end(of vmid: UInt32, unless isMissing: (Part) -> Bool = { _ in false }) {
        guard let left = starts[vmid]?.filter({ isMissing($0.key) }) else { return }
        starts[vmid] = left.isEmpty ? nil : left
    }

    private func end(ofAbsenceSince start: ContinuousClock.Instant) -> ContinuousClock.Instant {
        min(max(start, crowdTimes?.changed ?? start) + length, start + length * 5)
    }
}
