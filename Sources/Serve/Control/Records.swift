/// The operations on single records.
package enum RecordAPI {
    /// Records, and their state at the providers.
    package static let list = ControlOperation<RecordQuery, RecordListAnswer>(
        .get("/v1/records", reading: .stale, remote: .readOnly), defaults: .init(),
        fields: [
            Field("zone", \.zone, .domainName),
            Field("name", \.name, .domainName),
            Field("type", \.type, .recordType),
        ] + RecordQuery.filterFields)

    /// The records and addresses of hosts that are provisioned through the Smart Proxies.
    package static let provisioned = ControlOperation<Void, ProvisionedAnswer>(
        .get("/v1/provisioned", reading: .linearizable, remote: .readOnly))

    /// Add a static record.
    package static let add = ControlOperation<RecordAddRequest, RecordChangeAnswer>(
        .post("/v1/records/add", remote: .changing), defaults: .init(name: "", type: "", data: []),
        fields: record + [Field("if_absent", \.ifAbsent, .flag)])

    /// Replace the static records of a name and type, or one of them.
    package static let set = ControlOperation<RecordAddRequest, RecordChangeAnswer>(
        .post("/v1/records/set", remote: .changing), defaults: .init(name: "", type: "", data: []),
        fields: record + [Field("old", \.old, words).checked(by: checkLists)])

    /// Remove static records, or those of a key.
    package static let remove = ControlOperation<RecordRemoveRequest, RecordChangeAnswer>(
        .post("/v1/records/remove", remote: .changing), defaults: .init(name: ""),
        fields: [
            Field("records", \.records, listed),
            Field("key_records", \.keyRecords, listed),
            Field("name", \.name, .name),
            Field("key", \.key, .text(63)),
            Field("older_than", \.olderThan, .number),
            Field("type", \.type, .recordType),
            Field("data", \.data, words),
            Field("zone", \.zone, .domainName),
            Field("version", \.version, .number).checked(by: checkSelection),
            Field("seen", \.seen, .number),
            Field("dry_run", \.dryRun, .flag),
        ])

    private static let listed = FieldFormat<[String]>.texts(
        RecordRemoveRequest.maximumRecords, length: 1 << 19)
    private static let words = FieldFormat.texts(
        RecordAddRequest.maximumWords, length: RecordAddRequest.maximumWordLength)
    private static let record: [Field<RecordAddRequest>] = [
        Field("name", \.name, .name).required(),
        Field("type", \.type, .recordType).required(),
        Field("data", \.data, words).required().checked(by: checkLists),
        Field("ttl", \.ttl, .number(0...RecordAddRequest.maximumTTLSeconds)),
        Field("zone", \.zone, .domainName),
        Field("comment", \.comment, .phrase(RecordAddRequest.maximumCommentOctets)),
        Field("version", \.version, .number),
        Field("seen", \.seen, .number),
        Field("replace", \.replace, .flag),
        Field("dry_run", \.dryRun, .flag),
    ]

    private static func checkSelection(_ request: RecordRemoveRequest) throws(ControlError) {
        if request.name.isEmpty, !request.isList,
            request.olderThan == nil || request.type != nil || !request.data.isEmpty
        {
            throw .invalid("name is missing", remedy: "give it")
        }
        if request.key == nil, request.olderThan != nil {
            throw .invalid("only a key's records have an age", remedy: "name the key with --key")
        }
        if request.key != nil, request.version != nil {
            throw .invalid("a key's records have no version", remedy: "leave it out")
        }
    }

    private static func checkLists(_ request: RecordAddRequest) throws(ControlError) {
        if request.data.isEmpty { throw .invalid("data is missing", remedy: "give it") }
        if request.old == [] { throw .invalid("old is empty", remedy: "leave it out") }
    }
}

/// Selects records; a missing field selects all.
package struct RecordQuery: FilteredQuery {
    /// The apex, with the dot at the end.
    package var zone: String?
    /// The owner, with the dot at the end.
    package var name: String?
    /// The record type's mnemonic, in upper case.
    package var type: String?
    package var filter = ListFilter()

    package init(zone: String? = nil, name: String? = nil, type: String? = nil) {
        self.zone = zone
        self.name = name
        self.type = type
    }
}

