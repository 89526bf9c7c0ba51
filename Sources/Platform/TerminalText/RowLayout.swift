/// Puts the cells of a row into columns of given widths.
struct RowLayout {
    /// `nil` for a column that is left out.
    let widths: [Int?]
    /// The indices of the columns whose cells are wrapped, where those of others are cut off.
    let whole: Set<Int>
    /// The length of a line in characters; `nil` for no limit.
    let room: Int?

    /// The lines of a row, without their ends.
    func lines(_ row: [String]) -> [String] {
        if let line = plainLine(row) { return [line] }
        var offset = 0
        var cells: [(offset: Int, parts: [String])] = []
        for (column, cell) in row.enumerated() {
            guard let width = widths[column] else { continue }
            let parts =
                cell.count <= width
                ? [cell]
                : whole.contains(column)
                    ? Prose.lines(of: cell.split(separator: " "), width: width)
                    : [cell.prefix(width - 1) + "…"]
            cells.append((offset, parts))
            offset += width + ColumnFit.gap
        }
        let height = cells.map(\.parts.count).max() ?? 0
        return (0..<height).flatMap { line in
            placed(cells.filter { line < $0.parts.count }.map { ($0.offset, $0.parts[line]) })
        }
    }

    /// Lays out texts at their column offsets, and returns the lines. A text that is longer than
    /// its column pushes the next one to the right, or into a new line.
    private func placed(_ texts: [(offset: Int, text: String)]) -> [String] {
        var lines: [String] = []
        var line = ""
        for (offset, text) in texts where !text.isEmpty {
            var start = max(offset, line.isEmpty ? 0 : line.count + ColumnFit.gap)
            if let room, start + text.count > room {
                if !line.isEmpty { lines.append(line) }
                line = ""
                start = max(0, min(offset, room - text.count))
            }
            line += String(repeating: " ", count: start - line.count) + text
        }
        while line.last == " " { line.removeLast() }
        return lines + [line]
    }
}

extension RowLayout {
    /// The row in one line; `nil` if a cell does not fit into its column, or the line is too long.
    private func plainLine(_ row: [String]) -> String? {
        var line: [UInt8] = []
        var offset = 0
        var end = 0
        for case (let cell, let width?) in zip(row, widths) {
            let count = cell.width
            guard count <= width, count == 0 || offset + count <= room ?? .max else { return nil }
            if count > 0 {
                line += repeatElement(UInt8(ascii: " "), count: offset - end)
                line += cell.utf8
                end = offset + count
            }
            offset += width + ColumnFit.gap
        }
        while line.last == UInt8(ascii: " ") { line.removeLast() }
        return offset == 0 ? nil : String(decoding: line, as: UTF8.self)
    }
}
