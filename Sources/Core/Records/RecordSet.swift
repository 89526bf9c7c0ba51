package import Inventory

/// A record type by number (RFC 1035 section 3.2.2 and the IANA registry).
package struct RecordType: RawRepresentable, Hashable, Sendable {
    package let rawValue: UInt16

    package init(rawValue: UInt16) {
        self.rawValue = rawValue
    }

    /// IPv4 address, RFC 1035 section 3.4.1.
    package static let a = RecordType(rawValue: 1)
    /// Name server, RFC 1035 section 3.3.11.
    package static let ns = RecordType(rawValue: 2)
    /// Alias, RFC 1035 section 3.3.1.
    package static let cname = RecordType(rawValue: 5)
    /// Start of authority, RFC 1035 section 3.3.13.
    package static let soa = RecordType(rawValue: 6)
    /// Name of an address, RFC 1035 section 3.3.12.
    package static let ptr = RecordType(rawValue: 12)
    /// Mail exchange, RFC 1035 section 3.3.9.
    package static let mx = RecordType(rawValue: 15)
    /// Text, RFC 1035 section 3.3.14.
    package static let txt = RecordType(rawValue: 16)
    /// IPv6 address, RFC 3596 section 2.1.
    package static let aaaa = RecordType(rawValue: 28)
    /// Service, RFC 2782.
    package static let srv = RecordType(rawValue: 33)
    /// Redirection of all names below, RFC 6672.
    package static let dname = RecordType(rawValue: 39)
    /// Delegation signer, RFC 4034 section 5.
    package static let ds = RecordType(rawValue: 43)
    /// Signature of a record set, RFC 4034 section 3. No record set has this type: signatures
    /// belong to the set that they sign.
    package static let rrsig = RecordType(rawValue: 46)
    /// The next name and the types of this one, RFC 4034 section 4.
    package static let nsec = RecordType(rawValue: 47)
    /// A zone's public key, RFC 4034 section 2.
    package static let dnskey = RecordType(rawValue: 48)
    /// The DHCP client that has a name, RFC 4701.
    package static let dhcid = RecordType(rawValue: 49)
    /// The next hashed name and the types of this one, RFC 5155 section 3.
    package static let nsec3 = RecordType(rawValue: 50)
    /// How the names of a zone are hashed, RFC 5155 section 4.
    package static let nsec3param = RecordType(rawValue: 51)
    /// What the parent should have as DS, RFC 7344 section 3.1.
    package static let cds = RecordType(rawValue: 59)
    /// What the parent should make DS of, RFC 7344 section 3.2.
    package static let cdnskey = RecordType(rawValue: 60)
    /// Service binding, RFC 9460.
    package static let svcb = RecordType(rawValue: 64)
    /// Service binding for HTTP, RFC 9460.
    package static let https = RecordType(rawValue: 65)

    /// The types of guests' records, which are written to other servers too.
    package static let published: [RecordType] = [.a, .aaaa, .cname, .ptr]

    /// Whether the type is NS or DNAME, so that names below its owner are answered elsewhere.
    package var isDivision: Bool { self == .ns || self == .dname }

    /// Whether the type is SOA or NS. These name a zone's servers, so each server has its own.
    package var isAuthority: Bool { self == .soa || self == .ns }
}

