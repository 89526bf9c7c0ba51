package import Inventory

extension CIDR {
    /// The two networks that contain all addresses of IPv4 and of IPv6.
    package static let allAddresses = ["0.0.0.0/0", "::/0"].compactMap { CIDR($0) }

    /// Reads "5.0.10.in-addr.arpa", "64/26.2.0.192.in-addr.arpa" (RFC 2317) and "d.f.ip6.arpa".
    init?(reverseZone name: String) {
        let labels = name.split(separator: ".").reversed().dropFirst()
        let (width, step, radix) = labels.first == "in-addr" ? (32, 8, 10) : (128, 4, 16)
        var octets = [UInt8](repeating: 0, count: width / 8)
        var length = 0
        for (offset, label) in zip(stride(from: 0, to: width, by: step), labels.dropFirst()) {
            let parts = label.split { $0 == "/" || $0 == "-" }
            guard let first = parts.first, let digit = UInt8(first, radix: radix) else {
                return nil
            }
            octets[offset / 8] |= (digit << (8 - step)) >> (offset % 8)
            length = offset + step
            if parts.count == 2, let limit = UInt8(parts[1]) { length = min(length, Int(limit)) }
        }
        guard let address = IPAddress(octets: octets) else { return nil }
        self.init(address, prefixLength: length)
    }
}
