import Control
import Inventory

/// The role of each column of a table: as the user chose it, else by its title, else by its values.
struct TableColumns {
    let titles: [ColumnTitle]
    /// The role of each column, keyed by position; a column that is missing is unused.
    private(set) var roles: [Int: ColumnRole] = [:]
    /// Further name columns, which are read as notes but give the name of a row that has no other.
    private(set) var spareNames: [Int] = []
    /// A second name column that `zone import` reads, such as "Name" beside "Hostname". `isShared`
    /// means that its values repeat, so it more likely names the server that the hosts run on.
    private(set) var secondNames: (column: Int, isShared: Bool)?
    /// The columns with a spare note, and with a name for a row without one.
    private(set) var fallbacks: [ColumnRole: Int] = [:]
    /// An unused column of prefix lengths, such as "/30". They tell networks from hosts.
    private(set) var prefixLengths: Int?
    /// The columns of each role, the most specific first.
    private var places: [ColumnRole: [Int]] = [:]
    /// The cells of each column that say something, with the index of their row.
    private var values: [[(row: Int, text: String)]]

    /// The most columns of a table.
    static let limit = 256

    /// Assigns a role to each column of the table.
    ///
    /// - Parameter chosen: the user's roles, keyed by position.
    /// - Parameter isDocument: the table is one of many on any subject, so "Name | Value" are no
    ///   records.
    init(_ table: Table, chosen: [Int: ColumnRole], isDocument: Bool) {
        let header = Table.Row(line: table.line, cells: table.titles)
        titles = (0..<table.width).map { ColumnTitle(header[$0]) }
        values = titles.map { _ in [] }
        for (index, row) in table.rows.enumerated() {
            for (column, cell) in row.cells.enumerated() where !CellText.isBlank(cell) {
                values[column].append((index, cell))
            }
        }
        for (column, role) in chosen.sorted(by: { $0.key < $1.key }) { assign(role, [column]) }
        if header[0].lowercased().hasPrefix(ColumnTitle.infobloxHeader) {
            assignFirst(.type, titled(ColumnTitle.types) + [0])
        }
        findRecords(isDocument: isDocument)
        findAddresses()
        guard hasContent else { return }
        findKnownColumns()
        prefixLengths = open.first { mostly($0) { $0.hasPrefix("/") } }
        if table.titles.isEmpty { findUntitledColumns() } else { findNames(in: table) }
        if !chosen.values.contains(.name) { findSecondNames(besides: chosen) }
        findFallbacks()
    }

    subscript(role: ColumnRole) -> [Int] { places[role] ?? [] }

    /// Whether the table has hosts or records.
    var hasContent: Bool { !self[.address].isEmpty || !self[.data].isEmpty }

    /// Whether a column holds DNS record types although no title identifies it as the type column.
    var hasUnreadTypes: Bool {
        self[.type].isEmpty && !titles.contains(where: \.isAddress)
            && titles.indices.contains {
                roles[$0] != .unused && titles[$0].plainRole == nil
                    && mostly($0, RecordRow.isCommonType)
            }
    }

    func isEmpty(_ column: Int) -> Bool { values[column].isEmpty }

    private mutating func findRecords(isDocument: Bool) {
        let hasAddresses = !(self[.address] + titled(ColumnTitle.addresses)).isEmpty
        // A list of hosts may have types of its own, such as "printer".
        let types = titled(ColumnTitle.types).filter { column in
            values[column].contains { RecordRow.isCommonType($0.text) }
        }
        guard !(self[.type] + self[.data] + types).isEmpty || !hasAddresses && !isDocument else {
            return
        }
        let name = (self[.name] + titled(ColumnTitle.recordNames)).first
        let data = self[.data] + titled(ColumnTitle.data).filter { $0 != name }
        guard let name, !data.isEmpty || hasAddresses else { return }
        assignFirst(.name, [name])
        assignFirst(.type, types + titled(ColumnTitle.types))
        assignFirst(.data, data.prefix(1).filter { !titles[$0].isAddress })
        for (role, words) in ColumnTitle.numbers { assignFirst(role, titled(words)) }
    }

