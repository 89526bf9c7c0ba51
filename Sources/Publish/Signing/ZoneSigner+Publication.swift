import Inventory
package import Records
package import Zones

/// The signer's next batch of changes to a zone, while it is being assembled.
struct Draft {
    /// The approximate size limit of a publication, in bytes. With one more set of the largest
    /// size, it still fits into one command of the replicated log.
    static let octetsLimit = 512 * 1_024
    /// How many sets that are due may be renewed together with a change, so that a zone that
    /// changes all the time is renewed too.
    static let companionLimit = 32
    /// The approximate size of an RRSIG record.
    private static let signatureOctets = 128

    /// The time of signing, in seconds since 1970.
    let seconds: UInt64
    let setLimit: Int
    /// Whether the zone is already served signed, so that each batch has to leave it valid.
    let isServed: Bool
    /// The zone's own sets as they are to be; `nil` for those that are to be removed.
    var changes: [RecordSetKey: RecordSet?] = [:]
    /// Sets that stay and may need signatures, or may need none any more.
    var affected: Set<RecordSetKey> = []
    /// Names whose types changed, or that a delegation hides or no longer hides.
    var touched: Set<DomainName> = []
    /// Sets to publish. Those that are still to be signed are here without signatures.
    var changed: [RecordSetKey: RecordSet] = [:]
    var removed: Set<RecordSetKey> = []
    /// Sets that are signed together at the end, each once.
    var toSign: [RecordSet] = []
    /// How many of the caller's changed but unpublished ("open") sets this batch covers.
    var handledOpen = 0
    private(set) var estimatedSets = 0
    private(set) var estimatedOctets = 0

    var isEmpty: Bool { estimatedSets == 0 }

    /// There is room for more sets.
    var hasRoom: Bool { estimatedSets < setLimit && estimatedOctets < Self.octetsLimit }

    /// Adds the estimated size of a set, and of sets of the chain that change with it.
    mutating func reckon(_ set: RecordSet?, neighbours: Int = 0) {
        estimatedSets += 1 + neighbours
        let data = set.map { set in
            set.data.reduce(set.key.owner.wire.count) { $0 + $1.count + 4 }
        }
        estimatedOctets += (data ?? 64) + Self.signatureOctets * (1 + 2 * neighbours)
    }
}

extension ZoneSigner {
    /// The maximum number of record sets in one publication, unless a single name has more.
    package static let setLimit = 1_000

    /// Signs the next batch of changes; `nil` if there is nothing to do now. After each publication
    /// was applied, call this again as long as sets are open or `nextDueSeconds` is not later than
    /// now.
    ///
    /// - Parameter open: the keys of the sets whose plain form differs from what was published.
    /// - Parameter serial: the new serial of the SOA record.
    /// - Parameter isServed: the zone is served signed; as long as it is not, the order of changes
    ///   does not matter.
    package mutating func publication(
        of open: Set<RecordSetKey>, in content: Content, round: UInt64, serial: SerialNumber,
        isServed: Bool, setLimit: Int = ZoneSigner.setLimit, atSeconds seconds: UInt64
    ) throws(SigningError) -> ZonePublication? {
        guard let soa = content.plain(soaKey) else { throw .noAuthority }
        var draft = Draft(seconds: seconds, setLimit: setLimit, isServed: isServed)
        followAuthority(soa, content)
        if !transition.isEmpty {
            includeTransition(content, &draft)
        } else {
            includeOpen(open, content, &draft)
            includeAnnouncement(content, &draft)
            settle(content, &draft)
            includeDue(content, &draft)
        }
        let isSOADue = soaDueSeconds <= seconds || open.contains(soaKey)
        guard !draft.changed.isEmpty || !draft.removed.isEmpty || isSOADue || !isServed else {
            return nil
        }
        sign(authority(soa, serial), content, &draft)
        try signAll(&draft)
        pruneDue(content, atSeconds: seconds)
        let isDone = draft.handledOpen == open.count - (open.contains(soaKey) ? 1 : 0)
        let isComplete = isDone && isSettled
        updateCaches(isBeginning: isComplete && !isServed, atSeconds: seconds)
        return ZonePublication(
            apex: apex, round: round, serial: serial,
            changed: draft.changed.values.sorted { $0.key < $1.key },
            removed: draft.removed.sorted(),
            isComplete: isComplete, caches: caches)
    }

