/// How a zone is signed.
package struct SigningPolicy: Hashable, Sendable {
    /// The DNSSEC signing algorithm (RFC 8624 section 3.1).
    package enum Algorithm: UInt8, Hashable, Sendable, CaseIterable {
        /// ECDSA on P-256 with SHA-256 (RFC 6605).
        case ecdsaP256 = 13
        /// Ed25519 (RFC 8080).
        case ed25519 = 15
    }

    /// How it is proved that a name does not exist.
    package enum Denial: UInt8, Hashable, Sendable, CaseIterable {
        /// NSEC: proof by the neighbouring names (RFC 4034 section 4).
        case nsec = 1
        /// NSEC3: by hashes of names, without salt and further iterations (RFC 5155, RFC 9276).
        case nsec3 = 2
    }

    /// The algorithm of all keys.
    package var algorithm: Algorithm
    package var denial: Denial
    /// Whether the zone has a separate KSK and ZSK; otherwise one key does both jobs.
    package var usesSeparateKeys: Bool
    /// The TTL of the DNSKEY records, in seconds.
    package var keyTTLSeconds: UInt32 = 3_600
    /// How long a signature is good for, in seconds.
    package var signatureSeconds: UInt32 = 14 * 86_400
    /// The remaining validity below which a signature is renewed, in seconds.
    package var refreshSeconds: UInt32 = 7 * 86_400
    /// How far secondaries may be behind, in seconds. Changes of keys wait for this long.
    package var propagationSeconds: UInt32 = 3_600
    /// The TTL of the zone's DS records at the parent, in seconds.
    package var parentTTLSeconds: UInt32 = 86_400
    /// The lifetime of a ZSK before it is rolled over, in seconds; 0 for never.
    package var zoneKeySeconds: UInt32 = 0
    /// The zone is about to be unsigned: its parent is asked to remove the DS records (RFC 8078
    /// section 4).
    package var isLeaving = false

    package init(
        algorithm: Algorithm = .ecdsaP256, denial: Denial = .nsec, usesSeparateKeys: Bool = false
    ) {
        self.algorithm = algorithm
        self.denial = denial
        self.usesSeparateKeys = usesSeparateKeys
    }
}
