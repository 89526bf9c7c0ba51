package import Inventory
package import Records

// Several clients may ask for certificates for one name, and a CA looks for its value among all
// TXT records there (RFC 8555 section 8.4). So challenges neither cover these nor are covered.

extension ZoneSet {
    /// The largest size of a TXT set of several owners in a DNS response, in bytes.
    static let sharedLimitOctets = 32 << 10
    /// The most CNAME records that are followed from the name of a challenge.
    private static let chainLimit = 16

    /// Says which keys are those of ACME clients. Takes effect at `commit`.
    package mutating func setACMEKeys(_ names: Set<String>) {
        let changed = acmeKeys.symmetricDifference(names)
        acmeKeys = names
        guard !changed.isEmpty else { return }
        for set in provisioned.keyed.all where changed.contains(set.keyName) {
            setKeyed(set, at: set.records.key, of: set.keyName)
        }
    }

    /// Whether a dynamic update's TXT set is merged with other owners' TXT records at its name.
    /// That is allowed for ACME challenges, up to `sharedLimitOctets`.
    ///
    /// - Parameter earlier: the published sets of keys at that name.
    func joins(_ set: KeyedSet, _ earlier: [KeyedSet]) -> Bool {
        let key = set.records.key
        guard key.type == .txt else { return false }
        let own = statics.sets[key]
        let others = earlier.filter { $0.records.key == key }
        let octets = (others + [set]).reduce(own?.answerOctets ?? 0) {
            $0 + $1.records.answerOctets
        }
        return octets <= Self.sharedLimitOctets
            && (isChallenge(set) || own == nil && others.allSatisfy(isChallenge))
    }

    /// Whether CNAME records lead to the name from that of a challenge, or from a wildcard, which
    /// answers for challenges too.
    package func isTargetOfChallenge(_ name: DomainName) -> Bool {
        zones.values.contains { zone in
            zone.sets.contains { alias in
                let owner = alias.key.owner
                return alias.key.type == .cname
                    && (owner.isOfChallenge || owner.labels.first?.elementsEqual("*".utf8) == true)
                    && targets(of: alias).contains(name)
            }
        }
    }

    /// The names along a chain of CNAME records, which may be a loop.
    private func targets(of alias: RecordSet) -> some Sequence<DomainName> {
        sequence(first: alias) { alias in
            alias.aliasTarget.flatMap { set(RecordSetKey(owner: $0, type: .cname)) }
        }
        .prefix(Self.chainLimit).compactMap(\.aliasTarget)
    }

    /// Whether the set is an ACME challenge, judging by its name or by the TSIG key that wrote it.
    private func isChallenge(_ set: KeyedSet) -> Bool {
        set.records.key.owner.isOfChallenge || acmeKeys.contains(set.keyName)
    }
}

extension RecordSet {
    fileprivate var aliasTarget: DomainName? { data.first.flatMap { DomainName(wire: $0) } }

    /// The set with another owner's TXT records, and the shorter TTL. Other types have one owner.
    func joined(to other: RecordSet?) -> RecordSet {
        guard let other, key.type == .txt else { return self }
        return RecordSet(
            owner: key.owner, type: .txt, ttlSeconds: min(ttlSeconds, other.ttlSeconds),
            data: other.data + data)
    }

    /// Its size in a DNS response, where twelve octets stand before each record's data.
    package var answerOctets: Int { data.reduce(0) { $0 + 12 + $1.count } }
}

extension DomainName {
    /// Whether this is the name of an ACME DNS-01 challenge.
    package var isOfChallenge: Bool { labels.first?.elementsEqual("_acme-challenge".utf8) ?? false }
}
