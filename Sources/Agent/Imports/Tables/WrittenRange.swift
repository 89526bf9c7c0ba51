package import Inventory

/// Reads ranges of addresses as people write them: "10.0.5.200-10.0.5.220", "10.0.5.200 to .220".
package enum WrittenRange {
    /// How much of a text is searched.
    private static let searchLimit = 500
    /// The words and signs that may stand between a range's first and last address.
    static let joiners = ["-", "–", "—", "~", "to", "bis", "...", "..", "…"]

    /// Parses a text that consists of exactly one range; `nil` for any other.
    package static func whole(_ text: String) -> AddressRange? {
        read(text[...]).flatMap { $0.rest.isEmpty ? $0.range : nil }
    }

    /// The first range in a text.
    static func first(in text: String) -> AddressRange? {
        let text = text.prefix(searchLimit)
        return text.split { $0.isWhitespace || "(`*,;|\"".contains($0) }.lazy
            .compactMap { read(text[$0.startIndex...])?.range }.first
    }

    private static func read(_ text: Substring) -> (range: AddressRange, rest: Substring)? {
        let start = address(atStartOf: text)
        guard let first = IPAddress(start) else { return nil }
        var rest = text[start.endIndex...].drop(while: \.isWhitespace)
        guard let joiner = joiners.first(where: { rest.hasPrefix($0) }) else { return nil }
        rest = rest.dropFirst(joiner.count).drop(while: \.isWhitespace)
        let end = address(atStartOf: rest)
        rest = rest[end.endIndex...]
        let number = first.isIPv4 ? UInt8(end.drop { $0 == "." }) : nil
        let last =
            IPAddress(end) ?? number.flatMap { IPAddress(octets: first.octets.dropLast() + [$0]) }
        guard let last, first < last, rest.first?.isLetter != true else { return nil }
        return AddressRange(first: first, last: last).map { ($0, rest) }
    }

    private static func address(atStartOf text: Substring) -> Substring {
        let word = text.prefix { $0.isHexDigit || $0 == "." || $0 == ":" }
        return word[..<(word.firstRange(of: "..")?.lowerBound ?? word.endIndex)]
    }
}
