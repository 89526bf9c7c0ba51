import DNSWire
import ForeignZones
import Inventory
import Records

/// Finds the zones of a server that hold our names. A server does not list its zones, so it is
/// asked for the SOA of names: the answer names the zone around them. Pure.
struct ZoneFinder: Sendable {
    /// The cached result of the SOA query for a name.
    private struct Answer {
        /// The zone that holds the name; `nil` if the server has none.
        let zone: DomainName?
        let at: ContinuousClock.Instant
        /// The answer was signed, or there is no key to sign with.
        let isVerified: Bool

        func isOld(_ now: ContinuousClock.Instant) -> Bool {
            now - at > (zone == nil ? lifetimes.none : lifetimes.zone)
        }
    }

    /// How long an answer is cached. A negative answer expires sooner, since somebody may be about
    /// to create the zone.
    static let lifetimes: (zone: Duration, none: Duration) = (.seconds(600), .seconds(50))
    /// How long a serial is taken to stay: a little less than the time between two surveys at rest.
    static let serialLifetime = Duration.seconds(50)
    /// How many answers are remembered.
    static let maximum = 200_000

    private var answers: [DomainName: Answer] = [:]
    /// Zones that were added, removed or restored since the last call of `drainChanges`.
    private var changed: Set<DomainName> = []
    /// The last serial that was seen of each zone.
    private var serials: [DomainName: UInt32] = [:]
    /// When the server last told each zone's serial.
    private var serialTimes: [DomainName: ContinuousClock.Instant] = [:]
    /// The serials that our own updates explain.
    var watch = SerialWatch()
    /// The server has answered as another pipam does.
    var isPipam = false

    /// The names whose zone has to be asked for, sorted.
    func unknown(_ names: Set<DomainName>, now: ContinuousClock.Instant) -> [DomainName] {
        names.filter { name in
            answers[name].map { $0.isOld(now) } ?? true
        }.sorted()
    }

    /// At most `limit` names whose answers are too old to be used.
    func outdated(_ limit: Int, now: ContinuousClock.Instant) -> [DomainName] {
        Array(answers.lazy.filter { $0.value.isOld(now) }.map(\.key).prefix(limit))
    }

    /// The zones whose serial has to be asked for again.
    func unwatched(now: ContinuousClock.Instant) -> Set<DomainName> {
        Set(serialTimes.filter { now - $0.value > Self.serialLifetime }.keys)
    }

    /// Zones that were added, removed or restored since the last call.
    mutating func drainChanges() -> Set<DomainName> {
        defer { changed = [] }
        return changed
    }

    /// Records a zone's serial. One that is lower than before comes from a backup.
    mutating func recordSerial(
        serial: UInt32, of zone: DomainName, now: ContinuousClock.Instant = .now
    ) {
        if let earlier = serials[zone], ZoneChanges.isEarlier(serial, than: earlier) {
            changed.insert(zone)
        }
        serials[zone] = serial
        serialTimes[zone] = now
        watch.see(serial, of: zone)
    }

    /// The zone around a name; `nil` if the server has none, or was not asked.
    func zone(around name: DomainName) -> DomainName? { answers[name]?.zone }

    /// Whether any cached answer names a zone that is not in `doubtful`.
    func hasZone(outside doubtful: [DomainName: some Any]) -> Bool {
        answers.values.contains { answer in answer.zone.map { doubtful[$0] == nil } ?? false }
    }

    /// Names that unverified answers denied, though the server has a zone around them, sorted. Knot
    /// signs no refusal of names outside its zones, so such an answer alone proves little.
    var contradictions: [DomainName] {
        let denied = answers.filter { !$0.value.isVerified }.keys
        guard !denied.isEmpty else { return [] }
        let zones = Set(answers.values.compactMap(\.zone))
        return denied.filter { name in
            name.selfAndAncestors.contains(where: zones.contains)
        }.sorted()
    }

