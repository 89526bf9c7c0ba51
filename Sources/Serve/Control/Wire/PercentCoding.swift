/// Percent-encoding of URLs (RFC 3986 section 2.1).
package enum PercentCoding {
    /// The text with everything but unreserved characters encoded (section 2.3).
    package static func encoded(_ text: String) -> String {
        text.utf8.map { octet in
            let character = Unicode.Scalar(octet)
            return isUnreserved(octet) ? String(character) : "%" + hexadecimal(octet)
        }.joined()
    }

    private static func isUnreserved(_ octet: UInt8) -> Bool {
        switch octet {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."),
            UInt8(ascii: "_"), UInt8(ascii: "~"):
            true
        default: false
        }
    }

    private static func hexadecimal(_ octet: UInt8) -> String {
        (octet < 16 ? "0" : "") + String(octet, radix: 16, uppercase: true)
    }
}
