import Inventory
import Records

/// An index of record sets by the time when their signatures expire. An entry stays when its set is
/// signed again or deleted: the caller of `popDue` has to check the set's current signature, and
/// `prune` removes outdated entries.
struct DueIndex: Sendable {
    /// The time span of one bucket. Signatures that expire in the same bucket are renewed together,
    /// since each publication has a new serial, which all secondaries fetch.
    static let widthSeconds: UInt64 = 3_600

    private var buckets = SortedBlocks<UInt64, [RecordSetKey]>()
    /// The number of entries, outdated ones included.
    private(set) var count = 0

    /// The number of the bucket for signatures that end then.
    static func bucket(of expirationSeconds: UInt64) -> UInt64 { expirationSeconds / widthSeconds }

    /// The time by which all signatures in a bucket have expired.
    private static func end(of bucket: UInt64) -> UInt64 { (bucket + 1) * widthSeconds }

    /// Whether a signature with this expiration time is due for renewal.
    static func isDue(
        _ expirationSeconds: UInt64, refreshSeconds: UInt64, atSeconds seconds: UInt64
    ) -> Bool {
        end(of: bucket(of: expirationSeconds)) <= seconds + refreshSeconds
    }

    /// When the next signature is due for renewal; `nil` if the index is empty.
    func nextSeconds(refreshSeconds: UInt64) -> UInt64? {
        buckets.first.map { place in
            let end = Self.end(of: buckets[place].key)
            return end > refreshSeconds ? end - refreshSeconds : 0
        }
    }

    mutating func recordExpiration(_ key: RecordSetKey, expirationSeconds: UInt64) {
        let bucket = Self.bucket(of: expirationSeconds)
        var keys: [RecordSetKey] = []
        // The array is taken out so that it is not copied.
        if let place = buckets.place(of: bucket) {
            keys = buckets[place].value
            buckets.update([], at: place)
        }
        keys.append(key)
        buckets.insert(keys, for: bucket)
        count += 1
    }

    /// Removes and returns one record set that is due for renewal; `nil` if there is none.
    mutating func popDue(refreshSeconds: UInt64, atSeconds seconds: UInt64) -> RecordSetKey? {
        guard let place = buckets.first,
            Self.end(of: buckets[place].key) <= seconds + refreshSeconds
        else { return nil }
        let bucket = buckets[place].key
        var keys = buckets[place].value
        buckets.update([], at: place)
        let key = keys.popLast()
        if keys.isEmpty { buckets.remove(bucket) } else { buckets.update(keys, at: place) }
        count -= 1
        return key
    }

    /// Removes duplicates, and entries whose bucket no longer matches the set's
    /// `expirationSeconds`.
    mutating func prune(_ expirationSeconds: (RecordSetKey) -> UInt64?) {
        var kept: [SortedBlocks<UInt64, [RecordSetKey]>.Entry] = []
        count = 0
        for entry in buckets.entries {
            let bucket = entry.key
            var seen: Set<RecordSetKey> = []
            let keys = entry.value.filter { key in
                expirationSeconds(key).map(Self.bucket) == bucket && seen.insert(key).inserted
            }
            if !keys.isEmpty { kept.append(.init(key: bucket, value: keys)) }
            count += keys.count
        }
        buckets = SortedBlocks(sorted: kept)
    }
}
