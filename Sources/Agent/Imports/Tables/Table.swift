import Control
import Inventory
import Workbooks

/// Rows of cells below their titles, from CSV, Markdown or a workbook.
struct Table {
    struct Row {
        /// The line where it begins; the first is 1.
        let line: Int
        /// The row's cells, trimmed of whitespace, and without empty ones at the end.
        let cells: [String]
        /// The first IP address anywhere in the row.
        let address: String?
        /// The merged cells of a workbook that reach into the row, whose text `cells` has only
        /// where they begin. So they have no part in guessing headers and roles.
        var merged: [Workbook.MergedCell] = []

        init(line: Int, cells: some Sequence<String>) {
            var cells = cells.map(\.withoutBlanksAround)
            while cells.last == "" { cells.removeLast() }
            self.line = line
            self.cells = cells
            address = cells.lazy.compactMap(AddressCell.firstAddress).first
        }

        /// The part of the row in these columns.
        func part(_ columns: Range<Int>) -> Row {
            var part = Row(
                line: line, cells: cells.prefix(columns.upperBound).dropFirst(columns.lowerBound))
            guard !part.cells.isEmpty else { return part }
            part.merged = merged.filter { $0.columns.overlaps(columns) }.map { cell in
                var cell = cell
                let own = cell.columns.clamped(to: columns)
                cell.columns =
                    own.lowerBound - columns.lowerBound..<own.upperBound - columns.lowerBound
                return cell
            }
            return part
        }

        subscript(column: Int) -> String { cells.indices.contains(column) ? cells[column] : "" }
    }

    let line: Int
    /// The column titles; empty for a table without a header.
    let titles: [String]
    var rows: [Row] = []

    var width: Int { rows.reduce(titles.count) { max($0, $1.cells.count) } }

    /// The row with the text of each merged cell in the column where that begins. From an unused
    /// column, as with the title of a section, the text can only become a note. A title that
    /// reaches down from the header is no value.
    func unmerged(_ row: Row, _ columns: TableColumns) -> Row {
        guard !row.merged.isEmpty else { return row }
        var cells = columns.titles.indices.map { row[$0] }
        for cell in row.merged where titles.isEmpty || row.line - cell.rowsAbove > line {
            let used = cell.columns.clamped(to: cells.indices).first {
                let role = columns.roles[$0] ?? .unused
                return $0 == cell.columns.lowerBound ? role != .unused : role == .note
            }
            if let used, cells[used].isEmpty { cells[used] = cell.text }
        }
        return Row(line: row.line, cells: cells)
    }

    /// Splits the rows of a sheet at each header. Rows above the first one are in no table.
    static func all(in rows: [Row]) -> [Table] {
        let rows = rows.filter { !$0.cells.isEmpty }
        var tables: [Table] = []
        var rest = rows[...]
        if !rows.contains(where: { ColumnTitle.isHeader($0.cells) }) {
            guard let first = firstTable(in: rows) else { return [] }
            tables = [first]
            rest = rows.drop { $0.line < first.line }.dropFirst(first.titles.isEmpty ? 0 : 1)
        }
        for row in rest {
            if tables.last?.ends(at: row) ?? ColumnTitle.isHeader(row.cells) {
                tables.append(Table(line: row.line, titles: row.cells))
            } else if !tables.isEmpty {
                tables[tables.count - 1].rows.append(row)
            }
        }
        return tables
    }

    /// Starts a table when no title is recognised. Its header, if any, is the last row of several
    /// cells above the first address that looks like one.
    private static func firstTable(in rows: [Row]) -> Table? {
        guard let start = rows.firstIndex(where: { $0.cells.contains(where: AddressCell.isHost) }),
            let column = rows[start].cells.firstIndex(where: AddressCell.isHost)
        else { return nil }
        let header = rows[..<start].last { row in
            row.address == nil && row.cells.count { !$0.isEmpty } > 1 && !row[0].hasPrefix("# ")
                && row[column].contains(where: \.isLetter) && row[column].uppercased() != "DHCP"
        }
        return Table(line: (header ?? rows[0]).line, titles: header?.cells ?? [])
    }

    /// Whether the row is the header of another table, as in an export of several networks.
    private func ends(at row: Row) -> Bool {
        if row[0].lowercased().hasPrefix(ColumnTitle.infobloxHeader) { return true }
        guard row.address == nil, ColumnTitle.isHeader(row.cells) else { return false }
        // Amid other rows, "laptop,,Static IP" is a host.
        let isApart =
            rows.last.map { $0.cells.count { !$0.isEmpty } < 2 || $0.line + 1 < row.line } ?? true
        guard
            isApart
                && row.cells.contains(where: { ColumnTitle($0).mentions(ColumnTitle.addressHints) })
                || row.cells == titles || row.cells.count(where: { ColumnTitle($0).isKnown }) > 1
        else { return false }
        // "host,CNAME,target" is a record.
        return !zip(titles, row.cells).contains {
            ColumnTitle.types.contains(ColumnTitle($0).letters) && RecordRow.isType($1)
        }
    }

    /// The tables that stand side by side in this one, with the same titles.
    var parts: [Table] {
        guard let first = titles.firstIndex(where: { !$0.isEmpty }),
            titles.count(where: { ColumnTitle($0).isAddress }) > 1
        else { return [self] }
        var starts = titles.indices.filter {
            titles[$0...].starts(with: titles[first...].prefix(2))
        }
        guard starts.count > 1 else { return [self] }
        // Columns without a title at the left belong to the first table.
        if rows.contains(where: { $0.cells.prefix(first).contains { !$0.isEmpty } }) {
            starts[0] = 0
        }
        return zip(starts, starts.dropFirst() + [width]).map { start, end in
            Table(
                line: line, titles: Array(titles.prefix(end).dropFirst(start)),
                rows: rows.filter { $0.cells.count > start }.map { $0.part(start..<end) })
        }
    }
}

extension Table.Row {
    /// A row of a sheet whose lines count from `offset` on.
    init(_ row: Workbook.Row, offset: Int) {
        self.init(line: offset + row.number, cells: row.cells)
        merged = row.merged
    }
}
