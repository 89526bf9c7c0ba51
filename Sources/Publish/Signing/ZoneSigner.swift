package import Inventory
package import Records
package import Zones

/// Signs one zone, step by step. It knows which sets are signed and until when, and turns each
/// change into signed sets and the NSEC or NSEC3 sets beside them.
///
/// Only the leader has one. It assumes that each of its publications is applied. If one is not, if
/// it throws, or if somebody else publishes, the caller has to make a new signer from the state, as
/// after a change of policy or keys.
package struct ZoneSigner: Sendable {
    package let apex: DomainName
    /// Looks up the zone's sets, unsigned and as they were published.
    package struct Content {
        let plain: (RecordSetKey) -> RecordSet?
        let published: (RecordSetKey) -> RecordSet?

        /// Wraps the two lookups of record sets.
        ///
        /// - Parameter plain: a set as guests, hosts and the operator want it.
        /// - Parameter published: a set with its signatures, as it was published last.
        package init(
            plain: @escaping (RecordSetKey) -> RecordSet?,
            published: @escaping (RecordSetKey) -> RecordSet?
        ) {
            self.plain = plain
            self.published = published
        }
    }

    let signer: SetSigner
    var tree: NameTree
    var chain: DenialChain
    /// When signatures expire, except those of the SOA set.
    var due = DueIndex()
    /// When the SOA's signature has to be renewed, in seconds since 1970.
    var soaDueSeconds: UInt64 = 0
    /// Sets that may have to be renewed, besides the changed ones that the caller passes in.
    var pending: Set<RecordSetKey> = []
    /// The pending sets whose renewal has begun, in descending order.
    var pendingQueue: [RecordSetKey] = []
    /// The sets that change between NSEC and NSEC3, the last step first. Until all are published,
    /// no other set changes.
    var transition: [RecordSetKey] = []
    /// The changed sets that are still to be published, in descending order.
    var openQueue: [RecordSetKey] = []
    var tally: SignatureTally
    /// The TTL of the chain's sets, in seconds; follows the SOA (RFC 9077).
    var denialTTLSeconds: UInt32 = 0
    /// When the CDS and CDNSKEY sets change by themselves; `nil` if they do not.
    var announcementSeconds: UInt64?
    /// Whether the published DNSKEY set has the current keys.
    var areKeysPublished: Bool
    /// What resolvers may still have of the sets that were replaced.
    var caches: CacheHorizon

    /// Builds a signer from a zone's published sets, which takes a second for some 100,000 names.
    ///
    /// - Parameter opened: every key that signs. Those that wait for their turn or were replaced
    ///   may be missing, unless they sign keys.
    /// - Parameter published: everything that was published of the zone; nothing before the first
    ///   time.
    /// - Parameter caches: as the last publication gave them; `nil` if it had none.
    /// - Parameter formerTTLSeconds: the longest TTL of earlier sets that `caches` does not know
    ///   of.
    package init(
        apex: DomainName, policy: SigningPolicy, keys: [ZoneKey], opened: [OpenedKey],
        published: [RecordSetKey: RecordSet], caches: CacheHorizon? = nil,
        formerTTLSeconds: UInt32 = 0, atSeconds seconds: UInt64
    ) throws(SigningError) {
        self.apex = apex
        let denial = policy.denial(of: apex)
        guard denial == .nsec || apex.wire.count + NameHash.labelOctets <= 255 else {
            throw .nameTooLong(apex)
        }
        let ring = try KeyRing(apex: apex, policy: policy, keys: keys, opened: opened)
        signer = SetSigner(ring: ring)
        var caches =
            caches
            ?? .assumed(
                apex, policy, keys, published: published,
                longestTTLSeconds: published.values.reduce(formerTTLSeconds) {
                    max($0, $1.ttlSeconds)
                },
                atSeconds: seconds)
        let keySet = published[.init(owner: apex, type: .dnskey)]
        areKeysPublished = keySet?.unsigned == ring.set(.dnskey, caches, atSeconds: seconds)
        // It is about to be replaced, and CDS must not name a new key before caches have lost it.
        if let keySet, !areKeysPublished { caches.add(keySet, policy, atSeconds: seconds) }
        self.caches = caches
        tally = SignatureTally(longestTTLSeconds: formerTTLSeconds)
        // The SOA set is in every publication, so it counts as published from the start.
        let soa = RecordSetKey(owner: apex, type: .soa)
        let keys = published[soa] == nil ? Array(published.keys) + [soa] : Array(published.keys)
        var tree = NameTree(apex: apex, keys: keys)
        chain = DenialChain(denial: denial, tree: &tree)
        chain.announcesKeys = published[.init(owner: apex, type: .cds)] != nil
        self.tree = tree
        announcementSeconds = ring.nextAnnouncementSeconds(caches, after: seconds)
        survey(published, atSeconds: seconds)
    }

    var soaKey: RecordSetKey { RecordSetKey(owner: apex, type: .soa) }

    /// When the signer next has work even if the zone does not change, in seconds since 1970. A
    /// time that is not in the future means at once.
    package var nextDueSeconds: UInt64 {
        guard isSettled else { return 0 }
        let times = [
            due.nextSeconds(refreshSeconds: signer.refreshSeconds), soaDueSeconds,
            announcementSeconds, chain.announcesKeys ? nil : firstAnnouncementSeconds,
        ]
        return times.compactMap { $0 }.min() ?? soaDueSeconds
    }

    /// From when a zone that is served signed has CDS and CDNSKEY sets. A parent that reads them
    /// sets the DS record, and resolvers that still have the zone unsigned would then reject it.
    var firstAnnouncementSeconds: UInt64 {
        signer.ring.awaitsFirstDS ? caches.signedSeconds(signer.ring.policy) : 0
    }

    /// No published set waits to be renewed.
    var isSettled: Bool {
        pending.isEmpty && pendingQueue.isEmpty && transition.isEmpty
    }

    /// When the first signature expires, in seconds since 1970; `nil` as long as there is none.
    package var firstExpirySeconds: UInt64? { due.nextSeconds(refreshSeconds: 0) }

    /// The zone's signing state, by which key rollovers are timed.
    package var facts: ZoneFacts {
        ZoneFacts(
            caches: caches, signatureCounts: tally.counts, areKeysPublished: areKeysPublished,
            isSettled: isSettled)
    }
}

