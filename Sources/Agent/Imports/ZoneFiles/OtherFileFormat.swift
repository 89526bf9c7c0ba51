import Control
import Documents
import Inventory
import Records

/// Formats that people mistake for a zone file, since their hoster or a program wrote records in
/// them. Checked only after a file could not be read as a zone file.
enum OtherFileFormat: String {
    case json = "JSON"
    case yaml = "YAML"
    case table = "a table (as CSV is)"
    case powerShell = "what PowerShell prints, where data are missing or cut off"
    case webPage = "a web page or XML"
    case firewall = "the settings of OPNsense or pfSense"
    case document = "a document of a word processor or spreadsheet, such as .xls or .ods"
    case compressed = "compressed"
    case hosts = "a hosts file"
    case tinyDNS = "a data file of tinydns"
    case maraDNS = "a csv2 file of MaraDNS"
    case configuration = "the configuration of a program"
    case dhcpServer = "the configuration of a DHCP server"
    case routerList = "what RouterOS shows on a screen"
    case script = "a script"
    case updates = "a list of commands for nsupdate"
    case samba = "what samba-tool dns query prints"
    case lookup = "what host or nslookup prints"
    case directory = "an export of a directory (LDIF)"
    case template = "a template, with places that a program fills in"

    /// Signatures at the beginning of such files.
    private static let signatures: [(octets: [UInt8], format: Self)] = [
        ([0x1F, 0x8B], .compressed), (Array("PK\u{3}\u{4}".utf8), .compressed),
        (Array("BZh".utf8), .compressed), ([0xFD, 0x37, 0x7A, 0x58, 0x5A], .compressed),
        ([0x28, 0xB5, 0x2F, 0xFD], .compressed), (Array("{\\rtf".utf8), .document),
        (Array("%PDF".utf8), .document), ([0xD0, 0xCF, 0x11, 0xE0], .document),
    ]
    /// Phrases that only such files contain, in lower case.
    private static let phrases: [(text: String, format: Self)] = [
        (", records=", .samba), ("update add ", .updates), ("update delete ", .updates),
        (" has address ", .lookup), (" name server ", .lookup), ("ls -d ", .lookup),
        (" domain name pointer ", .lookup), ("mail addr = ", .lookup),
        ("insert into ", .script), ("newregistrar(", .script), ("local-data:", .configuration),
        ("local-zone:", .configuration), ("address=/", .configuration),
        ("host-record=", .configuration), ("txt-record=", .configuration),
        ("ptr-record=", .configuration), ("mx-host=", .configuration),
        ("srv-host=", .configuration), ("domain-needed", .configuration),
        ("/ip dns static", .configuration), ("/ip/dns/static", .configuration),
        ("cname=", .configuration), ("no-resolv", .configuration),
        ("configuration export", .configuration), ("hardware ethernet ", .dhcpServer),
        ("-lease-time ", .dhcpServer), ("columns: name", .routerList),
        ("flags: d - dynamic", .routerList), ("flags: x - disabled", .routerList),
        ("<opnsense>", .firewall), ("<pfsense>", .firewall), ("<unboundplus", .firewall),
        ("{{", .template), ("{%", .template), ("<%=", .template),
        ("distinguishedname : ", .powerShell), ("dnsserverresourcerecord", .powerShell),
        ("dn: dc=", .directory), ("dn:: ", .directory),
    ]
    /// Names that mark a ZIP archive as an office document if its first entry contains one.
    private static let officeFolders = [
        "[Content_Types]", "_rels/", "docProps/", "xl/", "opendocument", "mimetype", "META-INF/",
    ]
    private static let archiveStartOctets = 100
    private static let linesLimit = 50
    /// How much of the file is looked at, and how much of a line.
    private static let octetsLimit = 100_000
    private static let lineLimitOctets = 10_000
    /// How many lines are searched for the header of a table.
    private static let headerLimit = 10

    /// What to do with a spreadsheet that cannot be read.
    static let sheetRemedy = "save the table as CSV, or paste its rows"

    /// Detects an archive or office document; `nil` for anything else.
    init?(signatureOf octets: [UInt8]) {
        guard let (_, format) = Self.signatures.first(where: { octets.starts(with: $0.octets) })
        else { return nil }
        let start = String(decoding: octets.prefix(Self.archiveStartOctets), as: UTF8.self)
        self = Self.officeFolders.contains { start.contains($0) } ? .document : format
    }

