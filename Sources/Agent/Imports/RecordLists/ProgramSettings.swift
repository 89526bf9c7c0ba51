import Control
import Documents
import Inventory
import ZoneFiles
import TerminalText

/// The records in the configuration of a router or resolver, or in JSON or YAML.
struct ProgramSettings {
    private(set) var records: [ListedRecord] = []
    /// Records that only `address import` reads, such as static leases.
    private(set) var furtherRecords: [ListedRecord] = []
    private(set) var pools: [DHCPPool] = []
    /// What `zone import` leaves out or changes.
    private(set) var warnings: [ZoneText.Remark] = []
    /// The file is certainly that of a known program, whether or not it has hosts.
    private(set) var isRecognised = true
    /// The file has lists of hosts, which may well be empty.
    private(set) var hasHostLists = false
    private let lines: [String]
    /// The hosts that the program's reader has left out.
    private var skipped: [ZoneText.Remark] = []
    private var kinds: [Int: ListReport.Kind] = [:]
    /// Whether an address on a line that was not read may be one of the owner's hosts.
    private var mayBeHost: (_ line: Int, _ address: String) -> Bool = { _, _ in false }

    /// Parses a configuration, JSON or YAML file; `nil` for other formats. Throws for JSON or YAML
    /// with a syntax error.
    init?(_ octets: [UInt8], _ format: OtherFileFormat) throws(ControlError) {
        guard [.configuration, .json, .yaml].contains(format) else { return nil }
        lines = RecordList.lines(of: octets)
        if format == .configuration {
            readConfiguration()
        } else {
            adopt(try Self.document(lines, format))
        }
    }

    /// What `address import` leaves out.
    var omissions: ListReport {
        var report = ListReport()
        for remark in skipped {
            report.add(remark.reason, line: remark.line, kind: kinds[remark.line])
        }
        let known = Set(records.map(\.line) + skipped.map(\.line))
        for (number, line) in zip(1..., lines) where !known.contains(number) {
            guard let address = AddressCell.firstAddress(in: line), mayBeHost(number, address)
            else { continue }
            report.add(
                "\(address) is left out, since the line names no host that pipam reads",
                line: number, kind: .unreadLine)
        }
        return report
    }

    private mutating func adopt(_ document: RecordDocument) {
        records = document.records
        pools = [document.pool].compactMap(\.self)
        warnings = document.warnings
        skipped = warnings + document.omissions
        isRecognised = document.clientLines != nil
        kinds = document.kinds
        let read = Set(records.map(\.data))
        let clients = document.clientLines
        mayBeHost = { clients?.contains($0) != false && !read.contains($1) }
    }

    private mutating func readConfiguration() {
        if let export = RouterExport(lines) {
            records = export.records
            furtherRecords = export.leases
            pools = export.pools
            warnings = export.warnings
            skipped = export.warnings + export.omissions
            let reason = "static leases are left out; try pipamctl address import"
            warnings += export.leases.prefix(1).map { .init(line: $0.line, reason: reason) }
        } else if let settings = PiHoleSettings(lines) {
            hasHostLists = true
            parse(settings.lines)
            warnings += settings.warnings
            furtherRecords = settings.furtherRecords
            skipped = settings.omissions
            pools = settings.pools
        } else if let settings = OpenWrtSettings(lines) {
            records = settings.records
            furtherRecords = settings.namelessLeases
            pools = settings.pools
            warnings = settings.warnings
            skipped = settings.warnings + settings.omissions
        } else {
            let parsed = zip(lines, 1...).map(NamingLine.init)
            skipped = parsed.compactMap(\.omission)
            for remark in skipped { kinds[remark.line] = .unreadLine }
            parse(parsed)
            pools = parsed.compactMap(\.pool)
            // A plain list may quote a pool among its hosts.
            let isSetting = { (line: String) in
                line.contains("=") || HostsLine.isComment(line)
                    || AddressCell.firstAddress(in: line) == nil
            }
            isRecognised = !pools.isEmpty && lines.allSatisfy(isSetting)
            mayBeHost = { number, _ in !parsed[number - 1].isAboutServer }
        }
    }

    private mutating func parse(_ lines: [NamingLine]) {
        records = lines.flatMap(\.records)
        let redirected = Set(lines.compactMap(\.redirectedZone))
        if !redirected.isEmpty {
            let targets = records.filter { $0.domainName.map { redirected.contains($0) } ?? false }
            records += targets.map { record in
                var below = record
                below.name = "*.\(record.name)"
                return below
            }
        }
        guard let first = lines.first(where: { $0.localNames > 0 }) else { return }
        let count = lines.reduce(0) { $0 + $1.localNames }
        let reason =
            """
            \(Wording.count(count, "name")) left out whose address other computers cannot reach, \
            such as 127.0.0.1, ::1 or 0.0.0.0
            """
        warnings.append(ZoneText.Remark(line: first.number, reason: reason))
    }

    private static func document(
        _ lines: [String], _ format: OtherFileFormat
    ) throws(ControlError) -> RecordDocument {
        // Kea's settings are JSON with comments. Those that begin with # are valid in YAML.
        let lines = lines.map { line in
            let text = format == .json ? line.withoutBlanksAround : ""
            let isComment = text.hasPrefix("//") || text.hasPrefix("/*") && text.hasSuffix("*/")
            return isComment ? "" : line
        }
        do throws(DocumentError) {
            return try RecordDocument(Array(lines.joined(separator: "\n").utf8))
        } catch {
            if let refusal = error.limitRefusal { throw refusal }
            throw .invalid(
                "the file is \(format.rawValue) with a mistake in line \(error.line): "
                    + error.reason,
                remedy: "correct it, or export the zone in the format of BIND")
        }
    }
}

extension DocumentError {
    /// The refusal of JSON or YAML that exceeds a limit; `nil` for a mistake.
    var limitRefusal: ControlError? {
        guard isLimit else { return nil }
        return .tooLarge(
            "the file exceeds a limit for JSON and YAML: \(reason)",
            remedy: "import it in parts, or write its hosts into a list")
    }
}
