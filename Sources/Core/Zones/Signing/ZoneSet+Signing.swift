package import Inventory
package import Records

// Signed zones. What such a zone should hold is derived as for any other. The leader signs it and
// publishes the outcome; until then name servers answer with the last signed version.

extension ZoneSet {
    /// Whether name servers answer with the signed version of the zone.
    package func isServedSigned(_ apex: DomainName) -> Bool { signed[apex]?.isServed ?? false }

    /// The signed version of a zone; `nil` if the zone does not exist or is not to be signed.
    package func signedZone(_ apex: DomainName) -> SignedZone? {
        zones[apex] == nil ? nil : signed[apex]
    }

    /// Enables signing for a zone, or changes its policy or keys. Takes effect with the next
    /// publication.
    package mutating func sign(_ apex: DomainName, _ policy: SigningPolicy, by keys: [ZoneKey]) {
        let keys = keys.sorted { $0.tag < $1.tag }
        guard signed[apex] != nil else {
            signed[apex] = SignedZone(policy: policy, keys: keys)
            openAll(of: apex)
            return
        }
        signed[apex]?.policy = policy
        signed[apex]?.keys = keys
        signed[apex]?.version += 1
    }

    /// Ends the signing of a zone: it is served unsigned, at its next serial.
    package mutating func unsign(_ apex: DomainName, atSeconds seconds: UInt64) -> [ZoneChange] {
        guard let former = signed.removeValue(forKey: apex), former.isServed, zones[apex] != nil
        else { return [] }
        _ = advance(apex, atSeconds: seconds)
        updateJournal(apex, since: nil)
        return [.replaced(apex: apex, sets: zones[apex]?.allSets ?? [])]
    }

    /// Sets the signed zones from a snapshot, before `restore`.
    package mutating func adopt(_ signed: [DomainName: SignedZone]) {
        self.signed = signed
    }
}

// MARK: - Publications

extension ZoneSet {
    /// Why a publication cannot be applied.
    package enum PublicationError: Error, Hashable, Sendable {
        /// The zone is not there, or not to be signed.
        case notSigned
        /// The publication is for another state of the zone, which has had `round` publications.
        case stale(round: UInt64)
        /// The publication has no SOA record with its serial.
        case missingSOA
        case duplicateSet
        case outsideZone(DomainName)
    }

    /// Applies a publication. A zone that is served signed shows the change at once; any other is
    /// served signed once everything is signed.
    package mutating func publish(
        _ publication: ZonePublication
    ) throws(PublicationError) -> [ZoneChange] {
        let apex = publication.apex
        // Only two values are read: a second reference to the signed zone would have it copied.
        guard let serial = zones[apex]?.serial, let round = signed[apex]?.round else {
            throw .notSigned
        }
        guard round == publication.round else { throw .stale(round: round) }
        try publication.check()
        let wasServed = isServedSigned(apex)
        if wasServed || publication.isComplete {
            guard publication.serial.isLater(than: serial) else { throw .stale(round: round) }
            guard publication.holdsAuthority else { throw .missingSOA }
        }
        if wasServed { setSerial(publication.serial, of: apex) }
        let changes = writeSigned(publication)
        if wasServed { return follow(publication, changes) }
        guard publication.isComplete else { return [] }
        return begin(publication)
    }

    /// Applies a publication although this node may have derived another content or serial than the
    /// leader that signed it. A refusal would make all later rounds stale, and the zone unsigned.
    package mutating func impose(_ publication: ZonePublication) throws(PublicationError) {
        let apex = publication.apex
        guard zones[apex] != nil, let round = signed[apex]?.round else { throw .notSigned }
        // The leader repeats a zone's first round if the zone has changed meanwhile.
        let isRepeat =
            publication.round + 1 == round
            && publication.changed.contains { $0.key.type == .dnskey }
        guard publication.round == round || isRepeat else { throw .stale(round: round) }
        try publication.check()
        signed[apex]?.round = publication.round
        _ = writeSigned(publication)
        guard publication.holdsAuthority, isServedSigned(apex) || publication.isComplete else {
            return
        }
        setSerial(publication.serial, of: apex)
        review([RecordSetKey(owner: apex, type: .soa)], in: apex)
        signed[apex]?.isServed = true
        updateJournal(apex, since: nil)
    }

    /// Writes the leader's signed changes into the signed zone, and returns them for the journal.
    private mutating func writeSigned(_ publication: ZonePublication) -> [ZoneJournal.Change] {
        let apex = publication.apex
        var changes: [ZoneJournal.Change] = []
        for set in publication.changed {
            let shared = set.sharingMemory(with: zones[apex]?.sets.sets(at: set.key.owner) ?? [])
            let former = signed[apex]?.replace(shared.key, with: shared, in: apex)
            if former != set { changes.append(.init(former: former, present: set)) }
        }
        for key in publication.removed {
            guard let former = signed[apex]?.replace(key, with: nil, in: apex) else { continue }
            changes.append(.init(former: former, present: nil))
        }
        signed[apex]?.round += 1
        signed[apex]?.caches = publication.caches
        review(publication.changed.map(\.key) + publication.removed, in: apex)
        return changes
    }

