import Inventory

extension DelimitedText {
    /// A line that has known titles between separators. So has a sentence such as "I note the name,
    /// IP, and room", and only the lines below it tell the two apart.
    struct Header {
        let mark: Character
        let titles: [String]

        var isSentence: Bool { titles.contains(where: ColumnTitle.isSentence) }

        /// Whether the lines below it are its rows: at least half of those with an address, or the
        /// very next line. Below what reads as a sentence, equally many cells are not enough.
        ///
        /// - Parameter above: the lines before it. If only they have addresses, they are the list.
        func fits(_ below: ArraySlice<String>, above: ArraySlice<String> = []) -> Bool {
            let hasAddress = { (line: String) in AddressCell.firstAddress(in: line) != nil }
            let columns = Self.addressColumns(of: titles)
            let hasHost = { (line: String) in
                let cells = cells(of: line)
                return columns.contains { $0 < cells.count && AddressCell.isHost(cells[$0]) }
            }
            let hasWidth = { (line: String) in cells(of: line).count == titles.count }
            let lines = below.filter(isContent)
            let addressed = lines.filter(hasAddress)
            guard addressed.isEmpty else {
                return hasHost(lines[0])
                    || 2 * addressed.count { !isSentence && hasWidth($0) || hasHost($0) }
                        >= addressed.count
            }
            guard isSentence || above.contains(where: { isContent($0) && hasAddress($0) }) else {
                return true
            }
            return lines.isEmpty ? above.isEmpty : 2 * lines.count(where: hasWidth) > lines.count
        }

        private func isContent(_ line: String) -> Bool {
            !line.allSatisfy(\.isWhitespace) && (line.first == mark || !HostsLine.isComment(line))
        }

        /// The positions of the titles below which an address may stand.
        static func addressColumns(of titles: [String]) -> [Int] {
            titles.indices.filter { column in
                let title = ColumnTitle(titles[column])
                return title.mentions(ColumnTitle.addressHints)
                    || ColumnTitle.data.contains(title.letters)
            }
        }

        /// The cells of a line, in spite of a quote that it leaves open; none for a line of a hosts
        /// file, whose comment may have the separator.
        private func cells(of line: String) -> [String] {
            var row = TableRow(line: 1, mark: mark)
            row.append(line)
            let cells =
                row.isOpen
                ? line.split(separator: mark, omittingEmptySubsequences: false)
                    .map { $0.filter { $0 != "\"" }.withoutBlanksAround } : row.cells
            let isWhole = cells.count == 1 || cells[0].contains("#")
            return isWhole && cells[0].contains(where: \.isWhitespace)
                && HostsLine(line, number: 1) != nil
                ? [] : cells
        }
    }
}
