import Documents
import Inventory

/// Finds settings for pipam outside a block: in a list or quote, indented as code, or on one line.
/// Only `ignore` counts there, since a name that was published by mistake cannot be taken back.
/// Other settings give a message that they do not count.
enum MisplacedSettings {
    /// The characters of Markdown indentation, quotes and list markers that may precede a fence.
    private static let linePrefixCharacters: Set<Character> = Set(" \t>-*+.)0123456789")

    static func read(_ notes: String) -> GuestNotes.ParseResult {
        guard notes.utf8.contains(where: { $0 | 0x20 == UInt8(ascii: "p") }),
            notes.asciiLowercased.contains("pipam")
        else { return GuestNotes.ParseResult() }
        let lines = lines(of: notes)
        let text = Array(lines.joined(separator: "\n").utf8)
        guard let block = FencedBlocks.find(in: text).first(where: \.isPipamBlock) else {
            var reading = GuestNotes.ParseResult()
            reading.settings.isIgnored =
                lines.contains(where: isIgnoreSetting) || hasIgnoreBelowHeading(lines)
            return reading
        }
        var reading = GuestNotes.ParseResult(
            problem:
                "line \(fenceLine(in: notes)): it stands in a list, a quote or one line; begin "
                + "its lines at the left margin")
        reading.settings.isIgnored = IgnoreFallback.asksToIgnore(block)
        return reading
    }

    /// The number of the line with the fence, in the notes as they were written.
    private static func fenceLine(in notes: String) -> Int {
        let lines = notes.asciiLowercased.split(
            omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let index = lines.firstIndex { $0.contains("pipam") && $0.contains(where: "`~".contains) }
        return (index ?? 0) + 1
    }

    /// Whether "pipam: ignore" or similar words stand in notes beside blocks of ours.
    ///
    /// - Parameter text: the notes as the blocks were found in them.
    static func hasIgnoreSetting(in text: [UInt8], beside blocks: [FencedBlocks.Block]) -> Bool {
        var lines = text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for block in blocks {
            for index in block.lineIndices.clamped(to: lines.indices) { lines[index] = [] }
        }
        // Most lines are sorted out here, since looking for words takes longer.
        let mayBeSetting = { (line: ArraySlice<UInt8>) in
            line.contains { octet in octet | 0x20 == UInt8(ascii: "p") }
                && String(decoding: line, as: UTF8.self).asciiLowercased.contains("pipam")
        }
        return lines.filter(mayBeSetting).contains { line in
            Self.lines(of: String(decoding: line, as: UTF8.self)).contains(where: isIgnoreSetting)
        }
    }

    /// The lines without the marks of lists, quotes and code at their beginning, and without text
    /// before a fence of ours. Some programs that write notes use "\\n" or "<br>" for the end of a
    /// line.
    private static func lines(of notes: String) -> [Substring] {
        let text = String(decoding: SavedText.plain(Array(notes.utf8)), as: UTF8.self)
            .replacing("\\n", with: "\n").replacing("<br>", with: "\n")
            .replacing("<br/>", with: "\n").replacing("<br />", with: "\n")
            .replacing("&nbsp;", with: " ")
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            let fence = line.drop { $0 != "`" && $0 != "~" }
            let isFence =
                line[..<fence.startIndex].allSatisfy(linePrefixCharacters.contains)
                || ["```pipam", "~~~pipam"].contains(fence.asciiLowercased.withoutBlanksAround)
            return isFence && !fence.isEmpty ? fence : line.drop { " \t>".contains($0) }
        }
    }

    /// Words that may stand with "pipam" above settings: "```toml pipam", "[pipam]".
    private static let headingWords: Set<String> = ["pipam", "toml", "yaml", "ini", "language"]

    /// Languages of settings, in which a block may have the heading "[pipam]" or "pipam:".
    private static let settingsLanguages: Set<String> = [
        "", "toml", "yaml", "yml", "ini", "conf", "json",
    ]

