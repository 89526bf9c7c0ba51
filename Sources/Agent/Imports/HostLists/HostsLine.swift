import Inventory

/// A line of a hosts file or Pi-hole list, or one that has a name in front of its address.
struct HostsLine {
    /// The address as it is written.
    let address: String
    private(set) var host: ListedHost
    /// Whether the line has only an address, names and an optional comment, in this order.
    private(set) var isRegular = false

    /// Parses a line; `nil` for a comment, a sentence, a range, or a line without an address.
    init?(_ line: String, number: Int) {
        guard !Self.isComment(line) else { return nil }
        let content = line.prefix { $0 != "#" }
        var words = content.split { $0.isWhitespace || $0 == "," }.map(String.init)
        host = ListedHost(line: number)
        // Twelve digits without separators are the name of a Docker container.
        let mac =
            words.firstIndex { MACAddress($0) != nil && !$0.allSatisfy(\.isHexDigit) }
            ?? words.indices.dropFirst().first { CellText.looksLikeMAC(words[$0]) }
        host.mac = mac.map { words.remove(at: $0) } ?? ""
        guard let place = words.firstIndex(where: AddressCell.looksLikeAddress),
            place == 0 || AddressCell.firstAddress(in: words[place]) != nil,
            !words[(place + 1)...].drop(while: Self.isDash).prefix(1).contains(
                where: AddressCell.looksLikeAddress)
        else { return nil }
        address = words[place]
        let before = words[..<place].filter {
            $0.contains(where: \.isLetter) && !["IN", "A", "AAAA"].contains($0)
        }
        // "- **Living room TV**: 10.0.0.5" is an item of a list.
        let label = words[..<place].dropFirst().joined(separator: " ")
        let phrase = label.filter { !":*`".contains($0) }
        let isItem =
            ["-", "*"].contains(words[0]) && label.last { $0 != "*" } == ":"
            && CellText.mayBeName(phrase, isLikely: false)
        guard before.count < 2 || isItem else { return nil }
        // "10.0.0.5 - Living room TV - black" has a phrase and a note.
        let after = words[(place + 1)...].drop(while: Self.isDash)
        let names = after.prefix { before.isEmpty && (CellText.isName($0) || $0 == "@") }
        let isPhrase = after.startIndex > place + 1 && !names.contains { $0.contains(".") }
        host.names = isItem ? [phrase] : before.map(Self.withoutMarkup)
        host.names += isPhrase && !names.isEmpty ? [names.joined(separator: " ")] : Array(names)
        if host.names.allSatisfy({ CellText.isBlank($0) }) { host.names = [] }
        let rest = words[names.endIndex...].drop(while: Self.isDash).joined(separator: " ")
        isRegular =
            after.startIndex == 1 && !names.isEmpty && (rest.isEmpty || Self.isComment(rest))
        host.note = [rest[...], line[content.endIndex...]]
            .map { CellText.oneLine(String($0.drop { "#;/".contains($0) })) }
            .filter { !CellText.isBlank($0) }.joined(separator: "; ")
    }

    /// Whether it cannot be a sentence that begins with an address.
    var isUnmistakable: Bool {
        isRegular && AddressCell.isBare(address)
            && (host.names.count == 1
                || host.names.prefix(2).contains { $0.dropLast().contains(".") })
    }

    /// Whether a line is about a host, but has only a mistyped address or, outside prose, a MAC
    /// address.
    static func lacksAddress(_ line: String, inProse: Bool = false) -> Bool {
        AddressCell.firstAddress(in: line) == nil
            && line.split { $0.isWhitespace || $0 == "," }.map(String.init).contains {
                CellText.looksLikeMAC($0) ? !inProse : isMeantAsAddress($0)
            }
    }

    /// Whether the word looks like an address, and not like a version, a date or a time.
    private static func isMeantAsAddress(_ word: String) -> Bool {
        AddressCell.looksLikeAddress(word)
            && (word.split { $0 == "." || $0 == ":" }.count > 3 || word.contains("::")
                || ["10.0.", "172.", "192."].contains(where: word.hasPrefix))
    }

    private static func withoutMarkup(_ word: String) -> String {
        (word.hasPrefix("*.") ? "*" : "") + word.filter { !":*`".contains($0) }
    }

    static func isDash(_ word: String) -> Bool { word.allSatisfy("-–—=:>→".contains) }

    static func isComment(_ line: String) -> Bool {
        let text = line.drop(while: \.isWhitespace)
        return ["#", ";", "//"].contains { text.hasPrefix($0) }
    }

    static func beginsWithAddress(_ line: String) -> Bool {
        AddressCell.looksLikeAddress(
            String(line.drop(while: \.isWhitespace).prefix { !$0.isWhitespace }))
    }
}
