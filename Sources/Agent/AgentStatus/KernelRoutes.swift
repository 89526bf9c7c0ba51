import GuardedFiles
package import Inventory

/// The routers that this host uses, read from the kernel's routing tables in /proc.
package enum KernelRoutes {
    /// The flag of a route through a router (`RTF_GATEWAY` in linux/route.h).
    private static let overRouter: UInt32 = 2
    /// A longer table is ignored, so its host has no known routers.
    private static let maximumOctets = 16 << 20

    /// The routers' addresses, sorted. A table that cannot be read is left out.
    package static func routers() -> [IPAddress] {
        let text = { (name: String) -> String in
            let path = "/proc/self/net/\(name)"
            let file = try? FileContent(path: path, maximumOctets: maximumOctets)
            return String(decoding: file?.octets ?? [], as: UTF8.self)
        }
        return Set(routers(ipv4: text("route")) + routers(ipv6: text("ipv6_route"))).sorted()
    }

    /// - `ipv4`: /proc/net/route: interface, destination, router, flags; addresses in memory order.
    static func routers(ipv4: String) -> [IPAddress] {
        ipv4.split(separator: "\n").dropFirst().compactMap { line in
            let fields = line.split(whereSeparator: \.isWhitespace)
            guard fields.count > 3, leadsOverRouter(fields[3]),
                let memory = UInt32(fields[2], radix: 16)
            else { return nil }
            return .v4(IPv4Address(bits: UInt32(bigEndian: memory)))
        }
    }

    /// - `ipv6`: destination and source with their lengths, router, metric, two counts, flags.
    static func routers(ipv6: String) -> [IPAddress] {
        ipv6.split(separator: "\n").compactMap { line in
            let fields = line.split(whereSeparator: \.isWhitespace)
            guard fields.count > 8, leadsOverRouter(fields[8]), fields[4].utf8.count == 32,
                let high = UInt64(fields[4].prefix(16), radix: 16),
                let low = UInt64(fields[4].suffix(16), radix: 16)
            else { return nil }
            return .v6(IPv6Address(high: high, low: low))
        }
    }

    private static func leadsOverRouter(_ flags: Substring) -> Bool {
        UInt32(flags, radix: 16).map { $0 & overRouter != 0 } ?? false
    }
}
