import Inventory
import Records

/// Decides which of a provider's pending record sets are worth an attempt. Those that cannot be
/// written stay pending, perhaps for good, and must not cost anything each time another one is.
struct PendingSchedule {
    /// How many sets without a zone are tried again at a time. Of more than that, one stands for
    /// each domain, and all follow if one of them has got a zone.
    static let sampleLimit = 100

    /// What became pending up to this index of the log was tried.
    private var triedIndex: UInt64 = 0
    /// Sets that were tried, and are due all the same.
    private var due: Set<RecordSetKey> = []
    /// Sets that cannot be written for now, though they have a zone.
    private var parked: Set<RecordSetKey> = []
    /// Sets for which the provider has no zone, by their domains.
    private var withoutZone: [DomainName?: Set<RecordSetKey>] = [:]
    /// Those of `withoutZone` whose turn in a sample has yet to come.
    private var unsampled: [RecordSetKey] = []

    /// Whether a set is known to have no zone.
    var knowsMissingZone: Bool { !withoutZone.isEmpty }

    /// Those of the pending sets that are due, each with the index at which it became pending.
    func dueSets(among pending: [RecordSetKey: UInt64]) -> [RecordSetKey: UInt64] {
        let hasNew = pending.values.contains { $0 > triedIndex }
        var found = hasNew ? pending.filter { $0.value > triedIndex } : [:]
        for key in due { found[key] = pending[key] }
        return found
    }

    /// Whether any of the pending sets is due.
    func hasDue(among pending: [RecordSetKey: UInt64]) -> Bool {
        due.contains { pending[$0] != nil } || pending.values.contains { $0 > triedIndex }
    }

    /// Records an attempt at all sets that were due at an index of the log.
    ///
    /// - Parameter stuck: those that cannot be written for now.
    /// - Parameter unplaced: those of `stuck` for which the provider has no zone.
    /// - Parameter isPlaced: whether the provider has a zone for a set.
    mutating func recordAttempt(
        at tried: some Collection<RecordSetKey>, index: UInt64, stuck: Set<RecordSetKey>,
        unplaced: Set<RecordSetKey>, isPlaced: (RecordSetKey) -> Bool
    ) {
        triedIndex = index
        due = Set(tried).subtracting(stuck)
        parked.subtract(tried)
        parked.formUnion(stuck.subtracting(unplaced))
        var hasNewZone = false
        for key in tried where !withoutZone.isEmpty {
            let domain = Self.domain(of: key)
            guard withoutZone[domain]?.remove(key) != nil else { continue }
            if withoutZone[domain]?.isEmpty == true { withoutZone[domain] = nil }
            hasNewZone = hasNewZone || isPlaced(key)
        }
        if hasNewZone { retryAllWithoutZone() }
        for key in unplaced { withoutZone[Self.domain(of: key), default: []].insert(key) }
    }

    /// Makes the parked sets due, and a sample of those without a zone.
    mutating func retry() {
        due.formUnion(parked)
        parked = []
        if withoutZone.values.reduce(0, { $0 + $1.count }) <= Self.sampleLimit {
            unsampled = Array(withoutZone.values.joined())
        } else if unsampled.isEmpty {
            unsampled = withoutZone.values.compactMap { $0.randomElement() }
        }
        let sample = unsampled.suffix(Self.sampleLimit)
        due.formUnion(sample)
        unsampled.removeLast(sample.count)
    }

    /// The domain whose names mostly share a zone: the parent, or that of an IPv6 address's /64.
    private static func domain(of key: RecordSetKey) -> DomainName? {
        let nibbles = key.owner.isAtOrBelow(.ip6Arpa) ? 16 : 1
        return key.owner.selfAndAncestors.dropFirst(nibbles).first { _ in true }
    }

    /// Makes the parked sets at some names due.
    mutating func retry(at names: Set<DomainName>) {
        let sets = parked.filter { names.contains($0.owner) }
        due.formUnion(sets)
        parked.subtract(sets)
    }

    /// Makes all sets without a zone due, since the provider has a new zone.
    mutating func retryAllWithoutZone() {
        due.formUnion(withoutZone.values.joined())
        withoutZone = [:]
        unsampled = []
    }
}
