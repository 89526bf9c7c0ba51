/// Until when resolvers may have record sets that a signed zone no longer serves. Key rollovers
/// wait for these times. The leader works them out from the TTL of each set that it replaces, and
/// sends them with its signatures, so they outlast a restart and a change of TTL.
///
/// Times are in seconds since 1970, and leave out how far secondaries may lag.
package struct CacheHorizon: Hashable, Sendable {
    /// The tags of some keys.
    package typealias Tags = Set<UInt16>

    /// By the keys that signed the sets. No keys stand for the zone before it was signed.
    package var signedSets: [Tags: UInt64] = [:]
    /// For DNSKEY sets, by the keys that they listed.
    package var keySets: [Tags: UInt64] = [:]

    package init() {}

    /// Records that caches may have a set that these keys signed.
    package mutating func addSet(signedBy tags: Tags, untilSeconds seconds: UInt64) {
        signedSets[tags] = max(signedSets[tags] ?? 0, seconds)
    }

    /// Records that caches may have a DNSKEY set with these keys.
    package mutating func addKeySet(listing tags: Tags, untilSeconds seconds: UInt64) {
        keySets[tags] = max(keySets[tags] ?? 0, seconds)
    }

    /// When the last set whose signers fit has left all caches; 0 if none is known.
    package func endOfSets(where fits: (Tags) -> Bool) -> UInt64 {
        signedSets.filter { fits($0.key) }.values.max() ?? 0
    }

    /// When the last DNSKEY set whose keys fit has left all caches; 0 if none is known.
    package func endOfKeySets(where fits: (Tags) -> Bool) -> UInt64 {
        keySets.filter { fits($0.key) }.values.max() ?? 0
    }

    /// Forgets the times before this one.
    package mutating func forget(beforeSeconds seconds: UInt64) {
        signedSets = signedSets.filter { $0.value >= seconds }
        keySets = keySets.filter { $0.value >= seconds }
    }

    /// Moves later times back to this one.
    mutating func limit(toSeconds seconds: UInt64) {
        signedSets = signedSets.mapValues { min($0, seconds) }
        keySets = keySets.mapValues { min($0, seconds) }
    }
}
