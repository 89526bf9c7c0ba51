import Inventory

/// A row of a table. Its cells may be quoted, and quotes in them are doubled (RFC 4180).
struct TableRow {
    /// The line where it begins; the first is 1.
    let line: Int
    /// The character that separates cells.
    private let mark: Character
    /// The cells as they are written, with their quotes.
    private var texts = [""]
    /// A quoted cell goes on in the next line.
    private(set) var isOpen = false
    /// Whether the current cell begins with a quote. In other cells a quote is literal:
    /// `a 3" disk`.
    private var isQuoted = false

    /// Starts an empty row whose cells are separated by `mark`.
    init(line: Int, mark: Character) {
        self.line = line
        self.mark = mark
    }

    var cells: [String] { texts.map { Self.unquoted($0.withoutBlanksAround) } }

    /// Adds the next line of the row.
    mutating func append(_ line: String) {
        if isOpen { texts[texts.count - 1].append("\n") }
        for character in line {
            if character == mark, !isOpen {
                texts.append("")
                isQuoted = false
                continue
            }
            if character == "\"" {
                isQuoted = isQuoted || texts[texts.count - 1].allSatisfy(\.isWhitespace)
                if isQuoted { isOpen.toggle() }
            }
            texts[texts.count - 1].append(character)
        }
    }

    /// Unquotes a cell. Several quoted strings, as in a zone file, stay as they are.
    private static func unquoted(_ cell: String) -> String {
        let quote = UInt8(ascii: "\"")
        guard cell.utf8.first == quote, cell.utf8.last == quote, cell.utf8.count > 1 else {
            return cell
        }
        let text = String(cell.dropFirst().dropLast()).withoutBlanksAround
        guard text.utf8.contains(quote) else { return text }
        let parts = text.split(separator: "\"\"", omittingEmptySubsequences: false)
        return parts.contains { $0.contains("\"") } ? cell : parts.joined(separator: "\"")
    }
}
