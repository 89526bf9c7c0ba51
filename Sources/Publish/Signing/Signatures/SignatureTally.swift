import Records

/// The signing state of a zone, by which `KeySchedule` times key rollovers.
package struct ZoneFacts: Hashable, Sendable {
    /// The longest TTL of a set, in seconds.
    package var longestTTLSeconds: UInt32
    /// How many sets each key has signed, by tag; DNSKEY, CDS and CDNSKEY sets do not count.
    package var signatureCounts: [UInt16: Int]
    /// When the last set signed by an outdated choice of keys was replaced, in seconds since 1970:
    /// resolvers may have cached such a set until then.
    package var latestSignatureSeconds: UInt64
    /// The time by which the current keys were published, in seconds since 1970; `nil` if they are
    /// not published yet.
    package var keysSinceSeconds: UInt64?
    /// Whether every set has the signatures of all keys that should sign it, and no others.
    package var isSettled = true
}

/// Counts the signatures in a zone by key.
struct SignatureTally: Sendable {
    /// How many sets a key has signed, by its tag; no count is 0.
    private(set) var counts: [UInt16: Int] = [:]
    private(set) var signedSets = 0
    /// The longest TTL counted so far. It never falls, since removed sets may still be in caches.
    private(set) var longestTTLSeconds: UInt32 = 0
    /// When a set signed by an outdated choice of keys was last replaced, as far as that is known.
    private(set) var latestSeconds: UInt64 = 0

    /// Adds a set (`change` is 1), or removes it (-1).
    mutating func count(_ set: RecordSet, _ change: Int) {
        if change > 0 { longestTTLSeconds = max(longestTTLSeconds, set.ttlSeconds) }
        guard !set.signatures.isEmpty else { return }
        signedSets += change
        guard !set.key.type.describesKeys else { return }
        for data in set.signatures {
            guard let head = SignatureHead(data) else { continue }
            let count = counts[head.tag, default: 0] + change
            counts[head.tag] = count == 0 ? nil : count
        }
    }

    /// Raises `latestSeconds` to the time when the set was signed. Used at startup, when the last
    /// replacement is unknown and the newest signature stands in for it.
    mutating func noteSigning(_ set: RecordSet, near seconds: UInt64) {
        guard !set.key.type.describesKeys,
            let made = SetSigner.madeSeconds(of: set, atSeconds: seconds)
        else { return }
        latestSeconds = max(latestSeconds, min(made, seconds))
    }

    /// Records that a set signed by an outdated choice of keys was replaced.
    mutating func noteReplacement(atSeconds seconds: UInt64) {
        latestSeconds = max(latestSeconds, seconds)
    }
}

extension RecordType {
    /// Whether the type is DNSKEY, CDS or CDNSKEY, which key-signing keys sign.
    var describesKeys: Bool { self == .dnskey || self == .cds || self == .cdnskey }
}
