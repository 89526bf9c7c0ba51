/// Reads keys, strings and blanks.
extension TOMLScanner {
    // MARK: Keys and strings

    mutating func dottedKey() throws(Failure) -> [String] {
        var parts: [String] = []
        repeat {
            skipBlanks()
            parts.append(try keyPart())
            skipBlanks()
            guard parts.count <= Self.maximumKeyParts else {
                throw failure("a key of more than \(Self.maximumKeyParts) parts")
            }
        } while consume(UInt8(ascii: "."))
        return parts
    }

    private mutating func keyPart() throws(Failure) -> String {
        if peek == UInt8(ascii: "\"") || peek == UInt8(ascii: "'") {
            return try string(allowsManyLines: false)
        }
        let start = offset
        while let byte = peek, KeyText.isBare(byte) {
            advance()
        }
        guard offset > start else { throw failure(noKey) }
        return String(decoding: bytes[start..<offset], as: UTF8.self)
    }

    /// The error where a key should begin.
    private var noKey: String {
        switch peek {
        case UInt8(ascii: ";"), UInt8(ascii: "/"): "a comment begins with #"
        case UInt8(ascii: "{"):
            "a key is missing; a file that begins with { is JSON, and ends in .json"
        default: "a key is missing"
        }
    }

    /// Reads a string in any of the four forms. Returns its content.
    mutating func string(allowsManyLines: Bool) throws(Failure) -> String {
        guard let quote = peek else { throw failure("a string is missing") }
        let quotes = [quote, quote, quote]
        let isTriple = allowsManyLines && bytes[offset...].starts(with: quotes)
        let escapes = quote == UInt8(ascii: "\"")
        let startLine = line
        advance(by: isTriple ? 3 : 1)
        var content: [UInt8] = []
        while let byte = peek {
            if byte == quote, endString(quote, isTriple: isTriple) {
                return String(decoding: content, as: UTF8.self)
            }
            guard isTriple || byte != UInt8(ascii: "\n") else { break }
            advance()
            if escapes && byte == UInt8(ascii: "\\") {
                content += try escape()
            } else {
                content.append(byte)
            }
        }
        throw Failure(line: startLine, reason: "a string has no closing quote")
    }

    /// At a quote: skips the closing quotes and returns `true` if the string ends here. Of four or
    /// five quotes in a row, the last three end it, and the others are content.
    private mutating func endString(_ quote: UInt8, isTriple: Bool) -> Bool {
        guard isTriple else {
            advance()
            return true
        }
        let run = bytes[offset...].prefix(4)
        guard run.count >= 3, run.prefix(3).allSatisfy({ $0 == quote }) else { return false }
        guard run.count < 4 || run.last != quote else { return false }
        advance(by: 3)
        return true
    }

    /// Reads the rest of an escape. Only escapes that can be part of a key or stand for NUL are
    /// decoded; TOMLKit checks the others.
    private mutating func escape() throws(Failure) -> [UInt8] {
        guard let byte = peek else { throw failure("a string has no closing quote") }
        advance()
        if keepsEscapes { return [UInt8(ascii: "\\"), byte] }
        let digitCount: Int
        switch byte {
        case UInt8(ascii: "u"): digitCount = 4
        case UInt8(ascii: "U"): digitCount = 8
        default: return [byte]
        }
        let digits = String(decoding: bytes[offset...].prefix(digitCount), as: UTF8.self)
        guard digits.utf8.count == digitCount, let number = UInt32(digits, radix: 16),
            let scalar = Unicode.Scalar(number), number != 0
        else {
            // The digits are left out: they may be part of a secret with a backslash in it.
            throw failure(
                "a \\\(Character(Unicode.Scalar(byte))) escape is invalid; for a "
                    + "backslash, write two")
        }
        advance(by: digitCount)
        return Array(String(scalar).utf8)
    }

    // MARK: Position

    var peek: UInt8? { offset < bytes.count ? bytes[offset] : nil }

    mutating func advance(by count: Int = 1) {
        for _ in 0..<count where offset < bytes.count {
            if bytes[offset] == UInt8(ascii: "\n") { line += 1 }
            offset += 1
        }
    }

    mutating func consume(_ byte: UInt8) -> Bool {
        guard peek == byte else { return false }
        advance()
        return true
    }

    mutating func expect(_ character: Unicode.Scalar) throws(Failure) {
        guard consume(UInt8(ascii: character)) else {
            throw failure("'\(character)' is missing")
        }
    }

    mutating func skipByteOrderMark() {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { advance(by: 3) }
    }

    /// Skips spaces, tabs and a comment; with `withNewlines` also line ends and further comments.
    mutating func skipBlanks(withNewlines: Bool = false) {
        while let byte = peek {
            switch byte {
            case UInt8(ascii: " "), UInt8(ascii: "\t"):
                advance()
            case UInt8(ascii: "#"):
                while let next = peek, next != UInt8(ascii: "\n") { advance() }
            case UInt8(ascii: "\n") where withNewlines, UInt8(ascii: "\r") where withNewlines:
                advance()
            default:
                return
            }
        }
    }
}
