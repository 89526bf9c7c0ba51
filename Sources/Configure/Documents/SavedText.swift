/// Removes from UTF-8 text what editors and web pages add to it.
package enum SavedText {
    private static let lineFeed = UInt8(ascii: "\n")

    /// The text as `plain` makes it, and without a byte order mark.
    package static func unmarked(_ octets: [UInt8]) -> [UInt8] {
        plain(octets.starts(with: [0xEF, 0xBB, 0xBF]) ? Array(octets.dropFirst(3)) : octets)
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

    /// Whether the text begins with a Markdown code fence, after any blanks.
    static func beginsWithFence(_ octets: ArraySlice<UInt8>) -> Bool {
        octets.drop(while: isBlank).starts(with: "```".utf8)
    }

    /// Blanks the lines of a Markdown code fence around the whole text, as a pasted list may have.
    package static func unfenced(_ octets: [UInt8]) -> [UInt8] {
        guard beginsWithFence(octets[...]) else { return octets }
        var lines = octets.split(separator: lineFeed, omittingEmptySubsequences: false)
        let isText: (ArraySlice<UInt8>) -> Bool = { !$0.allSatisfy(isBlank) }
        if let first = lines.firstIndex(where: isText) { lines[first] = [] }
        if let last = lines.lastIndex(where: isText), beginsWithFence(lines[last]) {
            lines[last] = []
        }
        return Array(lines.joined(separator: [lineFeed]))
    }

    private static func isBlank(_ octet: UInt8) -> Bool {
        octet == 0x20 || (0x09...0x0D).contains(octet)
    }
}
