import Control
import Inventory

/// A configuration in TOML. Single values can be changed; everything else stays as it was written,
/// comments and order included.
struct SettingsText {
    /// A line `key = value`.
    struct Value {
        /// The keys from the root: "mapping", "example.com", "networks".
        let path: [String]
        let range: Range<Int>
        /// All texts in the value, also those in lists.
        let texts: [String]
    }

    /// `[table]`
    struct Table {
        let path: [String]
        /// The range between the brackets.
        let name: Range<Int>
        /// The offset after the last line that belongs to it.
        var end: Int
    }

    private(set) var octets: [UInt8]
    /// The file's path, for error messages.
    let path: String
    private var values: [Value] = []
    private var tables: [Table] = []

    /// Throws if it is no TOML. This does not find all mistakes; `pipam check-config` does.
    init(_ octets: [UInt8], path: String) throws(ControlError) {
        self.octets = octets
        self.path = path
        try scan()
    }

    /// Whether the file has no settings, or does not exist.
    var isSilent: Bool { values.isEmpty && tables.isEmpty }

    /// The texts in the value of a key; `nil` without the key.
    func texts(_ key: [String]) -> [String]? {
        values.first { $0.path == Self.folded(key) }?.texts
    }

    /// Whether there is a value at or below this key.
    func has(_ key: [String]) -> Bool {
        values.contains { $0.path.starts(with: Self.folded(key)) }
    }

    /// The keys directly below one, in the order of the file, each once.
    func keys(below key: [String]) -> [String] {
        let key = Self.folded(key)
        var seen: Set<String> = []
        return
            (tables.map { ($0.name.lowerBound, $0.path) }
            + values.map { ($0.range.lowerBound, $0.path) })
            .sorted { $0.0 < $1.0 }
            .compactMap { $0.1.starts(with: key) ? $0.1.dropFirst(key.count).first : nil }
            .filter { seen.insert($0).inserted }
    }

    /// Sets a key to a value, given as TOML. Throws if the form of the file does not allow it.
    mutating func set(_ key: String, in table: [String], to value: String) throws(ControlError) {
        let place = Self.folded(table)
        if let old = values.first(where: { $0.path == place + [key] }) {
            octets.replaceSubrange(old.range, with: value.utf8)
        } else if let old = tables.last(where: { $0.path == place }) {
            let isEnded = old.end == 0 || octets[old.end - 1] == UInt8(ascii: "\n")
            octets.insert(
                contentsOf: ((isEnded ? "" : "\n") + "\(key) = \(value)\n").utf8, at: old.end)
        } else if values.contains(where: { isAbout($0.path, place) }) {
            throw byHand("[\(Self.name(table))] \(key) = \(value)")
        } else {
            if let last = octets.last {
                octets += (last == UInt8(ascii: "\n") ? "\n" : "\n\n").utf8
            }
            octets += "[\(Self.name(table))]\n\(key) = \(value)\n".utf8
        }
        try scan()
    }

    /// The value of a key that is `true` or `false`; `nil` for any other.
    func flag(_ key: [String]) -> Bool? {
        values.first { $0.path == Self.folded(key) }.flatMap { value in
            Bool(String(decoding: octets[value.range], as: UTF8.self).filter(\.isLetter))
        }
    }

    /// Renames a table and keeps its content.
    mutating func rename(_ table: [String], to new: [String]) throws(ControlError) {
        let place = Self.folded(table)
        let headers = tables.filter { $0.path.starts(with: place) }
        guard headers.count == 1, headers[0].path == place else {
            throw byHand("[\(Self.name(new))] in place of [\(Self.name(table))]")
        }
        octets.replaceSubrange(headers[0].name, with: Self.name(new).utf8)
        try scan()
    }

    /// A list of texts in TOML.
    static func list(_ texts: [String]) -> String {
        "[" + texts.map { "\"\($0)\"" }.joined(separator: ", ") + "]"
    }

    /// Whether either key path is a prefix of the other: the value then lies in the table or
    /// replaces it, as with dotted keys and inline tables.
    private func isAbout(_ path: [String], _ table: [String]) -> Bool {
        let isInside = path.starts(with: table)
        return isInside || table.starts(with: path)
    }

    /// The error that asks the user to make the edit `what` manually.
    private func byHand(_ what: String) -> ControlError {
        .conflict(
            "\(path) has a form that setup cannot change",
            remedy: "change it by hand: \(what)")
    }

    /// Formats a key path as a dotted TOML key, with quotes where needed.
    private static func name(_ path: [String]) -> String {
        path.map { part in
            let isBare = part.utf8.allSatisfy { SettingsScanner.isBare($0) }
            return isBare && !part.isEmpty ? part : "\"\(part)\""
        }.joined(separator: ".")
    }

    /// Lowercases a key path, since pipam's keys are case-insensitive.
    private static func folded(_ path: [String]) -> [String] { path.map { $0.lowercased() } }

    private mutating func scan() throws(ControlError) {
        var scanner = SettingsScanner(octets, path: path)
        try scanner.scan()
        values = scanner.values
        tables = scanner.tables
    }
}

