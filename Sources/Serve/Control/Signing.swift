/// The operations that sign zones (DNSSEC).
package enum SigningAPI {
    /// The zones that are signed, with their keys.
    package static let list = ControlOperation<String?, SigningListAnswer>(
        .get("/v1/signing", reading: .linearizable, membersMayAsk: true, answeredBy: .leaderIfAny),
        defaults: nil,
        fields: [Field("zone", \.self, .domainName)])

    /// Start to sign a zone.
    package static let enable = ControlOperation<SigningEnableRequest, SigningListAnswer>(
        .post("/v1/signing/enable", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("algorithm", \.algorithm, .word),
            Field("denial", \.denial, .word),
            Field("separate_keys", \.separateKeys, .flag),
            Field("zone_key_days", \.zoneKeyDays, .number(0...SigningEnableRequest.maximumKeyDays)),
            Field("parent_ttl", \.parentTTL, .number(0...longest)),
            Field("propagation", \.propagation, .number(0...longest)),
            Field("key_ttl", \.keyTTL, .number(0...longest)),
            Field(
                "signature_life", \.signatureLife,
                .number(SigningEnableRequest.leastSignatureSeconds...longest)),
        ])

    /// Start to replace a key, or all keys by those of another algorithm.
    package static let roll = ControlOperation<SigningRollRequest, SigningListAnswer>(
        .post("/v1/signing/roll", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("tag", \.tag, .number),
            Field("algorithm", \.algorithm, .word),
        ])

    /// Confirm that the parent zone has the DS record of a key.
    package static let confirmParent = ControlOperation<SigningKeyRequest, SigningListAnswer>(
        .post("/v1/signing/parent", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("tag", \.tag, .number),
        ])

    /// Stop signing a zone.
    package static let disable = ControlOperation<SigningDisableRequest, SigningListAnswer>(
        .post("/v1/signing/disable", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("parent_removed", \.parentRemoved, .flag),
        ])

    private static let longest = SigningEnableRequest.maximumSeconds
}

/// The body of `POST /v1/signing/enable`: a zone that is to be signed.
package struct SigningEnableRequest: Hashable, Sendable {
    package var zone: String
    package var algorithm: SigningAlgorithm
    /// How to prove that names do not exist; missing for what suits the zone.
    package var denial: SigningDenial?
    /// Use a separate KSK and ZSK instead of one combined key.
    package var separateKeys: Bool
    /// After how many days a key that signs only the zone is replaced; 0 for never.
    package var zoneKeyDays: UInt32
    /// The TTL of the zone's DS records at the parent, in seconds.
    package var parentTTL: UInt32
    /// How long secondary servers may take to get a new version of the zone, in seconds.
    package var propagation: UInt32
    /// The TTL of the zone's DNSKEY records, in seconds.
    package var keyTTL: UInt32
    /// How long a signature is valid, in seconds; it is renewed after half of that.
    package var signatureLife: UInt32

    /// The longest life of a key, in days.
    package static let maximumKeyDays: UInt64 = 3_650
    /// The upper limit for the TTLs, `propagation` and `signatureLife`, in seconds.
    package static let maximumSeconds: UInt64 = 100 * 86_400
    /// The shortest life of a signature, in seconds.
    package static let leastSignatureSeconds: UInt64 = 86_400
    /// The default for `parentTTL`: a day, which most parent zones use.
    package static let usualParentTTL: UInt32 = 86_400
    /// The default for `propagation`: an hour.
    package static let usualPropagation: UInt32 = 3_600
    /// The default for `keyTTL`: an hour.
    package static let usualKeyTTL: UInt32 = 3_600
    /// The default for `signatureLife`: two weeks.
    package static let usualSignatureLife: UInt32 = 14 * 86_400

    package init(
        zone: String, algorithm: SigningAlgorithm = .ecdsap256sha256,
        denial: SigningDenial? = nil, separateKeys: Bool = false, zoneKeyDays: UInt32 = 0,
        parentTTL: UInt32 = usualParentTTL, propagation: UInt32 = usualPropagation,
        keyTTL: UInt32 = usualKeyTTL, signatureLife: UInt32 = usualSignatureLife
    ) {
        self.zone = zone
        self.algorithm = algorithm
        self.denial = denial
        self.separateKeys = separateKeys
        self.zoneKeyDays = zoneKeyDays
        self.parentTTL = parentTTL
        self.propagation = propagation
        self.keyTTL = keyTTL
        self.signatureLife = signatureLife
    }
}

/// The body of `POST /v1/signing/roll`: a key to be replaced, or another algorithm for all keys.
package struct SigningRollRequest: Hashable, Sendable {
    package var zone: String
    /// The tag of the key; missing for the one that the parent has a DS record of.
    package var tag: UInt16?
    /// The algorithm of the new keys; missing to keep the present one. Not allowed with a tag.
    package var algorithm: SigningAlgorithm?

    package init(zone: String, tag: UInt16? = nil, algorithm: SigningAlgorithm? = nil) {
        self.zone = zone
        self.tag = tag
        self.algorithm = algorithm
    }
}

/// The body of `POST /v1/signing/parent`: a key whose DS record the parent has.
package struct SigningKeyRequest: Hashable, Sendable {
    package var zone: String
    /// The tag of the key; missing for the one whose DS record the parent should have.
    package var tag: UInt16?

    package init(zone: String, tag: UInt16? = nil) {
        self.zone = zone
        self.tag = tag
    }
}

/// The body of `POST /v1/signing/disable`: a zone that is not to be signed any more.
package struct SigningDisableRequest: Hashable, Sendable {
    package var zone: String
    /// Somebody confirms that the parent removed its DS records, and that their TTL is over.
    package var parentRemoved: Bool

    package init(zone: String, parentRemoved: Bool = false) {
        self.zone = zone
        self.parentRemoved = parentRemoved
    }
}
