package import Inventory
package import Records

/// A record parsed from an operator's zone file.
package struct ZoneTextRecord: Hashable, Sendable {
    package let key: RecordSetKey
    package let ttlSeconds: UInt32
    /// The record data in wire form, with names in lower case.
    package let data: [UInt8]
    /// The line of the file on which the record begins, counted from 1.
    package let line: Int

    package init(key: RecordSetKey, ttlSeconds: UInt32, data: [UInt8], line: Int) {
        self.key = key
        self.ttlSeconds = ttlSeconds
        self.data = data
        self.line = line
    }
}

/// The records of a zone file, and what is wrong with it.
package struct ZoneText: Sendable {
    /// A problem, or a warning, about one line.
    package struct Remark: Hashable, Sendable {
        /// The line of the file that the remark is about, counted from 1.
        package let line: Int
        /// What is wrong or should be known.
        package let reason: String

        package init(line: Int, reason: String) {
            self.line = line
            self.reason = reason
        }
    }

    /// Records that could be read, in the order of the file.
    package internal(set) var records: [ZoneTextRecord] = []
    /// Entries that could not be read; reading ends after `remarkLimit`.
    package internal(set) var problems: [Remark] = []
    /// Records that may mean something else than their author thinks; at most `remarkLimit`.
    package internal(set) var warnings: [Remark] = []
    /// How many warnings there are beyond `warnings`.
    package internal(set) var unreportedWarnings = 0

    /// The longest file, in octets.
    package static let octetsLimit = 32 << 20
    /// The most problems, and the most warnings, that are reported.
    package static let remarkLimit = 100
    /// The most records that are read.
    package static let recordLimit = 500_000

    /// Wraps records and remarks that were parsed from a format other than a zone file.
    package init(
        records: [ZoneTextRecord] = [], problems: [Remark] = [], warnings: [Remark] = []
    ) {
        self.records = records
        self.problems = problems
        self.warnings = warnings
    }
}

extension ZoneText {
    /// Reads a zone file (RFC 1035 section 5) with $ORIGIN, $TTL and $GENERATE. Other files are in
    /// it already, between `$FILE name` and `$ENDFILE`. Numbers, names and texts are checked here
    /// before ldns sees the data.
    ///
    /// - Parameter origin: where names without a dot at their end belong: the zone.
    /// - Parameter ttlSeconds: what holds where neither $TTL nor an SOA record says anything.
    package init(reading octets: [UInt8], origin: DomainName, ttlSeconds: UInt32) {
        var context = ZoneTextContext(origin: origin, ttlSeconds: ttlSeconds)
        self.init(reading: octets, &context) { _ in false }
    }

    /// Parses a zone file, and stops early once `isEnough` returns true.
    init(
        reading octets: [UInt8], _ context: inout ZoneTextContext,
        until isEnough: (ZoneText) -> Bool
    ) {
        guard octets.count <= Self.octetsLimit else {
            let reason = "the file is longer than \(Self.octetsLimit) bytes"
            problems = [Remark(line: 1, reason: reason)]
            return
        }
        var scanner = ZoneLineScanner(octets)
        while problems.count < Self.remarkLimit, !isEnough(self), let line = scanner.next() {
            do throws(ZoneTextError) {
                try context.read(line, into: &self)
            } catch {
                problems.append(context.remark(error.reason, at: line))
                if records.count >= Self.recordLimit { return }
            }
        }
    }

    /// Reads the data of one record as it would stand in a file. Nothing is left out as a comment.
    ///
    /// Throws the reason in words.
    package static func record(
        _ owner: DomainName, type: String, data: String, ttlSeconds: UInt32, origin: DomainName
    ) throws(ZoneTextError) -> ZoneTextRecord {
        var scanner = ZoneLineScanner(Array("\(owner) \(ttlSeconds) IN \(type) \(data)".utf8))
        guard let line = scanner.next(), scanner.next() == nil else {
            throw ZoneTextError("that is more than one record")
        }
        guard !line.hasComment else {
            throw ZoneTextError("what follows ; is a comment; put the text between quotes")
        }
        var context = ZoneTextContext(origin: origin, ttlSeconds: ttlSeconds, isFile: false)
        var text = ZoneText()
        try context.read(line, into: &text)
        guard let record = text.records.first, record.key.owner == owner else {
            throw ZoneTextError(text.warnings.first?.reason ?? "that is not a record")
        }
        return record
    }
}
