import Inventory

/// Percent-encoding of URLs (RFC 3986 section 2.1).
package enum PercentCoding {
    /// The text with everything but unreserved characters encoded (section 2.3).
    package static func encoded(_ text: String) -> String {
        text.utf8.map { octet in
            let isUnreserved = octet.isLetterOrDigit || "-._~".utf8.contains(octet)
            return isUnreserved ? String(Unicode.Scalar(octet)) : "%" + hexadecimal(octet)
        }.joined()
    }

    private static func hexadecimal(_ octet: UInt8) -> String {
        (octet < 16 ? "0" : "") + String(octet, radix: 16, uppercase: true)
    }
}