/// Finds the positions of keys, values and tables in a TOML document.
struct SettingsScanner {
    private let octets: [UInt8]
    private let path: String
    private var offset = 0
    private(set) var values: [SettingsText.Value] = []
    private(set) var tables: [SettingsText.Table] = []

    init(_ octets: [UInt8], path: String) {
        self.octets = octets
        self.path = path
    }

    /// Whether the byte is allowed in an unquoted TOML key.
    static func isBare(_ octet: UInt8) -> Bool {
        octet.isLetterOrDigit || "-_".utf8.contains(octet)
    }

    mutating func scan() throws(ControlError) {
        if octets.starts(with: [0xEF, 0xBB, 0xBF]) { offset = 3 }
        var table: [String] = []
        while let octet = skipEmptyLines() {
            if octet == UInt8(ascii: "[") {
                table = try header()
            } else {
                let key = try dottedKey()
                guard consume("=") else { throw failure("a '=' is missing") }
                skipBlanks()
                let start = offset
                let texts = try value()
                values.append(.init(path: table + key, range: start..<offset, texts: texts))
            }
            skipLine()
            if !tables.isEmpty { tables[tables.count - 1].end = offset }
        }
    }

    private var peek: UInt8? { offset < octets.count ? octets[offset] : nil }

    private mutating func header() throws(ControlError) -> [String] {
        offset += 1
        let isList = consume("[")
        let start = offset
        let name = try dottedKey()
        let range = start..<offset
        guard consume("]"), !isList || consume("]") else { throw failure("a ']' is missing") }
        tables.append(.init(path: name, name: range, end: offset))
        return name
    }

    /// Reads a key with dots. Stops right after its last part, before any blanks.
    private mutating func dottedKey() throws(ControlError) -> [String] {
        var parts: [String] = []
        while true {
            skipBlanks()
            let start = offset
            if let quote = peek, quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'") {
                parts.append(try text().lowercased())
            } else {
                while let octet = peek, Self.isBare(octet) { offset += 1 }
                guard offset > start else { throw failure("a key is missing") }
                parts.append(String(decoding: octets[start..<offset], as: UTF8.self).lowercased())
            }
            let end = offset
            skipBlanks()
            guard consume(".") else {
                offset = end
                return parts
            }
        }
    }

    /// Reads any value, and returns the texts in it.
    private mutating func value() throws(ControlError) -> [String] {
        var texts: [String] = []
        var depth = 0
        var end = offset
        while let octet = peek {
            switch octet {
            case UInt8(ascii: "\""), UInt8(ascii: "'"): texts.append(try text())
            case UInt8(ascii: "#") where depth > 0: skipLine()
            case UInt8(ascii: "#"),
                UInt8(ascii: "\n") where depth == 0:
                offset = end
                return texts
            case UInt8(ascii: "["), UInt8(ascii: "{"):
                depth = depth + 1
                offset = offset + 1
            case UInt8(ascii: "]"), UInt8(ascii: "}"):
                depth = depth - 1
                offset = offset + 1
            default: offset += 1
            }
            if octet > UInt8(ascii: " ") { end = offset }
        }
        guard depth == 0 else { throw failure("a ']' or '}' is missing") }
        offset = end
        return texts
    }

    /// Reads a text in one or three quotes of either kind. Escapes stay as they are written.
    private mutating func text() throws(ControlError) -> String {
        let quote = octets[offset]
        let isLong = octets[offset...].starts(with: [quote, quote, quote])
        let mark = [UInt8](repeating: quote, count: isLong ? 3 : 1)
        offset += mark.count
        let start = offset
        while let octet = peek, isLong || octet != UInt8(ascii: "\n") {
            if octets[offset...].starts(with: mark) {
                defer { offset += mark.count }
                return String(decoding: octets[start..<offset], as: UTF8.self)
            }
            offset += octet == UInt8(ascii: "\\") && quote == UInt8(ascii: "\"") ? 2 : 1
        }
        throw failure("a string has no closing quote")
    }

    private mutating func consume(_ character: Unicode.Scalar) -> Bool {
        skipBlanks()
        guard peek == UInt8(ascii: character) else { return false }
        offset += 1
        return true
    }

    private mutating func skipBlanks() {
        while let octet = peek, octet == 0x20 || octet == 0x09 { offset += 1 }
    }

    /// Moves to the beginning of the next line.
    private mutating func skipLine() {
        while let octet = peek {
            offset += 1
            if octet == UInt8(ascii: "\n") { return }
        }
    }

    /// Skips empty lines and comments, and returns the next octet.
    private mutating func skipEmptyLines() -> UInt8? {
        while let octet = peek {
            if octet == UInt8(ascii: "#") {
                skipLine()
            } else if octet <= 0x20 {
                offset += 1
            } else {
                return octet
            }
        }
        return nil
    }

    private func failure(_ reason: String) -> ControlError {
        let line = 1 + octets[..<min(offset, octets.count)].count { $0 == UInt8(ascii: "\n") }
        return .conflict(
            "\(path):\(line): \(reason)",
            remedy: "correct it; pipam check-config says what is "
                + "wrong")
    }
}
