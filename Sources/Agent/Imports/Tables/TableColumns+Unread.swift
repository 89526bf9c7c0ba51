import Control

/// A text in a used column or in a lease for which an entry has no place.
struct UnreadText {
    let line: Int
    let text: String
    /// The role of its column, if it is a whole cell.
    var role: ColumnRole?
}

// What an import has to list, so that no cell of a used column is lost.
extension TableColumns {
    /// The roles of the cells that describe one device, and so are not filled down.
    private static let ownRoles: [ColumnRole] = [.name, .alias, .mac, .note, .link]

    /// The used cells of a row, without its addresses and fillers.
    ///
    /// - Parameter areOwn: only those that describe the device, unlike a status or domain.
    func texts(in row: Table.Row, areOwn: Bool = false) -> [String] {
        cells(in: row) { role, _ in areOwn ? Self.ownRoles.contains(role) : role != .address }.map(
            \.text)
    }

    /// The used cells of a row that have not gone into its host.
    func unread(in row: Table.Row, besides host: ListedHost) -> [UnreadText] {
        cells(in: row) { role, column in
            let cell = row[column]
            return switch role {
            case .address: false
            case .name where column == fallbacks[.name]:
                !CellText.isYesOrNo(cell) && !Self.isPart(cell, of: host.names)
            case .name, .alias, .mac, .note: CellText.isStruckOut(cell) && !host.isMarkedUsed
            case .link: CellText.oneLine(cell) != host.link
            case .routingDomain: CellText.oneLine(cell) != host.routingDomain
            case .data: !contents.contains(column)
            default: isUnread(cell, as: role, names: host.names)
            }
        }
    }

    /// The used cells of a row that `address import` does not take from its record.
    func unread(in row: Table.Row, besides record: ListedRecord) -> [UnreadText] {
        cells(in: row) { role, column in
            switch role {
            case .address, .data: !contents.contains(column) && row[column] != record.name
            case .name, .type: column != self[role].first
            case .mac, .note: false
            default: isUnread(row[column], as: role, names: [record.name])
            }
        }
    }

    private func isUnread(_ cell: String, as role: ColumnRole, names: [String]) -> Bool {
        switch role {
        case .domain: !Self.isPart(cell, of: names)
        case .status: !CellText.isUsed(cell)
        case .enabled, .disabled: Bool(listed: cell) == nil
        default: true
        }
    }

    /// Whether the text is one of the names, or some of its labels.
    private static func isPart(_ text: String, of names: [String]) -> Bool {
        let labels = text.lowercased().split(separator: ".")
        return names.contains { $0.lowercased().split(separator: ".").contains(labels) }
    }

    private func cells(in row: Table.Row, where isWanted: (ColumnRole, _ column: Int) -> Bool)
        -> [UnreadText]
    {
        row.cells.enumerated().compactMap { column, cell in
            guard !cell.isEmpty, let role = roles[column], role != .unused, isWanted(role, column),
                CellText.hasContent(cell)
            else { return nil }
            let text = role == .link ? CellText.withoutLogin(cell) : cell
            return UnreadText(line: row.line, text: text, role: role)
        }
    }
}
