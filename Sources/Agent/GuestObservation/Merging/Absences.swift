/// Records since when parts of guests have been missing, to keep them for a while.
struct Absences<Part: Hashable & Sendable> {
    /// How long a part is kept.
    let length: Duration
    private var starts: [UInt32: [Part: ContinuousClock.Instant]] = [:]

    init(keptFor length: Duration) { self.length = length }

    /// When the next part has to be dropped; `nil` if none is kept.
    var nextReview: ContinuousClock.Instant? {
        starts.values.lazy.compactMap { $0.values.min() }.min().map { $0 + length }
    }

    /// The guests with parts that were kept long enough.
    func due(at now: ContinuousClock.Instant) -> Set<UInt32> {
        Set(starts.filter { $0.value.values.contains { $0 + length <= now } }.keys)
    }

    /// The parts of a guest that were kept long enough.
    func overdue(of vmid: UInt32, at now: ContinuousClock.Instant) -> Set<Part> {
        Set((starts[vmid] ?? [:]).filter { $0.value + length <= now }.keys)
    }

    /// Whether a part of the guest is missing.
    func concern(_ vmid: UInt32) -> Bool { starts[vmid] != nil }

    /// Called while a part is missing. Returns `true` as long as it is kept.
    mutating func keep(_ part: Part, of vmid: UInt32, at now: ContinuousClock.Instant) -> Bool {
        let start = starts[vmid]?[part] ?? now
        starts[vmid, default: [:]][part] = start
        return now < start + length
    }

    /// Called when parts of a guest are back, except those that `isMissing` selects.
    mutating func end(of vmid: UInt32, unless isMissing: (Part) -> Bool = { _ in false }) {
        guard let left = starts[vmid]?.filter({ isMissing($0.key) }) else { return }
        starts[vmid] = left.isEmpty ? nil : left
    }
}
