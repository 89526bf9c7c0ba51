import TerminalText

/// A tree as text, drawn like the output of `tree`. Labels may hold tenants' input, so control
/// characters are escaped. A label that is wider than the current `TableLayout` continues in the
/// next line, and only a single word that is too long is cut.
struct TextTree {
    let label: String
    var branches: [TextTree] = []

    /// The least width of labels, however deep the tree is.
    private static let narrowest = 10

    /// The lines, each with its end.
    var text: String {
        var lines: [String] = []
        add(to: &lines, first: "", others: "")
        return lines.map { $0 + "\n" }.joined()
    }

    /// Appends this subtree's lines. `first` prefixes its first line, and `others` all later ones.
    private func add(to lines: inout [String], first: String, others: String) {
        let next = others + (branches.isEmpty ? "   " : "│  ")
        let width = TableLayout.current.width.map { max(Self.narrowest, $0 - next.count) }
        let parts = Self.wrapped(label.printable, to: width ?? .max)
        lines.append(first + (parts.first ?? ""))
        lines += parts.dropFirst().map { next + $0 }
        for (place, branch) in branches.enumerated() {
            let isLast = place == branches.count - 1
            branch.add(
                to: &lines, first: others + (isLast ? "└─ " : "├─ "),
                others: others + (isLast ? "   " : "│  "))
        }
    }

    private static func wrapped(_ text: String, to width: Int) -> [String] {
        guard text.count > width else { return [text] }
        let words: [Substring] = text.split(separator: " ").map {
            $0.count > width ? $0.prefix(width - 1) + "…" : $0
        }
        return Prose.lines(of: words, width: width)
    }
}
