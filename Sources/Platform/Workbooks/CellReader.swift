/// Collects the shared strings of a workbook, and then the cells of its sheets.
final class CellReader {
    private var strings: [String] = []
    private var rows: [(number: Int, cells: [String])] = []
    private var number = 0
    private var cells: [String] = []
    private var column = -1
    private var cellType: String?
    private var text = ""
    /// The present text only says how another is pronounced.
    private var isPhonetic = false
    private var isDamaged = false
    /// A short file can refer to a long string, or to the last column, a million times.
    private var octetsLeft = Workbook.limitOctets

    private static let cellOctets = MemoryLayout<String>.size

    func handle(_ event: XMLReader.Event) {
        guard octetsLeft >= 0 else { return }
        switch event {
        case .start("row", let attributes):
            number = attributes["r"].flatMap { UInt32($0) }.map { Int($0) } ?? number + 1
            (cells, column) = ([], -1)
        case .start("c", let attributes):
            column = attributes["r"].map(Self.column) ?? column + 1
            (cellType, text) = (attributes["t"], "")
        case .start("si", _): text = ""
        case .start("rPh", _): isPhonetic = true
        case .end("rPh", _): isPhonetic = false
        case .end("t", let part), .end("v", let part):
            // Excel escapes carriage returns.
            if !isPhonetic { text += part.split(separator: "_x000D_").joined() }
        case .end("si", _):
            octetsLeft -= Self.cellOctets
            strings.append(text)
        case .end("c", _): finishCell()
        case .end("row", _):
            if !cells.isEmpty { rows.append((number, cells)) }
            cells = []
        default: break
        }
    }

    /// Returns the rows that were read from `part`, and starts the next sheet.
    func finishSheet(_ part: String) throws(Workbook.Failure) -> [(number: Int, cells: [String])] {
        guard octetsLeft >= 0 else { throw .tooLarge }
        guard !isDamaged else { throw .damaged(part: part) }
        defer { (rows, number) = ([], 0) }
        return rows
    }

    private func finishCell() {
        guard !text.isEmpty else { return }
        let shared = Int(text).flatMap { strings.indices.contains($0) ? strings[$0] : nil }
        guard let value = cellType == "s" ? shared : text, column >= 0 else {
            isDamaged = true
            return
        }
        let missing = max(0, column + 1 - cells.count)
        octetsLeft -= value.utf8.count + missing * Self.cellOctets
        guard octetsLeft >= 0 else { return }
        cells += repeatElement("", count: missing)
        cells[column] = cellType == "b" ? "\(value == "1")" : value
    }

    /// The column of a reference such as "AB12", counted from 0.
    private static func column(_ reference: String) -> Int {
        let letters = UInt8(ascii: "A")...UInt8(ascii: "Z")
        return reference.utf8.prefix(3).prefix { letters.contains($0) }
            .reduce(0) { $0 * letters.count + Int($1 - letters.lowerBound) + 1 } - 1
    }
}