    /// Records the zone around a name; `nil` if the server has none.
    mutating func recordZone(
        _ name: DomainName, zone: DomainName?, now: ContinuousClock.Instant,
        isVerified: Bool = true
    ) {
        if answers.count >= Self.maximum {
            answers = answers.filter { !$0.value.isOld(now) }
            if answers.count >= Self.maximum { answers = [:] }
        }
        if let known = answers[name], known.zone != zone {
            changed.formUnion([known.zone, zone].compactMap(\.self))
        }
        if zone != name { serialTimes[name] = nil }
        answers[name] = Answer(zone: zone, at: now, isVerified: isVerified)
    }

    // MARK: Queries

    /// A name in a zone that every pipam has built in, so that its answer tells what the server is.
    static let tells = Set([DomainName("254.169.in-addr.arpa")].compactMap(\.self))

    /// The label counts of the smallest reverse zones that are looked for: /24 and /64 networks.
    private static let reverseLabels = (v4: 5, v6: 18)

    /// The name to ask for to find the zone of an entry. Neighbouring entries share one, so that
    /// few queries are needed.
    static func probe(for owner: DomainName, listed: Set<DomainName>) -> DomainName {
        if listed.contains(owner) { return owner }
        let limit =
            owner.isAtOrBelow(.inAddrArpa)
            ? reverseLabels.v4
            : owner.isAtOrBelow(.ip6Arpa) ? reverseLabels.v6 : owner.labelCount - 1
        var name = owner
        while name.labelCount > max(limit, 1), let parent = name.parent { name = parent }
        return name
    }

    /// Builds the SOA query for a name.
    static func question(_ name: DomainName, id: UInt16) -> RequestWriter {
        RequestWriter(id: id, name: name.wire, type: RecordType.soa.rawValue)
    }

    /// What the answer to an SOA query says about the zone of a name.
    enum Finding: Hashable {
        /// This zone holds it.
        case zone(DomainName)
        /// No zone of the server holds it.
        case none
        /// The name is an alias, or redirected: the one above it has to be asked for.
        case above(DomainName)
        /// The server could not tell, with this response code.
        case failed(UInt16)
    }

    /// Reads the answer to the query for a name.
    static func finding(_ message: ServerMessage, for name: DomainName) -> Finding {
        let isNone = message.code == ResponseCode.nameError.rawValue
        guard isNone || message.code == ResponseCode.noError.rawValue else {
            let denials: [ResponseCode] = [.refused, .notAuthorized]
            return denials.contains { $0.rawValue == message.code } ? .none : .failed(message.code)
        }
        guard message.header.flags.contains(.authoritative) else { return .none }
        let isAlias = message.answers.contains {
            $0.type == RecordType.cname.rawValue || $0.type == RecordType.dname.rawValue
        }
        if isAlias { return name.parent.map { .above($0) } ?? .none }
        let authority = (message.answers + message.authorities).first {
            $0.type == RecordType.soa.rawValue
        }
        guard let authority, let zone = DomainName(wire: authority.owner),
            name.isAtOrBelow(zone), !isBuiltIn(authority), !isFromPipam(message)
        else { return .none }
        return .zone(zone)
    }

    /// The serial in an answer that names a zone.
    static func serial(in message: ServerMessage) -> UInt32? {
        (message.answers + message.authorities).first { $0.type == RecordType.soa.rawValue }?.serial
    }

    /// Whether an answer is from one of pipam's built-in empty zones, which have the SOA record of
    /// RFC 6303 section 3 and take no updates.
    static func isFromPipam(_ message: ServerMessage) -> Bool {
        let contact = DomainName("nobody.invalid")?.wire ?? []
        return (message.answers + message.authorities).contains {
            $0.type == RecordType.soa.rawValue
                && $0.data.starts(with: $0.owner + contact + [0, 0, 0, 1])
        }
    }

    /// Whether an SOA record is from one of BIND's automatic empty zones (RFC 6303). Their SOA
    /// names the zone itself as its server, the root as its contact, and the serial 0.
    private static func isBuiltIn(_ authority: WireRecord) -> Bool {
        authority.data.starts(with: authority.owner + [0, 0, 0, 0, 0])
            && authority.data.count == authority.owner.count + 1 + 20
    }
}
