import Inventory

/// The address and port of a name server. Unlike an `Endpoint`, its IPv6 address may name an
/// interface, as resolv.conf does: "fe80::1%eth0".
package struct NameServerEndpoint: Hashable, Sendable {
    /// The port of DNS.
    package static let usualPort: UInt16 = 53

    /// An IPv4 or IPv6 address, without brackets.
    package let address: String
    /// 1...65535.
    package let port: UInt16

    package init(address: String, port: UInt16 = usualPort) {
        self.address = address
        self.port = port
    }

    /// Reads "10.0.0.1", "10.0.0.1:53", "2001:db8::1" and "[2001:db8::1]:53"; `nil` if the text is
    /// not an address.
    package init?(_ text: String) {
        var address = Substring(text)
        var port = Self.usualPort
        if text.hasPrefix("[") ? !text.hasSuffix("]") : text.count(where: { $0 == ":" }) == 1 {
            guard let colon = text.lastIndex(of: ":"),
                let number = UInt16(text[colon...].dropFirst())
            else { return nil }
            address = text[..<colon]
            port = number
        }
        if address.hasPrefix("["), address.hasSuffix("]") {
            address = address.dropFirst().dropLast()
        }
        let bare = address.contains(":") ? address.prefix { $0 != "%" } : address
        guard port > 0, IPAddress(bare) != nil else { return nil }
        self.init(address: String(address), port: port)
    }

    /// Whether the address is IPv6, and so needs brackets in front of a port.
    package var isIPv6: Bool { address.contains(":") }

    /// As people type it: with the port only if that is not 53.
    package var shortText: String { port == Self.usualPort ? address : description }

    /// Address and port with a separator between them; many configurations use `@` or `#`.
    func text(separator: Character) -> String { "\(address)\(separator)\(port)" }
}

extension NameServerEndpoint: CustomStringConvertible {
    /// "10.0.0.1:53", "[2001:db8::1]:53"
    package var description: String { isIPv6 ? "[\(address)]:\(port)" : "\(address):\(port)" }
}
