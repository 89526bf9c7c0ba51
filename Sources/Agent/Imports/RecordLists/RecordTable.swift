import Documents
import Inventory
import Nameserver
import Records
import TerminalText

/// Records in columns, as in spreadsheets and the lists of Windows' DNS Manager.
struct RecordTable {
    private(set) var records: [ListedRecord] = []
    /// Texts that were joined, and rows without a name.
    private(set) var warnings: [ZoneText.Remark] = []
    private var namelessLines: [Int] = []

    /// How many lines are searched for the head of the table.
    static let headLimit = 10
    private static let innerHead = "header-"
    private static let texts: Set = ["TXT", "SPF", "DKIM", "DMARC"]

    /// Parses a table; `nil` without a header that names the columns of names and data.
    init?(_ lines: [String]) {
        // Spreadsheets may have a title or "sep=;" above the head.
        guard let start = lines.prefix(Self.headLimit).firstIndex(where: Self.isHead) else {
            return nil
        }
        var columns = Columns(lines[start])
        var row: TableRow?
        for (index, line) in lines.enumerated().dropFirst(start + 1) {
            // Infoblox writes a table with its own head for each record type.
            if row == nil, line.lowercased().hasPrefix(Self.innerHead) {
                columns = Columns(line)
                continue
            }
            // Otherwise a semicolon begins a comment, as in a zone file.
            guard let present = columns,
                row != nil || present.mark == ";" || !line.hasPrefix(";")
            else { continue }
            if row == nil { row = TableRow(line: index + 1, mark: present.mark) }
            row?.append(line)
            guard let whole = row, !whole.isOpen || index == lines.count - 1 else { continue }
            add(whole, present)
            row = nil
        }
        if let line = namelessLines.first {
            let reason = "\(Wording.count(namelessLines.count, "row")) without a name left out"
            warnings.append(ZoneText.Remark(line: line, reason: reason))
        }
    }

    /// The line names the columns below it, or is the first head of an Infoblox export.
    static func isHead(_ line: String) -> Bool {
        line.lowercased().hasPrefix(innerHead) || Columns(line) != nil
    }

    private mutating func add(_ row: TableRow, _ columns: Columns) {
        let cells = row.cells
        let cell = { (column: Int?) in
            column.flatMap { cells.indices.contains($0) ? cells[$0] : nil } ?? ""
        }
        guard Bool(listed: cell(columns.disabled)) != true,
            Bool(listed: cell(columns.enabled)) != false
        else { return }
        let data = columns.data.map { cell($0) }.filter { !$0.isEmpty }.joined(separator: ",")
        let addresses = Self.addresses(in: data, mayHaveLength: columns.hasAddresses)
        let isHost = columns.hasAddresses && (data.isEmpty || !addresses.isEmpty)
        let type = isHost ? Self.hostType(cell(columns.type)) : Self.type(cell(columns.type))
        var record = ListedRecord(
            line: row.line, name: Self.name(cell(columns.name)), type: type,
            ttl: cell(columns.ttl), numbers: columns.numbers.map(cell).filter { !$0.isEmpty },
            data: data)
        // Windows also lists folders of names.
        guard !type.isEmpty || !data.isEmpty || row.isOpen else { return }
        // A plan of addresses lists free ones too. They are not those of the zone itself.
        guard !type.isEmpty || !record.name.isEmpty || row.isOpen else {
            namelessLines.append(row.line)
            return
        }
        // Infoblox may name a PTR record by its address.
        if record.name.isEmpty, type.uppercased() == "PTR" { record.name = cell(columns.address) }
        record.name = Self.wholeName(record.name, in: cell(columns.domain))
        if row.isOpen {
            record.problem = "a quote is not closed; write \"\" for a quote inside a field"
        }
        guard !Self.texts.contains(type.uppercased()) else {
            join(&record)
            records.append(record)
            return
        }
        // "DHCP" in a column of addresses is not the name that an alias leads to.
        if type.isEmpty, columns.hasAddresses, addresses.isEmpty { record.type = "A" }
        for data in addresses.isEmpty ? [Self.data(data)] : addresses.map(\.description) {
            record.data = data
            records.append(record)
        }
        guard type.isEmpty, !addresses.isEmpty else { return }
        let aliases = columns.aliases.flatMap { Self.aliases(in: cell($0)) }
        for name in aliases.map({ Self.wholeName($0, in: cell(columns.domain)) }) {
            record.name = name
            for address in addresses {
                record.data = "\(address)"
                records.append(record)
            }
        }
    }

    /// Further names of a host. They get its addresses, as in a hosts file. Words with blanks
    /// between them are no name.
    private static func aliases(in cell: String) -> [String] {
        cell.split { $0 == "," || $0 == "\n" }.map { String($0).withoutBlanksAround }
            .filter { !$0.isEmpty && !$0.contains(where: \.isWhitespace) }
    }

    /// The addresses in a cell; empty if anything else stands there.
    ///
    /// - `mayHaveLength`: "192.0.2.1/24" is a host, as in NetBox. Without bits for the host, it is
    ///   a whole network.
    private static func addresses(in cell: String, mayHaveLength: Bool) -> [IPAddress] {
        let parts = cell.split { $0 == "," || $0 == "\n" }
            .map { String($0).withoutBlanksAround }.filter { !$0.isEmpty }
        let addresses = parts.compactMap { part -> IPAddress? in
            guard mayHaveLength, let host = InterfaceAddress(part) else { return IPAddress(part) }
            let isHost =
                host.prefixLength == host.address.bitWidth || host.address != host.network.network
            return isHost ? host.address : nil
        }
        return addresses.count == parts.count ? addresses : []
    }

