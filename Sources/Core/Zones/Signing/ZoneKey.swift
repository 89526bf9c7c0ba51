/// A key that a zone is signed with. Its private half is encrypted: only members of the cluster can
/// read it.
package struct ZoneKey: Hashable, Sendable {
    /// Which record sets a DNSSEC key signs.
    package enum Role: UInt8, Hashable, Sendable, CaseIterable {
        /// CSK: signs the zone's keys and everything else.
        case combined = 1
        /// KSK: signs only the zone's keys; the parent's DS record refers to it.
        case keySigning = 2
        /// ZSK: signs everything but the keys.
        case zoneSigning = 3

        /// Whether the key signs the DNSKEY set, and the parent's DS record refers to it.
        package var signsKeys: Bool { self != .zoneSigning }
        /// Whether the key signs the records of the zone.
        package var signsZone: Bool { self != .keySigning }
    }

    /// How far the key is in its life, from publication to removal (RFC 7583).
    package enum Stage: UInt8, Hashable, Sendable, CaseIterable {
        /// The key is in the DNSKEY set, so that resolvers know it before it is needed. If it signs
        /// keys, it does so already.
        case published = 1
        /// The key signs everything that its role covers.
        case active = 2
        /// The key stays in the DNSKEY set for resolvers that have cached its signatures. If it
        /// signs keys, it continues to do so.
        case retired = 3
        /// A key of a new algorithm, which is not in the DNSKEY set yet. It signs all that its role
        /// says but the keys: a resolver that sees an algorithm in the DNSKEY set may expect
        /// signatures of it over everything (RFC 6781 section 4.1.4).
        case presigning = 4
        /// A key of a former algorithm, which has left the DNSKEY set. It signs for resolvers that
        /// still have an older version of the set.
        case fading = 5

        /// The key is in the zone's DNSKEY set.
        package var isListed: Bool { self != .presigning && self != .fading }
    }

    /// The key tag (RFC 4034 appendix B), unique within the zone.
    package let tag: UInt16
    package let role: Role
    package let algorithm: SigningPolicy.Algorithm
    /// The public half as a DNSKEY record has it (RFC 6605 section 4, RFC 8080 section 3).
    package let publicKey: [UInt8]
    /// The private half, encrypted with the cluster's secret.
    package private(set) var sealedPrivateKey: [UInt8]
    /// When the key was made, in seconds since 1970.
    package let createdSeconds: UInt64
    package var stage: Stage
    /// When the key entered its stage, in seconds since 1970.
    package var stageSinceSeconds: UInt64
    /// When its DS record was seen at the parent, in seconds since 1970; 0 until then.
    package var parentSinceSeconds: UInt64 = 0

    /// A new key, in its stage since it was made.
    package init(
        tag: UInt16, role: Role, algorithm: SigningPolicy.Algorithm, publicKey: [UInt8],
        sealedPrivateKey: [UInt8], createdSeconds: UInt64, stage: Stage
    ) {
        self.tag = tag
        self.role = role
        self.algorithm = algorithm
        self.publicKey = publicKey
        self.sealedPrivateKey = sealedPrivateKey
        self.createdSeconds = createdSeconds
        self.stage = stage
        stageSinceSeconds = createdSeconds
    }

    /// A copy of the key with `sealedPrivateKey` replaced, after re-encryption.
    package func sealed(as octets: [UInt8]) -> ZoneKey {
        var key = self
        key.sealedPrivateKey = octets
        return key
    }
}
