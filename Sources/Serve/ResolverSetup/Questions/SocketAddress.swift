import Glibc

/// An address and port in the form that the kernel expects, for IPv4 or IPv6.
struct SocketAddress: Sendable {
    /// AF_INET or AF_INET6.
    let family: Int32
    private let octets: [UInt8]

    /// `nil` if the endpoint has no valid address.
    init?(_ endpoint: NameServerEndpoint) {
        var hints = addrinfo()
        hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV
        hints.ai_socktype = Int32(SOCK_DGRAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(endpoint.address, "\(endpoint.port)", &hints, &first) == 0, let first
        else { return nil }
        defer { freeaddrinfo(first) }
        guard let address = first.pointee.ai_addr else { return nil }
        family = first.pointee.ai_family
        octets = Array(
            UnsafeRawBufferPointer(start: address, count: Int(first.pointee.ai_addrlen)))
    }

    /// A non-blocking UDP socket that receives from this address only; `nil`, with the reason in
    /// `errno`, if there is no route to it.
    func connectedSocket() -> Int32? {
        let kind = Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
        let descriptor = socket(family, kind, 0)
        guard descriptor >= 0 else { return nil }
        let status = octets.withUnsafeBytes { octets in
            guard let address = octets.baseAddress?.assumingMemoryBound(to: sockaddr.self) else {
                return Int32(-1)
            }
            return connect(descriptor, address, socklen_t(octets.count))
        }
        guard status == 0 else {
            let reason = errno
            close(descriptor)
            errno = reason
            return nil
        }
        return descriptor
    }
}