extension RecordType: Comparable {
    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// Identifies a record set by its owner's name and its type.
package struct RecordSetKey: Hashable, Sendable {
    package let owner: DomainName
    package let type: RecordType

    package init(owner: DomainName, type: RecordType) {
        self.owner = owner
        self.type = type
    }

    /// What dictionaries and sets call for a key; quicker than hashing both parts anew.
    package func _rawHashValue(seed: Int) -> Int {
        owner.tableHash(seed: seed, with: UInt32(type.rawValue))
    }
}

extension RecordSetKey: Comparable {
    /// Canonical order of names, then by type.
    package static func < (left: Self, right: Self) -> Bool {
        left.owner == right.owner ? left.type < right.type : left.owner < right.owner
    }
}

/// All records of one name and type (RFC 2181 section 5). Class is always IN.
package struct RecordSet: Hashable, Sendable {
    package let key: RecordSetKey
    /// One TTL for the whole set, in seconds.
    package let ttlSeconds: UInt32
    /// Record data in wire form, names in them uncompressed and in lower case; at least one, none
    /// longer than 65,535 octets, in canonical order (RFC 4034 section 6.3), no duplicates.
    package let data: [[UInt8]]
    /// The data of the RRSIG records over the set, in canonical order; empty where nothing is
    /// signed. They have the set's TTL (RFC 4034 section 3).
    package let signatures: [[UInt8]]

    /// The most octets of one record's data: its length has 16 bits (RFC 1035 section 3.2.1).
    package static let dataLimitOctets = 65_535

    /// Sorts the data and drops duplicates. `data` must not be empty.
    package init(
        owner: DomainName, type: RecordType, ttlSeconds: UInt32, data: [[UInt8]],
        signatures: [[UInt8]] = []
    ) {
        key = RecordSetKey(owner: owner, type: type)
        self.ttlSeconds = ttlSeconds
        self.data =
            data.count == 1 ? data : Set(data).sorted { $0.lexicographicallyPrecedes($1) }
        self.signatures =
            signatures.count <= 1
            ? signatures : Set(signatures).sorted { $0.lexicographicallyPrecedes($1) }
        precondition(!self.data.isEmpty, "a record set without records at \(owner) \(type)")
        precondition(
            self.data.allSatisfy { $0.count <= Self.dataLimitOctets },
            "oversized data at \(owner) \(type)")
    }

    private init(_ set: RecordSet, signatures: [[UInt8]]) {
        key = set.key
        ttlSeconds = set.ttlSeconds
        data = set.data
        self.signatures = signatures.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// A copy of the set with its signatures replaced by these.
    package func signed(with signatures: [[UInt8]]) -> RecordSet {
        RecordSet(self, signatures: signatures)
    }

    /// An equal set that takes less memory, since it shares its name and data with others.
    ///
    /// - Parameter others: sets of the same name.
    package func sharingMemory(with others: [RecordSet]) -> RecordSet {
        guard let owner = others.first?.key.owner, owner == key.owner else { return self }
        let same = others.first { $0.key.type == key.type && $0.data == data }
        return RecordSet(
            owner: owner, type: key.type, ttlSeconds: ttlSeconds, data: same?.data ?? data,
            signatures: signatures)
    }

    /// The set with other data, and the same TTL; `nil` without any.
    package func replacing(_ data: [[UInt8]]) -> RecordSet? {
        guard !data.isEmpty else { return nil }
        return RecordSet(owner: key.owner, type: key.type, ttlSeconds: ttlSeconds, data: data)
    }

    /// A copy of the set without signatures.
    package var unsigned: RecordSet { signatures.isEmpty ? self : RecordSet(self, signatures: []) }
}

extension RecordSet {
    /// The size of the data of all records and signatures.
    package var dataOctets: Int {
        data.reduce(0) { $0 + $1.count } + signatures.reduce(0) { $0 + $1.count }
    }

    /// The hash of the whole set: owner in wire form, type, TTL, each record's length and data, and
    /// the same of each signature.
    package var digest: Digest128 {
        let owner = key.owner.wire
        var octets: [UInt8] = []
        func append(_ number: some BinaryInteger) {
            octets.append(UInt8(truncatingIfNeeded: number >> 8))
            octets.append(UInt8(truncatingIfNeeded: number))
        }
        func append(_ records: [[UInt8]]) {
            for record in records {
                append(record.count)
                octets += record
            }
        }
        octets.reserveCapacity(owner.count + 6 + 2 * (data.count + signatures.count) + dataOctets)
        octets += owner
        append(key.type.rawValue)
        append(ttlSeconds >> 16)
        append(ttlSeconds)
        append(data)
        append(signatures)
        return Digest128(hashing: octets)
    }
}
