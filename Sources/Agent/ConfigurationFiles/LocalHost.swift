import CSystemCalls
import Glibc
package import Inventory

/// The host's name resolves to no usable address.
package struct ManagementAddressError: Error, CustomStringConvertible {
    /// The host's name.
    package let hostName: String

    package var description: String {
        "the name of this host, \"\(hostName)\", resolves to no address outside loopback; correct "
            + "/etc/hosts, or set nameserver.listen"
    }
}

/// The name and addresses of this host.
package enum LocalHost {
    /// The host name without its domain.
    package static func name() -> String {
        var buffer = [CChar](repeating: 0, count: 256)
        guard gethostname(&buffer, buffer.count - 1) == 0 else { return "localhost" }
        let name = String(
            decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
        return name.split(separator: ".").first.map(String.init) ?? name
    }

    /// The addresses that the host's own name resolves to. On a Proxmox host, /etc/hosts has its
    /// management address, which Proxmox's cluster relies on too.
    package static func managementAddresses() throws(ManagementAddressError) -> [IPAddress] {
        let name = name()
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_DGRAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(name, nil, &hints, &first) == 0 else {
            throw ManagementAddressError(hostName: name)
        }
        defer { freeaddrinfo(first) }
        var addresses: Set<IPAddress> = []
        var entry = first
        while let current = entry?.pointee {
            if let address = IPAddress(current), AddressClass.rejection(of: address) == nil {
                addresses.insert(address)
            }
            entry = current.ai_next
        }
        guard !addresses.isEmpty else { throw ManagementAddressError(hostName: name) }
        return addresses.sorted()
    }

    /// Whether the kernel refuses to listen at the address, since no interface has it.
    package static func lacks(_ address: IPAddress) -> Bool {
        var port: UInt16 = 0
        let result = address.octets.withUnsafeBufferPointer { octets in
            var options = pipam_datagram_options()
            (options.address, options.address_octets) = (octets.baseAddress, octets.count)
            return pipam_datagram_socket(&options, &port)
        }
        if result >= 0 { pipam_datagram_close(result) }
        return result == -EADDRNOTAVAIL
    }
}

extension IPAddress {
    /// The address of a result of getaddrinfo(3); `nil` for other families.
    fileprivate init?(_ entry: addrinfo) {
        guard let address = entry.ai_addr else { return nil }
        switch (entry.ai_family, Int(entry.ai_addrlen)) {
        case (AF_INET, MemoryLayout<sockaddr_in>.size...):
            let bits = address.withMemoryRebound(to: sockaddr_in.self, capacity: 1) {
                UInt32(bigEndian: $0.pointee.sin_addr.s_addr)
            }
            self = .v4(IPv4Address(bits: bits))
        case (AF_INET6, MemoryLayout<sockaddr_in6>.size...):
            let octets = address.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) { pointer in
                withUnsafeBytes(of: pointer.pointee.sin6_addr) { Array($0) }
            }
            guard let address = IPv6Address(octets: octets) else { return nil }
            self = .v6(address)
        default:
            return nil
        }
    }
}