    /// Completes `caches` after a publication, and drops the times that have passed everywhere.
    ///
    /// - Parameter isBeginning: the zone is served signed from this publication on.
    private mutating func updateCaches(isBeginning: Bool, atSeconds seconds: UInt64) {
        let policy = signer.ring.policy
        if isBeginning {
            caches.addUnknownPast(
                of: signer.ring.keys,
                untilSeconds: seconds + policy.cachedSeconds(ttl: tally.longestTTLSeconds))
        }
        caches.forget(beforeSeconds: seconds - min(seconds, UInt64(policy.propagationSeconds)))
    }

    /// Queues all NSEC or NSEC3 sets for renewal if their TTL, which derives from the SOA, has
    /// changed.
    private mutating func followAuthority(_ soa: RecordSet, _ content: Content) {
        let ttl = Self.denialTTLSeconds(soa)
        guard ttl != denialTTLSeconds else { return }
        denialTTLSeconds = ttl
        // Mixed TTLs do no harm, so this may take several steps.
        pending.formUnion(chain.allKeys(tree))
    }

    /// The SOA set with its serial replaced.
    private func authority(_ soa: RecordSet, _ serial: SerialNumber) -> RecordSet {
        var data = soa.data[0]
        data.replaceSubrange(
            data.count - 20..<data.count - 16, with: serial.number.networkOctets)
        return RecordSet(owner: apex, type: .soa, ttlSeconds: soa.ttlSeconds, data: [data])
    }

    /// Drops outdated entries from the expiry index once they far outnumber the signed sets.
    private mutating func pruneDue(_ content: Content, atSeconds seconds: UInt64) {
        guard due.count > 2 * tally.signedSets + 4_096 else { return }
        due.prune { key in
            content.published(key).flatMap {
                SetSigner.expirationSeconds(of: $0, atSeconds: seconds)
            }
        }
    }
}

// MARK: - Open sets

extension ZoneSigner {
    /// Adds changed but unpublished ("open") sets to the draft, name by name, while it has room.
    private mutating func includeOpen(
        _ open: Set<RecordSetKey>, _ content: Content, _ draft: inout Draft
    ) {
        // Sets that were changed back are not open any more, and must not hide those that are now.
        while let last = openQueue.last, !open.contains(last) { openQueue.removeLast() }
        if openQueue.isEmpty { openQueue = open.filter { $0 != soaKey }.sorted(by: >) }
        while draft.hasRoom, let next = openQueue.last {
            guard open.contains(next) else {
                openQueue.removeLast()
                continue
            }
            var group: [RecordSetKey] = []
            while let key = openQueue.last, key.owner == next.owner {
                openQueue.removeLast()
                if open.contains(key) { group.append(key) }
            }
            guard include(group, content, &draft) else { return }
        }
    }

    /// Adds the changed sets of one name to the draft. Returns false if not all of them fit; the
    /// rest is queued again.
    private mutating func include(
        _ group: [RecordSetKey], _ content: Content, _ draft: inout Draft
    ) -> Bool {
        let sets = group.map { ($0, content.plain($0)) }
        // Removals come first: a CNAME is never beside what replaces it.
        let ordered = sets.filter { $0.1 == nil } + sets.filter { $0.1 != nil }
        for (index, (key, set)) in ordered.enumerated() {
            let isFirst = draft.isEmpty
            if !isFirst, draft.estimatedOctets >= Draft.octetsLimit {
                openQueue += ordered[index...].map(\.0).sorted(by: >)
                return false
            }
            guard clear(below: key, with: set != nil, &draft) else {
                if isFirst { evict(below: key.owner, content, &draft) }
                openQueue += ordered[index...].map(\.0).sorted(by: >)
                return false
            }
            write(key, set, &draft)
            draft.handledOpen += 1
        }
        return true
    }

    /// Whether adding (`isThere`) or removing this NS or DNAME set hides or reveals the names below
    /// it, which then have to change in the same batch.
    private func divides(_ key: RecordSetKey, with isThere: Bool) -> Bool {
        let types = tree.types(at: key.owner)
        let after = Self.types(types, key.type, isThere)
        return tree.isDivision(key.owner, types) != tree.isDivision(key.owner, after)
    }

