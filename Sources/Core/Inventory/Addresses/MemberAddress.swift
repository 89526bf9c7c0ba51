/// Where a member is reached: an `Endpoint`, or a host name and a port. Certificates and tokens
/// contain its text.
package struct MemberAddress: Hashable, Sendable {
    /// The port of members unless another one is given.
    package static let usualPort: UInt16 = 8_553
    /// The most addresses of one member.
    package static let maximumCount = 8

    /// The `host:port` form, with brackets around an IPv6 address.
    package let text: String
    /// A name or an address, without brackets.
    package let host: String
    /// The member's TCP port, 1...65535.
    package let port: UInt16

    /// Parses `host` or `host:port`; the port defaults to `usualPort`. `nil` for any other text.
    package init?(_ text: String) {
        guard text.utf8.count <= 261 else { return nil }
        if let address = IPv6Address(text[...]) {
            self.init(.v6(address), port: Self.usualPort)
            return
        }
        guard let (host, port) = HostAndPort.split(text[...]), HostAndPort.isHost(host) else {
            return nil
        }
        let isBracketed = host.hasPrefix("[")
        let number = port ?? Self.usualPort
        self.init(
            text: "\(host):\(number)",
            host: String(isBracketed ? host.dropFirst().dropLast() : host), port: number)
    }

    private init(text: String, host: String, port: UInt16) {
        self.text = text
        self.host = host
        self.port = port
    }

    /// Joins an IP address and a port that are already known to be valid.
    package init(_ address: IPAddress, port: UInt16) {
        self.init(
            text: Endpoint(address: address, port: port).description,
            host: address.description, port: port)
    }
}

extension MemberAddress: CustomStringConvertible {
    package var description: String { text }
}
