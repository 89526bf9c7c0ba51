/// A table for people: a head and aligned columns with two spaces between them. Cells may hold
/// tenants' input, so everything that could control a terminal or begin a new line is shown as an
/// escape. The table follows the current `TableLayout`, which by default cuts nothing off.
package struct TextTable: Sendable {
    private let head: [String]
    /// The columns that are narrowed and left out first, the least important one first.
    private let minor: [String]
    /// The columns that are wrapped, and never cut off or left out.
    private let whole: [String]
    /// A column whose cut-off cells are repeated below the table, and the column that labels them.
    private let message: (column: String, about: String)?
    private var rows: [[String]] = []
    /// Columns that a terminal shows only on request, like those without any value.
    package var onRequest: [String] = []

    /// Makes an empty table.
    ///
    /// - Parameter head: the columns' names.
    /// - Parameter minor: the columns that are narrowed and left out first if there is no room for
    ///   all, the
    /// least important one first. The others follow from right to left.
    /// - Parameter whole: the columns of names and addresses, which are never cut off or left out.
    ///   If there
    /// is no room, they go on in further lines.
    /// - Parameter message: a column of sentences, and the column that says what they are about.
    ///   Sentences
    /// that are cut off in the table are repeated in full below it.
    package init(
        _ head: String..., minor: [String] = [], whole: [String] = [],
        message: (column: String, about: String)? = nil
    ) {
        self.init(head, minor: minor, whole: whole, message: message)
    }

    /// Makes an empty table from an array of column names; the variadic form explains the options.
    package init(
        _ head: [String], minor: [String] = [], whole: [String] = [],
        message: (column: String, about: String)? = nil
    ) {
        self.head = head
        self.minor = minor
        self.whole = whole
        self.message = message
    }

    /// Adds a row, with as many cells as the head; `nil` is a cell without a value.
    package mutating func append(_ cells: String?...) {
        append(cells.map { $0 ?? Wording.nothing })
    }

    /// Adds a row from an array with one cell for each column.
    package mutating func append(_ cells: [String]) {
        precondition(cells.count == head.count, "\(cells.count) cells below \(head.count) columns")
        rows.append(cells.map(\.printable))
    }

    package var isEmpty: Bool { rows.isEmpty }

    /// The rendered table, each line ending in a newline.
    package var text: String { text(indentation: 0) }

    /// The text with every cell in full, however long the lines get: for what people approve.
    package var wholeText: String { TableLayout.$current.withValue(TableLayout()) { text } }

    /// Renders the table with each line indented by this many spaces.
    package func text(indentation: Int) -> String {
        let layout = TableLayout.current
        let shown = places(layout.columns)
        let all = ([head] + rows).map { row in
            shown.elementsEqual(row.indices) ? row : shown.map { row[$0] }
        }
        let full = shown.indices.map { column in all.reduce(0) { max($0, $1[column].width) } }
        let kept = Set(shown.indices.filter { whole.contains(head[shown[$0]]) })
        // A sentence that is cut off tells a person nothing.
        let wraps = layout.isTerminal && layout.columns == nil ? Set(shown.indices) : kept
        var widths = full.map(Int?.some)
        let room = layout.width.map { $0 - indentation }
        if let room {
            let floors = shown.indices.map { column in
                let floor = Self.floor(of: all.map { $0[column] }, isWhole: wraps.contains(column))
                guard wraps.contains(column), !kept.contains(column) else { return floor }
                return max(floor, min(full[column], ColumnFit.steps[0]))
            }
            widths = ColumnFit(
                widths: full, order: leastImportant(shown, isChosen: layout.columns != nil),
                whole: kept, floors: floors
            )
            .fitted(to: room, keepsAll: layout.columns != nil)
        }
        let rows = RowLayout(widths: widths, whole: wraps, room: layout.columns == nil ? room : nil)
        let margin = String(repeating: " ", count: indentation)
        var text = ""
        func append(_ lines: [String]) {
            for line in lines { text += margin + line + "\n" }
        }
        for row in all { append(rows.lines(row)) }
        append(
            remarks(
                shown,
                widths.indices.map { wraps.contains($0) && widths[$0] != nil ? .max : widths[$0] }))
        return text
    }

    /// The width below which a column is not narrowed: nobody can use a part of a single word.
    private static func floor(of cells: [String], isWhole: Bool) -> Int {
        guard isWhole || !cells.dropFirst().contains(where: { $0.utf8.contains(UInt8(ascii: " ")) })
        else { return 0 }
        return cells.dropFirst().reduce(cells[0].count) { floor, cell in
            cell.width <= floor
                ? floor : cell.split(separator: " ").reduce(floor) { max($0, $1.count) }
        }
    }

    /// Lines below the table for what was left out or cut off.
    private func remarks(_ shown: [Int], _ widths: [Int?]) -> [String] {
        let missing = shown.indices.filter { widths[$0] == nil }.map { head[shown[$0]] }
        let note =
            missing.isEmpty
            ? []
            : ["No room for \(missing.joined(separator: ", ")); --json has all."]
        guard let message, let about = head.firstIndex(of: message.about),
            let column = shown.firstIndex(where: { head[$0] == message.column })
        else { return note }
        let cut = rows.filter { $0[shown[column]].count > (widths[column] ?? 0) }
        return note + cut.map { "  \($0[about]): \($0[shown[column]])" }
    }

    /// The indices of the columns to show: all, or those that were chosen and exist.
    private func places(_ chosen: [String]?) -> [Int] {
        guard let chosen else {
            guard TableLayout.current.isTerminal, !isEmpty else { return Array(head.indices) }
            return head.indices.filter { column in
                let blank = head[column] == "ROUTING DOMAIN" ? ["global"] : ["", Wording.nothing]
                return !onRequest.contains(head[column])
                    && rows.contains { !blank.contains($0[column]) }
            }
        }
        return chosen.compactMap { name in
            head.firstIndex { TableLayout.columnName($0) == name }
        }
    }

    /// Indices among the columns shown, the least important one first. Users who choose columns
    /// name the most important one first.
    private func leastImportant(_ shown: [Int], isChosen: Bool) -> [Int] {
        let fromRight = Array(shown.indices.reversed())
        guard !isChosen else { return fromRight }
        let first = minor.compactMap { name in shown.firstIndex { head[$0] == name } }
        return first + fromRight.filter { !first.contains($0) }
    }
}
