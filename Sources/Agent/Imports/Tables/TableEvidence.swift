/// Finds out whether a text is a table for certain. Its cells may quote any program's settings, so
/// this goes before the phrases by which those are recognised.
enum TableEvidence {
    /// How many lines are searched for CSV or aligned text.
    private static let sampleLimit = 200

    /// Whether it is Markdown with a table, or has a recognised header above an address.
    static func hasHeader(_ lines: [String]) -> Bool {
        let sample = Array(lines.prefix(sampleLimit))
        let rows = (DelimitedText(sample) ?? DelimitedText(aligned: sample))?.rows ?? []
        return MarkdownText(lines) != nil || Table.all(in: rows).contains(where: hasHeader)
    }

    /// Comments do not count: "# MAC,name,IP" may explain the lines of dnsmasq's settings. A lone
    /// "#" is the title of row numbers.
    private static func hasHeader(_ table: Table) -> Bool {
        guard let first = table.titles.first, first == "#" || !HostsLine.isComment(first) else {
            return false
        }
        return ColumnTitle.isHeader(table.titles)
            && table.rows.contains {
                !HostsLine.isComment($0.cells.joined())
                    && $0.cells.contains(where: AddressCell.isBare)
            }
    }
}
