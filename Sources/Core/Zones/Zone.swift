package import Inventory
package import Records

/// One zone with everything in it, at one serial.
package struct Zone: Hashable, Sendable {
    package let apex: DomainName
    package internal(set) var serial: SerialNumber
    /// The SOA except its serial.
    package let authority: Authority
    private var content = ZoneContent()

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
    var sets: [RecordSetKey: RecordSet] { content.sets }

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
    package var allSets: [RecordSet] { unsortedSets.sorted { $0.key < $1.key } }

    /// Every record set, the SOA included, in no particular order.
    var unsortedSets: [RecordSet] { sets.values + [soa] }

    /// The set of one name and type.
    package func set(_ key: RecordSetKey) -> RecordSet? {
        key == RecordSetKey(owner: apex, type: .soa) ? soa : sets[key]
    }

    /// Adds or replaces a set; `nil` removes it. Returns `false` if that changes nothing.
    mutating func replace(_ key: RecordSetKey, with set: RecordSet?) -> Bool {
        content.replace(key, with: set, in: apex) != set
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
        let former = earlier?.sets ?? [:]
        return sets.filter { former[$0.key] != $0.value }.map(\.key).sorted()
            + former.keys.filter { sets[$0] == nil }.sorted()
    }

    /// The names with other record sets than SOA and NS.
    package var names: Set<DomainName> {
        sets.keys.reduce(into: []) { names, key in
            if !key.type.isAuthority { names.insert(key.owner) }
        }
    }

    package var hasNames: Bool { sets.keys.contains { !$0.type.isAuthority } }

    /// The approximate size of a full zone transfer, in octets.
    var transferOctets: Int { content.octets + 2 * TransferForm.sizeOctets(of: soa, in: apex) }

    /// How many sets there are beside the SOA.
    package var count: Int { sets.count }
}
