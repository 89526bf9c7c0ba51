import Inventory

/// The tables of a Markdown document, as GitHub shows them, and the lines around them.
struct MarkdownText {
    private(set) var tables: [Table] = []
    /// The lines that are in no table and no comment.
    private(set) var prose: [(line: Int, text: String)] = []

    /// How many characters are searched for the end of an HTML tag, link target or code span.
    private static let markupLimit = 300

    /// Finds the tables; `nil` if there is none.
    init?(_ lines: [String]) {
        guard lines.contains(where: Self.isRule) else { return nil }
        // A cell of CSV may have Markdown, as NetBox's comments do.
        if let first = lines.first, !first.contains("|"), !first.contains(", "),
            DelimitedText.header(first) != nil
        {
            return nil
        }
        let lines = Self.withoutComments(lines)
        var isInTable = false
        for (index, line) in lines.enumerated() where !Self.isRule(line) {
            let text = line.drop { $0.isWhitespace || $0 == ">" }
            let isAboveRule = lines.indices.contains(index + 1) && Self.isRule(lines[index + 1])
            // People go on with a table after an empty line or a heading.
            isInTable = text.contains("|") && (isInTable || isAboveRule || text.hasPrefix("|"))
            guard isInTable else {
                prose.append((index + 1, line))
                continue
            }
            add(Table.Row(line: index + 1, cells: Self.cells(text)), isAboveRule: isAboveRule)
        }
        guard !tables.isEmpty else { return nil }
    }

    private mutating func add(_ row: Table.Row, isAboveRule: Bool) {
        let isHeader =
            isAboveRule
            ? !row.cells.contains(where: AddressCell.isBare)
            : tables.last?.rows.isEmpty != false && ColumnTitle.isHeader(row.cells)
        if isHeader || tables.isEmpty {
            tables.append(Table(line: row.line, titles: isHeader ? row.cells : []))
        }
        if !isHeader { tables[tables.count - 1].rows.append(row) }
    }

    /// Whether this is the line below a header: `|---|:-:|`.
    static func isRule(_ line: String) -> Bool {
        line.allSatisfy { "|-:+> \t".contains($0) } && line.contains("|")
            && (line.contains("--") || line.contains(":") || !line.contains(" "))
            && line.contains("-")
    }

    private static func withoutComments(_ lines: [String]) -> [String] {
        var isComment = false
        return lines.map { line in
            guard isComment || line.drop(while: \.isWhitespace).hasPrefix("<!--") else {
                return line
            }
            isComment = !line.contains("-->")
            return ""
        }
    }

    private static func cells(_ row: Substring) -> [String] {
        var cells = [""]
        for letter in row.dropFirst(row.hasPrefix("|") ? 1 : 0) {
            if letter == "|", cells.last?.last != "\\" {
                cells.append("")
            } else {
                cells[cells.count - 1].append(letter)
            }
        }
        return cells.map(plain)
    }

    /// The text that a reader sees in a cell. What is struck out keeps its tildes.
    private static func plain(_ cell: String) -> String {
        var text = ""
        var rest = cell[...]
        while let letter = rest.popFirst() {
            switch letter {
            case "\\" where rest.first?.isLetter == false && rest.first?.isNumber == false:
                text.append(rest.removeFirst())
            case "`": text += cut(&rest, at: "`") ?? ""
            case "*" where rest.first != ".": break
            case "!" where rest.first == "[": _ = cut(&rest, at: ")")
            case "[" where rest.first == "^": _ = cut(&rest, at: "]")
            case "[": break
            case "]" where rest.first == "(": _ = cut(&rest, at: ")")
            case "]": if rest.first == "[" { _ = cut(&rest, at: "]") }
            case "<" where rest.first != " ": text += cut(&rest, at: ">").map(Self.text) ?? "<"
            case "&" where rest.hasPrefix("nbsp;") || rest.hasPrefix("amp;"):
                text += cut(&rest, at: ";") == "amp" ? "&" : " "
            default: text.append(letter)
            }
        }
        var inner = text.withoutBlanksAround[...]
        while inner.hasPrefix("_"), inner.hasSuffix("_") { inner = inner.dropFirst().dropLast() }
        return String(inner)
    }

    /// Removes the text up to `end`, and returns it; `nil` if `end` does not follow.
    private static func cut(_ text: inout Substring, at end: Character) -> Substring? {
        guard let index = text.prefix(markupLimit).firstIndex(of: end) else { return nil }
        defer { text = text[index...].dropFirst() }
        return text[..<index]
    }

    private static func text(ofTag tag: Substring) -> String {
        switch tag.lowercased().filter(\.isLetter) {
        case "br", "li": "\n"
        case "s", "del", "strike": "~~"
        default: tag.contains(".") && !tag.contains(" ") ? String(tag) : ""
        }
    }
}
