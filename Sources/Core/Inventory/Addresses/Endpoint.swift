/// An IP address and a port: where a server listens, or where it is asked.
package struct Endpoint: Hashable, Sendable {
    package let address: IPAddress
    /// The TCP or UDP port. For a listener, 0 lets the kernel choose one.
    package let port: UInt16

    package init(address: IPAddress, port: UInt16) {
        self.address = address
        self.port = port
    }

    /// Reads `address:port`, `[address]:port` or an address alone; `nil` for any other text, and
    /// for port 0.
    package init?(_ text: String, defaultPort: UInt16) {
        if let address = IPAddress(text) {
            self.init(address: address, port: defaultPort)
            return
        }
        guard let (host, port) = HostAndPort.split(text[...]),
            let address = IPAddress(host.hasPrefix("[") ? host.dropFirst().dropLast() : host)
        else { return nil }
        self.init(address: address, port: port ?? defaultPort)
    }

    /// Whether the address is 0.0.0.0 or ::, meaning all of a host's addresses of that family.
    package var isWildcard: Bool { address.isWildcard }

    package var isIPv6: Bool { address.isIPv6 }
}

extension Endpoint: CustomStringConvertible {
    /// `192.0.2.1:53` or `[2001:db8::1]:53`.
    package var description: String { isIPv6 ? "[\(address)]:\(port)" : "\(address):\(port)" }
}

extension Endpoint {
    /// Joins a host name or address and a port: "ns.example:53", "[2001:db8::1]:53".
    package static func text(host: String, port: UInt16) -> String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}
