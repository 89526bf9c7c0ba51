import Control
import Documents
import Inventory
import ZoneFiles
import Records
import TerminalText
import Zones

/// The records of a hosts file, a table, JSON, YAML or another DNS server's configuration.
struct RecordList {
    private(set) var records: [ListedRecord] = []
    /// The records of a table's second column of names, keyed by `isShared`.
    private var secondRecords: [Bool: [ListedRecord]] = [:]
    /// How a hosts file or table was read.
    private(set) var report = ListReport()
    /// Whether the file is a list of some hosts rather than an export of a whole zone.
    private(set) var isOfHosts: Bool
    /// Lines that cannot be read.
    private var problems: [ZoneText.Remark] = []
    /// What is left out of settings and documents, or changed.
    private var warnings: [ZoneText.Remark] = []
    /// Whether names with a dot are fully qualified, even without a trailing dot.
    private let hasWholeNames: Bool

    /// How many warnings are listed.
    private static let warningLimit = 20

    /// Parses a file; `nil` if it has no records, or if its format cannot be read. Throws for JSON
    /// or YAML with a syntax error.
    ///
    /// - Parameter columns: the user's roles for the columns of tables.
    init?(_ octets: [UInt8], _ format: OtherFileFormat, columns: String? = nil) throws(ControlError)
    {
        hasWholeNames = [.hosts, .configuration].contains(format)
        isOfHosts = hasWholeNames
        guard format.hasRecords else { return nil }
        try OtherFileFormat.requireTextOrArchive(octets)
        if let settings = try ProgramSettings(octets, format) {
            records = settings.records
            warnings = settings.warnings
            guard !records.isEmpty || !warnings.isEmpty else { return nil }
        } else {
            let list = try HostList(octets, columns: columns)
            guard format == .hosts || !list.report.tables.isEmpty && !list.hasUnreadRecords else {
                throw OtherFileFormat.table.refusal
            }
            adopt(list)
        }
    }

    /// Converts a host list to records, one for each name and address of a host.
    private mutating func adopt(_ list: HostList) {
        records = list.records
        report = list.report
        isOfHosts = list.records.isEmpty
        var seen: Set<Int> = []
        let mistakes = list.mistakes.map {
            ZoneText.Remark(line: $0.line, reason: "\($0.problem); \($0.remedy)")
        }
        problems = (mistakes + list.doubts).filter {
            seen.insert($0.line).inserted && seen.count <= ZoneText.remarkLimit
        }
        for host in list.hosts {
            let names = host.isDisabled ? [] : host.names.compactMap { name($0, of: host) }
            for address in host.addresses.map(\.description) {
                records += names.map {
                    ListedRecord(line: host.line, name: $0, ttl: host.ttl, data: address)
                }
                let reason = host.isDisabled ? "it is disabled" : "it has no name"
                if names.isEmpty, host.isDisabled || host.secondName?.isShared != false {
                    report.leaveOut(address, line: host.line, since: reason)
                }
            }
        }
        for host in list.hosts + list.unnamed where !host.isDisabled {
            guard let (name, isShared) = host.secondName else { continue }
            secondRecords[isShared, default: []] += host.addresses.map {
                ListedRecord(line: host.line, name: name, ttl: host.ttl, data: "\($0)")
            }
        }
    }

    /// The records of a table's second column of names, as far as they are valid and in the zone.
    func secondNames(areShared: Bool, in apex: DomainName, ttlSeconds: UInt32) -> [ZoneTextRecord] {
        var list = self
        list.records = secondRecords[areShared] ?? []
        list.problems = []
        return list.text(in: apex, ttlSeconds: ttlSeconds).records.filter {
            $0.key.owner.isAtOrBelow(apex)
        }
    }

    /// The text if it is a name, and else a label that is made of it.
    private mutating func name(_ text: String, of host: ListedHost) -> String? {
        let line = host.line
        if host.secondName != nil, CellText.isName(text), text.allSatisfy(\.isASCII),
            DomainName(text) == nil
        {
            report.leaveOut(ListReport.quoted(text), line: line, since: "it is not a domain name")
            return nil
        }
        if CellText.isName(text) || ["@", "*"].contains(text) { return text }
        guard let label = HostLabel.label(forPhrase: text) else { return nil }
        report.add("\(ListReport.quoted(text)) gets the name \(label)", line: line)
        return label
    }

