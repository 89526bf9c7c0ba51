/// Tests for ASCII letters and digits. They do not use Unicode's tables, whose version may differ
/// between nodes: each node must derive the same octets.
extension UInt8 {
    /// Whether the byte is a letter a-z or A-Z, or a digit.
    package var isLetterOrDigit: Bool {
        switch self {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"),
            UInt8(ascii: "A")...UInt8(ascii: "Z"):
            true
        default:
            false
        }
    }

    /// Whether the byte is a digit 0-9.
    package var isDigit: Bool { self >= UInt8(ascii: "0") && self <= UInt8(ascii: "9") }

    /// The value of a digit 0-9 or a letter a-f in either case; `nil` for any other octet.
    package var hexDigitValue: UInt8? {
        if isDigit { return self - UInt8(ascii: "0") }
        let letter = asciiLowercased &- UInt8(ascii: "a")
        return letter < 6 ? 10 + letter : nil
    }

    /// A-Z as a-z, any other octet as it is (RFC 4343 section 3).
    package var asciiLowercased: UInt8 {
        self >= UInt8(ascii: "A") && self <= UInt8(ascii: "Z") ? self | 0x20 : self
    }
}

extension StringProtocol {
    /// The text with A-Z as a-z and nothing else changed.
    package var asciiLowercased: String {
        String(decoding: utf8.map(\.asciiLowercased), as: UTF8.self)
    }
}
