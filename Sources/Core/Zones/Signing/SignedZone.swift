import Inventory
package import Records

/// The signed version of a zone; `Zone` has the zone as it should be. Until everything is signed,
/// the zone is served unsigned. From then on this version is served, so that a change is seen once
/// it is signed.
package struct SignedZone: Hashable, Sendable {
    package internal(set) var policy: SigningPolicy
    /// The zone's DNSSEC keys, sorted by key tag.
    package internal(set) var keys: [ZoneKey]
    /// Counts changes of `policy` and `keys`.
    package internal(set) var version: UInt64
    /// The number of `ZonePublication`s applied so far.
    package internal(set) var round: UInt64
    /// Name servers answer with this version.
    package internal(set) var isServed: Bool
    /// What resolvers may still have of earlier versions; `nil` until a leader has said so, which
    /// it does from level 8 on.
    package internal(set) var caches: CacheHorizon?
    /// Sets that differ between the zone and this version: they have yet to be signed.
    package internal(set) var open: Set<RecordSetKey> = []
    private var content = ZoneContent()
    private var calendar = SignatureCalendar()

    /// A signed zone without sets: a new one, or one from a snapshot.
    package init(
        policy: SigningPolicy, keys: [ZoneKey], version: UInt64 = 1, round: UInt64 = 0,
        isServed: Bool = false, caches: CacheHorizon? = nil
    ) {
        self.policy = policy
        self.keys = keys.sorted { $0.tag < $1.tag }
        self.version = version
        self.round = round
        self.isServed = isServed
        self.caches = caches
    }

    /// Adds or replaces a set; `nil` removes it. Returns the former one.
    mutating func replace(
        _ key: RecordSetKey, with set: RecordSet?, in apex: DomainName
    ) -> RecordSet? {
        let former = content.replace(key, with: set, in: apex)
        if former != set {
            if let former { calendar.count(former, -1) }
            if let set { calendar.count(set, 1) }
        }
        return former
    }

    /// Every set with its signatures, including the SOA and those that only signing makes.
    package var sets: RecordSetTable { content.sets }

    /// Every set in canonical order.
    package var allSets: [RecordSet] { Array(sets).inCanonicalOrder }

    /// The size of all sets in a zone transfer, in octets.
    var setsOctets: Int { content.octets }

    /// The sum of the hashes of all sets.
    package var contentDigest: Digest128 { content.digest }

    /// How many signatures there are.
    package var signatureCount: Int { calendar.count }

    /// When the first signature expires, to the hour, in seconds since 1970; `nil` for none.
    package func firstExpirySeconds(near seconds: UInt64) -> UInt64? {
        calendar.firstEndSeconds(near: seconds)
    }
}
