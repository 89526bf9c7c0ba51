import Control
import Inventory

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
            let indentation = octets[..<offset].reversed().prefix { $0 == 0x20 || $0 == 0x09 }
            let line = offset - indentation.count
            if octet == UInt8(ascii: "[") {
                table = try header(onLineAt: line)
            } else {
                let key = try dottedKey()
                guard consume("=") else { throw failure("a '=' is missing") }
                skipBlanks()
                let start = offset
                let texts = try value()
                let range = start..<offset
                skipLine()
                values.append(
                    .init(path: table + key, range: range, texts: texts, lines: line..<offset))
            }
            if !tables.isEmpty { tables[tables.count - 1].end = offset }
        }
    }

    private var peek: UInt8? { offset < octets.count ? octets[offset] : nil }

    private mutating func header(onLineAt line: Int) throws(ControlError) -> [String] {
        offset += 1
        let isList = consume("[")
        let start = offset
        let name = try dottedKey()
        let range = start..<offset
        guard consume("]"), !isList || consume("]") else { throw failure("a ']' is missing") }
        skipLine()
        tables.append(.init(path: name, name: range, line: line..<offset, end: offset))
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
