/// Converts text files to the form that all parsers accept, whichever editor saved them.
package enum SavedText {
    private static let lineFeed = UInt8(ascii: "\n")

    /// Converts the octets to UTF-8 with line feeds. Removes a byte order mark, decodes UTF-16
    /// (which PowerShell writes), converts the line ends of Windows and old Macs, and replaces the
    /// no-break spaces of web pages. A Markdown fence around the whole text, copied with an
    /// example, becomes empty lines, so line numbers do not change. Octets in neither encoding stay
    /// as they are.
    package static func utf8(_ octets: [UInt8]) -> [UInt8] {
        var text = octets
        if let units = utf16(octets) {
            guard let decoded = String(validating: units, as: UTF16.self) else { return octets }
            text = Array(decoded.utf8)
        }
        if text.starts(with: [0xEF, 0xBB, 0xBF]) { text.removeFirst(3) }
        return unfenced(plain(text))
    }

    /// The code units of UTF-16, known by its byte order mark or a zero beside ASCII.
    private static func utf16(_ octets: [UInt8]) -> [UInt16]? {
        guard octets.count >= 2, octets.count.isMultiple(of: 2) else { return nil }
        let isLittleEndian: Bool
        switch (octets[0], octets[1]) {
        case (0xFF, 0xFE): isLittleEndian = true
        case (0xFE, 0xFF): isLittleEndian = false
        case (1..., 0): isLittleEndian = true
        case (0, 1...): isLittleEndian = false
        default: return nil
        }
        let units = stride(from: 0, to: octets.count, by: 2).map { index in
            let first = UInt16(octets[index])
            let second = UInt16(octets[index + 1])
            return isLittleEndian ? first | second << 8 : first << 8 | second
        }
        return units.first == 0xFEFF ? Array(units.dropFirst()) : units
    }

    /// Replaces non-ASCII letters in comments by question marks if the file is not UTF-8, so that
    /// comments in an old encoding of Windows do not prevent reading it.
    static func withoutOldLetters(_ octets: [UInt8]) -> [UInt8] {
        guard String(validating: octets, as: UTF8.self) == nil else { return octets }
        var isComment = false
        var isQuoted = false
        return octets.map { octet in
            switch octet {
            case lineFeed:
                isComment = false
                isQuoted = false
            case UInt8(ascii: "\""), UInt8(ascii: "'"): isQuoted.toggle()
            case UInt8(ascii: "#"): isComment = isComment || !isQuoted
            default: break
            }
            return isComment && octet > 0x7F ? UInt8(ascii: "?") : octet
        }
    }

    /// Converts line ends to line feeds and no-break spaces to spaces, in text that is UTF-8
    /// without a byte order mark.
    package static func plain(_ octets: [UInt8]) -> [UInt8] {
        let carriageReturn = UInt8(ascii: "\r")
        let marks = [carriageReturn, 0xC2, 0xE2]
        guard octets.contains(where: marks.contains) else { return octets }
        var plain: [UInt8] = []
        plain.reserveCapacity(octets.count)
        var last: UInt8 = 0
        for octet in octets {
            switch (last, octet) {
            // The carriage return before it has already ended the line.
            case (carriageReturn, lineFeed): break
            case (_, carriageReturn): plain.append(lineFeed)
            // U+00A0 in UTF-8.
            case (0xC2, 0xA0): plain[plain.count - 1] = UInt8(ascii: " ")
            // U+200B, a space of no width.
            case (0x80, 0x8B) where plain.suffix(2) == [0xE2, 0x80]: plain.removeLast(2)
            default: plain.append(octet)
            }
            last = octet
        }
        return plain
    }

    /// Blanks the lines of a Markdown code fence around the whole text.
    private static func unfenced(_ octets: [UInt8]) -> [UInt8] {
        let fence = "```".utf8
        guard octets.drop(while: isBlank).starts(with: fence) else { return octets }
        var lines = octets.split(separator: lineFeed, omittingEmptySubsequences: false)
        let isText: (ArraySlice<UInt8>) -> Bool = { !$0.allSatisfy(isBlank) }
        if let first = lines.firstIndex(where: isText) { lines[first] = [] }
        if let last = lines.lastIndex(where: isText),
            lines[last].drop(while: isBlank).starts(with: fence)
        {
            lines[last] = []
        }
        return Array(lines.joined(separator: [lineFeed]))
    }

    private static func isBlank(_ octet: UInt8) -> Bool {
        octet == 0x20 || (0x09...0x0D).contains(octet)
    }
}
