import DNSWire
import ForeignZones
import Inventory
import Planning
import Records

/// A copy of a zone on a server, made by a transfer and updated by later ones.
struct ZoneCopy: Sendable {
    /// The TTL and data of one record set in the zone copy.
    struct Found: Hashable, Sendable {
        var ttlSeconds: UInt32
        /// The RDATA of each record, in the order received.
        var data: [[UInt8]]
    }

    /// A change does not fit the copy, so the zone has to be fetched again.
    struct Inconsistent: Error {}

    let apex: DomainName
    /// The serial of the last transfer.
    private(set) var serial: UInt32
    private var names: [DomainName: [RecordType: Found]] = [:]
    /// NS and DNAME sets, at which the zone may end.
    private var divisions: Set<RecordSetKey> = []

    /// Larger sets are not searched for duplicates.
    private static let smallSet = 64
    /// The most records of a set: an answer has no room for more, each of them 12 octets or more
    /// (RFC 1035 section 4.1.3).
    static let maximumRecords = 5_460

    /// Types that DNSSEC adds to other records; the copy leaves them out.
    private static let signatureTypes: Set<RecordType> = [.rrsig, .nsec, .nsec3]

    /// The DNSKEY record type.
    private static let keyType = RecordType(rawValue: 48)

    init(apex: DomainName, serial: UInt32) {
        self.apex = apex
        self.serial = serial
    }

    // MARK: Changing

    /// Adds a record; one that is there already changes nothing. Records outside the zone, records
    /// whose names none of ours can have, and those beyond what a set can hold are left out.
    mutating func add(_ record: WireRecord) {
        guard let key = key(of: record) else { return }
        var found = names[key.owner, default: [:]][key.type] ?? Found(ttlSeconds: 0, data: [])
        // A set has one TTL (RFC 2181 section 5.2).
        found.ttlSeconds = record.ttlSeconds
        // A record that is sent twice counts once (RFC 5936 section 2.2). Large sets are not
        // searched, or a server that sends endless records could keep us busy at will.
        let isSmall = found.data.count <= Self.smallSet
        if found.data.count < Self.maximumRecords,
            !isSmall || !found.data.contains(record.data)
        {
            found.data.append(record.data)
        }
        names[key.owner, default: [:]][key.type] = found
        if key.type.isDivision { divisions.insert(key) }
    }

    /// Removes a record. Throws if it is not there.
    mutating func remove(_ record: WireRecord) throws(Inconsistent) {
        guard let key = key(of: record) else { return }
        guard var found = names[key.owner]?[key.type],
            let index = found.data.firstIndex(of: record.data)
        else { throw Inconsistent() }
        found.data.remove(at: index)
        guard found.data.isEmpty else {
            names[key.owner]?[key.type] = found
            return
        }
        names[key.owner]?[key.type] = nil
        if names[key.owner]?.isEmpty == true { names[key.owner] = nil }
        divisions.remove(key)
    }

    /// Applies the changes of a transfer.
    mutating func follow(_ changes: [TransferReader.Change], to serial: UInt32) throws(Inconsistent)
    {
        for change in changes {
            switch change {
            case .remove(let record): try remove(record)
            case .add(let record): add(record)
            }
        }
        self.serial = serial
    }

    private func key(of record: WireRecord) -> RecordSetKey? {
        let type = RecordType(rawValue: record.type)
        guard record.recordClass == 1, !Self.signatureTypes.contains(type),
            let owner = DomainName(wire: record.owner), owner.isAtOrBelow(apex)
        else { return nil }
        return RecordSetKey(owner: owner, type: type)
    }

    // MARK: Reading

    /// The zone has DNSKEY records (RFC 4034 section 2).
    var isSigned: Bool { self.set(RecordSetKey(owner: apex, type: Self.keyType)) != nil }

    /// The zone's delegations and DNAME redirections.
    var cuts: Cuts {
        var cuts = Cuts(apex: apex, now: .now)
        for key in divisions {
            let hosts = key.type == .ns ? set(key)?.data.compactMap { DomainName(wire: $0) } : nil
            cuts.recordSet(key, hosts: hosts ?? [])
        }
        cuts.finishAll()
        return cuts
    }

    /// All names that have records.
    var owners: some Collection<DomainName> { names.keys }

    /// The record sets at a name, by type.
    func sets(at owner: DomainName) -> [RecordType: Found] { names[owner] ?? [:] }

    func set(_ key: RecordSetKey) -> Found? { names[key.owner]?[key.type] }
}

extension ZoneCopy.Found {
    /// Sets of more records than that are not ours.
    private static let maximumRecords = 4_096

    /// The record set; `nil` for a type that we do not write, and for malformed data.
    func content(_ key: RecordSetKey) -> RecordSet? {
        guard RecordType.published.contains(key.type), data.count <= Self.maximumRecords,
            data.allSatisfy({ Self.isData($0, of: key.type) })
        else { return nil }
        return RecordSet(owner: key.owner, type: key.type, ttlSeconds: ttlSeconds, data: data)
    }

    private static func isData(_ data: [UInt8], of type: RecordType) -> Bool {
        switch type {
        case .a: data.count == 4
        case .aaaa: data.count == 16
        default: DomainName(wire: data) != nil
        }
    }

    /// The set's quoted TXT text if it could be an ownership mark: one record with one string of
    /// plain characters. Otherwise `nil`.
    var markText: String? {
        guard data.count == 1, let length = data[0].first, data[0].count == 1 + Int(length),
            data[0].dropFirst().allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "\"") })
        else { return nil }
        return "\"\(String(decoding: data[0].dropFirst(), as: UTF8.self))\""
    }
}