/// The body of `POST /v1/records/add` and `.../set`: a static record. `add` appends it to the
/// records of its name and type; `set` replaces them, or only the one given in `old`.
package struct RecordAddRequest: ConditionalRequest, Hashable {
    /// The owner; relative to `zone` if that is given and the name does not end in it.
    package var name: String
    package var type: String
    /// The data as in a zone file, one element for each word. A name of one label is relative to
    /// the zone, any other one is absolute. In a TXT record each word is one string.
    package var data: [String]
    /// The zone; missing for the one that the name belongs to.
    package var zone: String?
    /// The TTL in seconds, for all records of the name and type; missing to keep theirs, or for the
    /// default.
    package var ttl: UInt32?
    /// The operator's comment; missing to keep the present comment.
    package var comment: String?
    /// For `add`: refuse the request if there are static records of this name and type already.
    package var ifAbsent: Bool
    /// For `set`: the data of the one record to replace; `nil` for all of the name and type.
    package var old: [String]?
    /// Refuse the request unless the records of this name and type have this version.
    package var version: UInt64?
    /// Take the name from guests that have it.
    package var replace: Bool
    package var dryRun: Bool
    package var seen: UInt32?

    /// The most words in `data`.
    package static let maximumWords = 300
    /// The longest word, in characters of Unicode.
    package static let maximumWordLength = 4096
    /// The longest comment, in octets.
    package static let maximumCommentOctets = 200
    /// Joins the words of a text that was given to a shell without quotes; other words are returned
    /// unchanged.
    package static func textWords(_ words: [String], type: String) -> [String] {
        let text = words.joined(separator: " ")
        let isQuoted = words.contains { $0.contains(" ") || $0.hasPrefix("\"") }
        guard ["TXT", "SPF", "TYPE16", "TYPE99"].contains(type.uppercased()), !isQuoted,
            text.utf8.count <= maximumStringOctets
        else { return words }
        return [text]
    }

    /// The longest string in a TXT record, in octets (RFC 1035 section 3.3).
    private static let maximumStringOctets = 255
    /// The longest TTL, in seconds (RFC 2181 section 8).
    package static let maximumTTLSeconds: UInt64 = 1 << 31 - 1

    package init(
        name: String, type: String, data: [String], zone: String? = nil, ttl: UInt32? = nil,
        comment: String? = nil, ifAbsent: Bool = false, version: UInt64? = nil,
        replace: Bool = false, dryRun: Bool = false
    ) {
        self.name = name
        self.type = type
        self.data = data
        self.zone = zone
        self.ttl = ttl
        self.comment = comment
        self.ifAbsent = ifAbsent
        self.version = version
        self.replace = replace
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/records/remove`: selects static records, or those of a key.
package struct RecordRemoveRequest: ConditionalRequest, Hashable {
    /// The owner; relative to `zone` if that is given and the name does not end in it.
    package var name: String
    /// The key whose records are meant; missing for static records.
    package var key: String?
    /// Only names that the key has not written for this many seconds. `name` may then be empty.
    package var olderThan: UInt64?
    /// The type's mnemonic; missing for all types.
    package var type: String?
    /// The data of one record; empty for all records of the type.
    package var data: [String]
    /// The zone; missing for the one that the name belongs to.
    package var zone: String?
    /// Refuse the request unless the records of the type have this version.
    package var version: UInt64?
    package var dryRun: Bool
    package var seen: UInt32?
    /// Instead of the other fields: several records, such as "www.example.com. A 192.0.2.1".
    package var records: [String] = []
    /// The same of keys, such as "router tv.example.com. A 192.0.2.2".
    package var keyRecords: [String] = []

    package var isList: Bool { !records.isEmpty || !keyRecords.isEmpty }

    /// The most items in `records`, so that an answer lists all of them.
    package static let maximumRecords = 1_000

    package init(
        name: String, type: String? = nil, data: [String] = [], zone: String? = nil,
        version: UInt64? = nil, dryRun: Bool = false
    ) {
        self.name = name
        self.type = type
        self.data = data
        self.zone = zone
        self.version = version
        self.dryRun = dryRun
    }
}
