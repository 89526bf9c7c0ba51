/// The texts in the cells of an .xlsx file (ECMA-376). A formula counts with its stored result.
package struct Workbook: Sendable {
    /// One tab of a workbook.
    package struct Sheet: Sendable {
        package let name: String
        /// The rows that are not empty, with the numbers that a spreadsheet shows.
        package let rows: [(number: Int, cells: [String])]
    }

    /// Why a file cannot be read as a workbook.
    package enum Failure: Error, Equatable {
        /// It is no whole ZIP archive, or one of something else.
        case noWorkbook
        case damaged(part: String)
        /// It exceeds `limitOctets` or `sheetLimit`.
        case tooLarge
    }

    package private(set) var sheets: [Sheet] = []

    /// The most bytes that are unpacked, and the most that all cells may take.
    package static let limitOctets = 32 << 20
    /// The most sheets.
    package static let sheetLimit = 256

    /// Reads all sheets, in the order of their tabs.
    package init(_ octets: [UInt8]) throws(Failure) {
        var archive = try ZipArchive(octets, limitOctets: Self.limitOctets)
        let (index, links) = ("xl/workbook.xml", "xl/_rels/workbook.xml.rels")
        guard try archive.file(index) != nil else { throw .noWorkbook }
        let tabs = try archive.attributes(of: "sheet", in: index, limit: Self.sheetLimit)
        let parts = try archive.attributes(
            of: "Relationship", in: links, limit: 4 * Self.sheetLimit)
        let path = { (target: String) in
            target.hasPrefix("/") ? String(target.dropFirst()) : "xl/\(target)"
        }
        let reader = CellReader()
        let strings = parts.first { $0["Type"]?.hasSuffix("/sharedStrings") == true }
        if let target = strings?["Target"] { try archive.read(path(target), reader.handle) }
        for tab in tabs {
            guard let target = parts.first(where: { $0["Id"] == tab["id"] })?["Target"] else {
                throw .damaged(part: links)
            }
            try archive.read(path(target), reader.handle)
            let rows = try reader.finishSheet(path(target))
            sheets.append(Sheet(name: tab["name"] ?? "", rows: rows))
        }
    }
}

extension ZipArchive {
    fileprivate mutating func read(_ part: String, _ handle: @escaping (XMLReader.Event) -> Void)
        throws(Workbook.Failure)
    {
        guard let octets = try file(part), XMLReader.read(octets, handle: handle) else {
            throw .damaged(part: part)
        }
    }

    /// The attributes of each element of this name, of which there may be `limit`.
    fileprivate mutating func attributes(of name: String, in part: String, limit: Int)
        throws(Workbook.Failure) -> [[String: String]]
    {
        var found: [[String: String]] = []
        try read(part) {
            if case .start(name, let all) = $0, found.count <= limit { found.append(all) }
        }
        guard found.count <= limit else { throw .tooLarge }
        return found
    }
}
