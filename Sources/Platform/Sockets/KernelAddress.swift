package import Glibc

/// An IPv4 or IPv6 address and a port, in the form that the kernel expects.
package struct KernelAddress: Sendable {
    /// AF_INET or AF_INET6.
    package let family: Int32
    private let octets: [UInt8]

    /// The addresses of a host from the system's resolver, in its order. The call may block.
    package static func resolve(_ host: String) -> [Self] { lookUp(host, port: 0, flags: 0) }

    /// Reads an address, which may name an interface: "fe80::1%eth0". Asks no resolver.
    package static func numeric(_ address: String, port: UInt16 = 0) -> Self? {
        lookUp(address, port: port, flags: AI_NUMERICHOST).first
    }

    /// The IP address alone: 4 or 16 octets in network order.
    package var hostOctets: ArraySlice<UInt8> { octets[family == AF_INET ? 4..<8 : 8..<24] }

    /// The IP address as text.
    package var text: String? { name(flags: NI_NUMERICHOST) }

    /// The name that the system's resolver has for the address. The call may block.
    package func hostName() -> String? { name(flags: NI_NAMEREQD) }

    /// Passes the address and its length to a system call.
    package func withPointer<Value>(_ body: (UnsafePointer<sockaddr>?, socklen_t) -> Value) -> Value
    {
        octets.withUnsafeBytes {
            body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
        }
    }

    /// A non-blocking UDP socket that receives from this address only; `nil`, with the reason in
    /// `errno`, if there is no route to it.
    package func connectedSocket() -> Int32? {
        let kind = Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
        let descriptor = socket(family, kind, 0)
        guard descriptor >= 0 else { return nil }
        let status = withPointer { connect(descriptor, $0, $1) }
        guard status == 0 else {
            let reason = errno
            close(descriptor)
            errno = reason
            return nil
        }
        return descriptor
    }

    private static func lookUp(_ host: String, port: UInt16, flags: Int32) -> [Self] {
        var hints = addrinfo()
        hints.ai_flags = flags | AI_NUMERICSERV
        // Without a kind of socket, each address is listed once for every kind.
        hints.ai_socktype = Int32(SOCK_DGRAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, "\(port)", &hints, &first) == 0, let first else { return [] }
        defer { freeaddrinfo(first) }
        return sequence(first: first.pointee) { $0.ai_next?.pointee }.map { entry in
            let octets = UnsafeRawBufferPointer(start: entry.ai_addr, count: Int(entry.ai_addrlen))
            return Self(family: entry.ai_family, octets: Array(octets))
        }
    }

    private func name(flags: Int32) -> String? {
        var name = [UInt8](repeating: 0, count: Int(NI_MAXHOST))
        let status = withPointer {
            getnameinfo($0, $1, &name, socklen_t(NI_MAXHOST), nil, 0, flags)
        }
        return status == 0 ? String(decoding: name.prefix { $0 != 0 }, as: UTF8.self) : nil
    }
}
