import Inventory

/// Adds the quotes that `key = word` lacks, so that it parses as TOML.
enum BareWords {
    /// The punctuation allowed in unquoted names, networks, URLs and tokens. Quotes and "#" are
    /// left out, since a text with them may mean something else.
    private static let marks = Set("-_.:/@!+~*%".utf8)

    /// Puts quotes around values that are words, and replaces the curly quotes of word processors.
    /// Line numbers do not change.
    static func quoted(in content: [UInt8]) -> [UInt8] {
        let text = String(decoding: content, as: UTF8.self)
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            // A line that is right as it stands may have any of these signs in its strings.
            if isValid(line) { return String(line) }
            let straight = String(line.map(straight))
            return withQuotes(straight) ?? straight
        }
        return Array(lines.joined(separator: "\n").utf8)
    }

    /// Whether a line is valid TOML by itself, or as an item of a list.
    private static func isValid(_ line: Substring) -> Bool {
        ["\(line)\n", "list = [\n\(line)\n]\n"].contains {
            (try? TOMLDocument.read(Array($0.utf8))) != nil
        }
    }

    /// Replaces a curly quote with its ASCII form.
    private static func straight(_ character: Character) -> Character {
        switch character {
        case "\u{201C}", "\u{201D}", "\u{201E}": "\""
        case "\u{2018}", "\u{2019}": "'"
        default: character
        }
    }

    /// Rewrites a `key = value` line with its bare words quoted; `nil` if it cannot be rewritten.
    private static func withQuotes(_ line: String) -> String? {
        let halves = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard halves.count == 2 else { return nil }
        let key = quotedKey(halves[0])
        let value = withoutEnd(halves[1])
        if value.hasPrefix("["), value.hasSuffix("]") {
            let items = value.dropFirst().dropLast().split(separator: ",")
                .map { String($0).withoutBlanksAround }.filter { !$0.isEmpty }
            let isQuoted = { (item: String) in item.first == "\"" && item.last == "\"" }
            guard items.allSatisfy({ isQuoted($0) || isWords($0) }) else { return nil }
            let list = items.map { isQuoted($0) ? $0 : "\"\($0)\"" }.joined(separator: ", ")
            return "\(key)= [\(list)]"
        }
        guard isWords(value.filter { $0 != "," }), Int64(value) == nil else {
            return value.isEmpty ? nil : "\(key)= \(value)"
        }
        return ["true", "false"].contains(value)
            ? "\(key)= \(value)" : "\(key)= \"\(value)\""
    }

    /// Puts quotes around a network; any other key stays.
    private static func quotedKey(_ text: Substring) -> String {
        let key = String(text).withoutBlanksAround
        let isNetwork =
            key.contains("/")
            && key.utf8.allSatisfy { $0.isLetterOrDigit || ".:/".utf8.contains($0) }
        return isNetwork ? "\"\(key)\" " : String(text)
    }

    /// The value without a comment, and without the semicolon that other languages have at the end.
    private static func withoutEnd(_ text: Substring) -> String {
        let comment = text.indices.first { index in
            text[index] == "#"
                && (index == text.startIndex || " \t".contains(text[text.index(before: index)]))
        }
        let value = String(text[..<(comment ?? text.endIndex)]).withoutBlanksAround
        return value.hasSuffix(";") ? String(value.dropLast()).withoutBlanksAround : value
    }

    /// Whether an unquoted value may be treated as a string. It needs a letter or a slash, or must
    /// be an IP address, which rules out plain dates, fractions and oversized numbers.
    private static func isWords(_ text: String) -> Bool {
        (text.contains(where: \.isLetter) || text.contains("/") || IPAddress(text) != nil)
            && text.utf8.allSatisfy {
                $0.isLetterOrDigit || $0 > 0x7F || $0 == 0x20 || marks.contains($0)
            }
    }
}