    /// Returns `types` with `type` added if `isThere`, and otherwise removed.
    private static func types(
        _ types: [RecordType], _ type: RecordType, _ isThere: Bool
    ) -> [RecordType] {
        guard types.contains(type) != isThere else { return types }
        return isThere ? (types + [type]).sorted() : types.filter { $0 != type }
    }

    /// Reserves room in the draft for the names that adding or removing this set hides or reveals.
    /// Returns false if they do not fit.
    private func clear(
        below key: RecordSetKey, with isThere: Bool, _ draft: inout Draft
    ) -> Bool {
        guard divides(key, with: isThere) else { return true }
        var trial = draft
        for name in tree.names(below: key.owner) {
            for _ in tree.types(at: name) { trial.reckon(nil, neighbours: 1) }
            guard trial.hasRoom else { return false }
        }
        draft = trial
        return true
    }

    /// Unpublishes as many sets below `name` as the draft has room for. Used if a new or removed
    /// zone cut affects too many for one batch; they are published again afterwards.
    private mutating func evict(
        below name: DomainName, _ content: Content, _ draft: inout Draft
    ) {
        for name in tree.names(below: name) {
            for type in tree.types(at: name) {
                guard draft.hasRoom else { return }
                write(RecordSetKey(owner: name, type: type), nil, &draft)
            }
        }
    }

    /// Adds, replaces or removes a set of the zone's own content.
    private mutating func write(_ key: RecordSetKey, _ set: RecordSet?, _ draft: inout Draft) {
        let before = tree.types(at: key.owner)
        let after = Self.types(before, key.type, set != nil)
        let isDivided = divides(key, with: set != nil)
        draft.reckon(set, neighbours: draft.isServed && before != after ? 2 : 0)
        draft.changes[key] = .some(set)
        guard before != after else { return }
        let wasCut = tree.isCut(key.owner, before)
        tree.setTypes(after, at: key.owner)
        draft.touched.insert(key.owner)
        if wasCut != tree.isCut(key.owner, after) {
            for type in after { draft.affected.insert(.init(owner: key.owner, type: type)) }
        }
        guard isDivided else { return }
        for name in tree.names(below: key.owner) {
            draft.touched.insert(name)
            for type in tree.types(at: name) {
                draft.affected.insert(RecordSetKey(owner: name, type: type))
            }
        }
    }
}

// MARK: - Signatures and denial

extension ZoneSigner {
    /// Signs the changed sets, and updates the sets of the chain beside them.
    private mutating func settle(_ content: Content, _ draft: inout Draft) {
        draft.affected.remove(soaKey)
        for (key, set) in draft.changes {
            if let set { put(set, content, &draft) } else { remove(key, content, &draft) }
        }
        for key in draft.affected where draft.changes[key] == nil {
            guard let set = content.published(key),
                tree.isSigned(key) == set.signatures.isEmpty
            else { continue }
            put(set.unsigned, content, &draft)
        }
        let concerned = chain.follow(draft.touched, tree: &tree)
        for key in concerned.removed { remove(key, content, &draft) }
        guard draft.isServed else {
            pending.formUnion(concerned.doubtful)
            return
        }
        for key in concerned.doubtful { renew(key, content, &draft) }
    }

    /// Adds a set to the draft, to be signed only if it is authoritative data.
    private mutating func put(_ set: RecordSet, _ content: Content, _ draft: inout Draft) {
        if tree.isSigned(set.key) {
            sign(set, content, &draft)
        } else {
            addToPublication(set.unsigned, content, &draft)
            tally.count(set.unsigned, 1)
        }
    }

    /// Adds a set to the draft, and queues it for `signAll`.
    private mutating func sign(_ set: RecordSet, _ content: Content, _ draft: inout Draft) {
        addToPublication(set.unsigned, content, &draft)
        draft.toSign.append(set)
    }

    /// Adds a set to the publication.
    private mutating func addToPublication(
        _ set: RecordSet, _ content: Content, _ draft: inout Draft
    ) {
        if let former = content.published(set.key) { leave(former, draft.seconds) }
        draft.changed[set.key] = set
    }

