package import Zones

/// The next steps for a zone's keys: what to do now, and what to wait for.
package struct KeyPlan: Hashable, Sendable {
    /// One change to a zone's DNSSEC keys.
    package enum Step: Hashable, Sendable {
        /// Makes a key that begins at this stage.
        case create(ZoneKey.Role, ZoneKey.Stage)
        /// Advances a key to its next stage, now.
        case advance(tag: UInt16, to: ZoneKey.Stage)
        /// Forgets a key.
        case remove(tag: UInt16)
    }

    /// What a key waits for before its next stage.
    package enum Wait: Hashable, Sendable {
        /// The zone's keys have yet to be published as they are now.
        case publication
        /// Until every set has a signature of the key.
        case coverage(tag: UInt16)
        /// Until no cache has a set without a signature of the key.
        case coverageSpread(tag: UInt16, untilSeconds: UInt64)
        /// Until every resolver can see the key.
        case spread(tag: UInt16, untilSeconds: UInt64)
        /// Until somebody confirms that the parent has the key's DS record.
        case parent(tag: UInt16)
        /// Until no cache has the parent's former DS records.
        case parentCaches(tag: UInt16, untilSeconds: UInt64)
        /// Until no set has a signature of the key.
        case signatures(tag: UInt16, count: Int)
        /// Until a key that the parent knows has replaced this one.
        case successor(tag: UInt16)
        /// Until no cache has anything that needs the key.
        case caches(tag: UInt16, untilSeconds: UInt64)
        /// Until the key is old enough to be replaced.
        case age(tag: UInt16, untilSeconds: UInt64)

        /// When the wait is over, in seconds since 1970; `nil` if it has no known end.
        package var untilSeconds: UInt64? {
            switch self {
            case .publication, .coverage, .parent, .signatures, .successor: nil
            case .coverageSpread(_, let seconds), .spread(_, let seconds),
                .parentCaches(_, let seconds), .caches(_, let seconds), .age(_, let seconds):
                seconds
            }
        }
    }

    /// The key changes that are due now, to be applied together.
    package var steps: [Step] = []
    /// What the keys are waiting for, sorted by key tag.
    package var waits: [Wait] = []

    /// When to check again if nothing else changes, in seconds since 1970; `nil` if no wait ends by
    /// time alone.
    package var nextSeconds: UInt64? { waits.compactMap(\.untilSeconds).min() }
}

/// Why a requested change of keys is refused.
package enum KeyRefusal: Error, Hashable, Sendable {
    /// The zone's keys have that algorithm already.
    case sameAlgorithm
    /// The zone has no keys of this role.
    case unusedRole(ZoneKey.Role)
    /// A key of the same role is being introduced or withdrawn.
    case underWay(tag: UInt16)
    /// The zone is about to be unsigned.
    case leaving
    /// The policy renews signatures almost as soon as they are made.
    case refreshTooEarly
    /// Caches may keep a key longer than a signature is still valid when it is renewed.
    case keyTTLTooLong
    /// Signatures would be valid for less than a day, or more than a year.
    case signatureLife
}

extension KeyRefusal: CustomStringConvertible {
    package var description: String {
        switch self {
        case .sameAlgorithm: "the zone's keys have that algorithm already"
        case .unusedRole(let role):
            switch role {
            case .combined: "the zone has separate keys for its keys and its records"
            case .keySigning, .zoneSigning: "one key signs everything in this zone"
            }
        case .underWay(let tag): "key \(tag) is still being changed; wait for it"
        case .leaving: "the zone is about to be unsigned"
        case .refreshTooEarly:
            "signatures must be valid for at least a third longer than the time that is left when "
                + "they are renewed"
        case .keyTTLTooLong:
            "the keys' TTL must not be longer than the time that a signature has left when it is "
                + "renewed"
        case .signatureLife: "signatures must be valid for one day to one year"
        }
    }
}