    /// OPNsense, among others, lists the domain of a host beside its name. A domain without a dot
    /// may be one of Windows.
    private static func wholeName(_ name: String, in domain: String) -> String {
        let domain = domain.hasSuffix(".") ? String(domain.dropLast()) : domain
        guard domain.contains("."), !name.hasSuffix("."), IPAddress(name) == nil,
            !".\(name)".lowercased().hasSuffix(".\(domain)".lowercased())
        else { return name }
        return ["", "@"].contains(name) ? "\(domain)." : "\(name).\(domain)."
    }

    /// Joins a text that was wrapped, such as a long key.
    private mutating func join(_ record: inout ListedRecord) {
        guard record.problem == nil, record.data.contains("\n") else { return }
        record.data.removeAll { $0 == "\n" }
        warnings.append(
            ZoneText.Remark(
                line: record.line,
                reason: "\(record.name) \(record.type): the text has several lines, which are "
                    + "joined without a space"))
    }

    /// Windows calls the zone itself "(same as parent folder)", in the user's language.
    private static func name(_ cell: String) -> String {
        cell.hasPrefix("(") && cell.hasSuffix(")") ? "@" : cell
    }

    /// "Host (A)", "A Record" and "arecord" are A; with "hostrecord", the data decide the type.
    private static func type(_ cell: String) -> String {
        if let start = cell.lastIndex(of: "("), cell.last == ")" {
            return String(cell[cell.index(after: start)...].dropLast())
        }
        guard cell.lowercased().hasSuffix("record") else { return cell }
        let type = String(cell.dropLast("record".count)).withoutBlanksAround
        return type.lowercased() == "host" ? "" : type
    }

    /// A list of hosts may have types of its own, such as "printer", which say nothing here.
    private static func hostType(_ cell: String) -> String {
        let type = Self.type(cell)
        return RecordType.isMnemonic(type.uppercased()) ? type : ""
    }

    /// Windows writes numbers in brackets: "[10]  mail.home.lan.", "[0][100][389]  dc1.home.lan.".
    private static func data(_ cell: String) -> String {
        guard cell.hasPrefix("["), cell.contains("]") else { return cell }
        return cell.map { "[]".contains($0) ? " " : String($0) }.joined()
            .split(separator: " ").joined(separator: " ")
    }
}

extension RecordTable {
    /// The positions of the columns, taken from the head.
    struct Columns {
        let mark: Character
        let name: Int
        /// The domain of the name.
        let domain: Int?
        /// Further names of a host.
        let aliases: [Int]
        let type: Int?
        /// Several if IPv4 and IPv6 addresses have columns of their own.
        let data: [Int]
        /// The title of the column of data promises addresses.
        let hasAddresses: Bool
        let address: Int?
        /// Whether the record is switched off, or on.
        let disabled: Int?
        let enabled: Int?
        let ttl: Int?
        let numbers: [Int?]

        /// The names of columns, most specific first.
        private static let names = [
            "dnsname", "name", "hostname", "host", "fqdn", "subdomain", "recordname", "record",
            "domain", "computername", "rechnername", "rechner", "servername", "server", "gerät",
        ]
        private static let domains = ["domain", "domainname", "zone", "zonename"]
        private static let aliases: Set = ["alias", "aliases", "aliase", "cnames"]
        private static let types = ["recordtype", "type", "rrtype", "typ"]
        private static let data = [
            "dname", "value", "data", "content", "recorddata", "recordvalue", "rdata", "target",
            "pointsto", "answer", "destination", "ip", "ipaddress", "ipadresse", "address",
            "record", "wert", "daten", "inhalt", "ziel", "addresses", "adresse", "canonicalname",
            "mx", "text",
        ]
        private static let addresses: Set = [
            "address", "ip", "ipaddress", "addresses", "ipadresse", "adresse",
        ]
        /// The letters of "IPv4", "IPv6 address" and "IPv4-Adresse".
        private static let versions: Set = ["ipv", "ipvaddress", "ipvadresse", "ipvaddresses"]
        private static let times = ["ttl", "timetolive"]
        private static let numbers = [
            ["priority", "prio", "preference", "mxlevel", "mxpref", "mxpriority", "priorität"],
            ["weight"], ["port"],
        ]

        /// Parses a header line; `nil` if it does not name the columns of names and data.
        init?(_ head: String) {
            guard let (mark, titles) = TableRow.head(head) else { return nil }
            let column = { (words: [String], taken: Int?) in
                words.lazy.compactMap { titles.firstIndex(of: $0) }.first { $0 != taken }
            }
            let versions = titles.indices.filter { Self.versions.contains(titles[$0]) }
            guard let name = column(Self.names, nil),
                let data = column(Self.data, name) ?? versions.first
            else { return nil }
            (self.mark, self.name) = (mark, name)
            domain = column(Self.domains, name)
            aliases = titles.indices.filter { $0 != name && Self.aliases.contains(titles[$0]) }
            address = column(["address"], name)
            disabled = column(["disabled"], nil)
            enabled = column(["enabled", "configurefordns"], nil)
            hasAddresses = versions.contains(data) || Self.addresses.contains(titles[data])
            self.data = [data] + (hasAddresses ? versions.filter { $0 != data } : [])
            type =
                column(Self.types, nil) ?? (head.lowercased().hasPrefix(innerHead) ? 0 : nil)
            ttl = column(Self.times, nil)
            numbers = Self.numbers.map { column($0, nil) }
        }
    }
}