    private mutating func findAddresses() {
        let known = titled(ColumnTitle.addresses)
        let filled = known.filter { values[$0].contains { AddressCell.isHost($0.text) } }
        // "Address" may be that of a street or a web page.
        let others = known.filter { !titles[$0].letters.contains("ip") && !filled.contains($0) }
        assign(.address, filled.isEmpty ? known : known.filter { !others.contains($0) })
        let likely = open.filter { column in
            !titles[column].mentions(ColumnTitle.foreignHints)
                && (titles[column].mentions(["ip"])
                    || !titles[column].mentions(ColumnTitle.networkHints))
                && (values[column].contains { AddressCell.isHost($0.text) }
                    || titles[column].mentions(["ip"])
                        && mostly(column) { NumberedAddress($0) != nil })
        }
        // "LAN IP" may stand beside "IPv6".
        if !known.isEmpty, self[.data].isEmpty, !self[.address].contains(where: hasIPv4) {
            let beside = likely.filter { titles[$0].mentions(["ip", "ipv"]) && hasIPv4($0) }
            assign(.address, Array(beside.prefix(1)))
        }
        guard !hasContent else { return }
        assignFirst(
            .address,
            likely.filter { titles[$0].mentions(ColumnTitle.addressHints) }
                + likely.filter { mostly($0, AddressCell.isBare) })
    }

    private mutating func findKnownColumns() {
        let naming = open.filter { titles[$0].plainRole == .alias } + titled(ColumnTitle.dnsNames)
        assign(.unused, naming.filter { mostly($0, CellText.isYesOrNo) })
        if self[.name].isEmpty { assign(.name, titled(ColumnTitle.dnsNames)) }
        let hosts = titled(["host", "server"]).filter(isWhereTheyRun)
        let names = titled(ColumnTitle.dnsNames + ColumnTitle.names).filter { !hosts.contains($0) }
        let others = titled(ColumnTitle.devices + ColumnTitle.recordNames + ["domainname"])
        assignFirst(.name, names + others.filter { !hosts.contains($0) })
        spareNames = names.filter { roles[$0] == nil }
        assign(.note, spareNames + hosts)
        for (role, words) in ColumnTitle.plain { assign(role, titled(words)) }
        assign(.note, titled(ColumnTitle.devices))
        // "Link" may also be the state of a switch's port.
        assignFirst(
            .link,
            titled(["link"]).filter { column in
                values[column].map(\.text).contains {
                    WebLink.isValid($0) || $0.contains(".") && WebLink.read($0) != nil
                }
            })
        assignFirst(.mac, open.filter { titles[$0].mentions(["mac"]) && hasMACs($0) })
    }

    private mutating func findFallbacks() {
        for (role, title) in ColumnTitle.fallbacks where self[.type].isEmpty {
            guard let column = titled([title]).first else { continue }
            // "Local DNS Record?" asks whether there is one, and a tick or any word may answer.
            let isAnswer = { [titles] (cell: String) in
                CellText.isYesOrNo(cell) || cell.count == 1
                    || titles[column].isQuestion && !cell.contains(".")
            }
            if role == .name, mostly(column, isAnswer) { continue }
            roles[column] = role
            fallbacks[role] = column
        }
    }

    /// Sets `secondNames` if the best title for record names is not that of the chosen name column.
    private mutating func findSecondNames(besides chosen: [Int: ColumnRole]) {
        let first = ColumnTitle.recordNames.lazy.compactMap { [titles] word in
            titles.firstIndex { $0.letters == word }
        }.first
        guard let first, ![.name, .unused].contains(roles[first]), chosen[first] == nil else {
            return
        }
        secondNames = (
            first, titles[first].letters != "name" && distinctCount(first) < values[first].count
        )
    }

