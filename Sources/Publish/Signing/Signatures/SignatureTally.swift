import Records
import Zones

/// The signing state of a zone, by which `KeySchedule` times key rollovers.
package struct ZoneFacts: Hashable, Sendable {
    /// What resolvers may still have of the zone's earlier versions.
    var caches: CacheHorizon
    /// How many sets each key has signed, by tag; DNSKEY, CDS and CDNSKEY sets do not count.
    var signatureCounts: [UInt16: Int] = [:]
    /// Whether the DNSKEY set has the current keys.
    var areKeysPublished = true
    /// Whether every set has the signatures of all keys that should sign it, and no others.
    var isSettled = true
}

/// Counts the signatures in a zone by key.
struct SignatureTally: Sendable {
    /// How many sets a key has signed, by its tag; no count is 0.
    private(set) var counts: [UInt16: Int] = [:]
    private(set) var signedSets = 0
    /// The longest TTL counted so far. It never falls, since removed sets may still be in caches.
    private(set) var longestTTLSeconds: UInt32

    init(longestTTLSeconds: UInt32) {
        self.longestTTLSeconds = longestTTLSeconds
    }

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
}

extension RecordType {
    /// Whether the type is DNSKEY, CDS or CDNSKEY, which key-signing keys sign.
    var describesKeys: Bool { self == .dnskey || self == .cds || self == .cdnskey }
}
