import XMLReading

/// Collects the shared strings of a workbook, and then the cells of its sheets.
final class CellReader {
    private let styles: CellStyles
    /// The file is from a program that cannot calculate, and may store 0 for each formula.
    private let isUncalculated: Bool
    private var rowsWithoutResult: [Int] = []
    private var strings: [String] = []
    private var rows: [Workbook.Row] = []
    /// The position in `rows` of each row's number.
    private var places: [Int: Int] = [:]
    /// The number of the current row.
    private var number = 0
    private var cells: [String] = []
    private var column = -1
    private var cellType: String?
    private var style = 0
    private var hasFormula = false
    private var hasValue = false
    private var text = ""
    /// Whether the parser is inside a phonetic hint (`rPh`), whose text is skipped.
    private var isPhonetic = false
    private var isDamaged = false
    /// The remaining memory budget for cells. It is needed because a short file can refer to a long
    /// string, or to the last column, a million times.
    private var octetsLeft = Workbook.limitOctets

    private static let cellOctets = MemoryLayout<String>.size

    init(styles: CellStyles, isUncalculated: Bool) {
        self.styles = styles
        self.isUncalculated = isUncalculated
    }

    func handle(_ event: XMLReader.Event) {
        guard octetsLeft >= 0 else { return }
        switch event {
        case .start(let name, let attributes): start(name, attributes)
        case .end(let name, let text): end(name, text)
        }
    }

    /// Gives a sheet the rows that were read from `part`, and starts the next one.
    func finish(_ empty: Workbook.Sheet, from part: String) throws(Workbook.Failure)
        -> Workbook.Sheet
    {
        guard octetsLeft >= 0 else { throw .tooLarge }
        guard !isDamaged else { throw .damaged(part: part) }
        var sheet = empty
        sheet.rows = rows
        sheet.rowsWithoutResult = rowsWithoutResult
        rows = []
        places = [:]
        rowsWithoutResult = []
        number = 0
        return sheet
    }

    private func start(_ name: String, _ attributes: XMLReader.Attributes) {
        switch name {
        case "c":
            column = attributes["r"].map(Self.column) ?? column + 1
            cellType = attributes["t"]
            text = ""
            hasFormula = false
            hasValue = false
            style = attributes["s"].flatMap { Int($0) } ?? 0
        case "v", "t": hasValue = true
        case "row":
            number = attributes["r"].flatMap { UInt32($0) }.map { Int($0) } ?? number + 1
            cells = []
            column = -1
        case "mergeCell": merge(attributes["ref"] ?? "")
        case "si": text = ""
        case "f": hasFormula = true
        case "rPh": isPhonetic = true
        default: break
        }
    }

    private func end(_ name: String, _ part: String) {
        switch name {
        case "c": finishCell()
        case "v", "t":
            guard !isPhonetic else { return }
            // Excel escapes carriage returns.
            let mayHaveEscape = zip(part.utf8, part.utf8.dropFirst()).contains {
                $0 == UInt8(ascii: "_") && $1 == UInt8(ascii: "x")
            }
            text += mayHaveEscape ? part.split(separator: "_x000D_").joined() : part
        case "row":
            guard !cells.isEmpty else { return }
            places[number] = rows.count
            rows.append(Workbook.Row(number: number, cells: cells))
            cells = []
        case "si":
            octetsLeft -= Self.cellOctets
            strings.append(text)
        case "rPh": isPhonetic = false
        default: break
        }
    }

    /// The present cell's text; `nil` if it refers to a string that is not there.
    private var shownText: String? {
        switch cellType ?? "n" {
        case "s": Int(text).flatMap { strings.indices.contains($0) ? strings[$0] : nil }
        case "n": styles.text(ofNumber: text, style: style)
        case "b": "\(text == "1")"
        case "d": text.replacing("T00:00:00", with: "").replacing("T", with: " ")
        default: text
        }
    }

    private func finishCell() {
        if isUncalculated, hasFormula, cellType == nil, text == "0" { text = "" }
        guard !text.isEmpty else {
            // An empty text is a result too.
            if hasFormula, cellType != "str" || !hasValue, rowsWithoutResult.last != number {
                rowsWithoutResult.append(number)
            }
            return
        }
        guard let value = shownText, column >= 0 else {
            isDamaged = true
            return
        }
        let missing = max(0, column + 1 - cells.count)
        octetsLeft -= value.utf8.count + missing * Self.cellOctets
        guard octetsLeft >= 0 else { return }
        cells += repeatElement("", count: missing)
        cells[column] = value
    }

    /// Adds a merged cell, such as "B2:C5", to its rows. One without a cell of its own is passed
    /// over, since the row above it shows all that it does.
    private func merge(_ reference: String) {
        let corners = reference.split(separator: ":").compactMap { corner in
            Int(corner.drop(while: \.isLetter)).map {
                (row: $0, column: Self.column(String(corner)))
            }
        }
        guard corners.count == 2, let start = places[corners[0].row],
            rows[start].cells.indices.contains(corners[0].column),
            corners[0].column <= corners[1].column
        else { return }
        let columns = corners[0].column..<corners[1].column + 1
        let text = rows[start].cells[columns.lowerBound]
        for place in start..<rows.count {
            let number = rows[place].number
            guard !text.isEmpty, octetsLeft >= 0, number >= corners[0].row, number <= corners[1].row
            else { return }
            octetsLeft -= text.utf8.count + MemoryLayout<Workbook.MergedCell>.size
            rows[place].merged.append(
                .init(columns: columns, rowsAbove: number - corners[0].row, text: text))
        }
    }

    /// The column of a reference such as "AB12", counted from 0.
    private static func column(_ reference: String) -> Int {
        let letters = UInt8(ascii: "A")...UInt8(ascii: "Z")
        return reference.utf8.prefix(3).prefix { letters.contains($0) }
            .reduce(0) { $0 * letters.count + Int($1 - letters.lowerBound) + 1 } - 1
    }
}
