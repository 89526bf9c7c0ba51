package import Inventory
package import Problems
import Records
import Signing
package import Zones

/// The DS records of one of our zones, in a parent zone that is ours too.
package struct OwnDelegation: Sendable {
    let apex: DomainName
    let parent: DomainName
    /// `nil` if the parent has none.
    private let records: RecordSet?
    private let keys: [ZoneKey]

    /// `nil` unless we have a zone around `apex` that says which keys it has.
    package init?(of apex: DomainName, in zones: ZoneSet) {
        guard let parent = zones.outerZone(of: apex), let zone = zones.zones[parent],
            zone.set(RecordSetKey(owner: apex, type: .ns)) != nil
        else { return nil }
        self.apex = apex
        self.parent = parent
        records = zone.set(RecordSetKey(owner: apex, type: .ds))
        keys = zones.signed[apex]?.keys.filter(\.role.signsKeys) ?? []
    }

    /// The delegations by which validating resolvers reject a zone, or soon will; sorted by name.
    /// Between two unsigned zones, DS records may be for a server that signs copies of them.
    static func broken(in zones: ZoneSet) -> [OwnDelegation] {
        guard !zones.signed.isEmpty else { return [] }
        return zones.zones.keys.compactMap { OwnDelegation(of: $0, in: zones) }
            .filter { zones.signed[$0.apex] != nil || zones.signed[$0.parent] != nil }
            .filter(\.isBroken).sorted { $0.apex < $1.apex }
    }

    /// Whether there are DS records, and none is of a key that stays. Once a new key is confirmed,
    /// the former one goes without another question.
    private var isBroken: Bool {
        let confirmed = keys.filter { $0.stage == .published && $0.parentSinceSeconds > 0 }
        let staying =
            confirmed.isEmpty
            ? keys.filter { $0.stage == .active || $0.stage == .published } : confirmed
        return records != nil && !staying.contains(where: names)
    }

    private func names(_ key: ZoneKey) -> Bool {
        records?.data.contains { KeyRecord.fits($0, key, apex: apex) } ?? false
    }

    /// The problem to report if the delegation is broken.
    var problem: Problem {
        .dsMismatch(
            apex, in: parent, records: records?.presentations ?? [],
            isOfFormerKey: isTrusted, isSigned: !keys.isEmpty)
    }

    /// Whether the parent has a DS record of one of the zone's keys, so that validators need it.
    package var isTrusted: Bool { keys.contains(where: names) }

    /// What speaks against the owner's word that the parent has a key's DS record.
    package func doubt(thatItHas key: ZoneKey) -> Phrase? {
        guard !names(key) else { return nil }
        let digest = KeyRecord.delegation(of: key, apex: apex).dropFirst(4)
        return """
            the parent zone \(domain: parent) is pipam's own, and has no DS record of key \
            \(key.tag); add it with `pipamctl record add \(apex) DS \(key.tag) \
            \(key.algorithm.rawValue) 2 \(DigitText.hexadecimal(digest).uppercased())`
            """
    }

    /// What speaks against the owner's word that the parent has no DS record any more.
    package var doubtThatItHasNone: Phrase? {
        guard records != nil else { return nil }
        return """
            the parent zone \(domain: parent) is pipam's own, and still has a DS record, so \
            validating resolvers reject \(domain: apex) while it is unsigned; run \
            `pipamctl record remove \(apex) DS`
            """
    }
}