    /// Throws unless the file is UTF-8 text, an archive or an office document.
    static func requireTextOrArchive(_ octets: [UInt8]) throws(ControlError) {
        if Self(signatureOf: octets) == nil { try PlainText.requireImportable(octets) }
    }

    /// Detects the format of a file, which must be UTF-8 if it is text; `nil` if it is unknown.
    init?(of octets: [UInt8]) {
        if let format = Self(signatureOf: octets) {
            self = format
            return
        }
        let all = SavedText.unfenced(Array(octets.prefix(Self.octetsLimit)))
            .split { $0 == 0x0A || $0 == 0x0D }
            .map { String(decoding: $0.prefix(Self.lineLimitOctets), as: UTF8.self) }
            .filter { $0.contains { !$0.isWhitespace } && !$0.hasPrefix(";") }
        if MarkdownText(all) != nil {
            self = .table
            return
        }
        let lines = Array(all.prefix(Self.linesLimit))
        if let first = lines.first, Self.isListing(first, lines.dropFirst().first) {
            self = .lookup
            return
        }
        // The settings of dnsmasq stand between hundreds of comments.
        let content = all.filter { !Self.isComment($0) }.prefix(Self.linesLimit)
        let reported = content.lazy.compactMap(Self.phrase).first
        // These three may be tables too, but ones that lack some of their data.
        if let reported, ![.powerShell, .routerList, .template].contains(reported),
            TableEvidence.hasHeader(all)
        {
            self = .table
            return
        }
        let first = content.first.flatMap(Self.format)
        let heads = lines.prefix(Self.headerLimit).enumerated().filter { index, line in
            DelimitedText.header(line)?.fits(lines[(index + 1)...], above: lines[..<index]) == true
        }.map(\.element)
        // Above the names of hosts, "# IP  Hostname" is a comment.
        let hasHead = !heads.isEmpty && (first != .hosts || !heads.allSatisfy(Self.isComment))
        let shown = hasHead && first != .json ? .table : first
        // Any list may have a remark about a name server. What nslookup prints looks like YAML.
        let isRemark = reported == .lookup && shown != nil && shown != .yaml
        let known = isRemark ? shown : reported ?? shown
        let isNotes = known == nil && MarkdownNotes(all)?.hostLines.isEmpty == false
        let plain = isNotes ? .hosts : known
        guard let format = plain ?? (Self.hasColumns(lines) ? .table : Self.list(Array(content)))
        else { return nil }
        self = format
    }

    /// Detects a table or hosts file from all these lines, for when the first line is inconclusive.
    private static func list(_ lines: [String]) -> Self? {
        let plain = lines.filter { line in
            !line.split(whereSeparator: \.isWhitespace).contains {
                RecordRow.isCommonType(String($0))
            }
        }
        if plain.count == lines.count,
            (DelimitedText(lines) ?? DelimitedText(aligned: lines)) != nil
        {
            return .table
        }
        return 2 * plain.count(where: HostsLine.beginsWithAddress) >= max(1, lines.count)
            ? .hosts : nil
    }

    private static func isComment(_ line: String) -> Bool {
        line != "---"
            && (HostsLine.isComment(line) || ["/*", " *", "--"].contains { line.hasPrefix($0) })
    }

    /// Whether these first two lines are from `ls -d` of Windows's nslookup: "[dc1.example.com]",
    /// then a record such as "www A 192.0.2.1".
    private static func isListing(_ first: String, _ second: String?) -> Bool {
        let words = second?.split(whereSeparator: \.isWhitespace) ?? []
        return first.hasPrefix("[") && first.contains("]") && words.count > 2
            && RecordType.isMnemonic(String(words[1]))
    }

    /// The format that a phrase in the line shows. Comments are ignored.
    private static func phrase(in line: String) -> Self? {
        let marks = HostsLine.beginsWithAddress(line) ? ";#" : ";"
        let line = line.prefix { !marks.contains($0) }.lowercased()
        if ["dhcp-range=", "dhcp-host=", "dhcp-option="].contains(where: line.hasPrefix) {
            return .configuration
        }
        return phrases.first { line.contains($0.text) }?.format
    }

