/// Tells code from comments and strings, so that a rule about code does not trip over words.
struct SwiftCode {
    private enum Context: Equatable {
        case code
        case lineComment
        case blockComment
        /// A string of so many quotes and number signs.
        case string(quotes: Int, signs: Int)
        /// Code between `\(` and `)` of a string; the number counts open parentheses.
        case interpolation(Int)
    }

    private let text: [UInt8]
    private var offset = 0
    private var contexts: [Context] = [.code]
    private var result: [UInt8] = []
    private var strings: [UInt8] = []

    /// The lines of a Swift file, with comments and the insides of strings replaced by blanks. The
    /// quotes stay.
    static func blanked(_ text: String) -> [String] {
        var scanner = SwiftCode(text: Array(text.utf8))
        scanner.scan()
        return lines(scanner.result)
    }

    /// The lines of a Swift file, with only the insides of strings. A quote stands for all else.
    static func strings(_ text: String) -> [String] {
        var scanner = SwiftCode(text: Array(text.utf8))
        scanner.scan()
        return lines(scanner.strings)
    }

    private static func lines(_ text: [UInt8]) -> [String] {
        text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }

    private init(text: [UInt8]) {
        self.text = text
    }

    private mutating func scan() {
        while offset < text.count {
            switch contexts.last ?? .code {
            case .code, .interpolation: scanCode()
            case .lineComment:
                if starts("\n") { contexts.removeLast() }
                consume(blank: true)
            case .blockComment: scanBlockComment()
            case .string(let quotes, let signs): scanString(quotes: quotes, signs: signs)
            }
        }
    }

    private mutating func scanCode() {
        if starts("//") {
            contexts.append(.lineComment)
        } else if starts("/*") {
            contexts.append(.blockComment)
            consume(2, blank: true)
        } else if let (quotes, signs) = stringOpening() {
            contexts.append(.string(quotes: quotes, signs: signs))
            consume(quotes + signs, blank: false)
        } else {
            countParentheses()
            consume(blank: false)
        }
    }

    private mutating func countParentheses() {
        guard case .interpolation(let depth) = contexts.last else { return }
        if starts("(") {
            contexts[contexts.count - 1] = .interpolation(depth + 1)
        } else if starts(")") {
            contexts.removeLast()
            if depth > 1 { contexts.append(.interpolation(depth - 1)) }
        }
    }

    private mutating func scanBlockComment() {
        if starts("*/") {
            contexts.removeLast()
            consume(2, blank: true)
        } else if starts("/*") {
            contexts.append(.blockComment)
            consume(2, blank: true)
        } else {
            consume(blank: true)
        }
    }

    private mutating func scanString(quotes: Int, signs: Int) {
        let marks = String(repeating: "#", count: signs)
        let isOverAtLineEnd = quotes == 1 && starts("\n")
        if isOverAtLineEnd || starts(String(repeating: "\"", count: quotes) + marks) {
            contexts.removeLast()
            consume(isOverAtLineEnd ? 1 : quotes + signs, blank: false)
        } else if starts("\\" + marks + "(") {
            contexts.append(.interpolation(1))
            consume(2 + signs, blank: true)
        } else if starts("\\" + marks) {
            consume(2 + signs, blank: true)
        } else {
            consume(blank: true)
        }
    }

    /// How many quotes and number signs open a string here, if one opens.
    private func stringOpening() -> (quotes: Int, signs: Int)? {
        var signs = 0
        while offset + signs < text.count, text[offset + signs] == UInt8(ascii: "#") { signs += 1 }
        guard offset + signs < text.count, text[offset + signs] == UInt8(ascii: "\"") else {
            return nil
        }
        return (text[(offset + signs)...].starts(with: "\"\"\"".utf8) ? 3 : 1, signs)
    }

    private func starts(_ prefix: String) -> Bool {
        text[offset] == prefix.utf8[prefix.startIndex] && text[offset...].starts(with: prefix.utf8)
    }

    private mutating func consume(_ count: Int = 1, blank: Bool) {
        let end = min(offset + count, text.count)
        while offset < end {
            let byte = text[offset]
            offset += 1
            result.append(blank && byte != UInt8(ascii: "\n") ? UInt8(ascii: " ") : byte)
            if case .string = contexts.last {
                strings.append(byte)
            } else if byte == UInt8(ascii: "\n") {
                strings.append(byte)
            } else if strings.last != UInt8(ascii: "\"") {
                strings.append(UInt8(ascii: "\""))
            }
        }
    }
}