    /// Whether `ignore` is right below a line that only says "pipam". Examples in blocks of other
    /// languages do not count.
    private static func hasIgnoreBelowHeading(_ lines: [Substring]) -> Bool {
        var lines = lines
        for block in FencedBlocks.find(in: Array(lines.joined(separator: "\n").utf8)) {
            if isHeading(block.info[...]), IgnoreFallback.asksToIgnore(block) { return true }
            guard !settingsLanguages.contains(block.language.asciiLowercased) else { continue }
            for index in block.lineIndices.clamped(to: lines.indices) { lines[index] = "" }
        }
        return lines.indices.contains { index in
            guard isHeading(lines[index]) else { return false }
            let below = lines[(index + 1)...].prefix { !$0.allSatisfy(\.isWhitespace) }
            let text = below.joined(separator: "\n")
            return IgnoreFallback.asksToIgnore(
                FencedBlocks.Block(info: "pipam", firstLine: 1, content: Array(text.utf8)))
        }
    }

    private static func isHeading(_ line: Substring) -> Bool {
        let words = words(of: line)
        return words.contains("pipam") && headingWords.isSuperset(of: words)
    }

    /// Whether a line begins with "pipam: ignore" or similar words, after marks, or has exactly
    /// these words elsewhere.
    private static func isIgnoreSetting(_ line: Substring) -> Bool {
        let words = words(of: line).filter { $0 != "please" }
        guard words.count > 1, words[0] == "pipam" else { return hasInlineIgnoreSetting(line) }
        let isDenied = words.count > 2 && (Bool(written: words[2]) == false || words[2] == "0")
        // With a colon it is a setting; without one it may be part of a sentence.
        let rest = line.drop { !$0.isLetter }.dropFirst("pipam".count).drop { $0 == " " }
        let hasColon = rest.first.map { ":=\u{FF1A}".contains($0) } ?? false
        if words[1] == "ignore" {
            let isComplete =
                words.count == 2
                || words.count == 3 && (Bool(written: words[2]) == true || words[2] == "1")
            return !isDenied && (hasColon || isComplete)
        }
        let isRefusal = Bool(written: words[1]) == false || negativeValues.contains(words[1])
        return hasColon && !isDenied
            && (isRefusal || IgnoreFallback.ignoreSynonyms.contains(words[1])
                || isProhibition(words[1...]))
    }

    /// Further values that mean `ignore` after "pipam:".
    private static let negativeValues: Set<String> = ["none", "0", "unpublished"]

    /// Whether the words are "do not publish", "not in DNS" or similar.
    private static func isProhibition(_ words: ArraySlice<String>) -> Bool {
        let words = words.filter { !["do", "t", "in", "be"].contains($0) }
        return words.count > 1 && ["not", "don", "dont"].contains(words[0])
            && IgnoreFallback.ignoreAntonyms.contains(words[1])
    }

    /// Whether "pipam: ignore" follows other text: "web server (pipam: ignore)".
    private static func hasInlineIgnoreSetting(_ line: Substring) -> Bool {
        let text = line.asciiLowercased
        return text.ranges(of: "pipam").contains { range in
            // Only the words right behind it count, so that long lines take no longer.
            let behind = text[range.upperBound...].prefix(40).drop { " *_`".contains($0) }
            guard let mark = behind.first, ":=".contains(mark) else { return false }
            let settingWords = words(of: behind)
            let isDenied =
                settingWords.count > 1
                && (Bool(written: settingWords[1]) == false || settingWords[1] == "0")
            return settingWords.first == "ignore" && !isDenied
        }
    }

    /// The words of a line in lower case, without tags and comments of HTML.
    private static func words(of line: Substring) -> [String] {
        var isTag = false
        let line = line.replacing("<!--", with: "").replacing("-->", with: "")
        let text = line.filter { character in
            defer { if character == ">" { isTag = false } }
            if character == "<" { isTag = true }
            return !isTag
        }
        return text.split { !$0.isLetter && !$0.isNumber }.map { String($0).asciiLowercased }
    }
}
