/// Encodes and decodes text of URLs and forms (RFC 3986 section 2.1; WHATWG URL, section 5).
package enum URLText {
    private static let unreserved = Set(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~".utf8)

    /// The text as a part of a URL's path or query.
    ///
    /// - Parameter kept: characters that are not encoded, besides letters, digits and "-._~".
    package static func encoded(_ text: String, keeping kept: String = "") -> String {
        text.utf8.map { octet in
            unreserved.contains(octet) || kept.utf8.contains(octet)
                ? String(Unicode.Scalar(octet))
                : (octet < 16 ? "%0" : "%") + String(octet, radix: 16, uppercase: true)
        }.joined()
    }

    /// The percent-decoded text; `nil` if it is not UTF-8, or if a percent sign has no two digits
    /// after it.
    package static func decoded(_ text: some StringProtocol) -> String? {
        var octets: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while let octet = rest.popFirst() {
            guard octet == UInt8(ascii: "%") else {
                octets.append(octet)
                continue
            }
            guard let high = rest.popFirst().flatMap(digit),
                let low = rest.popFirst().flatMap(digit)
            else { return nil }
            octets.append(high << 4 | low)
        }
        return String(validating: octets, as: UTF8.self)
    }

    /// Percent-decodes form text, where a plus sign is a space; `nil` if it is malformed.
    package static func formDecoded(_ text: some StringProtocol) -> String? {
        decoded(String(text.map { $0 == "+" ? " " : $0 }))
    }

    /// The fields of a query or form, in order; one without an equals sign has an empty value.
    /// `nil` if a field cannot be decoded.
    package static func fields(of text: some StringProtocol) -> [(name: String, value: String)]? {
        var fields: [(name: String, value: String)] = []
        for part in text.split(separator: "&") {
            let sides = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard let name = formDecoded(sides[0]),
                let value = sides.count > 1 ? formDecoded(sides[1]) : ""
            else { return nil }
            fields.append((name, value))
        }
        return fields
    }

    private static func digit(_ octet: UInt8) -> UInt8? {
        Character(Unicode.Scalar(octet)).hexDigitValue.map { UInt8($0) }
    }
}
