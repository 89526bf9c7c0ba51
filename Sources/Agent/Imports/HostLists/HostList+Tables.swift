import Control

extension HostList {
    /// Reads the rows of tables. Each cell is used, listed, or in a column that is shown as unused.
    mutating func read(_ tables: [Table], _ choices: inout ColumnChoices) throws(ControlError) {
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
            for row in table.rows { read(table.unmerged(row, columns), columns) }
        }
        leaveOut(tables.flatMap(\.rows).map { ($0.line, $0.address) }, since: Self.outsideColumn)
    }

    private static let outsideColumn = "it is in no column with the role address"

    private mutating func describe(_ table: Table, number: Int, _ columns: TableColumns) {
        guard !table.rows.isEmpty else { return }
        let header = Table.Row(line: table.line, cells: table.titles)
        let shown = columns.titles.indices.filter { !header[$0].isEmpty || !columns.isEmpty($0) }
        let all = shown.map { index in
            ImportedTable.Column(
                id: "\(number).\(index + 1)",
                title: CellText.oneLine(String(header[index].prefix(64))),
                role: columns.roles[index] ?? .unused)
        }
        guard report.tables.count >= ImportedTable.listed else {
            let place = report.place(of: table.line)
            return report.tables.append(ImportedTable(place: place, columns: all))
        }
        for column in all where column.role == .unused {
            report.leaveOut(
                text: column.title.isEmpty ? column.id : column.title, line: table.line,
                since: "that column is unused")
        }
    }

    private mutating func read(_ row: Table.Row, _ columns: TableColumns) {
        if !isDocument, row[0].hasPrefix("#"), [.address, .name].contains(columns.roles[0]) {
            guard let address = row.address else { return }
            report.leaveOut(
                address, line: row.line, since: "the line is a comment",
                with: columns.texts(in: row))
        } else if let read = RecordRow(row, columns) {
            records += read.records
            let isLeftOut = read.records.isEmpty
            if let warning = read.warning {
                let texts =
                    isLeftOut ? columns.texts(in: row) + columns[.address].map { row[$0] } : []
                report.add(warning, line: row.line, with: texts)
            }
            guard let record = read.records.first else { return }
            unread += columns.unread(in: row, besides: record)
        } else {
            readHost(row, columns)
        }
    }

    private mutating func readHost(_ row: Table.Row, _ columns: TableColumns) {
        let length = columns.prefixLengths.map { row[$0] } ?? ""
        let cells = columns.contents.map { row[$0] }.map {
            AddressCell.isNetwork($0 + length) ? $0 + length : $0
        }
        let filled = cells.filter { !CellText.isBlank($0, isUsed: true) || CellText.isError($0) }
        var host = ListedHost(row, columns)
        // A named row with a wrong address refuses the file. A fallback never causes that.
        if !columns.fallbacks.isEmpty, !host.names.isEmpty || filled.allSatisfy(AddressCell.isHost)
        {
            host.readFallbacks(row, columns)
        }
        let count = hosts.count
        let addresses = filled.map { address(in: $0, line: row.line) }
        let isListed =
            add(host, at: addresses, with: columns.texts(in: row))
            || leaveOut(withoutAddress: row, filled, columns)
        if hosts.count > count || !isListed {
            unread += columns.unread(in: row, besides: host)
        }
        for (column, cell) in row.cells.enumerated() where CellText.isError(cell) {
            guard ![.unused, .address].contains(columns.roles[column] ?? .unused) else { continue }
            report.add("\(cell) is not read, since it is the error of a formula", line: row.line)
        }
    }

    /// Lists a row that has no address in its place; `false` if it has nothing to lose either.
    ///
    /// - Parameter cells: what stands in the columns of addresses.
    private mutating func leaveOut(
        withoutAddress row: Table.Row, _ cells: [String], _ columns: TableColumns
    ) -> Bool {
        let texts = cells.filter(CellText.hasContent) + columns.texts(in: row)
        if let address = row.address {
            report.leaveOut(address, line: row.line, since: Self.outsideColumn, with: texts)
            return true
        }
        // A status or domain may be filled down into empty rows.
        let own = cells.filter(CellText.hasContent) + columns.texts(in: row, areOwn: true)
        let isComment = !isDocument && row.cells.count == 1 && HostsLine.isComment(row[0])
        guard let subject = own.first, !isComment else { return isComment }
        report.leaveOut(
            text: subject, line: row.line, since: "its row has no IP address",
            with: texts.filter { $0 != subject })
        return true
    }

    /// Returns the cell's text, restoring the dots if a spreadsheet turned its address into a
    /// number.
    private mutating func address(in cell: String, line: Int) -> String {
        guard let address = NumberedAddress(cell)?.address else { return cell }
        report.add("the number \(cell) is read as \(address)", line: line)
        return "\(address)"
    }
}
