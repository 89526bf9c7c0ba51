package import Control
package import Inventory
import ZoneFiles
package import Records
import TerminalText
package import Zones

/// The content of a zone file as the record sets of one zone, with errors and warnings.
package struct ZoneFileContent: Sendable {
    /// The record sets, without the SOA record and those that signing makes.
    package private(set) var sets: [RecordSetKey: RecordSet] = [:]
    /// Further record sets of a table with two columns of names.
    package private(set) var secondNames = SecondNames()
    /// The properties of the zone from the SOA record; `nil` without one.
    package private(set) var zone: StaticZone?
    /// Whether the file is a list of records, such as a hosts file or CSV, and no zone file.
    package private(set) var isList = false
    /// The serial in the SOA record.
    package private(set) var serial: SerialNumber?
    /// The requested zone, or the one that the file names.
    package let apex: DomainName
    /// The errors and warnings from parsing the file.
    package private(set) var remarks: [RecordRemark] = []
    /// The line where each record set begins.
    package private(set) var lines: [RecordSetKey: Int] = [:]
    /// How a hosts file or table was read.
    package private(set) var report = ListReport()
    /// Whether the file is a list of some hosts rather than an export of a whole zone.
    private var isOfHosts = false
    /// The records that BIND would refuse, in the order of the file.
    private var faults: [(record: ZoneTextRecord, fault: RecordFault)] = []

    /// The file has errors and cannot be imported.
    package var isBroken: Bool { remarks.contains { $0.severity == .error } }

    /// The obsolete SPF record type.
    private static let policy = RecordType(rawValue: 99)
    /// A file without records and with more mistakes than this is no zone file.
    private static let maximumReported = 3
    /// How many warnings of one kind are listed.
    private static let listed = 10

    /// Parses a zone file, or a list of records in another format.
    /// - Parameter octets: a zone file, a workbook, or a list in UTF-8.
    /// - Parameter apex: the zone; `nil` to use the one that the file clearly names.
    /// - Parameter ttlSeconds: the TTL where the file gives none.
    /// - Parameter columns: the user's roles for columns; with them, the file is read as a table.
    ///
    /// Throws if the zone is not known; the error suggests one.
    package init(
        _ octets: [UInt8], apex: DomainName?, ttlSeconds: UInt32, columns: String? = nil
    ) throws(ControlError) {
        if !PlainText.isOctets(zone: octets) { try OtherFileFormat.requireTextOrArchive(octets) }
        let octets = PlainText.unmarked(octets)
        self.apex = if let apex { apex } else { try Self.subject(of: octets) }
        let text = try read(octets, ttlSeconds: ttlSeconds, columns: columns)
        if text.records.isEmpty, text.problems.count > Self.maximumReported {
            throw .invalid(
                "no line of the file is a record; line \(text.problems[0].line): "
                    + text.problems[0].reason,
                remedy: "give a zone file (RFC 1035), with lines like: www 300 IN A 192.0.2.1")
        }
        remarks =
            text.problems.map { RecordRemark(.error, line: $0.line, $0.reason) }
            + text.warnings.map { RecordRemark(.warning, line: $0.line, $0.reason) }
        if text.unreportedWarnings > 0 {
            let count = Wording.count(text.unreportedWarnings, "further warning")
            remark(.warning, "\(count) not listed, which may be of records left out")
        }
        if text.records.isEmpty, !isBroken {
            // A failed export must not empty a zone.
            remark(
                .error, "the file has no record; pipamctl zone remove --with-records empties a zone"
            )
        }
        if !isList, String(validating: octets, as: UTF8.self) == nil {
            remark(
                .warning, "the file is not UTF-8; letters such as \u{E9} are served as it has them")
        }
        adoptSOA(text.records.filter { $0.key.type == .soa })
        var others = text.records.filter { $0.key.type != .soa }
        if let targets = UndottedTargets(in: text.records, apex: self.apex) {
            warn(
                """
                \(targets.server) has no dot at its end; such targets are read as fully qualified \
                names
                """,
                at: targets.proof)
            others = others.map(targets.completed)
        }
        gather(others)
    }

    /// Reads the file as a zone file, and if that fails as the list that it seems to be.
    private mutating func read(_ octets: [UInt8], ttlSeconds: UInt32, columns: String?)
        throws(ControlError) -> ZoneText
    {
        var format = OtherFileFormat.table
        if columns == nil, OtherFileFormat(signatureOf: octets) == nil {
            let text = ZoneText(reading: octets, origin: apex, ttlSeconds: ttlSeconds)
            let isZone = text.records.contains { $0.key.type == .soa }
            guard !text.problems.isEmpty, let other = OtherFileFormat(of: octets),
                !isZone || !other.hasRecords
            else { return text }
            format = other
        }
        guard let list = try RecordList(octets, format, columns: columns) else {
            throw format.refusal
        }
        isList = true
        isOfHosts = list.isOfHosts
        report = list.report
        let text = list.text(in: apex, ttlSeconds: ttlSeconds)
        secondNames = SecondNames(of: list, in: apex, ttlSeconds: ttlSeconds)
        guard !text.records.contains(where: { $0.key.owner.isAtOrBelow(apex) }),
            !secondNames.own.isEmpty
        else { return text }
        let second = list.secondNames(areShared: false, in: apex, ttlSeconds: ttlSeconds)
        return ZoneText(
            records: text.records + second, problems: text.problems, warnings: text.warnings)
    }

    /// The zone that the file names. It is never guessed, and never the root: a zone "." would
    /// answer for every name in the Internet.
    private static func subject(of octets: [UInt8]) throws(ControlError) -> DomainName {
        switch ZoneTextSubject(of: octets) {
        case .named(let apex): return apex
        case .unnamed(var likely):
            if let other = OtherFileFormat(of: octets) {
                guard let list = try RecordList(octets, other) else {
                    throw other.refusal
                }
                likely = list.likelyZone ?? likely
                // A zone for some hosts would hide the rest of their public domain.
                if list.isOfHosts, likely?.ancestors.contains(where: \.isPublicTopLevel) == true,
                    likely?.description.hasSuffix(".arpa.") == false
                {
                    likely = nil
                }
            }
            let name = likely.map(\.undotted)
            throw .invalid(
                "the file does not name its zone",
                remedy: "add --zone \(name ?? "NAME")" + (name == nil ? "" : ", if that is it"))
        }
    }
}

