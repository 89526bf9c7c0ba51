import XMLReading

/// Collects the number formats of a workbook's styles, and the day from which its dates count.
final class CellStyles {
    private var formats = CellStyles.builtIn.mapValues(NumberFormat.init)
    /// The id of each style's format.
    private var formatIDs: [Int] = []
    /// The XML list being read: "numFmts", "cellXfs", or empty. Other lists have elements of the
    /// same names, which must be ignored.
    private var list = ""
    private var countsFrom1904 = false

    /// The most formats, and the most styles, that are read. Excel allows no more.
    private static let limit = 65_536
    /// The longest format code that is read. Excel allows no longer one.
    private static let codeLimit = 255
    /// The predefined format codes by ID (ECMA-376 part 1, 18.8.30). Dates 14 and 22 depend on the
    /// reader's locale, and have ISO order here.
    private static let builtIn = [
        1: "0", 2: "0.00", 3: "#,##0", 4: "#,##0.00", 9: "0%", 10: "0.00%", 14: "yyyy-mm-dd",
        15: "d-mmm-yy", 16: "d-mmm", 17: "mmm-yy", 18: "h:mm AM/PM", 19: "h:mm:ss AM/PM",
        20: "h:mm", 21: "h:mm:ss", 22: "yyyy-mm-dd h:mm", 45: "mm:ss", 46: "[h]:mm:ss", 47: "mm:ss",
    ]

    func handle(_ event: XMLReader.Event) {
        switch event {
        case .start("workbookPr", let attributes):
            countsFrom1904 = countsFrom1904 || ["1", "true"].contains(attributes["date1904"])
        case .start(let name, _) where name == "numFmts" || name == "cellXfs": list = name
        case .end(list, _): list = ""
        case .start("numFmt", let attributes) where list == "numFmts":
            guard let id = attributes["numFmtId"].flatMap({ Int($0) }), formats.count < Self.limit,
                let code = attributes["formatCode"], code.utf8.count <= Self.codeLimit
            else { return }
            formats[id] = NumberFormat(code)
        case .start("xf", let attributes) where list == "cellXfs" && formatIDs.count < Self.limit:
            formatIDs.append(attributes["numFmtId"].flatMap { Int($0) } ?? 0)
        default: break
        }
    }

    /// A stored number as a cell of this style shows it.
    func text(ofNumber stored: String, style: Int) -> String {
        guard let value = Double(stored), abs(value) < NumberFormat.limit else { return stored }
        let format = formatIDs.indices.contains(style) ? formats[formatIDs[style]] : nil
        return format?.text(of: value, countsFrom1904: countsFrom1904)
            ?? NumberFormat.general(value)
    }
}
