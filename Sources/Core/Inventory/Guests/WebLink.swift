/// Where "Open" on the page leads for a guest or device: an http or https URL, or a port at its
/// name.
package enum WebLink {
    /// The longest link, in bytes.
    package static let limitOctets = 500

    /// Whether a text is such a link. A URL with a user or password is none, since every reader of
    /// the page would see them (RFC 9110 section 4.2.4).
    package static func isValid(_ text: String) -> Bool {
        guard text.utf8.count <= limitOctets, text.unicodeScalars.allSatisfy(isAllowed) else {
            return false
        }
        guard let scheme = ["http://", "https://"].first(where: text.asciiLowercased.hasPrefix)
        else { return isPort(text[...]) }
        var host = text.dropFirst(scheme.count).prefix { !"/?#".contains($0) }
        if let colon = host.lastIndex(of: ":"), isPort(host[colon...].dropFirst()) {
            host = host[..<colon]
        }
        if host.first == "[", host.last == "]" {
            return IPAddress(String(host.dropFirst().dropLast()))?.bitWidth == 128
        }
        return IPAddress(String(host))?.bitWidth == 32
            || host.contains(where: \.isLetter)
                && host.allSatisfy { $0.isLetter || $0.isNumber || "-._".contains($0) }
    }

    private static func isPort(_ text: Substring) -> Bool {
        text.allSatisfy(\.isNumber) && UInt16(text) ?? 0 > 0
    }

    private static func isAllowed(_ scalar: Unicode.Scalar) -> Bool {
        !scalar.properties.isWhitespace && !"\\\"<>".unicodeScalars.contains(scalar)
            && ![.control, .format].contains(scalar.properties.generalCategory)
    }
}
