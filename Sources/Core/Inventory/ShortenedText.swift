extension StringProtocol {
    /// The longest prefix of whole characters that has at most `limit` octets.
    package func cut(toOctets limit: Int) -> String {
        guard utf8.count > limit else { return String(self) }
        var size = 0
        return String(
            prefix { character in
                size += character.utf8.count
                return size <= limit
            })
    }
}

extension String {
    /// The text without spaces, tabs and line ends at both ends.
    package var withoutBlanksAround: String {
        let isText: (Character) -> Bool = { !$0.isWhitespace }
        guard let first = firstIndex(where: isText), let last = lastIndex(where: isText) else {
            return ""
        }
        return String(self[first...last])
    }
}

extension Array where Element: CustomStringConvertible {
    /// The first few elements, and the number of the others: "a, b, c and 3 more".
    package func sample(_ shown: Int = 3) -> String {
        prefix(shown).map(\.description).joined(separator: ", ")
            + (count > shown ? " and \(count - shown) more" : "")
    }
}
