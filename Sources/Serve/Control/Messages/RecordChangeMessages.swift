/// The body of `POST /v1/records/add`: a static record, to be added to those that exist with the
/// same name and type.
package struct RecordAddRequest: Encodable, Hashable, Sendable {
    /// The owner; relative to `zone` if that is given and the name does not end in it.
    package let name: String
    package let type: String
    /// The data as in a zone file, one element for each word. A name of one label is relative to
    /// the zone, any other one is absolute. In a TXT record each word is one string.
    package let data: [String]
    /// The zone; missing for the one that the name belongs to.
    package let zone: String?
    /// In seconds, for all records of the name and type; missing to keep theirs, or for the
    /// default.
    package let ttl: UInt32?
    /// The reason; missing to keep the present comment.
    package let comment: String?
    /// Refuse the request if there are static records of this name and type already.
    package let ifAbsent: Bool
    /// Refuse the request unless these records have this version.
    package let version: UInt64?
    /// Take the name from guests that have it.
    package let replace: Bool
    package let dryRun: Bool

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
    /// The longest time to live, in seconds (RFC 2181 section 8).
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

/// The body of `POST /v1/records/set`: a static record that takes the place of others with the same
/// name and type. The fields are those of `RecordAddRequest`.
package struct RecordSetRequest: Encodable, Hashable, Sendable {
    package let name: String
    package let type: String
    package let data: [String]
    /// The data of the one record to replace; missing to replace all.
    package var old: [String]?
    package var zone: String?
    package var ttl: UInt32?
    package var comment: String?
    package var version: UInt64?
    package var replace = false
    package var dryRun = false

    package init(name: String, type: String, data: [String]) {
        self.name = name
        self.type = type
        self.data = data
    }
}

/// The body of `POST /v1/records/remove`: selects static records.
package struct RecordRemoveRequest: Encodable, Hashable, Sendable {
    /// The owner; as in `RecordAddRequest`.
    package let name: String
    /// The type's mnemonic; missing for all types.
    package let type: String?
    /// The data of one record; empty for all records of the type.
    package let data: [String]
    /// The zone; missing for the one that the name belongs to.
    package let zone: String?
    /// Refuse the request unless the records of the type have this version.
    package let version: UInt64?
    package let dryRun: Bool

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

/// The parameters of `POST /v1/static-zones/import`, whose body is a zone file.
package struct ZoneImportRequest: Hashable, Sendable {
    /// The zone; missing for that of the file's SOA record.
    package let zone: String?
    /// Refuse the request if static records changed since this version.
    package let version: UInt64?
    /// Take names from guests that have them.
    package let replace: Bool
    package let dryRun: Bool
    /// Add the file's records to the present ones, and remove none.
    package var merge = false

    /// The longest zone file, in octets.
    package static let maximumOctets = 32 << 20

    package init(
        zone: String? = nil, version: UInt64? = nil, replace: Bool = false, dryRun: Bool = false
    ) {
        self.zone = zone
        self.version = version
        self.replace = replace
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/static-zones/add`: a zone that has static records only.
package struct ZoneAddRequest: Encodable, Hashable, Sendable {
    package let zone: String
    /// The first name server, for the SOA record; missing for the one that all zones have.
    package let primary: String?
    /// The mailbox for the SOA record, as a name; missing for "hostmaster" in the zone.
    package let contact: String?
    /// After this many days the zone is removed with its records; missing to keep it.
    package let days: UInt32?
    /// Take names from guests that have them.
    package let replace: Bool
    package let dryRun: Bool

    /// The largest value of `days`: ten years.
    package static let maximumDays: UInt32 = 3_650

    package init(
        zone: String, primary: String? = nil, contact: String? = nil, days: UInt32? = nil,
        replace: Bool = false, dryRun: Bool = false
    ) {
        self.zone = zone
        self.primary = primary
        self.contact = contact
        self.days = days
        self.replace = replace
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/static-zones/remove`: a zone whose static records are removed, and the
/// zone too if it has no others.
package struct ZoneRemoveRequest: Encodable, Hashable, Sendable {
    package let zone: String
    /// Remove the records too; otherwise the zone must be empty.
    package let withRecords: Bool
    /// Refuse the request if static records changed since this version.
    package let version: UInt64?
    package let dryRun: Bool

    package init(
        zone: String, withRecords: Bool = false, version: UInt64? = nil, dryRun: Bool = false
    ) {
        self.zone = zone
        self.withRecords = withRecords
        self.version = version
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/static-zones/undo`: the zone whose last import, addition or removal is to
/// be undone.
package struct ZoneUndoRequest: Encodable, Hashable, Sendable {
    package let zone: String
    /// Refuse the request if static records changed since this version.
    package let version: UInt64?
    /// Take names from guests that have got them since.
    package let replace: Bool
    package let dryRun: Bool
    /// Make again what was undone; missing if not.
    package let redo: Bool?

    package init(
        zone: String, version: UInt64? = nil, replace: Bool = false, dryRun: Bool = false,
        redo: Bool = false
    ) {
        self.zone = zone
        self.version = version
        self.replace = replace
        self.dryRun = dryRun
        self.redo = redo ? true : nil
    }
}

/// The answer to a change of static records: what was changed, or would be.
package struct RecordChangeAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: UInt64
    package let zone: String
    package let outcome: Outcome
    /// The version of the static records that the differences are based on.
    package let version: UInt64
    /// How many record sets were added.
    package let added: Int
    /// How many record sets have other data or another TTL.
    package let changed: Int
    /// How many record sets were removed.
    package let removed: Int
    /// The first `listed` differences, in the order of their names.
    package let differences: [RecordDifference]
    /// Errors and warnings, errors first.
    package let findings: [RecordRemark]
    /// The guests that lose names, or would lose them, sorted.
    package let guests: [UInt32]
    /// Whether the zone itself is added or removed; missing if neither.
    package var zoneChange: ZoneChange?
    /// Whether `POST /v1/static-zones/undo` can undo this; missing if no whole zone was changed.
    package var canUndo: Bool?

    /// The most differences that are listed.
    package static let listed = 1_000

    package init(
        index: UInt64, zone: String, outcome: Outcome, version: UInt64 = 0, added: Int = 0,
        changed: Int = 0, removed: Int = 0, differences: [RecordDifference] = [],
        findings: [RecordRemark] = [], guests: [UInt32] = []
    ) {
        self.index = index
        self.zone = zone
        self.outcome = outcome
        self.version = version
        self.added = added
        self.changed = changed
        self.removed = removed
        self.differences = differences
        self.findings = findings
        self.guests = guests
    }
}

extension RecordChangeAnswer {
    /// What a change of its records does to a zone.
    package enum ZoneChange: String, Codable, Hashable, Sendable, CaseIterable {
        /// The zone is added.
        case added
        /// The zone is removed.
        case removed
    }

    /// The result of a request to change records.
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        /// The change was made.
        case done
        /// Everything was as requested already.
        case unchanged
        /// The change was only shown, in a dry run.
        case shown
        /// There is an error, so nothing was changed.
        case refused
    }
}

/// One record set that was added, changed or removed.
package struct RecordDifference: Codable, Hashable, Sendable {
    /// The owner, with the dot at the end.
    package let name: String
    package let type: String
    /// In seconds; missing for a set that was removed.
    package let ttl: UInt32?
    /// The data before.
    package let from: [String]
    /// The data after.
    package let to: [String]

    package init(name: String, type: String, ttl: UInt32?, from: [String], to: [String]) {
        self.name = name
        self.type = type
        self.ttl = ttl
        self.from = from
        self.to = to
    }
}

/// An error or a warning about records.
package struct RecordRemark: Codable, Hashable, Sendable {
    /// An error refuses the whole change.
    package let severity: Severity
    /// The line of the file, counted from 1; missing if there is none.
    package let line: Int?
    package let message: String

    package init(_ severity: Severity, line: Int? = nil, _ message: String) {
        self.severity = severity
        self.line = line
        self.message = message
    }

    /// Whether the records are refused.
    package enum Severity: String, Codable, Hashable, Sendable, CaseIterable {
        case error
        /// The records are accepted all the same.
        case warning
    }
}
