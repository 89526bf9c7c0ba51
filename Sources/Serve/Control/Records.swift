/// The operations on single records.
/// - Group: zones
package enum RecordAPI {
    /// List records with their state at the providers.
    /// - ID: listRecords
    /// - Example: {zone: example.com., name: web1.example.com., type: A, network: 10.0.0.0/24, tag:
    ///   web, pool: shop}
    package static let list = ControlOperation<RecordQuery, RecordListAnswer>(
        .get("/v1/records", reading: .stale, remote: .readOnly), defaults: .init(),
        fields: [
            Field("zone", \.zone, .domainName),
            Field("name", \.name, .domainName),
            Field("type", \.type, .recordType),
        ] + RecordQuery.filterFields)

    /// List the records and addresses of hosts that are provisioned through the Smart Proxies.
    /// - ID: listProvisioned
    /// - Group: addresses
    package static let provisioned = ControlOperation<Void, ProvisionedAnswer>(
        .get("/v1/provisioned", reading: .linearizable, remote: .readOnly))

    /// Add a static record.
    /// - ID: addRecord
    /// - Example: {name: example.com., type: MX, data: ['10', mail.example.com.]}
    package static let add = ControlOperation<RecordAddRequest, RecordChangeAnswer>(
        .post("/v1/records/add", remote: .changing), defaults: .init(name: "", type: "", data: []),
        fields: record + [Field("if_absent", \.ifAbsent, .flag)])

    /// Replace the static records of a name and type, or one of them.
    /// - ID: setRecord
    /// - Request: RecordSetRequest
    /// - Example: {name: example.com., type: MX, data: ['10', mail.example.com.]}
    package static let set = ControlOperation<RecordAddRequest, RecordChangeAnswer>(
        .post("/v1/records/set", remote: .changing), defaults: .init(name: "", type: "", data: []),
        fields: record + [Field("old", \.old, words).checked(by: checkLists)])

    /// Remove static records, or those of a key.
    /// - ID: removeRecords
    /// - Example: {name: example.com., type: MX}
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
    /// The name of the zone; the dot at the end may be left out.
    package var zone: String?
    /// Only records of this name; the dot at the end may be left out.
    package var name: String?
    /// Only records of this type.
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
    /// The record's name. If `zone` is given, the name may be relative to it, and "@" stands for
    /// the zone itself.
    package var name: String
    /// The record type, such as "MX".
    package var type: String
    /// The record's data as in a zone file, one word for each item. In a TXT record each item is
    /// one string. A host name without a dot is relative to the zone; any other host name is
    /// complete, with or without a dot at the end.
    /// - Schema: {minItems: 1}
    package var data: [String]
    /// The zone; missing for the one that the name belongs to.
    package var zone: String?
    /// The TTL in seconds, for all records of the name and type; missing to keep theirs, or for the
    /// default.
    package var ttl: UInt32?
    /// A comment, at most `maximumCommentOctets` bytes; missing to keep the present one.
    package var comment: String?
    /// For `add`: refuse the request if there are static records of this name and type already.
    package var ifAbsent: Bool
    /// The data of the one record to replace; the others stay. Fails with 404 if neither that one
    /// nor the new one is there.
    /// - Schema: {minItems: 1}
    package var old: [String]?
    /// Fail with 409 unless the static records of the name and type have this version.
    package var version: UInt64?
    /// Take the name from a guest or another address that has it. Without it, the request fails
    /// with 409 if a guest would lose a name. It also removes the static records that cannot stand
    /// beside a new CNAME, or a static CNAME beside a new record; without it, that is status 400.
    package var replace: Bool
    package var dryRun: Bool
    package var seen: Fingerprint?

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

/// The request of `POST /v1/records/remove`: the records to remove. It needs `name`, or `key` with
/// `older_than`, or `records` or `key_records`.
package struct RecordRemoveRequest: ConditionalRequest, Hashable {
    /// The records' name. If `zone` is given, the name may be relative to it, and "@" stands for
    /// the zone itself.
    package var name: String
    /// Remove this key's records, with their PTR records, and no static ones.
    package var key: String?
    /// Only names that the key has not written for this many seconds. `name` may then be empty.
    package var olderThan: UInt64?
    /// The type's mnemonic; missing for all types.
    package var type: String?
    /// The data of one record, as in `POST /v1/records/add`; by default all records of the name and
    /// type are removed.
    package var data: [String]
    /// The zone; missing for the one that the name belongs to.
    package var zone: String?
    /// Fail with 409 unless the static records have this version.
    package var version: UInt64?
    package var dryRun: Bool
    package var seen: Fingerprint?
    /// Static records to remove in one edit, each with its name, type and data as lists show them,
    /// such as "www.example.com. A 192.0.2.1". If one is missing, none is removed. Goes only with
    /// `key_records` and `dry_run`.
    package var records: [String] = []
    /// The same for records of keys, each after its key's name and a blank. A record of a DHCP
    /// lease takes all of the key's records at its name along, and their PTR records.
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
