import Glibc

/// How wide tables for people may be, and which of their columns are shown.
package struct TableLayout: Hashable, Sendable {
    /// The maximum number of characters in a line; `nil` for no limit.
    package let width: Int?
    /// Names of columns in the order in which they are shown; `nil` for all that fit.
    package let columns: [String]?
    /// Whether the output goes to a terminal. If not, it keeps the tables and labels that scripts
    /// expect.
    package let isTerminal: Bool

    /// The layout of all tables that are made within `withValue`. Answers format their own texts,
    /// some of several tables, and need not pass the layout on.
    @TaskLocal package static var current = TableLayout()

    /// Makes a layout; by default all columns are shown, at any width.
    package init(width: Int? = nil, columns: [String]? = nil, isTerminal: Bool = false) {
        self.isTerminal = isTerminal
        self.width = width
        self.columns = columns
    }

    /// Whether the output may be abridged: it goes to a terminal, and the user chose no columns.
    package var isBrief: Bool { isTerminal && columns == nil }

    /// Makes a text in the layout that fits standard output.
    package static func fitting(columns: [String]? = nil, _ text: () -> String) -> String {
        let layout = TableLayout(
            width: width(of: STDOUT_FILENO), columns: columns,
            isTerminal: isatty(STDOUT_FILENO) == 1)
        return $current.withValue(layout, operation: text)
    }

    /// The width of a terminal, from the kernel or else from $COLUMNS; `nil` if the file is not a
    /// terminal, so that programs get whole lines.
    static func width(of file: Int32) -> Int? {
        guard isatty(file) == 1 else { return nil }
        var size = winsize()
        if ioctl(file, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 {
            return Int(size.ws_col)
        }
        return getenv("COLUMNS").flatMap { Int(String(cString: $0)) }.flatMap { $0 > 0 ? $0 : nil }
    }

    /// The name by which users choose a column: "last-success" for "LAST SUCCESS".
    package static func columnName(_ heading: String) -> String {
        heading.lowercased().split(separator: " ").joined(separator: "-")
    }
}

/// An answer that is shown as one table, whose columns can be chosen.
package protocol TabularAnswer {
    /// Every heading that the table can have.
    static var headings: [String] { get }
}

/// Fits columns into a line: the least important ones are narrowed first, and left out last.
struct ColumnFit {
    /// Spaces between two columns.
    static let gap = 2
    /// Columns are narrowed to the first width, and to the second only if that is not enough.
    static let steps = [20, 8]
    /// The length of an IPv6 address. Longer words, such as keys, do not widen their column.
    static let longWord = 39

    /// The length of the longest cell of each column, in characters.
    let widths: [Int]
    /// The columns' indices, the least important one first.
    let order: [Int]
    /// The indices of the columns that are never left out.
    let whole: Set<Int>
    /// The width that each column keeps as long as others can be left out.
    let floors: [Int]

    /// The width of each column; `nil` for one that is left out.
    ///
    /// - Parameter room: the length of a line in characters.
    /// - Parameter keepsAll: leave none out, even if the line gets too long.
    func fitted(to room: Int, keepsAll: Bool) -> [Int?] {
        var kept = order
        while true {
            var fitted: [Int?] = widths.indices.map { kept.contains($0) ? widths[$0] : nil }
            var excess = kept.map { widths[$0] + Self.gap }.reduce(0, +) - Self.gap - room
            for narrowest in Self.steps {
                for place in kept where excess > 0 {
                    let width = fitted[place] ?? 0
                    let floor =
                        whole.contains(place) ? min(floors[place], Self.longWord) : floors[place]
                    let spared = min(excess, max(0, width - max(narrowest, floor)))
                    fitted[place] = width - spared
                    excess -= spared
                }
            }
            guard excess > 0, !keepsAll else { return fitted }
            guard kept.count > 1, let least = kept.firstIndex(where: { !whole.contains($0) }) else {
                return squeezed(fitted, by: excess)
            }
            kept.remove(at: least)
        }
    }

    /// Narrows the widest columns, whose longest words then stick out.
    private func squeezed(_ widths: [Int?], by excess: Int) -> [Int?] {
        var widths = widths
        for _ in 0..<excess {
            let widest = widths.indices.max { (widths[$0] ?? 0) < (widths[$1] ?? 0) }
            guard let widest, let width = widths[widest], width > (Self.steps.min() ?? 0) else {
                break
            }
            widths[widest] = width - 1
        }
        return widths
    }
}
