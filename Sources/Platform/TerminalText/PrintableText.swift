/// Text from guests is tenants' input: it must not control a terminal or begin a new line in a log.
extension String {
    /// The text with an escape such as `\u{1B}` for everything that is not a visible character or
    /// space.
    package var printable: String {
        guard !isPlainASCII, unicodeScalars.contains(where: { !$0.isPrintable }) else {
            return self
        }
        return unicodeScalars.map { $0.isPrintable ? String($0) : $0.escaped(asASCII: true) }
            .joined()
    }

    /// The number of characters, as `count` has it. That is slow, and long tables are mostly ASCII.
    var width: Int { isPlainASCII ? utf8.count : count }

    private var isPlainASCII: Bool { utf8.allSatisfy { (0x20..<0x7F).contains($0) } }

    /// The text with unprintable characters escaped as in `printable`, but with line feeds kept.
    package var printableLines: String {
        split(separator: "\n", omittingEmptySubsequences: false).map { String($0).printable }
            .joined(separator: "\n")
    }
}

extension Unicode.Scalar {
    /// Whether the character is safe to print: not a control character, a line separator, or one
    /// that only changes how others look, such as by reversing the direction of writing.
    package var isPrintable: Bool {
        switch properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator: false
        default: true
        }
    }
}
