import Control
package import Inventory

/// What a line of a list says about a host.
package struct ListedHost: Sendable {
    package let line: Int
    package var addresses: [IPAddress] = []
    /// The host's names as written, the main one first. That may be free text, like "Living room
    /// TV".
    package var names: [String] = []
    /// Those of `names` that stand in for a missing host name, such as the label of a block in
    /// dhcpd.conf.
    package var substituteNames: [String] = []
    /// Those of `names` that pipam has made up, as from a lease's comment.
    package var guessedNames: [String] = []
    /// The texts that were taken out of `names`, since the name belongs to another device.
    package var refusedNames: [String] = []
    package var mac = ""
    package var note = ""
    /// A description that joins the list's notes, but never replaces the note of an entry.
    package var spareNote = ""
    package var link: String?
    package var routingDomain: String?
    /// Whether the name comes from a CNAME record whose target has these addresses.
    package var isCNAME = false
    /// The name in the table's second name column, which only `zone import` uses. See
    /// `TableColumns.secondNames`.
    var secondName: (text: String, isShared: Bool)?
    /// Whether the second name column is empty in this row, which may then not be meant for a zone.
    var lacksSecondName = false
    var ttl = ""
    /// Texts in alias or further name columns that are not host names. They are kept in the note.
    var phrases: [String] = []
    /// Its status says that the address is in use.
    var isMarkedUsed = false
    /// Whether the row is marked as disabled, so that `zone import` makes no record for it.
    var isDisabled = false

    /// `mac` parsed; `nil` unless it is a unicast MAC address other than all zeros.
    package var interfaceMAC: MACAddress? {
        MACAddress(mac).flatMap { $0.isMulticast || $0.bits == 0 ? nil : $0 }
    }

    /// All that the list says about the host but its addresses, for a remark that leaves it out.
    package var texts: [String] {
        names + [mac, note, spareNote, shownLink]
    }

    /// `link` without a password, for a remark.
    package var shownLink: String { CellText.withoutLogin(link ?? "") }

    var isUsed: Bool {
        !names.isEmpty || !mac.isEmpty || !note.isEmpty || !spareNote.isEmpty || link != nil
            || isMarkedUsed
    }
}

extension ListedHost {
    /// Reads all of a row but its addresses.
    init(_ row: Table.Row, _ columns: TableColumns) {
        let isUsed = columns[.status].contains { CellText.isUsed(row[$0]) }
        let filled = { (places: [Int]) in
            places.filter { !CellText.isBlank(row[$0], isUsed: isUsed) }
        }
        let texts = { (role: ColumnRole) in filled(columns[role]).map { CellText.oneLine(row[$0]) }
        }
        self.init(
            line: row.line, mac: texts(.mac).first ?? "", link: texts(.link).first,
            routingDomain: texts(.routingDomain).first, ttl: texts(.ttl).first ?? "",
            isMarkedUsed: isUsed, isDisabled: columns.isDisabled(row))
        let own = filled(columns[.name])
        let main = own.isEmpty ? Array(filled(columns.spareNames).prefix(1)) : own
        for column in main + filled(columns[.alias]) {
            // One "Alias" may be a nickname of several words.
            let title = columns.titles[column].letters
            let isList = main.contains(column) ? title.hasSuffix("names") : title != "alias"
            if let listed = CellText.names(in: row[column], isList: isList) {
                names += listed.map { Self.name($0, in: texts(.domain).first ?? "") }
            } else if column == main.first {
                names.append(CellText.oneLine(row[column]))
            } else {
                phrases.append(CellText.oneLine(row[column]))
            }
        }
        if own.isEmpty, !main.isEmpty { substituteNames = Array(names.prefix(1)) }
        readSecondName(row, columns, besides: main, in: texts(.domain).first ?? "")
        var seen = Set(main.prefix(1).map { CellText.oneLine(row[$0]) })
        note = (phrases + texts(.note) + texts(.mac).dropFirst())
            .filter { seen.insert($0).inserted }.joined(separator: "; ")
    }

    /// Reads the fallback columns: a spare note, and a name for a row that has none.
    mutating func readFallbacks(_ row: Table.Row, _ columns: TableColumns) {
        let texts = columns.fallbacks.mapValues { CellText.oneLine(row[$0]) }.filter {
            !CellText.isBlank($0.value)
        }
        spareNote = texts[.note] ?? ""
        if names.isEmpty, secondName == nil, let name = texts[.name], CellText.isName(name),
            !CellText.isYesOrNo(name)
        {
            names = [name]
        }
    }

    private mutating func readSecondName(
        _ row: Table.Row, _ columns: TableColumns, besides main: [Int], in domain: String
    ) {
        guard let (column, isShared) = columns.secondNames, !main.contains(column) else { return }
        let text = row[column]
        lacksSecondName = text.isEmpty
        guard CellText.isName(text) || ["@", "*"].contains(text) else { return }
        let whole = CellText.wholeName(text, in: columns.roles[column] == .domain ? "" : domain)
        // A word such as "free" is a name only where the zone has it already.
        secondName = (whole, isShared || CellText.isBlank(text))
    }

    /// Completes a host name with the row's "Domain" cell, which may also hold the host's full
    /// name. A trailing dot does not make a single label absolute.
    private static func name(_ name: String, in domain: String) -> String {
        let name = name.firstIndex(of: ".") == name.indices.last ? String(name.dropLast()) : name
        guard CellText.isName(domain) else { return name }
        let isWhole = domain.lowercased().hasPrefix("\(name.lowercased()).")
        return isWhole && domain.split(separator: ".").count > 2
            ? domain : CellText.wholeName(name, in: domain)
    }
}
