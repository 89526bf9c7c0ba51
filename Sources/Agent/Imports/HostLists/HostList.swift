package import Control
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
    /// What only `address import` lists.
    var unread: [UnreadText] = []
    /// The CNAME records that `address import` leaves out, since their targets are not in the list.
    package internal(set) var looseAliases: [(name: String, target: String)] = []
    /// Errors, such as a mistyped address, that make both `address import` and `zone import` fail.
    private(set) var mistakes: [(line: Int, problem: String, remedy: String)] = []
    /// Unreadable lines that may have been meant as records. They make `zone import` fail, since
    /// the zone would otherwise lose them.
    private(set) var doubts: [ZoneText.Remark] = []
    /// Whether some table has a header row, and a column of addresses or record data.
    var hasHeader = false
    /// Whether some table seems to hold DNS records, but no title identifies its type column.
    var hasUnreadRecords = false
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
                hosts[index].guessedNames.append(word)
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
    mutating func leaveOut(_ lines: [(line: Int, address: String?)], since reason: String) {
        let known = knownLines
        for case (let line, let address?) in lines where !known.contains(line) {
            report.leaveOut(address, line: line, since: reason)
        }
    }

    /// Reports the lines of Markdown that have only a mistyped address, and are not accounted for.
    private mutating func leaveOutMistyped(in lines: [(Int, String)]) {
        let known = knownLines
        for (line, text) in lines
        where !known.contains(line) && HostsLine.lacksAddress(text, inProse: true) {
            report.leaveOut(text: text, line: line, since: Self.noValidAddress)
        }
    }

    private static let noValidAddress = "it has no valid IP address"

    private var knownLines: Set<Int> {
        Set(hosts.map(\.line) + records.map(\.line) + mistakes.map(\.line) + report.lines)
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
            sheets.append(sheet.rows.map { Table.Row($0, offset: offset) })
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
        } else if let notes = MarkdownNotes(lines) {
            isDocument = true
            try read(notes.tables, &choices)
            for (number, text) in notes.hostLines { read(text, number: number) }
            reason = "the line is not clearly an address with its names"
        } else if let text = DelimitedText(lines) ?? DelimitedText(aligned: lines) {
            try read([text], &choices)
            unread = unread.filter { $0.1.hasPrefix(";") }
        } else {
            for (number, text) in unread { read(text, number: number) }
            reason = "the line is a comment, or not an address with its names"
        }
        leaveOut(unread.map { ($0, AddressCell.firstAddress(in: $1)) }, since: reason)
        if isDocument { leaveOutMistyped(in: unread) }
        findRanges(in: zip(1..., lines).lazy.map { ($0, [$1]) })
    }

    private mutating func read(_ texts: [DelimitedText], _ choices: inout ColumnChoices)
        throws(ControlError)
    {
        try read(texts.flatMap { Table.all(in: $0.rows) }, &choices)
        for line in texts.compactMap(\.openQuoteLine) {
            mistakes.append(
                (line, "a quote is not closed", "write \"\" for a quote inside a field"))
        }
        // A row may have several lines.
        leaveOut(texts.flatMap(\.rows).map { ($0.line, $0.address) }, since: "it is in no table")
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
        if let line {
            add(line.host, at: [line.address], with: line.host.texts)
        } else if HostsLine.lacksAddress(text) {
            report.leaveOut(text: text, line: number, since: Self.noValidAddress)
        }
        if line?.isRegular != true, !isDocument {
            let reason = "expected an address and a name, such as: 192.0.2.1 nas"
            doubts.append(ZoneText.Remark(line: number, reason: reason))
        }
    }

    /// Reads a Markdown line outside tables, but only if it clearly is a line of a hosts file,
    /// since a sentence may begin with an address too.
    private mutating func readProse(_ text: String, number: Int) {
        guard HostsLine.beginsWithAddress(text), let line = HostsLine(text, number: number),
            line.isUnmistakable
        else { return }
        add(line.host, at: [line.address], with: line.host.texts)
    }

    // MARK: Hosts

    /// Adds a host with the addresses in these cells, and reports those that it cannot use.
    ///
    /// - Parameter texts: what is left out with the host.
    /// - Returns: whether the host is added or listed; `false` if no cell has an address.
    @discardableResult
    mutating func add(
        _ host: ListedHost, at cells: [String], with texts: @autoclosure () -> [String]
    )
        -> Bool
    {
        guard host.isUsed else { return leaveOut(unused: host, at: cells, with: texts()) }
        var host = host
        let line = host.line
        let read = cells.map(AddressCell.init)
        host.addresses = read.flatMap(\.hosts).filter { !NamingLine.isLocal($0) }
        let lost = host.addresses.isEmpty ? texts() : []
        for (text, cell) in zip(cells, read) {
            if cell.isMistyped {
                let problem = "\(ListReport.quoted(text)) is not an IP address"
                mistakes.append((line, problem, "correct it; nothing was imported"))
            } else if cell.hosts.isEmpty {
                leaveOut(noAddress: text, of: host, with: lost)
            } else {
                for word in cell.skipped {
                    report.leaveOut(
                        text: word, line: line, since: "it is no plain address of the host")
                }
                for local in cell.hosts.filter(NamingLine.isLocal) {
                    report.leaveOut(
                        "\(local)", line: line, since: "other computers cannot reach it", with: lost
                    )
                }
                if !cell.remarks.isEmpty {
                    unread.append(.init(line: line, text: cell.remarks.joined(separator: " ")))
                }
            }
        }
        if !host.addresses.isEmpty { hosts.append(host) }
        return !cells.isEmpty
    }

    /// Lists the addresses of a row that says nothing else; `false` if it has none.
    private mutating func leaveOut(
        unused host: ListedHost, at cells: [String], with texts: [String]
    )
        -> Bool
    {
        var host = host
        var isListed = false
        for text in cells {
            if host.secondName != nil {
                host.addresses = AddressCell(text).hosts
                unnamed.append(host)
            }
            guard let address = AddressCell.firstAddress(in: text) else { continue }
            let words = AddressCell(text).remarks.joined(separator: " ")
            report.leaveOut(
                address, line: host.line, since: "it has no name, MAC address or note",
                with: [words] + texts)
            isListed = true
        }
        return isListed
    }

    /// Lists what stands in the place of a host's address, such as a range or "DHCP".
    private mutating func leaveOut(
        noAddress text: String, of host: ListedHost, with texts: [String]
    ) {
        let quoted = ListReport.quoted(text)
        let cause = NumberedAddress(text).map { _ in ", since \(NumberedAddress.cause)" } ?? ""
        report.add(
            "\(quoted) is not the address of one host, and is left out\(cause)", line: host.line,
            with: texts)
        guard !isDocument, !host.names.isEmpty, !host.isDisabled, !host.lacksSecondName else {
            return
        }
        let reason = "\(quoted) is not an IPv4 address or IPv6 address\(cause)"
        doubts.append(.init(line: host.line, reason: reason))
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
                    "the workbook unpacks to more than \(limitOctets >> 20) MiB", remedy: remedy)
            case .tooManySheets:
                throw .tooLarge("the workbook has more than \(sheetLimit) sheets", remedy: remedy)
            case .tooDeep(let part, let limit):
                throw .tooLarge(
                    "the workbook has elements nested more than \(limit) deep in "
                        + ListReport.quoted(part), remedy: remedy)
            }
        }
    }
}
