/// The answer of `GET /v1/signing` and of all requests that change signing.
package struct SigningListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The time on the agent's clock, in seconds since 1970.
    package let time: UInt64
    /// The signed zones, sorted by name.
    package let zones: [SigningStatus]
    /// What a person should check after this request; missing if nothing.
    package var warnings: [String]?

    package init(index: UInt64, time: UInt64, zones: [SigningStatus] = []) {
        self.index = index
        self.time = time
        self.zones = zones
    }
}

/// The state of a signed zone and its keys.
package struct SigningStatus: Codable, Hashable, Sendable {
    /// The state of the signing.
    /// - Name: SigningState
    package enum State: String, Codable, Hashable, Sendable, CaseIterable {
        /// The zone is served unsigned until all of it is signed.
        case preparing
        /// The zone is served signed.
        case signed
        /// The parent is asked to remove its DS records.
        case leaving
    }

    /// The apex, with the dot at the end.
    /// - Schema: DomainName
    package let zone: String
    package let state: State
    package let algorithm: SigningAlgorithm
    package let denial: SigningDenial
    /// The serial of the current version of the zone.
    package let serial: UInt32
    /// How many changed record sets are not signed yet.
    package let waiting: Int
    /// When the first signature expires, in seconds since 1970; missing if there is none yet.
    package let expires: UInt64?
    /// When the agent will do the next step by itself, in seconds since 1970.
    package let nextStep: UInt64?
    /// What a person has to do, such as adding a DS record to the parent zone.
    package let task: String?
    /// Why the zone is not signed as it should be; missing if it is.
    package let problem: String?
    /// The zone's keys, in order of their tags.
    package let keys: [SigningKeyItem]
    /// `true` if the zone was removed and only its keys are left; otherwise missing.
    package var isRemoved: Bool?

    package init(
        zone: String, state: State, algorithm: SigningAlgorithm, denial: SigningDenial,
        serial: UInt32, waiting: Int = 0, expires: UInt64? = nil, nextStep: UInt64? = nil,
        task: String? = nil, problem: String? = nil, keys: [SigningKeyItem] = []
    ) {
        self.zone = zone
        self.state = state
        self.algorithm = algorithm
        self.denial = denial
        self.serial = serial
        self.waiting = waiting
        self.expires = expires
        self.nextStep = nextStep
        self.task = task
        self.problem = problem
        self.keys = keys
    }
}

/// An algorithm for signatures, by its mnemonic (RFC 8624 section 3.1).
package enum SigningAlgorithm: String, Codable, Hashable, Sendable, CaseIterable {
    /// ECDSA on P-256 with SHA-256.
    case ecdsap256sha256
    case ed25519
}

/// How the zone proves that a name does not exist.
package enum SigningDenial: String, Codable, Hashable, Sendable, CaseIterable {
    /// By the names before and after it.
    case nsec
    /// By hashes of the names before and after it.
    case nsec3
}

/// A key of a signed zone.
package struct SigningKeyItem: Codable, Hashable, Sendable {
    /// What a key signs.
    /// - Name: SigningRole
    package enum Role: String, Codable, Hashable, Sendable, CaseIterable {
        /// All records, the keys included.
        case combined
        /// Only the keys.
        case keySigning = "key-signing"
        /// All records except the keys.
        case zoneSigning = "zone-signing"
    }

    /// The stages of a key's life.
    /// - Name: SigningStage
    package enum Stage: String, Codable, Hashable, Sendable, CaseIterable {
        /// A key of a new algorithm: it signs, but is not in the zone yet.
        case presigning
        /// In the zone, so that every resolver knows the key before it is needed.
        case published
        case active
        /// Replaced, but in the zone until no resolver needs the key any more.
        case retired
        /// A key of the previous algorithm: it still signs, but is not in the zone any more.
        case fading
    }

    /// The key tag.
    package let tag: UInt16
    package let role: Role
    package let algorithm: SigningAlgorithm
    /// Says whether the key is in the zone, and whether it signs.
    package let stage: Stage
    /// Since when it has this stage, in seconds since 1970.
    package let since: UInt64
    /// When somebody confirmed that the parent has the key's DS record, in seconds since 1970;
    /// missing before that.
    package let parentSince: UInt64?
    /// The DS record that the parent should have; missing for a key that needs none.
    package let ds: String?
    /// Whether the parent may have the DS record now, without resolvers rejecting the zone; missing
    /// for a key that needs none.
    package var dsReady: Bool?
    /// When it will be ready, in seconds since 1970; missing if it is, or that is not known yet.
    package var dsReadyAt: UInt64?
    /// The key's DNSKEY record.
    package let dnskey: String

    package init(
        tag: UInt16, role: Role, algorithm: SigningAlgorithm, stage: Stage, since: UInt64,
        parentSince: UInt64? = nil, ds: String? = nil, dnskey: String
    ) {
        self.tag = tag
        self.role = role
        self.algorithm = algorithm
        self.stage = stage
        self.since = since
        self.parentSince = parentSince
        self.ds = ds
        self.dnskey = dnskey
    }
}
