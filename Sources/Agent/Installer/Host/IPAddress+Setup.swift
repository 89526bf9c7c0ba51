import Glibc
package import Inventory

extension IPAddress {
    /// The address in a `sockaddr`; `nil` for another family.
    init?(_ address: UnsafePointer<sockaddr>?) {
        guard let address else { return nil }
        let place: (offset: Int, count: Int)
        switch Int32(address.pointee.sa_family) {
        case AF_INET: place = (4, 4)
        case AF_INET6: place = (8, 16)
        default: return nil
        }
        let raw = UnsafeRawBufferPointer(start: address, count: place.offset + place.count)
        self.init(octets: raw[place.offset...])
    }

    /// Whether only this host or only this link can use the address.
    var isLocal: Bool {
        isLinkLocal || (isIPv4 ? octets[0] == 127 : octets.dropLast().allSatisfy { $0 == 0 })
    }
}

extension Endpoint {
    /// Reads "10.0.0.1", "10.0.0.1:53", "fd00::1" or "[fd00::1]:53"; the default port is 53.
    /// Brackets are allowed only around an IPv6 address that a port follows.
    package init?(listen text: some StringProtocol) {
        self.init(String(text), defaultPort: 53)
        if text.hasPrefix("["), !isIPv6 || text.hasSuffix("]") { return nil }
    }
}
