package import Inventory
package import Records

/// A record set that a dynamic update (RFC 2136) made, and the key that it belongs to.
package struct KeyedSet: Hashable, Sendable {
    package let keyName: String
    package var records: RecordSet
    /// When the set was made, in seconds since 1970.
    package let sinceSeconds: UInt64
    /// When it was last written, even unchanged, in seconds since 1970; `nil` before 0.5.0.
    package var writtenSeconds: UInt64?
    /// The set is from a zone file, and the key's client has not written it since.
    package var isImported = false

    package init(keyName: String, records: RecordSet, sinceSeconds: UInt64) {
        self.keyName = keyName
        self.records = records
        self.sinceSeconds = sinceSeconds
    }
}

/// The record sets made by dynamic updates. Several TSIG keys may have a set of one name and type.
package struct KeyedRecords: Sendable {
    /// The number of record sets and bytes of record data that one TSIG key owns.
    package struct Usage: Hashable, Sendable {
        package var sets = 0
        package var octets = 0

        package init() {}

        /// Adds a set to the totals if `sign` is 1, or subtracts it if `sign` is -1.
        package mutating func count(_ set: RecordSet?, sign: Int) {
            guard let set else { return }
            sets += sign
            octets += sign * set.data.reduce(0) { $0 + $1.count }
        }
    }

    /// The record types that dynamic updates may write: A, CNAME, PTR, MX, TXT, AAAA, SRV, SSHFP,
    /// DHCID, TLSA, SVCB, HTTPS and CAA.
    package static let types = [1, 5, 12, 15, 16, 28, 33, 44, 49, 52, 64, 65, 257].map {
        RecordType(rawValue: $0)
    }

    /// The sets at each name, in the order in which they came; no list is empty.
    package private(set) var byName: [DomainName: [KeyedSet]] = [:]
    /// How many sets and bytes each TSIG key owns, keyed by its name.
    package private(set) var usage: [String: Usage] = [:]
    /// The A and AAAA sets that have each address.
    package var addresses: AddressIndex<RecordSetKey> { references.index }
    var references = RecordAddresses()

    /// All sets, by name and then in the order in which they came.
    package var all: [KeyedSet] { byName.sorted { $0.key < $1.key }.flatMap(\.value) }

    /// The sets of one name and type, of whichever key.
    package subscript(key: RecordSetKey) -> [KeyedSet] {
        byName[key.owner]?.filter { $0.records.key == key } ?? []
    }

    /// The sets that one key has at a name.
    package func sets(at name: DomainName, of keyName: String) -> [KeyedSet] {
        byName[name]?.filter { $0.keyName == keyName } ?? []
    }

    /// Adds or replaces a key's set; `nil` removes it.
    package mutating func replace(_ key: RecordSetKey, of keyName: String, with set: KeyedSet?) {
        let former = self[key].flatMap(\.records.data)
        var sets = byName[key.owner] ?? []
        let place = sets.firstIndex { $0.keyName == keyName && $0.records.key == key }
        var used = usage[keyName] ?? Usage()
        used.count(place.map { sets.remove(at: $0).records }, sign: -1)
        used.count(set?.records, sign: 1)
        usage[keyName] = used.sets == 0 ? nil : used
        if let set { sets.insert(set, at: place ?? sets.endIndex) }
        byName[key.owner] = sets.isEmpty ? nil : sets
        guard key.type == .a || key.type == .aaaa else { return }
        let present = self[key].flatMap(\.records.data)
        references.replace(key, former, with: present)
    }
}
