import Foundation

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
    /// The same text as a C string.
    private let terminated: ContiguousArray<CChar>
    private var offset = 0
    private var contexts: [Context] = [.code]
    private var result: [UInt8] = []
    private var strings: [UInt8] = []

    /// The lines of a Swift file, with comments and the insides of strings replaced by blanks. The
    /// quotes stay.
    static func blanked(_ text: String) -> [String] {
        var scanner = SwiftCode(text: text)
        scanner.scan()
        return lines(scanner.result)
    }

    /// The lines of a Swift file, with only the insides of strings. A quote stands for all else.
    static func strings(_ text: String) -> [String] {
        var scanner = SwiftCode(text: text)
        scanner.scan()
        return lines(scanner.strings)
    }

    private static func lines(_ text: [UInt8]) -> [String] {
        String(decoding: text, as: UTF8.self).components(separatedBy: "\n")
    }

    private init(text: String) {
        self.text = Array(text.utf8)
        terminated = text.utf8CString
    }

    private mutating func scan() {
        while offset < text.count {
            guard !consumeOrdinaryBytes() else { continue }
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

    /// Takes all bytes up to the next that can change the context in one step, which is many times
    /// faster in a debug build. Returns whether there were any.
    private mutating func consumeOrdinaryBytes() -> Bool {
        let count = terminated.withUnsafeBufferPointer { buffer in
            buffer.baseAddress.map { Int(strcspn($0 + offset, "\n\"#()*/\\")) } ?? 0
        }
        guard count > 0 else { return false }
        let run = text[offset..<offset + count]
        offset += count
        switch contexts.last {
        case .code, .interpolation: result += run
        default: result += String(repeating: " ", count: count).utf8
        }
        if case .string = contexts.last {
            strings += run
        } else if strings.last != UInt8(ascii: "\"") {
            strings.append(UInt8(ascii: "\""))
        }
        return true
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
