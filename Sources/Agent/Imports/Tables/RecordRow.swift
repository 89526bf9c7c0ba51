import Control
import Documents
import Inventory
import Records

/// A row of a table of records, as in hosters' exports and the lists of Windows' DNS Manager.
struct RecordRow {
    private(set) var records: [ListedRecord] = []
    /// What was changed or left out.
    private(set) var warning: String?

    /// The record types whose data is free text.
    private static let texts: Set = ["TXT", "SPF", "DKIM", "DMARC"]
    private static let commonTypes: Set = [
        "A", "AAAA", "CNAME", "MX", "TXT", "PTR", "SRV", "NS", "SOA", "CAA",
    ]

    /// Reads a row; `nil` if it has an address and no record type, and so is a host.
    init?(_ row: Table.Row, _ columns: TableColumns) {
        let cell = { (role: ColumnRole) in columns[role].first.map { row[$0] } ?? "" }
        let type = Self.type(cell(.type))
        guard !type.isEmpty || !columns[.data].isEmpty else { return nil }
        let data = columns.contents.map { row[$0] }.filter { !$0.isEmpty }.joined(separator: ",")
        let isHost = data.isEmpty || AddressCell.isHost(data)
        if isHost, columns[.data].isEmpty ? !Self.isType(type) : type.isEmpty { return nil }
        var name = Self.name(cell(.name))
        guard !columns.isDisabled(row), !type.isEmpty || !name.isEmpty else {
            warning = "the row is left out, since it is disabled or has no name"
            return
        }
        // Infoblox may name a PTR record by its address.
        if name.isEmpty, type.uppercased() == "PTR" { name = cell(.address) }
        let notes = (columns[.note] + columns[.mac].dropFirst()).map { row[$0] }
            .filter { !CellText.isBlank($0, isUsed: true) }
        var record = ListedRecord(
            line: row.line, name: CellText.wholeName(name, in: cell(.domain)), type: type,
            ttl: cell(.ttl), numbers: [.priority, .weight, .port].map(cell).filter { !$0.isEmpty },
            data: data, mac: cell(.mac), note: CellText.note(of: notes))
        let isText = Self.texts.contains(type.uppercased())
        if isText, data.contains("\n") {
            warning =
                "\(record.name) \(type): the text has several lines, which are "
                + "joined without a space"
        }
        for data in isText ? [data.filter { $0 != "\n" }] : Self.data(data) {
            record.data = data
            records.append(record)
        }
    }

    static func isType(_ cell: String) -> Bool { RecordType.isMnemonic(type(cell).uppercased()) }

    /// Whether the cell has a record type that nobody would take for a kind of device.
    static func isCommonType(_ cell: String) -> Bool {
        commonTypes.contains(type(cell).uppercased())
    }

    /// The owner name in a cell. Windows's "(same as parent folder)", in any language, becomes "@".
    private static func name(_ cell: String) -> String {
        cell.hasPrefix("(") && cell.hasSuffix(")") ? "@" : cell
    }

    /// Extracts the record type: "Host (A)", "A Record" and "arecord" are A. Empty for
    /// "hostrecord", where the data decide the type.
    private static func type(_ cell: String) -> String {
        if let start = cell.lastIndex(of: "("), cell.last == ")" {
            return String(cell[cell.index(after: start)...].dropLast())
        }
        guard cell.lowercased().hasSuffix("record") else { return cell }
        let type = String(cell.dropLast("record".count)).withoutBlanksAround
        return type.lowercased() == "host" ? "" : type
    }

    /// The data of each record in a cell, which may have several addresses.
    private static func data(_ cell: String) -> [String] {
        let parts = cell.split(separator: "\n").flatMap { String($0).commaSeparated }
        if !parts.isEmpty, parts.allSatisfy(AddressCell.isBare) {
            return AddressCell(cell).hosts.map(\.description)
        }
        // Windows writes numbers in brackets: "[0][100][389]  dc1.home.lan.".
        guard cell.hasPrefix("["), cell.contains("]") else { return [cell] }
        return [cell.split { "[] ".contains($0) }.joined(separator: " ")]
    }
}

extension TableColumns {
    /// The columns with the data of records, or else those with addresses.
    var contents: [Int] { self[.data].isEmpty ? self[.address] : self[.data] }

    func isDisabled(_ row: Table.Row) -> Bool {
        self[.disabled].contains { Bool(listed: row[$0]) == true }
            || self[.enabled].contains { Bool(listed: row[$0]) == false }
    }
}