    /// The format that the first line without a comment shows.
    private static func format(of line: String) -> Self? {
        let words = line.split(whereSeparator: \.isWhitespace)
        guard let word = words.first, let last = words.last else { return nil }
        if word.hasPrefix("<") { return .webPage }
        if word.hasPrefix("{") || ["[", "[]"].contains(word) || word.hasPrefix("[{") {
            return .json
        }
        if isTableHead(line) { return word == "HostName" ? .powerShell : .table }
        if last == "~" { return .maraDNS }
        // `dnscontrol get-zones --format=tsv` writes "example.com @ 300 IN A 192.0.2.1".
        if words.count > 5, words[3] == "IN", Int(words[2]) != nil { return .table }
        if last.hasSuffix("{") || words.contains("{") || word == "server:" { return .configuration }
        if word.dropFirst().contains("(") { return .script }
        if words.count == 1, word == "---" || word.hasSuffix(":") { return .yaml }
        if words.count > 1, word.hasSuffix(":") || word == "-" && words[1].hasSuffix(":") {
            return .yaml
        }
        if word == "config" && words.count < 4 || word.hasPrefix("/") { return .configuration }
        if words == ["package", "dhcp"] || word == "add" && last.contains("=") {
            return .configuration
        }
        if words.count > 1, IPAddress(String(word)) != nil,
            words.count == 2 || !isPartOfRecord(words[1].uppercased())
        {
            return .hosts
        }
        guard words.count == 1 else { return nil }
        if ".&=+@'^CZ:-".contains(line.prefix(1)), word.contains(":") { return .tinyDNS }
        return word.contains("=") || word.hasPrefix("[") ? .configuration : nil
    }

    private static func isPartOfRecord(_ word: String) -> Bool {
        word == "IN" || WrittenNumber.seconds(word, limit: .max) != nil
            || RecordType.isMnemonic(word)
    }

    /// Whether the line is the header of a table of records, such as "Type,Host,Value,TTL" or
    /// PowerShell's "HostName RecordType RecordData".
    private static func isTableHead(_ line: String) -> Bool {
        let hasMarks = line.contains { ",;\t".contains($0) }
        let cells = line.lowercased().split { (hasMarks ? ",;\t" : " ").contains($0) }
            .map { $0.filter { $0 != "\"" && $0 != " " } }
        let contents: Set<String> = [
            "name", "host", "hostname", "record", "value", "data", "content", "domain", "target",
        ]
        let kinds: Set<String> = ["type", "recordtype", "rrtype"]
        return cells.count > 2 && !kinds.isDisjoint(with: cells)
            && !contents.isDisjoint(with: cells)
    }

    /// Detects a table in any language: its lines have equally many commas or semicolons. In a zone
    /// file, a semicolon follows a blank.
    private static func hasColumns(_ lines: [String]) -> Bool {
        let lines = lines.prefix(3)
        return [",", ";"].contains { (mark: Character) in
            let counts = lines.map { line in line.count { $0 == mark } }
            let hasAddress = lines.first.map { line in
                line.split(separator: mark).contains { IPAddress($0) != nil }
            }
            return counts.count > 1 && counts[0] > (hasAddress == true ? 0 : 1)
                && Set(counts).count == 1
                && !lines.contains { $0.contains(" \(mark)") || $0.contains("\t\(mark)") }
        }
    }

    /// `RecordList` can read records from this format. An archive may be a workbook.
    var hasRecords: Bool {
        [.hosts, .configuration, .table, .json, .yaml, .document, .compressed].contains(self)
    }

    /// The error that names the format and a remedy.
    var refusal: ControlError {
        let remedy =
            switch self {
            case .template: "have that program write the zone file, and give that one"
            case .compressed: "unpack it first"
            case .document: Self.sheetRemedy
            case .hosts, .samba: "write its lines like: nas A 192.168.1.10"
            case .dhcpServer:
                "use pipamctl address import, or write its hosts like: 192.168.1.10 nas"
            case .firewall:
                "use pipamctl address import, or give its file /var/unbound/host_entries.conf"
            case .routerList: "give the output of: /ip dns static export"
            case .lookup: "have the whole zone written: dig @SERVER ZONE axfr > FILE"
            case .configuration: "give the zone file that it names, or write: nas A 192.168.1.10"
            case .tinyDNS, .maraDNS:
                "have a secondary transfer the zone, and give the file that it writes"
            case .updates: "run nsupdate, or leave out \"update add\" in front of each record"
            case .powerShell:
                "have the server write the zone, to C:\\Windows\\System32\\dns: "
                    + "Export-DnsServerZone -Name ZONE -FileName ZONE.txt"
            case .table: "name its columns in its first line, such as: name,type,value"
            case .json, .yaml, .webPage, .script, .directory:
                "export the zone in the format of BIND, with lines like: www 300 IN A 192.0.2.1"
            }
        return .invalid("the file is \(rawValue), not a zone file (RFC 1035)", remedy: remedy)
    }
}
