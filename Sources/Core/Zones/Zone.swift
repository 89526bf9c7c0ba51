package import Inventory
package import Records

/// One zone with everything in it, at one serial.
package struct Zone: Hashable, Sendable {
    package let apex: DomainName
    package internal(set) var serial: SerialNumber
    /// The SOA except its serial.
    package internal(set) var authority: Authority
    private var content = ZoneContent()
    /// The names with record sets whose first label is "*".
    private(set) var wildcards: Set<DomainName> = []

    /// The fixed part of the SOA record (RFC 1035 section 3.3.13).
    package struct Authority: Hashable, Sendable {
        /// The primary name server (SOA MNAME).
        package var primary: DomainName
        /// The mail address of whoever is responsible, as a name (SOA RNAME).
        package var contact: DomainName
        package var times: ZoneSettings.Times
        /// The SOA record's own TTL; `nil` for `times.negative`.
        package var ttlSeconds: UInt32?
    }

    init(apex: DomainName, serial: SerialNumber, authority: Authority) {
        self.apex = apex
        self.serial = serial
        self.authority = authority
    }

    /// Every set but the SOA.
    package var sets: RecordSetTable { content.sets }

    /// The SOA record set at the present serial.
    package var soa: RecordSet { soa(at: serial) }

    /// The SOA record set as it would be at a serial.
    package func soa(at serial: SerialNumber) -> RecordSet {
        let times = authority.times
        let numbers = [serial.number, times.refresh, times.retry, times.expire, times.negative]
        return RecordSet(
            owner: apex, type: .soa, ttlSeconds: authority.ttlSeconds ?? times.negative,
            data: [
                authority.primary.wire + authority.contact.wire
                    + numbers.flatMap(\.networkOctets)
            ])
    }

    /// Every set in canonical order, the SOA included.
    package var allSets: [RecordSet] { sets { _ in true } }

    /// The sets whose keys meet a condition in canonical order, the SOA included.
    package func sets(where isWanted: (RecordSetKey) -> Bool) -> [RecordSet] {
        var found = sets.filter { isWanted($0.key) }
        if isWanted(soa.key) { found.append(soa) }
        return found.inCanonicalOrder
    }

    /// Every record set, the SOA included, in no particular order.
    var unsortedSets: [RecordSet] { Array(sets) + [soa] }

    /// The sets at one name, the SOA included, sorted by type.
    package func sets(at name: DomainName) -> [RecordSet] {
        name == apex
            ? (sets.sets(at: name) + [soa]).sorted { $0.key < $1.key } : sets.sets(at: name)
    }

    /// The set of one name and type.
    package func set(_ key: RecordSetKey) -> RecordSet? {
        key.type == .soa && key.owner == apex ? soa : sets[key]
    }

    /// Adds or replaces a set; `nil` removes it. Returns `false` if that changes nothing.
    mutating func replace(_ key: RecordSetKey, with set: RecordSet?) -> Bool {
        defer { indexWildcard(key.owner) }
        return content.replace(key, with: set, in: apex) != set
    }

    /// Replaces all sets at a name by others, which are sorted by type. Returns the former ones.
    @discardableResult
    mutating func replace(at name: DomainName, with sets: [RecordSet]) -> [RecordSet] {
        defer { indexWildcard(name) }
        return content.replace(at: name, with: sets, in: apex)
    }

    private mutating func indexWildcard(_ name: DomainName) {
        guard name.isWildcard else { return }
        if sets.sets(at: name).isEmpty { wildcards.remove(name) } else { wildcards.insert(name) }
    }

    /// A hash of the zone's record sets, whatever changes led to them. It covers the SOA record
    /// except its serial.
    package var digest: Digest128 {
        var digest = content.digest
        digest.add(soa(at: SerialNumber(1)).digest)
        return digest
    }

    /// The sets that differ from an earlier version, and at the end those that were removed since;
    /// without the SOA.
    package func keys(differentFrom earlier: Zone?) -> [RecordSetKey] {
        let former = earlier?.sets ?? RecordSetTable()
        return sets.sets(differentFrom: former).map(\.key).inCanonicalOrder
            + former.sets(differentFrom: sets).map(\.key).filter { sets[$0] == nil }
            .inCanonicalOrder
    }

    /// The changes since an earlier version.
    ///
    /// - Parameter authority: the new SOA set, if it is to be among them.
    func difference(from earlier: Zone?, besides authority: [RecordSet] = []) -> ZoneDifference {
        let keys = keys(differentFrom: earlier).inCanonicalOrder
        return ZoneDifference(
            apex: apex, removed: keys.filter { sets[$0] == nil },
            changed: (keys.compactMap { sets[$0] } + authority).inCanonicalOrder,
            former: keys.compactMap { earlier?.sets[$0] })
    }

    /// The names with other record sets than SOA and NS.
    package var names: Set<DomainName> {
        Set(sets.lazy.map(\.key).filter { !$0.type.isAuthority }.map(\.owner))
    }

    /// Whether a name is one of `names`.
    package func hasName(_ name: DomainName) -> Bool {
        sets.sets(at: name).contains { !$0.key.type.isAuthority }
    }

    package var hasNames: Bool { sets.contains { !$0.key.type.isAuthority } }

    /// How many records there are, the SOA included.
    package var recordCount: Int { content.recordCount + 1 }

    /// The approximate size of a full zone transfer, in octets.
    var transferOctets: Int { content.octets + 2 * TransferForm.sizeOctets(of: soa, in: apex) }

    /// How many sets there are beside the SOA.
    package var count: Int { sets.count }
}
