package import ClusterState
package import Control
import Documents
package import Inventory
import TerminalText

/// An address list to import: a spreadsheet, an export of phpIPAM or NetBox, or a hosts file.
package struct AddressSheet: Sendable {
    /// An address that is in use, with the texts of its row.
    package struct Row: Sendable {
        package let line: Int
        package let address: IPAddress
        package var routingDomain: String?
        package var name = ""
        package var mac = ""
        package var note = ""
    }

    package private(set) var rows: [Row] = []
    /// Lines that were left out, and why.
    package private(set) var remarks: [(line: Int, text: String)] = []

    /// Parses a CSV or hosts file. Throws if it has no addresses, or one that is mistyped.
    package init(_ octets: [UInt8]) throws(ControlError) {
        let lines = RecordList.lines(of: octets)
        guard !lines.prefix(1).joined().hasPrefix("PK\u{3}\u{4}") else {
            throw .invalid(
                "the file is a spreadsheet workbook, not a text file", remedy: "save it as CSV")
        }
        // Spreadsheets may have a title or "sep=;" above the head.
        let start = lines.prefix(RecordTable.headLimit).firstIndex { SheetColumns(head: $0) != nil }
        if let start, let columns = SheetColumns(head: lines[start]) {
            try read(lines, from: start + 1, columns)
            return
        }
        for (index, line) in lines.enumerated() { try read(headless: line, number: index + 1) }
        guard !rows.isEmpty else {
            throw .invalid(
                "the file has no column of addresses",
                remedy: "give its columns titles such as address, name, mac and note")
        }
    }

    private mutating func read(
        _ lines: [String], from start: Int, _ first: SheetColumns
    ) throws(ControlError) {
        var columns = first
        var row: TableRow?
        for (index, line) in lines.enumerated().dropFirst(start) {
            // An export may have a table for each network.
            if row == nil, !line.contains(where: \.isNumber), let next = SheetColumns(head: line) {
                columns = next
                continue
            }
            if row == nil { row = TableRow(line: index + 1, mark: columns.mark) }
            row?.append(line)
            guard let whole = row, !whole.isOpen else { continue }
            try add(whole.cells.map(Self.text), columns, line: whole.line)
            row = nil
        }
        guard let row else { return }
        throw .invalid(
            "line \(row.line): a quote is not closed",
            remedy: "write \"\" for a quote inside a field")
    }

    private mutating func add(_ cells: [String], _ columns: SheetColumns, line: Int)
        throws(ControlError)
    {
        let states = columns.states.filter(cells.indices.contains).map { cells[$0] }
        let isUsed = states.contains(where: SheetColumns.isUsed)
        let texts = { (places: [Int]) in
            places.filter(cells.indices.contains).map { cells[$0] }.filter {
                !SheetColumns.isBlank($0, isUsed: isUsed)
            }
        }
        let (names, mac) = (texts(columns.names), texts(columns.macs).first ?? "")
        var notes: [String] = []
        for note in names.dropFirst() + texts(columns.notes)
        where !notes.contains(note) && note != names.first {
            notes.append(note)
        }
        guard !names.isEmpty || !mac.isEmpty || !notes.isEmpty || isUsed else { return }
        for cell in texts(columns.addresses) {
            for address in try addresses(in: cell, line: line) {
                rows.append(
                    Row(
                        line: line, address: address,
                        routingDomain: texts(columns.routingDomains).first,
                        name: names.first ?? "", mac: mac, note: notes.joined(separator: "; ")))
            }
        }
    }

    /// Parses a line of a hosts file or of a table without a header, recognising cells by content.
    private mutating func read(headless line: String, number: Int) throws(ControlError) {
        let line = line.withoutBlanksAround
        guard !line.hasPrefix("#") else { return }
        let comment = String(line.drop { $0 != "#" }.dropFirst()).withoutBlanksAround
        let start = line.prefix { $0 != "#" }
        var cells = start.split(whereSeparator: \.isWhitespace).map(String.init) + [comment]
        if let mark = ";,".first(where: start.contains)
            ?? (start.contains("\t") && start.contains(" ") ? "\t" : nil)
        {
            var row = TableRow(line: number, mark: mark)
            row.append(line)
            cells = row.cells
        }
        cells = cells.map(Self.text).filter { !SheetColumns.isBlank($0) }
        guard
            let place = cells.firstIndex(where: {
                Self.looksLikeAddress($0) && MACAddress($0) == nil
            })
        else { return }
        let found = try addresses(in: cells.remove(at: place), line: number)
        let mac = cells.firstIndex { MACAddress($0) != nil }.map { cells.remove(at: $0) } ?? ""
        guard let address = found.first, !cells.isEmpty || !mac.isEmpty else { return }
        let name = cells.first ?? ""
        // A hosts file gives a name with and without its domain.
        let notes = cells.dropFirst().filter {
            !name.hasPrefix("\($0).") && !$0.hasPrefix("\(name).")
        }
        rows.append(
            Row(
                line: number, address: address, name: name, mac: mac,
                note: notes.joined(separator: "; ")))
    }

    /// The host addresses in a cell. Headings, networks and ranges are left out.
    private mutating func addresses(in cell: String, line: Int) throws(ControlError) -> [IPAddress]
    {
        let parts = cell.split { $0 == "," || $0.isWhitespace }.map(String.init)
        var found: [IPAddress] = []
        for part in parts.map(Self.withoutLeadingZeros) {
            let prefixed = InterfaceAddress(part)
            if let address = IPAddress(part) ?? prefixed?.address, prefixed?.isEdge != true,
                !cell.contains("-")
            {
                if address.isUsable { found.append(address) }
            } else if parts.count == 1, prefixed == nil, Self.looksLikeAddress(part),
                !part.contains("%")
            {
                throw .invalid(
                    "line \(line): \"\(part)\" is not an IP address",
                    remedy: "correct it; nothing was imported")
            } else if found.isEmpty {
                remarks.append(
                    (line, "\"\(cell)\" is not the address of one host, and is left out"))
                break
            }
        }
        return found
    }

    private static func looksLikeAddress(_ text: String) -> Bool {
        let start = text.prefix { $0 != "/" && $0 != "%" }
        return start.allSatisfy { $0.isHexDigit || $0 == ":" }
            && start.count(where: { $0 == ":" }) > 1
            || start.allSatisfy { $0.isNumber || $0 == "." }
                && start.count(where: { $0 == "." }) > 1
    }

    /// Strips leading zeros: people write 192.168.001.010 so that a spreadsheet sorts it.
    private static func withoutLeadingZeros(_ text: String) -> String {
        let numbers = text.split(separator: ".", omittingEmptySubsequences: false).map { UInt8($0) }
        guard numbers.count == 4, !numbers.contains(nil) else { return text }
        return numbers.compactMap { $0.map(String.init) }.joined(separator: ".")
    }

    /// A cell as one line, without the apostrophe that keeps a spreadsheet from taking it for a
    /// formula.
    private static func text(_ cell: String) -> String {
        let scalars = cell.unicodeScalars.map {
            $0.properties.generalCategory == .control ? " " : $0
        }
        let text = String(String.UnicodeScalarView(scalars)).withoutBlanksAround
        return isGuarded(text) ? String(text.dropFirst()) : text
    }

    private static func isGuarded(_ text: String) -> Bool {
        text.hasPrefix("'") && text.first { $0 != "'" }.map("=+-@".contains) ?? false
    }
}

extension AddressSheet {
    /// Exports entries as CSV that imports again without change.
    package static func text(of entries: [OwnEntry]) -> String {
        let hasDomains = entries.contains { $0.address.routingDomain != .global }
        let line = { (cells: [String]) in CSVText.line(hasDomains ? cells : cells.dropLast()) }
        return line(["address", "name", "mac", "note", "status", "routing_domain"])
            + entries.sorted { $0.address < $1.address }.map { entry in
                line([
                    "\(entry.address.address)", entry.name.map { String("\($0)".dropLast()) } ?? "",
                    entry.mac?.description ?? "",
                    isGuarded(entry.note) ? "'" + entry.note : entry.note,
                    "used", entry.address.routingDomain.name,
                ])
            }.joined()
    }
}
