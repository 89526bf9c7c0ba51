/// The operations that sign zones (DNSSEC).
/// - Group: zones
package enum SigningAPI {
    /// List the signed zones with their keys.
    /// - ID: getSigning
    /// - `zone`: The name of the zone; the dot at the end may be left out.
    /// - Example: {zone: example.com.}
    package static let list = ControlOperation<String?, SigningListAnswer>(
        .get("/v1/signing", reading: .linearizable, membersMayAsk: true, answeredBy: .leaderIfAny),
        defaults: nil,
        fields: [Field("zone", \.self, .domainName)])

    /// Sign a zone.
    ///
    /// After the first step of `POST /v1/signing/disable`, the zone stays signed with its keys.
    /// - ID: enableSigning
    /// - Example: {zone: example.com., algorithm: ed25519}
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

    /// Start replacing one key, or all keys by keys of another algorithm.
    /// - ID: rollKey
    /// - Example: {zone: example.com.}
    package static let roll = ControlOperation<SigningRollRequest, SigningListAnswer>(
        .post("/v1/signing/roll", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("tag", \.tag, .number),
            Field("algorithm", \.algorithm, .word),
        ])

    /// Confirm that the parent zone has the DS record of a key.
    /// - ID: confirmParent
    /// - Example: {zone: example.com., tag: 20326}
    package static let confirmParent = ControlOperation<SigningKeyRequest, SigningListAnswer>(
        .post("/v1/signing/parent", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("tag", \.tag, .number),
        ])

    /// Stop signing a zone.
    ///
    /// The answer to the second step has the zones that are still signed.
    /// - ID: disableSigning
    /// - Example: {zone: example.com.}
    package static let disable = ControlOperation<SigningDisableRequest, SigningListAnswer>(
        .post("/v1/signing/disable", membersMayAsk: true, answeredBy: .leader),
        defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("parent_removed", \.parentRemoved, .flag),
        ])

    /// Let a zone replace the copies at secondaries that this cluster did not make.
    ///
    /// The answer has the zones that are signed.
    /// - ID: allowUnsigned
    /// - Request: AllowUnsignedRequest
    /// - `zone`: The name of the zone.
    /// - Example: {zone: example.com.}
    package static let allowUnsigned = ControlOperation<String, SigningListAnswer>(
        .post("/v1/signing/allow-unsigned", membersMayAsk: true, answeredBy: .leader),
        defaults: "",
        fields: [Field("zone", \.self, .domainName).required()])

    private static let longest = SigningEnableRequest.maximumSeconds
}

/// The body of `POST /v1/signing/enable`: a zone that is to be signed.
package struct SigningEnableRequest: Hashable, Sendable {
    /// The name of the zone.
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

/// The request of `POST /v1/signing/roll`. Give `tag` to replace one key, or `algorithm` to replace
/// all keys by keys of that algorithm, but not both.
package struct SigningRollRequest: Hashable, Sendable {
    /// The name of the zone.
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
    /// The name of the zone.
    package var zone: String
    /// The tag of the key whose DS record the parent zone has; by default the newest key that needs
    /// one.
    package var tag: UInt16?

    package init(zone: String, tag: UInt16? = nil) {
        self.zone = zone
        self.tag = tag
    }
}

/// The request of `POST /v1/signing/disable`. If the zone is already served signed, send it twice:
/// first without `parent_removed`, then with it when the parent zone's DS records have expired
/// everywhere.
package struct SigningDisableRequest: Hashable, Sendable {
    /// The name of the zone.
    package var zone: String
    /// Confirm that the parent zone no longer has a DS record and that the record's TTL has passed.
    /// The signing then ends.
    package var parentRemoved: Bool

    package init(zone: String, parentRemoved: Bool = false) {
        self.zone = zone
        self.parentRemoved = parentRemoved
    }
}
