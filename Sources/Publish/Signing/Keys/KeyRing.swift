import Inventory
import OpenSSL
import Records
import Zones

/// The keys of a zone that sign, and the sets that publish its keys.
struct KeyRing: Sendable {
    let apex: DomainName
    let policy: SigningPolicy
    let keys: [ZoneKey]
    /// The keys that sign everything but keys: one of each algorithm, in order of their tags.
    private let zoneSigners: [OpenedKey]
    /// The keys that sign the zone's keys, in order of their tags.
    private let keySigners: [OpenedKey]
    /// The keys that sign the CDS and CDNSKEY sets. Keys that are not published are among them,
    /// since these sets are signed like any other.
    private let announcers: [OpenedKey]

    /// Throws if a key that has to sign is missing or not opened.
    init(
        apex: DomainName, policy: SigningPolicy, keys: [ZoneKey], opened: [OpenedKey]
    ) throws(SigningError) {
        self.apex = apex
        self.policy = policy
        self.keys = keys.sorted { $0.tag < $1.tag }
        let byTag = Dictionary(opened.map { ($0.key.tag, $0) }, uniquingKeysWith: { $1 })
        guard keys.contains(where: { $0.role.signsZone && $0.stage == .active }) else {
            throw .noKey(signs: "the zone")
        }
        zoneSigners = try Self.opened(Self.zoneSigners(among: keys), byTag)
        let signers = self.keys.filter(\.role.signsKeys)
        announcers = try Self.opened(signers, byTag)
        keySigners = try Self.opened(signers.filter(\.stage.isListed), byTag)
        guard !keySigners.isEmpty else { throw .noKey(signs: "the keys") }
    }

    /// The active key of each algorithm, or else its newest one that is not retired.
    private static func zoneSigners(among keys: [ZoneKey]) -> [ZoneKey] {
        Dictionary(grouping: keys.filter(\.role.signsZone), by: \.algorithm).values
            .compactMap { keys in
                let active = keys.filter { $0.stage == .active }
                let willing = active.isEmpty ? keys.filter { $0.stage != .retired } : active
                return willing.max { $0.isOlder(than: $1) }
            }
            .sorted { $0.tag < $1.tag }
    }

    /// Looks up the decrypted form of each key. Throws if one is missing or does not match.
    private static func opened(
        _ keys: [ZoneKey], _ opened: [UInt16: OpenedKey]
    ) throws(SigningError) -> [OpenedKey] {
        try keys.map { key throws(SigningError) in
            guard let open = opened[key.tag] else { throw .closedKey(tag: key.tag) }
            guard open.key.publicKey == key.publicKey else { throw .wrongKey(tag: key.tag) }
            return open
        }
    }

    /// The keys that sign a set of this type.
    func signers(of type: RecordType) -> [OpenedKey] {
        switch type {
        case .dnskey: keySigners
        case .cds, .cdnskey: announcers
        default: zoneSigners
        }
    }

    /// Whether the parent is not known to have a DS record, and is to get one.
    var awaitsFirstDS: Bool { !policy.isLeaving && keys.allSatisfy { $0.parentSinceSeconds == 0 } }

    /// The DNSKEY, CDS or CDNSKEY set.
    func set(_ type: RecordType, _ caches: CacheHorizon, atSeconds seconds: UInt64) -> RecordSet {
        let data: [[UInt8]]
        switch type {
        case .cds where policy.isLeaving: data = [KeyRecord.deletingDelegation]
        case .cdnskey where policy.isLeaving: data = [KeyRecord.deletingKey]
        case .cds:
            data = [KeyRecord.delegation(of: announced(caches, atSeconds: seconds), apex: apex)]
        case .cdnskey: data = [KeyRecord.data(of: announced(caches, atSeconds: seconds))]
        default:
            precondition(type == .dnskey, "\(type) does not tell of keys")
            data = keys.filter(\.stage.isListed).map(KeyRecord.data)
        }
        return RecordSet(
            owner: apex, type: type, ttlSeconds: policy.keyTTLSeconds, data: data)
    }

    /// The key to announce in CDS and CDNSKEY: the newest that every resolver has seen. A resolver
    /// that still had only older keys would reject the whole zone if the parent named a newer one.
    private func announced(_ caches: CacheHorizon, atSeconds seconds: UInt64) -> ZoneKey {
        let candidates = keys.filter { $0.role.signsKeys && $0.stage.isListed }
        let known = candidates.filter { announceSeconds(of: $0, caches) <= seconds }
        let preferred = known.filter { $0.stage != .retired }
        let choice = preferred.isEmpty ? (known.isEmpty ? candidates : known) : preferred
        guard let key = choice.max(by: { $0.isOlder(than: $1) }) else {
            preconditionFailure("no key of \(apex) signs keys")
        }
        return key
    }

    /// When every resolver has seen a key.
    private func announceSeconds(of key: ZoneKey, _ caches: CacheHorizon) -> UInt64 {
        key.stage == .published ? caches.knownSeconds(of: key, policy) : 0
    }

    /// When the CDS and CDNSKEY sets change next by themselves; `nil` if they do not.
    func nextAnnouncementSeconds(_ caches: CacheHorizon, after seconds: UInt64) -> UInt64? {
        keys.filter { $0.role.signsKeys && $0.stage.isListed }
            .map { announceSeconds(of: $0, caches) }.filter { $0 > seconds }.min()
    }
}

extension ZoneKey {
    /// Orders keys by age. Of two that were made at once, the one at the later stage is older.
    func isOlder(than other: ZoneKey) -> Bool {
        guard createdSeconds == other.createdSeconds else {
            return createdSeconds < other.createdSeconds
        }
        return stage == other.stage ? tag < other.tag : stage.progress > other.stage.progress
    }
}

extension ZoneKey.Stage {
    /// How far it is from the beginning of a key's life.
    fileprivate var progress: Int {
        switch self {
        case .presigning: 0
        case .published: 1
        case .active: 2
        case .retired: 3
        case .fading: 4
        }
    }
}
