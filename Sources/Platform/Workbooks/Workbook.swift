import XMLReading

/// The cells of an .xlsx file (ECMA-376), as a spreadsheet shows them. A formula counts with its
/// stored result.
package struct Workbook: Sendable {
    /// A row that has a cell of its own.
    package struct Row: Sendable {
        /// The number that a spreadsheet shows.
        package let number: Int
        /// The text of a merged cell stands only at its top left.
        package let cells: [String]
        /// The merged cells that cover a part of the row.
        package internal(set) var merged: [MergedCell] = []
    }

    /// A cell that spans several rows or columns, as one of its rows sees it.
    package struct MergedCell: Sendable {
        /// Counted from 0.
        package var columns: Range<Int>
        /// How far above the row it begins.
        package let rowsAbove: Int
        package let text: String
    }

    /// One tab of a workbook.
    package struct Sheet: Sendable {
        package let name: String
        package let isHidden: Bool
        package var rows: [Row] = []
        /// The numbers of the rows in which a formula has no stored result, and so counts as empty.
        package internal(set) var rowsWithoutResult: [Int] = []
    }

    /// Why a file cannot be read as a workbook.
    package enum Failure: Error, Equatable {
        /// It is no whole ZIP archive, or one of something else.
        case noWorkbook
        case damaged(part: String)
        /// It exceeds `limitOctets`.
        case tooLarge
        /// It exceeds `sheetLimit`.
        case tooManySheets
        case tooDeep(part: String, limit: Int)
    }

    package var sheets: [Sheet] = []

    /// The most bytes that are unpacked, and the most that all cells may take.
    package static let limitOctets = 32 << 20
    /// The most sheets.
    package static let sheetLimit = 256

    /// Reads all sheets, in the order of their tabs.
    package init(_ octets: [UInt8]) throws(Failure) {
        var archive = try ZipArchive(octets, limitOctets: Self.limitOctets)
        let index = "xl/workbook.xml"
        let links = "xl/_rels/workbook.xml.rels"
        guard try archive.file(index) != nil else { throw .noWorkbook }
        let tabs = try archive.elements("sheet", in: index, limit: Self.sheetLimit) {
            (
                id: $0["id"],
                sheet: Sheet(
                    name: $0["name"] ?? "", isHidden: ($0["state"] ?? "visible") != "visible")
            )
        }
        let parts = try archive.elements("Relationship", in: links, limit: 4 * Self.sheetLimit) {
            (id: $0["Id"], type: $0["Type"] ?? "", path: $0["Target"].map(Self.path))
        }
        let styles = CellStyles()
        try archive.read(index, styles.handle)
        if let path = parts.first(where: { $0.type.hasSuffix("/styles") })?.path,
            let content = try archive.file(path)
        {
            // Damaged styles cost no cell.
            _ = XMLReader.read(content, handle: styles.handle)
        }
        let isUncalculated = try archive.elements("calcPr", in: index, limit: Self.sheetLimit) {
            ["1", "true"].contains($0["fullCalcOnLoad"])
        }
        let reader = CellReader(styles: styles, isUncalculated: isUncalculated.contains(true))
        if let path = parts.first(where: { $0.type.hasSuffix("/sharedStrings") })?.path {
            try archive.read(path, reader.handle)
        }
        for (id, sheet) in tabs {
            guard let path = parts.first(where: { $0.id == id })?.path else {
                throw .damaged(part: links)
            }
            try archive.read(path, reader.handle)
            sheets.append(try reader.finish(sheet, from: path))
        }
    }

    /// The path in the ZIP archive of a relationship's target.
    private static func path(of target: String) -> String {
        target.hasPrefix("/") ? String(target.dropFirst()) : "xl/\(target)"
    }
}

extension ZipArchive {
    fileprivate mutating func read(_ part: String, _ handle: @escaping (XMLReader.Event) -> Void)
        throws(Workbook.Failure)
    {
        guard let octets = try file(part) else { throw .damaged(part: part) }
        do throws(XMLReader.Mistake) {
            try XMLReader.readWithLines(octets) { event, _ in handle(event) }
        } catch {
            throw error.isTooDeep
                ? .tooDeep(part: part, limit: XMLReader.depthLimit) : .damaged(part: part)
        }
    }

    /// Maps the attributes of each XML element called `name` in the file `part` to a value. Throws
    /// if there are more than `limit`.
    fileprivate mutating func elements<Value>(
        _ name: String, in part: String, limit: Int,
        as value: @escaping (XMLReader.Attributes) -> Value
    ) throws(Workbook.Failure) -> [Value] {
        var found: [Value] = []
        try read(part) {
            if case .start(name, let all) = $0, found.count <= limit { found.append(value(all)) }
        }
        guard found.count <= limit else { throw .tooManySheets }
        return found
    }
}
