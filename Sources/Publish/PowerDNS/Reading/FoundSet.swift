import HTTPClient
import Inventory
import Planning
import Records

/// A record set as the API shows it.
struct FoundSet {
    let key: RecordSetKey
    /// The server's mnemonic of a type that has none here, such as LUA.
    let typeName: String?
    /// The records; `nil` for a type that we do not write, and if a record is disabled or
    /// malformed.
    let content: RecordSet?
    /// At least one of its records is served.
    let isServed: Bool
    /// Whether the set has comments, but no records.
    let isAbsent: Bool
    /// In the server's order.
    private(set) var comments: [Comment]
    /// The set's TTL; `nil` if the server reports one outside the valid range.
    let ttlSeconds: UInt32?
    /// The name servers that an NS record set names.
    let hosts: [DomainName]
    /// The text of a TXT set with one record, which may be an ownership mark; otherwise `nil`.
    let registryText: String?
}

extension FoundSet {
    /// Sets of more records than that are not ours, and are not read record by record.
    private static let maximumRecords = 4_096

    /// Interprets a raw set; `nil` if its name is no `DomainName`, so that it cannot be ours.
    init?(_ raw: RawSet) {
        guard let owner = DomainName(raw.name) else { return nil }
        key = RecordSetKey(owner: owner, type: RecordTypeNames.type(raw.type))
        typeName =
            RecordType.published.contains(key.type) ? nil : RecordTypeNames.ownName(raw.type)
        comments = raw.comments
        isAbsent = raw.records.isEmpty
        isServed = raw.records.contains { !$0.isDisabled }
        ttlSeconds = UInt32(exactly: raw.ttl)
        content = Self.content(of: raw.records, key, ttlSeconds: ttlSeconds)
        hosts =
            key.type == .ns
            ? raw.records.compactMap { $0.isDisabled ? nil : $0.content.flatMap { DomainName($0) } }
            : []
        let isText = key.type == .txt && raw.records.count == 1
        registryText = isText ? raw.records[0].content : nil
    }

    /// A copy with these comments.
    func commented(_ comments: [Comment]) -> FoundSet {
        var set = self
        set.comments = comments
        return set
    }

    private static func content(
        of records: [RawSet.Record], _ key: RecordSetKey, ttlSeconds: UInt32?
    ) -> RecordSet? {
        guard RecordType.published.contains(key.type), let ttlSeconds,
            (1...maximumRecords).contains(records.count)
        else { return nil }
        var data: [[UInt8]] = []
        for record in records {
            guard let text = record.content, !record.isDisabled,
                let wire = RecordData.wire(text, as: key.type)
            else { return nil }
            data.append(wire)
        }
        return RecordSet(owner: key.owner, type: key.type, ttlSeconds: ttlSeconds, data: data)
    }
}
