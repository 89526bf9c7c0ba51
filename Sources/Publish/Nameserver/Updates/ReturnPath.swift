import Glibc

/// The way back to the sender of a datagram, for an answer that leaves after its batch has gone.
struct ReturnPath: Sendable {
    /// The client's IP address, 4 or 16 octets.
    let peer: [UInt8]
    let port: UInt16
    /// The interface of a link-local peer.
    let scope: UInt32
    /// The address that the datagram was sent to; empty if the socket has only one.
    let local: [UInt8]

    /// Sends an answer without blocking. An answer that the kernel refuses is lost, as any datagram
    /// may be.
    func send(_ answer: [UInt8], from socket: Int32) {
        let octets = UnsafeMutableRawBufferPointer.copy(of: answer)
        let name = UnsafeMutableRawBufferPointer.copy(of: socketAddress)
        let control = UnsafeMutableRawBufferPointer.copy(of: source)
        defer { for buffer in [octets, name, control] { buffer.deallocate() } }
        var part = iovec(iov_base: octets.baseAddress, iov_len: octets.count)
        withUnsafeMutablePointer(to: &part) { part in
            var header = msghdr()
            header.msg_name = name.baseAddress
            header.msg_namelen = socklen_t(name.count)
            header.msg_iov = part
            header.msg_iovlen = 1
            header.msg_control = control.baseAddress
            header.msg_controllen = control.count
            _ = sendmsg(socket, &header, Int32(MSG_DONTWAIT) | Int32(MSG_NOSIGNAL))
        }
    }

    /// A `sockaddr_in` or `sockaddr_in6`.
    private var socketAddress: [UInt8] {
        let family = Self.octets(of: sa_family_t(peer.count == 4 ? AF_INET : AF_INET6))
        let head = family + Self.octets(of: port.bigEndian)
        guard peer.count == 16 else { return head + peer + Self.octets(of: UInt64(0)) }
        return head + Self.octets(of: UInt32(0)) + peer + Self.octets(of: scope)
    }

    /// The control message that chooses the source address: an `in_pktinfo` or `in6_pktinfo`.
    private var source: [UInt8] {
        guard !local.isEmpty else { return [] }
        let isIPv4 = local.count == 4
        let interface = Self.octets(of: scope)
        let info = isIPv4 ? interface + local + local : local + interface
        var head = cmsghdr()
        head.cmsg_len = MemoryLayout<cmsghdr>.size + info.count
        head.cmsg_level = isIPv4 ? Int32(IPPROTO_IP) : Int32(IPPROTO_IPV6)
        head.cmsg_type = isIPv4 ? IP_PKTINFO : IPV6_PKTINFO
        return Self.octets(of: head) + info
    }

    private static func octets<Value>(of value: Value) -> [UInt8] {
        withUnsafeBytes(of: value) { Array($0) }
    }
}

extension UnsafeMutableRawBufferPointer {
    fileprivate static func copy(of octets: [UInt8]) -> Self {
        let buffer = allocate(byteCount: octets.count, alignment: 16)
        buffer.copyBytes(from: octets)
        return buffer
    }
}