// MARK: - At the beginning

extension ZoneSigner {
    /// Scans the published sets at startup: indexes when their signatures expire, and queues those
    /// that are not signed correctly.
    private mutating func survey(
        _ published: [RecordSetKey: RecordSet], atSeconds seconds: UInt64
    ) {
        if let soa = published[soaKey] {
            denialTTLSeconds = Self.denialTTLSeconds(soa)
            tally.count(soa, 1)
            soaDueSeconds = dueSeconds(of: soa, atSeconds: seconds)
        }
        for (key, set) in published where key != soaKey {
            tally.count(set, 1)
            if key.type.isMadeBySigning { continue }
            if tree.isSigned(key)
                ? signer.isSignedRight(set, atSeconds: seconds) : set.signatures.isEmpty
            {
                scheduleResigning(set, atSeconds: seconds)
            } else {
                pending.insert(key)
            }
        }
        surveyMade(published, atSeconds: seconds)
    }

    /// Checks the published DNSSEC sets (keys, NSEC, NSEC3), and queues the wrong, missing and
    /// obsolete.
    private mutating func surveyMade(
        _ published: [RecordSetKey: RecordSet], atSeconds seconds: UInt64
    ) {
        let apexKeys = [RecordType.dnskey, .cds, .cdnskey, .nsec3param].map {
            RecordSetKey(owner: apex, type: $0)
        }
        var missing: [RecordSetKey] = []
        var right: [RecordSet] = []
        for key in apexKeys {
            let wanted = madeSet(key, atSeconds: seconds)
            let set = published[key]
            if let set, set.unsigned == wanted, signer.isSignedRight(set, atSeconds: seconds) {
                right.append(set)
            } else if set != nil || wanted != nil {
                missing.append(key)
            }
        }
        chain.forEachSet(tree) { key, data in
            if let set = published[key], set.ttlSeconds == denialTTLSeconds,
                set.data.count == 1, set.data[0] == data,
                signer.isSignedRight(set, atSeconds: seconds)
            {
                right.append(set)
            } else {
                missing.append(key)
            }
        }
        for set in right { scheduleResigning(set, atSeconds: seconds) }
        pending.formUnion(missing)
        let madeCount = published.keys.reduce(0) { $0 + ($1.type.isMadeBySigning ? 1 : 0) }
        guard madeCount > right.count else { return }
        for key in published.keys
        where key.type.isMadeBySigning && madeSet(key, atSeconds: seconds) == nil {
            pending.insert(key)
        }
        beginTransition(missing, published)
    }

