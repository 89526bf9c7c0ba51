/// What hosts have lately shown by calling this one. A host that stops calling is forgotten.
struct RecentCalls<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    /// A little more than two of the intervals at which hosts call.
    private static var memory: Duration { .seconds(12) }
    /// More than a cluster has hosts.
    private static var limit: Int { 256 }

    private var calls: [Key: (value: Value, at: ContinuousClock.Instant)] = [:]

    /// Records a call; `nil` forgets the host.
    mutating func record(_ value: Value?, of key: Key, at now: ContinuousClock.Instant) {
        calls = calls.filter { $0.key != key && now - $0.value.at < Self.memory }
        if let value, calls.count < Self.limit { calls[key] = (value, now) }
    }

    func all(at now: ContinuousClock.Instant) -> [Key: Value] {
        calls.compactMapValues { now - $0.at < Self.memory ? $0.value : nil }
    }
}