    /// Splits UTF-8 text into lines.
    static func lines(of octets: [UInt8]) -> [String] {
        SavedText.unfenced(SavedText.unmarked(octets))
            .split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
            // The client may have appended this comment.
            .map { $0.hasPrefix(ZoneFileReader.zoneComment) ? "" : $0 }
    }

    /// The records as from a zone file, without SOA records, which belong to another server.
    func text(in apex: DomainName, ttlSeconds: UInt32) -> ZoneText {
        let areNamesWhole =
            hasWholeNames
            || records.contains { $0.wholeName(in: apex).map { $0 != apex } ?? false }
        var read: [ZoneTextRecord] = []
        var problems = self.problems
        var warnings = self.warnings
        // A line of a hosts file may have the same name twice, absolute and short.
        var seen: Set<RecordSet> = []
        let records = apex.isReverse ? pointers : records
        for record in records where record.type.uppercased() != "SOA" {
            guard problems.count < ZoneText.remarkLimit else { break }
            if let remark = record.hosterRemark(in: apex, areNamesWhole: areNamesWhole) {
                warnings.append(remark)
                continue
            }
            do throws(ControlError) {
                guard read.count < ZoneText.recordLimit else {
                    throw .tooLarge("more than \(ZoneText.recordLimit) records", remedy: "")
                }
                let record = try record.read(
                    in: apex, areNamesWhole: areNamesWhole, ttlSeconds: ttlSeconds)
                let key = record.key
                let set = RecordSet(
                    owner: key.owner, type: key.type, ttlSeconds: 0, data: [record.data])
                if seen.insert(set).inserted { read.append(record) }
            } catch {
                problems.append(ZoneText.Remark(line: record.line, reason: error.problem))
            }
        }
        return ZoneText(
            records: read, problems: problems, warnings: Self.listed(warnings) + remarks)
    }

    /// The report's remarks about lines that have no error.
    private var remarks: [ZoneText.Remark] {
        let wrong = Set(problems.map(\.line))
        return report.listed.filter { !wrong.contains($0.line) }
            .map { ZoneText.Remark(line: $0.line, reason: $0.text) }
    }

    private static func listed(_ warnings: [ZoneText.Remark]) -> [ZoneText.Remark] {
        let rest = warnings.dropFirst(warningLimit)
        guard let next = rest.first else { return warnings }
        let reason = "\(Wording.count(rest.count, "more line")) like these"
        return warnings.prefix(warningLimit)
            + [ZoneText.Remark(line: next.line, reason: reason)]
    }

    /// PTR records for a reverse zone: each address of a host gets its first absolute name. In
    /// tables and documents, those are hosts that have no record type.
    private var pointers: [ListedRecord] {
        var seen: Set<IPAddress> = []
        return records.compactMap { record in
            guard let address = IPAddress(record.data), hasWholeNames || record.type.isEmpty else {
                return record
            }
            guard record.name.contains("."), !record.name.hasPrefix("*"),
                seen.insert(address).inserted
            else { return nil }
            return ListedRecord(
                line: record.line, name: "\(DomainName(reverseOf: address))", type: "PTR",
                ttl: record.ttl, data: record.name)
        }
    }

    /// A guess at the file's zone: the longest domain that contains all its absolute names; `nil`
    /// if that is a top-level domain.
    var likelyZone: DomainName? {
        let names = records.compactMap(\.domainName).filter { name in
            name.labelCount > 1 && !name.isReverse
        }
        guard var common = names.first else { return nil }
        if names.allSatisfy({ $0 == common }) { common = common.parent ?? .root }
        while !names.allSatisfy({ $0.isAtOrBelow(common) }) { common = common.parent ?? .root }
        return common.labelCount > 1 ? common : nil
    }
}
