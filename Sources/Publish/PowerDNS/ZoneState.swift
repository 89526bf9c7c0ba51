import ForeignZones
import HTTPClient
import Inventory
import Planning
import Records
import URLEncoding

/// What the provider remembers of a zone between its calls.
struct ZoneState {
    let name: DomainName
    /// The zone as the server lists it; `nil` until it is created.
    var zone: ServerZone?
    /// Why nothing may be written; `nil` if it may.
    var obstacle: ProviderError?
    /// The zone's settings at the server; `nil` until they are read.
    var details: ZoneDetails?
    /// When `details` were read.
    var detailsReadAt: ContinuousClock.Instant?
    /// Whether a write may have left empty non-terminals or DNSSEC data for PowerDNS to rectify.
    /// True at first, since nothing is known of earlier writes.
    var needsRectifying = true
    /// The zone's delegations and DNAME redirections.
    var cuts: Cuts
    /// Whether the zone's ownership marks are TXT records instead of comments.
    var usesRegistry = false
    /// Whether the server's search API works for this zone; `nil` until it was tried.
    var searches: Bool?
    /// Record sets in the zone when it was last read as a whole.
    var setCount = 0
    /// A change before this instant may get the same serial as the last one.
    private(set) var nextSecond: ContinuousClock.Instant?
    /// Comments of others that have to be kept.
    private(set) var otherComments: [RecordSetKey: [Comment]] = [:]
    /// The TXT ownership marks, or what occupies their names, keyed by the marked record set.
    private(set) var registry: [RecordSetKey: RegistryEntry] = [:]
    /// Sets that are missing though they have a mark of ours.
    private(set) var orphaned: Set<RecordSetKey> = []
    /// What is known of groups that were refused.
    var suspects = Suspects()
    /// What is known of writes that failed without a cause.
    var failures = ServerFailures<EncodedGroup>()
    /// The names that were read individually since the last survey.
    private var readPlaces: Set<DomainName> = []
    /// The names whose TXT ownership marks were read for all record types.
    private var markedPlaces: Set<DomainName> = []
    private var isReadWhole = false

    /// How long details are used before they are read again.
    static let detailsLifetime: Duration = .seconds(60)

    /// A zone of which nothing was read.
    init(_ name: DomainName, zone: ServerZone?, obstacle: ProviderError? = nil) {
        self.name = name
        self.zone = zone
        self.obstacle = obstacle
        cuts = Cuts(apex: name, now: .now)
    }

    /// The zone's path below the server's; `nil` until the zone is created.
    var path: String? { zone.map { "/zones/\(URLText.encoded($0.id, keeping: "="))" } }

    /// Takes over what still holds from the zone's state before a survey.
    mutating func inherit(_ earlier: ZoneState, now: ContinuousClock.Instant) {
        usesRegistry = earlier.usesRegistry
        suspects = earlier.suspects
        failures = earlier.failures
        nextSecond = earlier.nextSecond
        if zone == earlier.zone {
            searches = earlier.searches
            setCount = earlier.setCount
            needsRectifying = earlier.needsRectifying
            if !earlier.hasOldDetails(now: now) {
                details = earlier.details
                detailsReadAt = earlier.detailsReadAt
                obstacle = obstacle ?? earlier.obstacle
            }
        }
        if !earlier.cuts.isOutdated(now: now) { cuts = earlier.cuts }
    }

    /// Details are missing or too old.
    func hasOldDetails(now: ContinuousClock.Instant) -> Bool {
        guard let detailsReadAt, details != nil else { return true }
        return now - detailsReadAt > Self.detailsLifetime
    }

    /// Caches the comments and marks read at the names `places`, or in the whole zone if `nil`.
    /// `withMarks` says that the TXT marks of all record types were read for these names.
    mutating func remember(
        _ contents: ZoneContents, places: Set<DomainName>?, withMarks: Bool
    ) {
        if let places {
            otherComments = otherComments.filter { !places.contains($0.key.owner) }
            registry = registry.filter { !places.contains($0.key.owner) }
            orphaned = orphaned.filter { !places.contains($0.owner) }
            readPlaces.formUnion(places)
            if withMarks { markedPlaces.formUnion(places) }
        } else {
            otherComments = [:]
            registry = [:]
            orphaned = []
            isReadWhole = true
        }
        otherComments.merge(contents.otherComments) { $1 }
        registry.merge(contents.registry) { $1 }
        let ours = contents.registry.filter(\.value.isOurs).map(\.key)
        if !ours.isEmpty {
            orphaned.formUnion(Set(ours).subtracting(contents.sets.map(\.key)))
            if !contents.hasOwnComments { usesRegistry = true }
        }
    }

    /// Records which sets were written: their marks are orphaned no longer.
    mutating func markWritten(_ keys: [RecordSetKey]) {
        orphaned.subtract(keys)
        guard !keys.isEmpty else { return }
        // There are no names between the apex and those directly below it.
        let mayHaveNamesBetween = keys.contains { $0.owner != name && $0.owner.parent != name }
        if details?.isSigned != false || mayHaveNamesBetween { needsRectifying = true }
    }

    /// Records a change of the zone.
    mutating func recordChange(now: ContinuousClock.Instant) { nextSecond = now + .seconds(1) }

    /// The names among `places` that were not read since the last survey; with `withMarks`, also
    /// those whose TXT marks were not read for all record types.
    func unread(_ places: Set<DomainName>, withMarks: Bool) -> Set<DomainName> {
        isReadWhole || zone == nil ? [] : places.subtracting(withMarks ? markedPlaces : readPlaces)
    }
}
