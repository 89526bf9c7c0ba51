import Inventory

/// Checks the expression of a NAPTR record: `!pattern!replacement!flags`, with any delimiter in the
/// place of "!" (RFC 3402 section 3.2).
enum SubstitutionCheck {
    private static let backslash = UInt8(ascii: "\\")

    /// Throws the first fault of the expression, which may be empty.
    static func check(_ expression: ArraySlice<UInt8>) throws(RecordFault) {
        guard let delimiter = expression.first else { return }
        guard !expression.contains(0) else { throw fault("has a zero byte") }
        guard !delimiter.isDigit, !"\\i".utf8.contains(delimiter) else {
            throw fault("must begin with a delimiter such as !")
        }
        let parts = split(expression.dropFirst(), at: delimiter)
        guard parts.count == 3 else { throw fault("must have its delimiter three times") }
        guard parts[2].allSatisfy({ $0 == UInt8(ascii: "i") }) else {
            throw fault("may have only the flag i after its last delimiter")
        }
        let groups = try PatternCheck.groups(in: parts[0])
        var rest = parts[1]
        while let octet = rest.popFirst() {
            guard octet == backslash, let escaped = rest.popFirst(), escaped.isDigit else {
                continue
            }
            try checkReference(escaped, groups: groups)
        }
    }

    /// Throws unless the digit after a backslash is the number of a group.
    static func checkReference(_ digit: UInt8, groups: Int) throws(RecordFault) {
        let number = Int(digit - UInt8(ascii: "0"))
        guard number == 0 || number > groups else { return }
        throw fault("refers to group \(number), which it does not have")
    }

    /// A fault of the expression; `predicate` continues "the regular expression".
    static func fault(_ predicate: String) -> RecordFault {
        RecordFault(
            "the regular expression \(predicate)",
            remedy: #"write it like "!^(.*)$!sip:\\1@example.com!", or "" for none"#)
    }

    /// The parts between the delimiters that have no backslash before them.
    private static func split(_ text: ArraySlice<UInt8>, at delimiter: UInt8) -> [ArraySlice<UInt8>]
    {
        var isEscaped = false
        return text.split(omittingEmptySubsequences: false) { octet in
            defer { isEscaped = !isEscaped && octet == backslash }
            return !isEscaped && octet == delimiter
        }
    }
}
