/// How clearly a text is a table. Its cells may quote any program's settings, so this goes before
/// the phrases by which those are recognised.
enum TableEvidence: Comparable {
    case absent
    /// Most lines with an address have it in a cell of its own, or at their start.
    case rows
    /// It is Markdown with a table, or has a recognised header above a cell with an address.
    case header

    /// How many lines are searched for CSV or aligned text.
    private static let sampleLimit = 200

    init(in lines: [String]) {
        let sample = Array(lines.prefix(Self.sampleLimit))
        let rows = (DelimitedText(sample) ?? DelimitedText(aligned: sample))?.rows ?? []
        if MarkdownText(lines) != nil || Table.all(in: rows).contains(where: Self.hasHeader) {
            self = .header
            return
        }
        // With tabs between its words, a statement of dhcpd.conf has cells too.
        let listed = rows.count {
            $0.cells.contains(where: AddressCell.isBare) && !$0.cells.contains("fixed-address")
        }
        let all = sample.count { !HostsLine.isComment($0) && AddressCell.firstAddress(in: $0) != nil }
        let plain = sample.count { HostsLine.beginsWithAddress($0) && !$0.hasSuffix(";") }
        self = 2 * max(listed, plain) > all ? .rows : .absent
    }

    /// A comment is no header here: "# MAC,name,IP" may explain the lines of dnsmasq's settings.
    private static func hasHeader(_ table: Table) -> Bool {
        guard let first = table.titles.first, first == "#" || !HostsLine.isComment(first) else {
            return false
        }
        return ColumnTitle.isHeader(table.titles)
            && table.rows.contains { $0.cells.contains(where: AddressCell.isBare) }
    }
}