    /// Queues a switch between NSEC and NSEC3, if one is needed: first the new chain, then
    /// NSEC3PARAM, which says which one counts. The old chain goes last (RFC 5155 sections 10.4 and
    /// 10.5).
    private mutating func beginTransition(
        _ missing: [RecordSetKey], _ published: [RecordSetKey: RecordSet]
    ) {
        let mark = RecordSetKey(owner: apex, type: .nsec3param)
        let isOtherKind =
            switch chain.denial {
            case .nsec: published[mark] != nil
            case .nsec3:
                published[mark] == nil && published[.init(owner: apex, type: .nsec)] != nil
            }
        guard isOtherKind else { return }
        let denials = missing.filter { $0.type == .nsec || $0.type == .nsec3 }
        transition = [mark] + denials.sorted(by: >)
        pending.subtract(transition)
    }

    /// When a set's signatures have to be renewed; 0 if it is not signed correctly.
    private func dueSeconds(of set: RecordSet, atSeconds seconds: UInt64) -> UInt64 {
        guard signer.isSignedRight(set, atSeconds: seconds),
            let end = SetSigner.expirationSeconds(of: set, atSeconds: seconds)
        else { return 0 }
        return end > signer.refreshSeconds ? end - signer.refreshSeconds : 0
    }
}

// MARK: - Sets that signing makes

extension ZoneSigner {
    /// Generates an unsigned DNSSEC set, such as DNSKEY or NSEC; `nil` if the zone should not have
    /// it.
    func madeSet(_ key: RecordSetKey, atSeconds seconds: UInt64) -> RecordSet? {
        switch key.type {
        case .nsec, .nsec3: return chain.set(key, ttlSeconds: denialTTLSeconds, tree)
        case _ where key.owner != apex: return nil
        case .cds where !chain.announcesKeys, .cdnskey where !chain.announcesKeys: return nil
        case .nsec3param:
            guard chain.denial == .nsec3 else { return nil }
            return RecordSet(
                owner: apex, type: .nsec3param, ttlSeconds: 0, data: [NSEC3.parameters])
        default: return signer.ring.set(key.type, caches, atSeconds: seconds)
        }
    }

    /// Notes when a set is to be signed again.
    mutating func scheduleResigning(_ set: RecordSet, atSeconds seconds: UInt64) {
        if let end = SetSigner.expirationSeconds(of: set, atSeconds: seconds) {
            due.recordExpiration(set.key, expirationSeconds: end)
        }
    }

    /// The smaller of the SOA's TTL and its last field (RFC 9077 section 3).
    static func denialTTLSeconds(_ soa: RecordSet) -> UInt32 {
        min(soa.ttlSeconds, UInt32(networkOctets: soa.data[0].suffix(4)))
    }
}

extension SigningPolicy {
    /// Chooses NSEC or NSEC3 for a zone. IPv6 reverse zones always use NSEC: NSEC3 would need a
    /// record for up to 32 empty non-terminals per address, and addresses are no secret.
    package func denial(of apex: DomainName) -> Denial {
        apex.isAtOrBelow(.ip6Arpa) ? .nsec : denial
    }
}
