import Inventory
import Records
import Zones

// How the leader keeps a zone's `CacheHorizon`, and what follows from it for a key.

extension CacheHorizon {
    /// Records that a published set is replaced or removed now.
    mutating func add(_ former: RecordSet, _ policy: SigningPolicy, atSeconds seconds: UInt64) {
        let until = seconds + policy.cachedSeconds(ttl: former.ttlSeconds)
        if former.key.type == .dnskey {
            addKeySet(listing: former.listedTags, untilSeconds: until)
        } else if !former.signatures.isEmpty {
            let tags = Tags(former.signatures.lazy.compactMap { SignatureHead($0)?.tag })
            addSet(signedBy: tags, untilSeconds: until)
        }
    }

    /// Records that the zone is served signed from now on. So far it was served unsigned, or by a
    /// lost cluster that may have used any of these keys.
    mutating func addUnknownPast(of keys: [ZoneKey], untilSeconds seconds: UInt64) {
        addSet(signedBy: [], untilSeconds: seconds)
        for key in keys { addSet(signedBy: [key.tag], untilSeconds: seconds) }
    }

    /// When no resolver has the zone unsigned any more.
    func signedSeconds(_ policy: SigningPolicy) -> UInt64 {
        endOfSets(where: \.isEmpty) + UInt64(policy.propagationSeconds)
    }

    /// When every resolver has seen a key that is in the DNSKEY set.
    func knownSeconds(of key: ZoneKey, _ policy: SigningPolicy) -> UInt64 {
        let lacking = endOfKeySets { !$0.contains(key.tag) }
        return max(key.stageSinceSeconds + UInt64(policy.keyTTLSeconds), lacking)
            + UInt64(policy.propagationSeconds)
    }
}

// MARK: - Zones that were signed below level 8

extension CacheHorizon {
    /// The worst case for a zone whose state has no horizon: its last publication replaced a set of
    /// each key, and with the longest TTL.
    static func assumed(
        _ apex: DomainName, _ policy: SigningPolicy, _ keys: [ZoneKey],
        published: [RecordSetKey: RecordSet], longestTTLSeconds: UInt32, atSeconds seconds: UInt64
    ) -> CacheHorizon {
        var caches = CacheHorizon()
        let set = { (type: RecordType) in published[RecordSetKey(owner: apex, type: type)] }
        let signedSeconds = { (type: RecordType) in
            set(type).flatMap { SetSigner.madeSeconds(of: $0, atSeconds: seconds) }
                .map { min($0, seconds) }
        }
        guard let last = signedSeconds(.soa), let keysSince = signedSeconds(.dnskey),
            let listed = set(.dnskey)?.listedTags, let first = keys.map(\.createdSeconds).min()
        else { return caches }
        let longest = policy.cachedSeconds(ttl: longestTTLSeconds)
        caches.addSet(signedBy: [], untilSeconds: first + longest)
        for key in keys { caches.addSet(signedBy: [key.tag], untilSeconds: last + longest) }
        // Every resolver has seen the key that the parent is asked for.
        let new = keys.filter { key in
            key.stage == .published
                && set(.cds)?.data != [KeyRecord.delegation(of: key, apex: apex)]
        }
        let until = keysSince + UInt64(policy.keyTTLSeconds)
        caches.addKeySet(listing: listed.subtracting(new.map(\.tag)), untilSeconds: until)
        let fading = keys.filter { $0.stage == .fading }
        caches.addKeySet(listing: listed.union(fading.map(\.tag)), untilSeconds: until)
        return caches
    }
}

extension SigningPolicy {
    /// How long a resolver can use a set: no longer than its signature is valid.
    func cachedSeconds(ttl: UInt32) -> UInt64 { UInt64(min(ttl, signatureSeconds)) }
}

extension RecordSet {
    /// The tags of the keys in a DNSKEY set.
    var listedTags: CacheHorizon.Tags { Set(data.map(KeyRecord.tag)) }
}
