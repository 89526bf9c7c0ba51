package import Control
import Documents
package import Inventory
import ZoneFiles
import Workbooks

/// The reader of people's lists: hosts files, CSV, Markdown and workbooks. Each line with an
/// address becomes a host, a record, a mistake, or a remark that says why it is left out.
package struct HostList: Sendable {
    package internal(set) var hosts: [ListedHost] = []
    package internal(set) var report = ListReport()
    /// The first ranges of addresses in lines without a host.
    package private(set) var ranges: [AddressRange] = []
    /// The pools in a DHCP server's settings.
    package internal(set) var pools: [DHCPPool] = []
    /// For settings with nothing but pools, the refusal in case none of them can be recorded.
    package internal(set) var lackOfHosts: ControlError?
    /// Rows that have only an address and a `secondName`. Only `zone import` uses them.
    private(set) var unnamed: [ListedHost] = []
    /// The rows that have a record type.
    var records: [ListedRecord] = []
    /// The CNAME records that `address import` leaves out, since their targets are not in the list.
    package internal(set) var looseAliases: [(name: String, target: String)] = []
    /// Errors, such as a mistyped address, that make both `address import` and `zone import` fail.
    private(set) var mistakes: [(line: Int, problem: String, remedy: String)] = []
    /// Unreadable lines that may have been meant as records. They make `zone import` fail, since
    /// the zone would otherwise lose them.
    private(set) var doubts: [ZoneText.Remark] = []
    /// Whether some table has a header row, and a column of addresses or record data.
    private(set) var hasHeader = false
    /// Whether some table seems to hold DNS records, but no title identifies its type column.
    private(set) var hasUnreadRecords = false
    /// Whether the file is Markdown or a workbook, in which unrelated content is expected.
    private(set) var isDocument = false

    init() {}

    /// Parses a hosts file, CSV, Markdown or workbook.
    ///
    /// - Parameter columns: the user's roles for columns, see `ColumnChoices`.
    init(_ octets: [UInt8], columns: String?) throws(ControlError) {
        guard !FirewallSettings.matches(octets) else {
            throw .invalid(
                "the file is \(OtherFileFormat.firewall.rawValue), and has no columns",
                remedy: "run pipamctl address import without --column")
        }
        var choices = try ColumnChoices(columns)
        if let workbook = try Workbook.read(octets) {
            try read(workbook, &choices)
        } else {
            try read(RecordList.lines(of: octets), &choices)
        }
        try choices.checkAllMatched()
        addShortNames()
        try checkSize()
    }

    /// Gives a host such as "nas (cellar)" the extra name "nas", unless another name in the list
    /// begins with that word.
    private mutating func addShortNames() {
        let start = { (name: String) in name.prefix { !" .".contains($0) }.lowercased() }
        let rivals = Dictionary(grouping: hosts.flatMap(\.names) + records.map(\.name), by: start)
        for (index, host) in hosts.enumerated() {
            guard let name = host.names.first, rivals[start(name)]?.count == 1 else { continue }
            let word = String(name.prefix { $0 != " " })
            if CellText.isName(word), name.hasPrefix("\(word) ("), name.hasSuffix(")") {
                hosts[index].names.append(word)
            }
        }
    }

    func checkSize() throws(ControlError) {
        let count = hosts.reduce(0) { $0 + $1.addresses.count * max(1, $1.names.count) }
        guard count > ZoneText.recordLimit else { return }
        throw .tooLarge(
            "the file has more than \(ZoneText.recordLimit) records", remedy: "split it")
    }

    /// Reports each of these lines as left out if it has an address and is not accounted for yet.
    private mutating func leaveOut(_ lines: [(line: Int, address: String?)], since reason: String) {
        let known = Set(
            hosts.map(\.line) + records.map(\.line) + mistakes.map(\.line) + report.lines)
        for case (let line, let address?) in lines where !known.contains(line) {
            report.leaveOut(address, line: line, since: reason)
        }
    }

    private mutating func findRanges(in rows: some Sequence<(line: Int, cells: [String])>) {
        let read = Set(hosts.map(\.line) + records.map(\.line))
        let cells = rows.lazy.filter { !read.contains($0.line) }.prefix(ListReport.remarkLimit)
            .flatMap(\.cells)
        ranges = Array(cells.compactMap(WrittenRange.first).prefix(Network.rangeLimit))
    }

    // MARK: Files

    mutating func read(_ workbook: Workbook, _ choices: inout ColumnChoices)
        throws(ControlError)
    {
        isDocument = true
        var sheets: [[Table.Row]] = []
        var offset = 0
        for sheet in workbook.sheets {
            report.sheets.append((CellText.oneLine(String(sheet.name.prefix(64))), offset))
            sheets.append(sheet.rows.map { Table.Row(line: offset + $0.number, cells: $0.cells) })
            offset += ((sheet.rows.map(\.number) + sheet.rowsWithoutResult).max() ?? 0) + 1
        }
        try read(sheets.flatMap(Table.all), &choices)
        leaveOut(sheets.joined().map { ($0.line, $0.address) }, since: "it is in no table")
        findRanges(in: sheets.joined().lazy.map { ($0.line, $0.cells) })
        for (sheet, start) in zip(workbook.sheets, report.sheets.map(\.offset)) {
            if sheet.isHidden, let first = sheet.rows.first {
                report.add("this sheet is hidden, and is read too", line: start + first.number)
            }
            report.add(
                "a formula is not read, since the file does not have its result; save the file in "
                    + "a spreadsheet program", lines: sheet.rowsWithoutResult.map { start + $0 })
        }
    }

    private mutating func read(_ lines: [String], _ choices: inout ColumnChoices)
        throws(ControlError)
    {
        var reason = "it is in no table"
        var unread = Array(zip(1..., lines))
        if let markdown = MarkdownText(lines) {
            isDocument = true
            try read(markdown.tables, &choices)
            for (number, text) in markdown.prose { readProse(text, number: number) }
        } else if let text = DelimitedText(lines) ?? DelimitedText(aligned: lines) {
            try read(Table.all(in: text.rows), &choices)
            if let line = text.openQuoteLine {
                mistakes.append(
                    (line, "a quote is not closed", "write \"\" for a quote inside a field"))
            }
            // A row may have several lines.
            leaveOut(text.rows.map { ($0.line, $0.address) }, since: reason)
            unread = unread.filter { $0.1.hasPrefix(";") }
        } else {
            for (number, text) in unread { read(text, number: number) }
            reason = "the line is a comment, or not an address with its names"
        }
        leaveOut(unread.map { ($0, AddressCell.firstAddress(in: $1)) }, since: reason)
        findRanges(in: zip(1..., lines).lazy.map { ($0, [$1]) })
    }

    // MARK: Lines

    private mutating func read(_ text: String, number: Int) {
        guard !text.allSatisfy(\.isWhitespace), !HostsLine.isComment(text) else { return }
        if text.hasPrefix("dhcp-range"), let pool = NamingLine(text, number: number).pool {
            return pools.append(pool)
        }
        let line = HostsLine(text, number: number)
        if text.hasPrefix("|"), let remark = RecordDocument.remark(onRule: text) {
            report.add(remark, line: number, kind: .filteringRule)
        }
        if let line { add(line.host, at: [line.address]) }
        if line?.isRegular != true {
            let reason = "expected an address and a name, such as: 192.0.2.1 nas"
            doubts.append(ZoneText.Remark(line: number, reason: reason))
        }
    }

    /// Reads a Markdown line outside tables, but only if it clearly is a line of a hosts file,
    /// since a sentence may begin with an address too.
    private mutating func readProse(_ text: String, number: Int) {
        guard HostsLine.beginsWithAddress(text), let line = HostsLine(text, number: number),
            line.isRegular, AddressCell.isBare(line.address),
            line.host.names.count == 1
                || line.host.names.prefix(2).contains(where: { $0.dropLast().contains(".") })
        else { return }
        add(line.host, at: [line.address])
    }

    // MARK: Tables

    private mutating func read(_ tables: [Table], _ choices: inout ColumnChoices)
        throws(ControlError)
    {
        if let wide = tables.first(where: { $0.width > TableColumns.limit }) {
            throw .tooLarge(
                "\(report.place(of: wide.line)): the table has more than "
                    + "\(TableColumns.limit) columns",
                remedy: "remove those that pipam does not need")
        }
        for (number, table) in zip(1..., tables.flatMap(\.parts)) {
            let columns = TableColumns(
                table, chosen: choices.roles(in: table, number: number), isDocument: isDocument)
            guard columns.hasContent || table.rows.contains(where: { $0.address != nil }) else {
                continue
            }
            hasHeader = hasHeader || columns.hasContent && !table.titles.isEmpty
            hasUnreadRecords = hasUnreadRecords || columns.hasUnreadTypes
            describe(table, number: number, columns)
            for row in table.rows { read(row, columns) }
        }
        leaveOut(
            tables.flatMap(\.rows).map { ($0.line, $0.address) },
            since: "it is in no column with the role address")
    }

    private mutating func describe(_ table: Table, number: Int, _ columns: TableColumns) {
        guard report.tables.count < ImportedTable.listed, !table.rows.isEmpty else { return }
        let header = Table.Row(line: table.line, cells: table.titles)
        let shown = columns.titles.indices.filter { !header[$0].isEmpty || !columns.isEmpty($0) }
        let all = shown.map { index in
            ImportedTable.Column(
                id: "\(number).\(index + 1)",
                title: CellText.oneLine(String(header[index].prefix(64))),
                role: columns.roles[index] ?? .unused)
        }
        report.tables.append(ImportedTable(place: report.place(of: table.line), columns: all))
    }

    private mutating func read(_ row: Table.Row, _ columns: TableColumns) {
        if !isDocument, row[0].hasPrefix("#"), [.address, .name].contains(columns.roles[0]) {
            if let address = row.address {
                report.leaveOut(address, line: row.line, since: "the line is a comment")
            }
        } else if let read = RecordRow(row, columns) {
            records += read.records
            if let warning = read.warning { report.add(warning, line: row.line) }
        } else {
            let length = columns.prefixLengths.map { row[$0] } ?? ""
            let cells = columns.contents.map { row[$0] }.map {
                AddressCell.isNetwork($0 + length) ? $0 + length : $0
            }
            let filled = cells.filter {
                !CellText.isBlank($0, isUsed: true) || CellText.isError($0)
            }
            var host = ListedHost(row, columns)
            // A named row with a wrong address refuses the file. A fallback never causes that.
            if !columns.fallbacks.isEmpty,
                !host.names.isEmpty || filled.allSatisfy(AddressCell.isHost)
            {
                host.readFallbacks(row, columns)
            }
            add(host, at: filled.map { address(in: $0, line: row.line) })
            for (column, cell) in row.cells.enumerated() where CellText.isError(cell) {
                guard ![.unused, .address].contains(columns.roles[column] ?? .unused) else {
                    continue
                }
                report.add(
                    "\(cell) is not read, since it is the error of a formula", line: row.line)
            }
        }
    }

    /// Returns the cell's text, restoring the dots if a spreadsheet turned its address into a
    /// number.
    private mutating func address(in cell: String, line: Int) -> String {
        guard let address = NumberedAddress(cell)?.address else { return cell }
        report.add("the number \(cell) is read as \(address)", line: line)
        return "\(address)"
    }

    /// Adds a host with the addresses in these cells, and reports those that it cannot use.
    private mutating func add(_ host: ListedHost, at cells: [String]) {
        var host = host
        let line = host.line
        for text in cells {
            let cell = AddressCell(text)
            var quoted: String { ListReport.quoted(text) }
            if !host.isUsed {
                if host.secondName != nil {
                    host.addresses = cell.hosts
                    unnamed.append(host)
                }
                guard let address = AddressCell.firstAddress(in: text) else { continue }
                report.leaveOut(address, line: line, since: "it has no name, MAC address or note")
            } else if cell.isMistyped {
                mistakes.append(
                    (line, "\(quoted) is not an IP address", "correct it; nothing was imported"))
            } else if cell.hosts.isEmpty {
                let cause =
                    NumberedAddress(text).map { _ in ", since \(NumberedAddress.cause)" } ?? ""
                report.add(
                    "\(quoted) is not the address of one host, and is left out\(cause)", line: line)
                guard !isDocument, !host.names.isEmpty, !host.isDisabled, !host.lacksSecondName
                else { continue }
                doubts.append(
                    .init(
                        line: line,
                        reason: "\(quoted) is not an IPv4 address or IPv6 address\(cause)"))
            } else {
                for word in cell.skipped.map(ListReport.quoted) {
                    report.leaveOut(word, line: line, since: "it is no plain address of the host")
                }
                for local in cell.hosts.filter(NamingLine.isLocal) {
                    report.leaveOut(
                        "\(local)", line: line, since: "other computers cannot reach it")
                }
                host.addresses += cell.hosts.filter { !NamingLine.isLocal($0) }
            }
        }
        if host.isUsed, !host.addresses.isEmpty { hosts.append(host) }
    }
}

extension Workbook {
    /// Reads an .xlsx file; `nil` for text. Throws for any other archive or office document.
    static func read(_ octets: [UInt8]) throws(ControlError) -> Workbook? {
        guard let format = OtherFileFormat(signatureOf: octets) else { return nil }
        do {
            return try Workbook(octets)
        } catch {
            let remedy = OtherFileFormat.sheetRemedy
            switch error {
            case .noWorkbook:
                throw .invalid(
                    "the file is \(format.rawValue), and neither text nor a whole .xlsx workbook",
                    remedy: format.refusal.remedy)
            case .damaged(let part):
                throw .invalid(
                    "the workbook is damaged in \(ListReport.quoted(part))", remedy: remedy)
            case .tooLarge:
                throw .tooLarge(
                    """
                    the workbook unpacks to more than \(limitOctets >> 20) MiB, or has more than \
                    \(sheetLimit) sheets
                    """, remedy: remedy)
            }
        }
    }
}