// MARK: - The SOA record

extension ZoneFileContent {
    /// The file's serial, if it is later than the one that the zone has or had here.
    package func serial(laterThanIn zones: ZoneSet) -> SerialNumber? {
        guard let serial, let own = zones.serials[apex], serial.isLater(than: own) else {
            return nil
        }
        return serial
    }

    private mutating func adoptSOA(_ authorities: [ZoneTextRecord]) {
        guard let first = authorities.first else { return }
        if authorities.count == 1, first.key.owner == .root {
            // Cloudflare writes "$ORIGIN ." before the SOA record.
            warn("the SOA record is that of the root; pipam uses it for \(apex)", at: first)
        } else if let foreign = authorities.first(where: { $0.key.owner != apex }) {
            let owner = foreign.key.owner
            let text =
                authorities.contains { $0.key.owner == apex }
                ? "another zone begins here, \(owner); give each zone a file of its own"
                : "the SOA record is that of \(owner), and the zone is \(apex)"
            remark(.error, line: foreign.line, text)
            return
        }
        guard Set(authorities.map(\.data)).count == 1 else {
            let line = authorities.last?.line
            remark(.error, line: line, "\(apex) has a second SOA record; keep one")
            return
        }
        let fields = first.data.suffix(20)
        let numbers = stride(from: 0, to: fields.count, by: 4).map { start in
            fields.dropFirst(start).prefix(4).reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        }
        let names = Self.names(first.data.dropLast(20))
        guard numbers.count == 5, let names else { return }
        serial = SerialNumber(numbers[0])
        zone = StaticZone(
            primary: names.0, contact: names.1,
            times: .init(
                refresh: numbers[1], retry: numbers[2], expire: numbers[3], negative: numbers[4],
                ttl: first.ttlSeconds))
        if names.1.labels.first?.contains(UInt8(ascii: "@")) == true {
            remark(
                .warning, line: first.line,
                "the mail address in the SOA record has a dot in the place of its @")
        }
    }

