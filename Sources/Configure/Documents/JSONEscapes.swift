/// Joins JSON's escaped surrogate pairs, the only escape that YAML does not have.
enum JSONEscapes {
    /// The octets of `\uD83D`.
    private static let escapeOctets = 6

    /// Replaces every surrogate pair, such as `\uD83D\uDE00` (RFC 8259 section 7), by YAML's escape
    /// `\U0001F600` (YAML 1.2 section 5.7). libyaml refuses a surrogate without its other half.
    /// Line numbers do not change.
    static func joiningSurrogates(in bytes: [UInt8]) -> [UInt8] {
        var joined: [UInt8] = []
        joined.reserveCapacity(bytes.count)
        var rest = bytes[...]
        while let byte = rest.first {
            if byte != UInt8(ascii: "\\") {
                joined.append(byte)
                rest = rest.dropFirst()
            } else if let high = unit(at: rest, in: 0xD800...0xDBFF),
                let low = unit(at: rest.dropFirst(escapeOctets), in: 0xDC00...0xDFFF)
            {
                let code = 0x10000 + (high - 0xD800) << 10 + (low - 0xDC00)
                let digits = String(code, radix: 16)
                joined += "\\U\(String(repeating: "0", count: 8 - digits.count))\(digits)".utf8
                rest = rest.dropFirst(2 * escapeOctets)
            } else {
                // Both octets are copied, since the second of two backslashes begins no escape.
                joined += rest.prefix(2)
                rest = rest.dropFirst(2)
            }
        }
        return joined
    }

    /// The code unit of a `\u` escape; `nil` if there is none, or if it is outside `range`.
    private static func unit(at octets: ArraySlice<UInt8>, in range: ClosedRange<Int>) -> Int? {
        let digits = octets.dropFirst(2).prefix(escapeOctets - 2)
        guard octets.starts(with: "\\u".utf8), digits.count == escapeOctets - 2,
            digits.allSatisfy({ Character(Unicode.Scalar($0)).isHexDigit }),
            let unit = Int(String(decoding: digits, as: UTF8.self), radix: 16)
        else { return nil }
        return range.contains(unit) ? unit : nil
    }
}
