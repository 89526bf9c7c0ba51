package import Inventory

/// The answer to a change of static records: what was changed, or would be.
package struct RecordChangeAnswer: EditResponse, Codable, Hashable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The name of the zone.
    package let zone: String
    /// The outcome of the request.
    package let outcome: Outcome
    /// The version of all static records before the change. After the dry run of a request about a
    /// zone, send it as `version` with the real request, which then fails if static records have
    /// changed since.
    package let version: UInt64
    /// How many record sets were added.
    package var added: Int
    /// How many record sets have other data or another TTL.
    package var changed: Int
    /// How many record sets were removed.
    package var removed: Int
    /// The first `listed` differences, in the order of their names.
    /// - Schema: {maxItems: `listed`}
    package var differences: [RecordDifference]
    /// Errors and warnings about the records, errors first.
    package var findings: [RecordRemark]
    /// The guests that lose names, or would lose them, sorted.
    package let guests: [UInt32]
    /// The site of each of `guests`; missing while there is only one.
    package let guestSites: [String]?
    /// Whether the zone itself is added or removed; missing if neither.
    package var zoneChange: ZoneChange?
    /// What changes along with the listed differences, such as an entry and its PTR record; missing
    /// if nothing does.
    package var consequences: [EditAnswer.Change]?
    /// Whether `POST /v1/static-zones/undo` can undo this change; missing for changes of single
    /// records, and if nothing was changed.
    package var canUndo: Bool?
    /// The first 256 tables of an imported list; missing for other edits.
    package var tables: [ImportedTable]?
    /// The key whose records were removed, in any zone; missing for static records.
    package var key: String?
    package var edit: EditReport?

    /// The most differences that are listed.
    package static let listed = 1_000

    package init(
        index: UInt64, zone: String, outcome: Outcome, version: UInt64 = 0, added: Int = 0,
        changed: Int = 0, removed: Int = 0, differences: [RecordDifference] = [],
        findings: [RecordRemark] = [], guests: [VMID] = []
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
        self.guests = guests.map(\.number)
        guestSites = guests.contains { $0.site != .lone } ? guests.map(\.site.name) : nil
    }
}

extension RecordChangeAnswer {
    /// What a change of its records does to a zone.
    /// - Name: RecordChangeZone
    package enum ZoneChange: String, Codable, Hashable, Sendable, CaseIterable {
        /// The zone is added.
        case added
        /// The zone is removed.
        case removed
    }

    /// The result of a request to change records.
    /// - Name: RecordChangeOutcome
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
    /// The record set's name, with the dot at the end.
    package let name: String
    /// The record type.
    package let type: String
    /// The TTL in seconds; missing for a set that was removed.
    package let ttl: UInt32?
    /// The data before the change; empty if the record set is added.
    package let from: [String]
    /// The data after the change; empty if the record set is removed.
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
    /// With an error nothing is changed; a warning does not prevent the change.
    package let severity: Severity
    /// The line of the file, counted from 1; missing if there is none.
    /// - Schema: {minimum: 1}
    package let line: Int?
    /// The error or warning.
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
