/// The documents' tables of limits against the constants that they name.
enum LimitRules {
    /// A row: "100,000" and `ResourceEntry.guests`, the file's name and the constant's.
    struct Limit: Equatable {
        let line: Int
        let number: Int?
        let file: Substring
        let constant: Substring
    }

    /// The rows of the table.
    static func limits(of document: SourceFile) -> [Limit] {
        document.lines.enumerated().compactMap { index, line in
            let cells = line.split(separator: "|").map { $0.filter { $0 != "`" } }
            guard cells.count == 4, let name = cells.last?.split(separator: " ").first,
                let dot = name.lastIndex(of: ".")
            else { return nil }
            return Limit(
                line: index + 1, number: number(cells[1]), file: name[..<dot],
                constant: name[name.index(after: dot)...])
        }
    }

    /// Rows whose constant is missing or another number.
    static func differences(_ document: SourceFile, _ files: [SourceFile]) -> [String] {
        limits(of: document).compactMap { limit in
            let found = constant(of: limit, in: files)
            guard found == nil || found != limit.number else { return nil }
            return "\(document.path):\(limit.line): \(limit.constant) is "
                + (found.map(String.init) ?? "not to be found")
        }
    }

    private static func constant(of limit: Limit, in files: [SourceFile]) -> Int? {
        let end = "/\(limit.file).swift"
        let starts = [" ", ":"].map { " static let \(limit.constant)\($0)" }
        for file in files where file.path.hasPrefix("Sources/") && file.path.hasSuffix(end) {
            for line in file.code where starts.contains(where: { line.contains($0) }) {
                return line.split(separator: "=").last.flatMap(value)
            }
        }
        return nil
    }

    /// "100,000", "32 MiB".
    private static func number(_ text: String) -> Int? {
        let words = text.split(separator: " ")
        guard let first = words.first, let number = Int(first.filter { $0 != "," }) else {
            return nil
        }
        let units = ["KiB": 1 << 10, "MiB": 1 << 20]
        return words.count == 1 ? number : units[String(words[1])].map { $0 * number }
    }

    /// `100_000`, `32 << 20`, `64 * 1024`, `Int(UInt16.max)`.
    private static func value(of expression: Substring) -> Int? {
        let words = expression.split(separator: " ")
        if words == ["Int(UInt16.max)"] { return Int(UInt16.max) }
        let numbers = words.map { Int($0.filter { $0 != "_" }) }
        guard let first = numbers.first ?? nil else { return nil }
        guard words.count == 3, let second = numbers[2] else {
            return words.count == 1 ? first : nil
        }
        return words[1] == "<<" ? first << second : words[1] == "*" ? first * second : nil
    }
}