    /// Journals the signed changes of a zone that is already served signed, and returns them as an
    /// incremental `ZoneChange`.
    private mutating func follow(
        _ publication: ZonePublication, _ changes: [ZoneJournal.Change]
    ) -> [ZoneChange] {
        appendToJournal(changes, in: publication.apex)
        return [
            .signed(
                ZoneDifference(
                    apex: publication.apex,
                    removed: changes.lazy.filter { $0.present == nil }.compactMap(\.former?.key)
                        .sorted(),
                    changed: changes.compactMap(\.present).sorted { $0.key < $1.key }))
        ]
    }

    /// Starts serving a zone's signed version, unless some sets are still unsigned.
    private mutating func begin(_ publication: ZonePublication) -> [ZoneChange] {
        let apex = publication.apex
        let former = serials[apex]
        setSerial(publication.serial, of: apex)
        review([RecordSetKey(owner: apex, type: .soa)], in: apex)
        guard let zone = signed[apex], zone.open.isEmpty else {
            if let former { setSerial(former, of: apex) }
            review([RecordSetKey(owner: apex, type: .soa)], in: apex)
            return []
        }
        signed[apex]?.isServed = true
        updateJournal(apex, since: nil)
        return [.replaced(apex: apex, sets: zone.allSets)]
    }
}

extension ZonePublication {
    /// Throws unless each set is named once and lies in the zone.
    fileprivate func check() throws(ZoneSet.PublicationError) {
        let keys = changed.map(\.key) + removed
        guard Set(keys).count == keys.count else { throw .duplicateSet }
        if let foreign = keys.first(where: { !$0.owner.isAtOrBelow(apex) }) {
            throw .outsideZone(foreign.owner)
        }
    }

    /// Whether the changes include the zone's SOA record, with this publication's serial.
    fileprivate var holdsAuthority: Bool {
        let key = RecordSetKey(owner: apex, type: .soa)
        guard let set = changed.first(where: { $0.key == key }), let data = set.data.first else {
            return false
        }
        return set.data.count == 1
            && data.suffix(20).prefix(4).elementsEqual(
                serial.number.networkOctets)
    }
}

// MARK: - What is to be signed

extension ZoneSet {
    /// Updates which sets of a zone differ from its signed version.
    mutating func review(_ keys: some Sequence<RecordSetKey>, in apex: DomainName) {
        guard let zone = zones[apex] else { return }
        for key in keys where !key.type.isForSigning {
            if signed[apex]?.sets[key]?.unsigned == zone.set(key) {
                signed[apex]?.open.remove(key)
            } else {
                signed[apex]?.open.insert(key)
            }
        }
    }

    /// Updates which sets still need signing after a zone was rebuilt.
    ///
    /// - Parameter former: what it was before.
    mutating func review(_ apex: DomainName, since former: Zone?) {
        guard signed[apex] != nil, let zone = zones[apex] else { return }
        review(zone.keys(differentFrom: former), in: apex)
        review([RecordSetKey(owner: apex, type: .soa)], in: apex)
    }

    /// Recomputes which sets still need signing, by comparing the whole zone with its signed
    /// version.
    mutating func openAll(of apex: DomainName) {
        guard let zone = zones[apex], let present = signed[apex] else { return }
        signed[apex]?.open = []
        review(zone.sets.keys, in: apex)
        review(present.sets.keys, in: apex)
        review([RecordSetKey(owner: apex, type: .soa)], in: apex)
    }

    /// Forgets the signatures of a zone that was removed; its keys stay.
    mutating func forgetSigned(_ apex: DomainName) {
        guard let former = signed[apex] else { return }
        signed[apex] = SignedZone(
            policy: former.policy, keys: former.keys, version: former.version,
            round: former.round + 1, caches: former.caches)
    }
}

// MARK: - Rebuilt zones

extension ZoneSet {
    /// The change of a rebuilt zone that is served signed; the leader has yet to sign it.
    mutating func draft(_ apex: DomainName, since before: Zone?) -> ZoneChange {
        review(apex, since: before)
        return .drafted(
            zones[apex]?.difference(from: before)
                ?? ZoneDifference(apex: apex, removed: [], changed: []))
    }
}

// MARK: - Snapshots

extension SignedZone {
    /// Adds a set from a snapshot; `false` if it is there already, or does not lie in the zone.
    package mutating func restore(_ set: RecordSet, in apex: DomainName) -> Bool {
        guard set.key.owner.isAtOrBelow(apex) else { return false }
        return replace(set.key, with: set, in: apex) == nil
    }
}
