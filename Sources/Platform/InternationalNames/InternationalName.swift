import CIDN2

/// Converts domain names that are not ASCII: people write "müller.example", and DNS has
/// "xn--mller-kva.example" (RFC 5891, with the mapping of Unicode's UTS 46).
package enum InternationalName {
    /// Why a text is not a valid domain name.
    package struct Refusal: Error {
        /// Why the name is invalid, in libidn2's words.
        package let reason: String
    }

    /// U+3002, U+FF0E and U+FF61 are dots in Chinese and Japanese text (UTS 46, 2.3).
    private static let dots: Set<Character> = [".", "\u{3002}", "\u{FF0E}", "\u{FF61}"]

    /// The name as it is in DNS, in the form of a zone file. ASCII is not changed. Labels in front
    /// of a service such as `_ipp._tcp` stay UTF-8 (RFC 6763 section 4.1.3): their octets are
    /// escaped, as are those of a text that contains escapes already.
    package static func ascii(_ name: String) throws(Refusal) -> String {
        guard !name.utf8.allSatisfy({ $0 < 0x80 }) else { return name }
        guard !name.contains("\\") else { return escaped(name) }
        let labels = name.split(omittingEmptySubsequences: false) { dots.contains($0) }
        let serviceIndex = labels.lastIndex { $0.hasPrefix("_") } ?? 0
        var made: [String] = []
        for (index, label) in labels.enumerated() {
            made.append(index < serviceIndex ? escaped(label) : try self.label(String(label)))
        }
        return made.joined(separator: ".")
    }

    /// A name as people write it: "müller.example" for "xn--mller-kva.example". Any other text is
    /// not changed.
    package static func unicode(_ name: String) -> String {
        var made: UnsafeMutablePointer<CChar>?
        guard idn2_to_unicode_8z8z(name, &made, 0) == IDN2_OK.rawValue, let made else {
            return name
        }
        defer { idn2_free(made) }
        return String(cString: made)
    }

    /// The text with each octet that is not visible ASCII as a backslash and three digits.
    package static func escaped(_ text: some StringProtocol) -> String {
        text.utf8.map { octet in
            guard !(0x21...0x7E).contains(octet) else { return String(Unicode.Scalar(octet)) }
            return "\\" + String(repeating: "0", count: octet < 10 ? 2 : octet < 100 ? 1 : 0)
                + String(octet)
        }.joined()
    }

    /// Converts one label to its ASCII form with libidn2. ASCII labels are not changed.
    private static func label(_ label: String) throws(Refusal) -> String {
        guard !label.utf8.allSatisfy({ $0 < 0x80 }) else { return label }
        var made: UnsafeMutablePointer<UInt8>?
        let flags = Int32(IDN2_NFC_INPUT.rawValue | IDN2_NONTRANSITIONAL.rawValue)
        let status = idn2_lookup_u8(Array(label.utf8) + [0], &made, flags)
        guard status == IDN2_OK.rawValue, let made else {
            throw Refusal(reason: idn2_strerror(status).map { String(cString: $0) } ?? "\(status)")
        }
        defer { idn2_free(made) }
        return String(cString: made)
    }
}
