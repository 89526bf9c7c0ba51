extension String {
    /// The text after PHP's `strip_tags`, which phpIPAM applies to all fields of an address with
    /// each write.
    var withoutTags: String {
        guard contains("<") else { return self }
        let commentOrCode = #/!--.*?(?:-->|$)|\?.*?(?:\?>|$)/#
        var rest = self[...]
        var kept = ""
        var depth = 0
        var quote: Character?
        while let next = rest.popFirst() {
            if quote != nil {
                if next == quote { quote = nil }
            } else if next == "<", let code = rest.prefixMatch(of: commentOrCode) {
                rest = rest[code.range.upperBound...]
            } else if next == "<", rest.first?.isWhitespace != true {
                depth += 1
            } else if depth == 0 {
                kept.append(next)
            } else if next == ">" {
                depth -= 1
            } else if next == "\"" || next == "'" {
                quote = next
            }
        }
        return kept
    }
}