    /// Splits wire data into the two names that they contain.
    private static func names(_ octets: ArraySlice<UInt8>) -> (DomainName, DomainName)? {
        var end = octets.startIndex
        while end < octets.endIndex, octets[end] != 0 { end += 1 + Int(octets[end]) }
        guard end < octets.endIndex, let first = DomainName(wire: octets[...end]),
            let second = DomainName(wire: octets[(end + 1)...])
        else { return nil }
        return (first, second)
    }
}

// MARK: - The other records

extension ZoneFileContent {
    /// An error for each record that BIND would refuse. Those that are stored already pass, so that
    /// a zone's own export can be imported.
    package func malformedRecords(newTo zones: ZoneSet) -> [RecordRemark] {
        faults.filter { !zones.stores($0.record.data, at: $0.record.key) }
            .prefix(ZoneText.remarkLimit).map { record, fault in
                RecordRemark(
                    .error, line: record.line, "\(record.key): \(fault.reason); \(fault.remedy)")
            }
    }

    private mutating func gather(_ records: [ZoneTextRecord]) {
        let inside = records.filter { $0.key.owner.isAtOrBelow(apex) }
        reportOutside(records.filter { !$0.key.owner.isAtOrBelow(apex) }, isAll: inside.isEmpty)
        let own = inside.filter { !$0.key.type.isForSigning }
        var data: [RecordSetKey: [[UInt8]]] = [:]
        var ttls: [RecordSetKey: UInt32] = [:]
        var seen: Set<ZoneTextRecord.Identity> = []
        for record in own {
            let key = record.key
            guard seen.insert(record.identity).inserted else {
                warn("\(key): the record appears twice", at: record)
                continue
            }
            if let ttl = ttls[key], ttl != record.ttlSeconds {
                warn(
                    """
                    \(key): the TTL differs from that of the set's other records; the lowest is \
                    used
                    """,
                    at: record)
            }
            ttls[key] = min(ttls[key] ?? .max, record.ttlSeconds)
            data[key, default: []].append(record.data)
            if let fault = key.type.fault(in: record.data) { faults.append((record, fault)) }
            lines[key] = lines[key] ?? record.line
        }
        for (key, data) in data {
            sets[key] = RecordSet(
                owner: key.owner, type: key.type, ttlSeconds: ttls[key] ?? 0, data: data)
        }
        if own.count < inside.count {
            let count = Wording.count(inside.count - own.count, "record")
            remark(
                .warning,
                "\(count) left out, since pipam creates DNSSEC records itself when it signs")
        }
        reportIdlePolicies()
        reportMissingDots(own)
        reportOddNames(own)
        reportShortTimes(own)
    }

    /// Warns about SPF records without a TXT copy, which mail servers need (RFC 7208 section 3.1).
    private mutating func reportIdlePolicies() {
        for key in sets.keys.filter({ $0.type == Self.policy }).sorted() {
            let texts = sets[RecordSetKey(owner: key.owner, type: .txt)]?.data ?? []
            guard Set(texts).isDisjoint(with: sets[key]?.data ?? []) else { continue }
            remark(
                .warning, line: lines[key],
                "\(key): mail servers ask for TXT records alone; write TXT here")
        }
    }

    private mutating func warn(_ text: String, at record: ZoneTextRecord) {
        remark(.warning, line: record.line, text)
    }

    private mutating func remark(
        _ severity: RecordRemark.Severity, line: Int? = nil, _ text: String
    ) {
        remarks.append(RecordRemark(severity, line: line, text))
    }

