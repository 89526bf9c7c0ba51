/// Parses and validates text of the form `host:port`.
package enum HostAndPort {
    /// Separates a host name, an IPv4 address or an IPv6 address in brackets from the port. The
    /// brackets stay. `nil` if the port is invalid.
    package static func split(_ text: Substring) -> (host: Substring, port: UInt16?)? {
        let hostEnd =
            text.hasPrefix("[")
            ? text.firstIndex(of: "]").map(text.index(after:))
            : text.firstIndex(of: ":") ?? text.endIndex
        guard let hostEnd, hostEnd > text.startIndex else { return nil }
        let behind = text[hostEnd...]
        guard let colon = behind.first else { return (text, nil) }
        guard colon == ":", let port = UInt16(behind.dropFirst()), port > 0,
            behind.dropFirst().utf8.allSatisfy(\.isDigit)
        else { return nil }
        return (text[..<hostEnd], port)
    }

    /// Whether the text is an address or a host name of letters, digits, '-' and '.'.
    package static func isHost(_ text: Substring) -> Bool {
        if text.hasPrefix("[") {
            return IPv6Address(text.dropFirst().dropLast()) != nil && text.hasSuffix("]")
        }
        return IPv4Address(text) != nil || HostLabel.isHostName(text)
    }
}