    /// Whether a "Host" or "Server" column names the server that each row runs on rather than the
    /// row itself: its values repeat in many rows, or in some after a name column like "Service".
    private func isWhereTheyRun(_ column: Int) -> Bool {
        let count = distinctCount(column)
        let rows = values[column].count
        let isBehindNames = open.contains {
            $0 < column && distinctCount($0) >= rows && titles[$0].mentions(ColumnTitle.nameHints)
                && !titles[$0].mentions(ColumnTitle.secretHints + ColumnTitle.propertyHints)
                && mostly($0) { CellText.mayBeName($0, isLikely: true) }
        }
        let least = isBehindNames ? min(rows, 2 * count) : 2 * count
        return count < rows && self[.address].contains { distinctCount($0) >= least }
    }

    /// Without a header, the first text of a row is its name, and the others are notes.
    private mutating func findUntitledColumns() {
        assignFirst(.mac, open.filter(hasMACs))
        let texts = open.filter { !isEmpty($0) && !mostly($0, AddressCell.isBare) }
        assignFirst(.name, texts.filter { mostly($0) { $0.contains(where: \.isLetter) } })
        let named = self[.name].first.map { values[$0].count } ?? .max
        for column in texts where !mostly(column, CellText.looksLikePassword) {
            // What is filled down beyond the names would make free rows used.
            let isFilledDown = distinctCount(column) == 1 && values[column].count > named
            if !isFilledDown || mostly(column, CellText.isUsed) { assign(.note, [column]) }
        }
    }

    /// If no known column has names, one with an unknown title and distinct names gives them.
    private mutating func findNames(in table: Table) {
        guard (self[.name] + spareNames).allSatisfy(isEmpty) else { return }
        let widths = table.rows.map { row in
            self[.address].lazy.compactMap { AddressCell(row[$0]).hosts.first?.bitWidth }.first
        }
        let possible = open.filter {
            !titles[$0].mentions(ColumnTitle.secretHints + ColumnTitle.propertyHints)
        }
        let hinted = ColumnTitle.nameHints.flatMap { hint in
            possible.filter { titles[$0].mentions([hint]) }
        }
        let found = (hinted + (self[.name].isEmpty ? possible : [])).first { column in
            let isLikely = hinted.contains(column)
            let all = values[column].filter { widths[$0.row] != nil }
            let names = all.filter { CellText.mayBeName($0.text, isLikely: isLikely) }
            // A host may have a row for IPv4 and one for IPv6.
            let distinct = Set(names.map { "\(widths[$0.row] ?? 0) \($0.text.lowercased())" })
            return !all.isEmpty && all.count == distinct.count
        }
        if let found { assign(.name, [found]) }
    }

    /// The columns that have no role yet.
    private var open: [Int] { titles.indices.filter { roles[$0] == nil } }

    /// The columns without a role whose title is one of `words`, in the order of `words`.
    private func titled(_ words: [String]) -> [Int] {
        let open = open
        return words.flatMap { word in open.filter { titles[$0].letters == word } }
    }

    /// Whether more than half of the column's non-blank cells satisfy `fits`.
    private func mostly(_ column: Int, _ fits: (String) -> Bool) -> Bool {
        2 * values[column].count { fits($0.text) } > values[column].count
    }

    private func distinctCount(_ column: Int) -> Int { Set(values[column].map(\.text)).count }

    private func hasIPv4(_ column: Int) -> Bool {
        values[column].contains { AddressCell($0.text).hosts.contains { $0.isIPv4 } }
    }

    private func hasMACs(_ column: Int) -> Bool { mostly(column) { MACAddress($0) != nil } }

    private mutating func assign(_ role: ColumnRole, _ columns: [Int]) {
        for column in columns where roles[column] == nil {
            roles[column] = role
            places[role, default: []].append(column)
        }
    }

    /// Gives the role to the first of the columns, unless one has it already.
    private mutating func assignFirst(_ role: ColumnRole, _ columns: [Int]) {
        if self[role].isEmpty { assign(role, Array(columns.prefix(1))) }
    }
}