    /// Warns about records outside the zone, such as name servers' addresses in Windows' exports.
    /// If all are outside, the file belongs to another zone, and would empty this one.
    private mutating func reportOutside(_ records: [ZoneTextRecord], isAll: Bool) {
        let isPointer = { (record: ZoneTextRecord) in
            record.key.type == .ptr && record.key.owner.isReverse
        }
        // Unbound's settings have such a record for each address.
        let pointers = apex.isReverse ? [] : records.filter(isPointer)
        if let first = pointers.first {
            let count = Wording.count(pointers.count, "PTR record")
            warn("\(count) of reverse zones left out", at: first)
        }
        let others = pointers.isEmpty ? records : records.filter { !isPointer($0) }
        let listed = isOfHosts ? ListReport.remarkLimit : Self.listed
        for record in others.prefix(listed) {
            warn("\(record.key) is outside \(apex) and is left out", at: record)
        }
        if others.count > listed {
            let count = Wording.count(others.count - listed, "more record")
            remark(.warning, "\(count) outside \(apex) left out")
        }
        if isAll, let first = records.first {
            let remedy =
                isOfHosts
                ? "pipamctl address import gives such names the domain of their network"
                : "name its own zone with --zone"
            remark(.error, line: first.line, "nothing in the file is in \(apex); \(remedy)")
        }
    }

    /// Warns about a missing dot: "mail.example.com" becomes mail.example.com.example.com, and the
    /// target of a PTR record falls into the reverse zone.
    private mutating func reportMissingDots(_ records: [ZoneTextRecord]) {
        let apex = apex
        let twice = DomainName(wire: apex.wire.dropLast() + apex.wire)
        let suspects = records.lazy.compactMap { record -> (ZoneTextRecord, DomainName)? in
            let pointed = record.key.type == .ptr ? DomainName(wire: record.data) : nil
            if let pointed, apex.isReverse, pointed.isAtOrBelow(apex) { return (record, pointed) }
            let names = [record.key.owner, record.key.type.target(of: record.data), pointed]
            let wrong = names.compactMap { $0 }.first { name in
                twice.map { name.isAtOrBelow($0) } ?? false
            }
            return wrong.map { (record, $0) }
        }
        for (record, name) in suspects.prefix(Self.listed) {
            warn("\(record.key): \(name) is probably missing a final dot", at: record)
        }
    }

    /// Warns about names with non-ASCII octets, which programs do not ask for, except in names of
    /// services (RFC 6763 section 4.1.3). Also warns about targets that are no host names:
    /// Cloudflare writes some with "&" in place of a name server.
    private mutating func reportOddNames(_ records: [ZoneTextRecord]) {
        let hosts: Set<RecordType> = [.ns, .mx, .srv]
        let suspects = records.lazy.compactMap { record -> (ZoneTextRecord, String)? in
            let key = record.key
            let data = record.data
            if key.owner.wire.contains(where: { $0 > 0x7F }),
                !key.owner.labels.contains(where: { $0.first == UInt8(ascii: "_") })
            {
                return (
                    record,
                    """
                    \(key): clients query non-ASCII names in their xn-- form; write the name as \
                    idn2 prints it
                    """
                )
            }
            guard hosts.contains(key.type), let target = key.type.target(of: data),
                !target.labels.joined().allSatisfy({
                    $0.isLetterOrDigit || $0 == 0x2D || $0 == 0x5F
                })
            else { return nil }
            return (record, "\(key): \(target) is not a host name")
        }
        for (record, text) in suspects.prefix(Self.listed) { warn(text, at: record) }
    }

    /// Warns about a TTL of 1 s, which Cloudflare writes for "automatic".
    private mutating func reportShortTimes(_ records: [ZoneTextRecord]) {
        let short = records.filter { $0.ttlSeconds == 1 }
        guard let first = short.first else { return }
        warn(
            """
            \(Wording.count(short.count, "record")) with a TTL of 1 s, which some hosters write \
            for \"automatic\"; give a TTL such as 300
            """, at: first)
    }
}

extension ZoneTextRecord {
    /// Records are equal if their key and data are (RFC 2181 section 5.2).
    fileprivate struct Identity: Hashable {
        let key: RecordSetKey
        let data: [UInt8]
    }

    fileprivate var identity: Identity { Identity(key: key, data: data) }
}
