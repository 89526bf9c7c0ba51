import Control
import Inventory

/// The rows of CSV, with any usual separator, or of cells pasted from a spreadsheet.
struct DelimitedText {
    private(set) var rows: [Table.Row] = []
    /// The line of a quote that is never closed.
    private(set) var openQuoteLine: Int?

    /// How many lines decide what the separator is.
    private static let sampleLimit = 200
    /// How many rows decide whether a line amid the file is a header.
    private static let nearLimit = 20
    /// The characters that may separate cells.
    private static let marks = "\t;,|"

    /// Splits lines into cells; `nil` if they are no table, as those of a hosts file.
    ///
    /// - Parameter firstLine: the number of the first line.
    init?(_ lines: [String], firstLine: Int = 1) {
        let sample = Array(lines.filter { !$0.allSatisfy(\.isWhitespace) }.prefix(Self.sampleLimit))
        guard var mark = Self.markOfHeader(in: sample) ?? Self.markOfRows(in: sample) else {
            return nil
        }
        var row: TableRow?
        for (index, line) in lines.enumerated() {
            if row == nil {
                if !line.contains(mark), let header = Self.header(line),
                    header.fits(lines[(index + 1)...].prefix(Self.nearLimit))
                {
                    mark = header.mark
                }
                // A semicolon begins a comment, as in a zone file.
                guard mark == ";" || !line.hasPrefix(";") else { continue }
                row = TableRow(line: index + firstLine, mark: mark)
            }
            row?.append(line)
            guard let whole = row, !whole.isOpen else { continue }
            rows.append(Table.Row(line: whole.line, cells: whole.cells))
            row = nil
        }
        openQuoteLine = row?.line
        removeSentences()
    }

    /// Removes the sentences that would pass for a header, although none of the next rows has an
    /// address where they say.
    private mutating func removeSentences() {
        var below: [Table.Row] = []
        var kept: [Table.Row] = []
        for row in rows.reversed() {
            if row.address != nil {
                below.append(row)
            } else if !below.isEmpty, row.cells.contains(where: ColumnTitle.isSentence),
                ColumnTitle.isHeader(row.cells)
            {
                let columns = Header.addressColumns(of: row.cells)
                let isHeader = below.suffix(Self.nearLimit).contains { next in
                    columns.contains { AddressCell.firstAddress(in: next[$0]) != nil }
                }
                guard isHeader else { continue }
            }
            kept.append(row)
        }
        rows = kept.reversed()
    }

    /// Parses a table whose columns are aligned with spaces; `nil` if it has no such header row.
    init?(aligned lines: [String], firstLine: Int = 1) {
        let header = lines.prefix(Self.sampleLimit).lazy.filter { !HostsLine.isComment($0) }.map(
            Self.pieces
        )
        .first { $0.count <= TableColumns.limit && ColumnTitle.isHeader($0.map(\.text)) }
        guard let starts = header?.map(\.start) else { return nil }
        rows = zip(firstLine..., lines).filter { $1.contains { $0.isLetter || $0.isNumber } }.map {
            number, line in
            let pieces = Self.pieces(line)
            guard pieces.count != starts.count else {
                return Table.Row(line: number, cells: pieces.map(\.text))
            }
            var cells: [String] = []
            for (start, text) in pieces {
                let column = starts.lastIndex { $0 <= start + 1 } ?? 0
                cells += repeatElement("", count: max(0, column - cells.count)) + [text]
            }
            return Table.Row(line: number, cells: cells)
        }
        // No row fits the header if each address shares the only cell of its line with a name.
        let addressed = rows.filter { $0.address != nil }
        guard
            addressed.isEmpty
                || addressed.contains(where: { $0.cells.count > 1 || AddressCell.isBare($0[0]) })
        else { return nil }
    }

    /// The texts between runs of blanks, with their offsets.
    private static func pieces(_ line: String) -> [(start: Int, text: String)] {
        var offset = 0
        return line.split(separator: "  ", omittingEmptySubsequences: false).compactMap { piece in
            defer { offset += piece.count + 2 }
            return piece.allSatisfy(\.isWhitespace) ? nil : (offset, String(piece))
        }
    }

    /// The header that a line may be; `nil` if it has no known titles.
    static func header(_ line: String) -> Header? {
        // In JSON and YAML, `"name": "nas", "ip": ""` has no titles.
        guard !line.contains("\": ") else { return nil }
        return marks.filter { line.contains($0) }.map { Header(mark: $0, titles: cells(line, $0)) }
            .filter { ColumnTitle.isHeader($0.titles) }.max { $0.titles.count < $1.titles.count }
    }

    private static func cells(_ line: String, _ mark: Character) -> [String] {
        var row = TableRow(line: 1, mark: mark)
        row.append(line)
        return row.cells
    }

    /// The separator of the first header among these lines that its rows fit; `nil` if there is
    /// none.
    private static func markOfHeader(in lines: [String]) -> Character? {
        for (index, line) in lines.enumerated() {
            guard let header = header(line),
                header.fits(lines[(index + 1)...], above: lines[..<index])
            else { continue }
            let mark = header.mark
            let titles = header.titles
            guard HostsLine.isComment(line), line.first != mark else { return mark }
            // Above the lines of a hosts file, "# IP  Hostname" is a comment.
            guard let next = lines[index...].first(where: { !HostsLine.isComment($0) }) else {
                return nil
            }
            let hasMore = titles.contains { [.mac, .note].contains(ColumnTitle($0).plainRole) }
            let isRow = cells(next, mark).count == titles.count && !next.contains("#")
            if !HostsLine.beginsWithAddress(next) || hasMore && isRow { return mark }
        }
        return nil
    }

    /// Guesses the separator without a header: the one that puts the address into a cell of its own
    /// in most lines that have one.
    private static func markOfRows(in lines: [String]) -> Character? {
        let rows = lines.filter {
            !HostsLine.isComment($0) && AddressCell.firstAddress(in: $0) != nil
        }
        let isOfAddresses = { (cell: String) in
            AddressCell.isBare(cell)
                || !cell.contains(where: \.isLetter) && AddressCell.firstAddress(in: cell) != nil
        }
        return marks.first { mark in
            let split = rows.map { cells($0, mark) }.filter { cells in
                cells.count > 1 && cells.contains(where: isOfAddresses)
            }
            return 2 * split.count > rows.count && (mark != "\t" || arePasted(split, in: lines))
        }
    }

    /// Whether rows with tabs are from a spreadsheet. In a hosts file, tabs are blanks.
    private static func arePasted(_ rows: [[String]], in lines: [String]) -> Bool {
        let content = lines.filter { !HostsLine.isComment($0) && $0.contains("\t") }
        guard content.first.map(HostsLine.beginsWithAddress) == true else { return true }
        let texts = rows.flatMap { $0.dropFirst() }
        guard !lines.contains(where: { $0.contains("#") || $0.contains("localhost") }),
            !rows.contains(where: {
                $0[1].contains(".") && $0[1].contains(" ") && !$0[1].contains(". ")
            }),
            rows.count == lines.count(where: HostsLine.beginsWithAddress)
        else { return false }
        let phrases = texts.filter { $0.contains(" ") && !$0.contains(".") }
        let isGrid = Set(rows.map(\.count)).count == 1 && rows[0].count > 2
        return texts.contains { MACAddress($0) != nil }
            || phrases.contains { $0 != $0.lowercased() }
            || isGrid && !phrases.isEmpty && !texts.contains { $0.contains(".") }
    }
}