    /// Makes the signatures of a publication, all at once.
    private mutating func signAll(_ draft: inout Draft) throws(SigningError) {
        for signed in try signer.signed(draft.toSign, atSeconds: draft.seconds) {
            tally.count(signed, 1)
            draft.changed[signed.key] = signed
            if signed.key.type == .dnskey, !areKeysPublished {
                areKeysPublished = true
                announcementSeconds = signer.ring.nextAnnouncementSeconds(
                    caches, after: draft.seconds)
            }
            guard signed.key == soaKey else {
                scheduleResigning(signed, atSeconds: draft.seconds)
                continue
            }
            let end = SetSigner.expirationSeconds(of: signed, atSeconds: draft.seconds)
            soaDueSeconds = (end ?? draft.seconds) - signer.refreshSeconds
        }
    }

    private mutating func remove(
        _ key: RecordSetKey, _ content: Content, _ draft: inout Draft
    ) {
        guard let former = content.published(key) else { return }
        leave(former, draft.seconds)
        draft.removed.insert(key)
    }

    /// Updates the signature counts and `caches` for a published set that is removed or replaced.
    private mutating func leave(_ former: RecordSet, _ seconds: UInt64) {
        tally.count(former, -1)
        caches.add(former, signer.ring.policy, atSeconds: seconds)
    }

    /// Publishes a set again if its data or its signatures are not as they should be.
    private mutating func renew(
        _ key: RecordSetKey, _ content: Content, _ draft: inout Draft
    ) {
        guard draft.changed[key] == nil, !draft.removed.contains(key), key != soaKey else { return }
        let published = content.published(key)
        guard key.type.isMadeBySigning else {
            guard let published else { return }
            let isRight =
                tree.isSigned(key)
                ? signer.isFine(published, atSeconds: draft.seconds)
                : published.signatures.isEmpty
            guard !isRight else { return }
            draft.reckon(published)
            return put(published.unsigned, content, &draft)
        }
        guard let wanted = madeSet(key, atSeconds: draft.seconds) else {
            if published != nil { draft.reckon(nil) }
            return remove(key, content, &draft)
        }
        if let published, published.unsigned == wanted,
            signer.isFine(published, atSeconds: draft.seconds)
        {
            return
        }
        draft.reckon(wanted)
        sign(wanted, content, &draft)
    }
}

// MARK: - Renewal

extension ZoneSigner {
    /// Adds the next sets of a switch between NSEC and NSEC3 to the draft, while it has room.
    private mutating func includeTransition(_ content: Content, _ draft: inout Draft) {
        while draft.hasRoom, let key = transition.popLast() { renew(key, content, &draft) }
    }

    /// Adds the CDS and CDNSKEY sets once their time has come, with the set of the chain that lists
    /// them.
    private mutating func includeAnnouncement(_ content: Content, _ draft: inout Draft) {
        let isDue =
            draft.isServed ? firstAnnouncementSeconds <= draft.seconds : !signer.ring.awaitsFirstDS
        guard isDue != chain.announcesKeys else { return }
        chain.announcesKeys = isDue
        draft.touched.insert(apex)
        for type in [RecordType.cds, .cdnskey] {
            renew(RecordSetKey(owner: apex, type: type), content, &draft)
        }
    }

    /// Renews sets that are not as they should be, then those whose signatures expire.
    private mutating func includeDue(_ content: Content, _ draft: inout Draft) {
        if let time = announcementSeconds, time <= draft.seconds {
            pending.insert(RecordSetKey(owner: apex, type: .cds))
            pending.insert(RecordSetKey(owner: apex, type: .cdnskey))
            announcementSeconds = signer.ring.nextAnnouncementSeconds(caches, after: draft.seconds)
        }
        // While sets are open, the chain of a zone that is not served yet would only be made twice.
        guard openQueue.isEmpty || draft.isServed else { return }
        let isLatecomer = draft.isServed && !draft.isEmpty
        var room = isLatecomer ? Draft.companionLimit : draft.setLimit
        while draft.hasRoom, room > 0, let key = nextDue(draft.seconds) {
            let before = draft.changed.count + draft.removed.count
            renew(key, content, &draft)
            if draft.changed.count + draft.removed.count > before { room -= 1 }
        }
    }

    private mutating func nextDue(_ seconds: UInt64) -> RecordSetKey? {
        if pendingQueue.isEmpty, !pending.isEmpty {
            pendingQueue = pending.sorted(by: >)
            pending = []
        }
        return pendingQueue.popLast()
            ?? due.popDue(refreshSeconds: signer.refreshSeconds, atSeconds: seconds)
    }
}
