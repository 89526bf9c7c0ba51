import CSystemCalls
import Glibc
package import Inventory
import Sockets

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
            decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
        return name.split(separator: ".").first.map(String.init) ?? name
    }

    /// The addresses that the host's own name resolves to. On a Proxmox host, /etc/hosts has its
    /// management address, which Proxmox's cluster relies on too.
    package static func managementAddresses() throws(ManagementAddressError) -> [IPAddress] {
        let name = name()
        let addresses = KernelAddress.resolve(name).compactMap { IPAddress(octets: $0.hostOctets) }
            .filter { AddressClass.rejection(of: $0) == nil }
        guard !addresses.isEmpty else { throw ManagementAddressError(hostName: name) }
        return Set(addresses).sorted()
    }

    /// Whether the kernel refuses to listen at the address, since no interface has it.
    package static func lacks(_ address: IPAddress) -> Bool {
        var port: UInt16 = 0
        let result = address.octets.withUnsafeBufferPointer { octets in
            var options = pipam_datagram_options()
            options.address = octets.baseAddress
            options.address_octets = octets.count
            return pipam_datagram_socket(&options, &port)
        }
        if result >= 0 { pipam_datagram_close(result) }
        return result == -EADDRNOTAVAIL
    }
}
