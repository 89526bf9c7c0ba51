/// For how long members have not answered the leader. A new leader begins anew.
struct Silences: Sendable {
    /// When each silent member fell silent, by replica number.
    private var since: [UInt64: ContinuousClock.Instant] = [:]

    /// Records which members are silent now, and returns for how long each of them has been.
    mutating func record(_ silent: [UInt64], at now: ContinuousClock.Instant) -> [UInt64: Duration]
    {
        since = Dictionary(silent.map { ($0, since[$0] ?? now) }) { first, _ in first }
        return durations(at: now)
    }

    /// For how long each silent member has been so.
    func durations(at now: ContinuousClock.Instant) -> [UInt64: Duration] {
        since.mapValues { now - $0 }
    }
}
