/// Parses and validates the target of the web page's "Open" link for a guest or device: an http or
/// https URL, or just a port on its DNS name. A URL may omit its host, which then defaults to that
/// name.
package enum WebLink {
    /// The longest link, in bytes.
    package static let limitOctets = 500
    /// The ports at which a host without a scheme is taken to speak HTTPS.
    private static let securePorts: Set<UInt16> = [443, 8006, 8007, 8443, 9443]

    /// Whether the text is a valid link. A URL with a user or password is invalid, since every
    /// reader of the page would see them (RFC 9110 section 4.2.4).
    package static func isValid(_ text: String) -> Bool {
        guard text.utf8.count <= limitOctets, text.unicodeScalars.allSatisfy(isAllowed) else {
            return false
        }
        guard let scheme = ["http://", "https://"].first(where: text.asciiLowercased.hasPrefix)
        else { return isPort(text[...]) }
        var host = text.dropFirst(scheme.count).prefix { !"/?#".contains($0) }
        if let colon = host.lastIndex(of: ":"), isPort(host[colon...].dropFirst()) {
            host = host[..<colon]
            if host.isEmpty { return true }
        }
        if host.first == "[", host.last == "]" {
            return IPAddress(String(host.dropFirst().dropLast()))?.family == .ipv6
        }
        return IPAddress(String(host))?.family == .ipv4
            || host.contains(where: \.isLetter)
                && host.allSatisfy { $0.isLetter || $0.isNumber || "-._".contains($0) }
    }

    /// Expands input such as "https:8443" or "10.0.1.5:8443" to a valid link; `nil` if it cannot.
    package static func read(_ text: String) -> String? {
        if isValid(text) { return text }
        let place = text.prefix { !"/?#".contains($0) }
        guard let colon = place.lastIndex(of: ":"), let port = UInt16(place[colon...].dropFirst())
        else { return nil }
        let start = String(place[..<colon]).asciiLowercased
        let link =
            ["http", "https"].contains(start)
            ? "\(start)://\(text[colon...])"
            : "\(securePorts.contains(port) ? "https" : "http")://\(text)"
        return isValid(link) ? link : nil
    }

    private static func isPort(_ text: Substring) -> Bool {
        text.allSatisfy(\.isNumber) && (UInt16(text) ?? 0) > 0
    }

    private static func isAllowed(_ scalar: Unicode.Scalar) -> Bool {
        !scalar.properties.isWhitespace && !"\\\"<>".unicodeScalars.contains(scalar)
            && ![.control, .format].contains(scalar.properties.generalCategory)
    }
}
