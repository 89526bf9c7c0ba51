import GuardedFiles
package import Inventory

/// The routers that this host uses, read from the kernel's routing tables in /proc.
package enum KernelRoutes {
    /// The flag of a route through a router (`RTF_GATEWAY` in linux/route.h).
    private static let overRouter: UInt32 = 2
    /// The size limit of a routing table in /proc. A larger one is ignored, so no routers are
    /// known.
    private static let maximumOctets = 16 << 20

    /// The routers' addresses, sorted. A table that cannot be read is left out.
    package static func routers() -> [IPAddress] {
        Set(routers(ipv4: table("route")) + routers(ipv6: table("ipv6_route"))).sorted()
    }

    /// One line of the routing table.
    struct Route {
        let network: CIDR
        let interface: String
        /// The network is reached without a router.
        let isAttached: Bool
    }

    /// The routes that lead out of this host, the narrowest first.
    static func all() -> [Route] {
        let route = { (address: IPAddress, length: Int, interface: Substring, flags: Substring) in
            CIDR(address, prefixLength: length).map {
                Route(
                    network: $0, interface: String(interface),
                    isAttached: !leadsOverRouter(flags) && (1..<address.bitWidth).contains(length))
            }
        }
        let ipv4 = rows(of: table("route")).compactMap { fields -> Route? in
            guard fields.count > 7, let memory = UInt32(fields[1], radix: 16),
                let mask = UInt32(fields[7], radix: 16)
            else { return nil }
            let address = IPv4Address(bits: UInt32(bigEndian: memory))
            return route(.v4(address), mask.nonzeroBitCount, fields[0], fields[3])
        }
        let ipv6 = rows(of: table("ipv6_route")).compactMap { fields -> Route? in
            guard fields.count > 9, let high = UInt64(fields[0].prefix(16), radix: 16),
                let low = UInt64(fields[0].suffix(16), radix: 16),
                let length = Int(fields[1], radix: 16)
            else { return nil }
            return route(.v6(IPv6Address(high: high, low: low)), length, fields[9], fields[8])
        }
        return (ipv4 + ipv6).filter { $0.interface != "lo" }
            .sorted { $0.network.prefixLength > $1.network.prefixLength }
    }

    private static func table(_ name: String) -> String {
        FileContent.text(at: "/proc/self/net/\(name)", maximumOctets: maximumOctets)
    }

    /// Parses the gateway addresses from the text of the IPv4 routing table.
    ///
    /// - Parameter ipv4: /proc/net/route: interface, destination, router, flags; addresses in
    ///   memory order.
    static func routers(ipv4: String) -> [IPAddress] {
        rows(of: ipv4).dropFirst().compactMap { fields in
            guard fields.count > 3, leadsOverRouter(fields[3]),
                let memory = UInt32(fields[2], radix: 16)
            else { return nil }
            return .v4(IPv4Address(bits: UInt32(bigEndian: memory)))
        }
    }

    /// Parses the gateway addresses from the text of /proc/net/ipv6_route.
    ///
    /// - Parameter ipv6: destination and source with their lengths, router, metric, two counts,
    ///   flags.
    static func routers(ipv6: String) -> [IPAddress] {
        rows(of: ipv6).compactMap { fields in
            guard fields.count > 8, leadsOverRouter(fields[8]), fields[4].utf8.count == 32,
                let high = UInt64(fields[4].prefix(16), radix: 16),
                let low = UInt64(fields[4].suffix(16), radix: 16)
            else { return nil }
            return .v6(IPv6Address(high: high, low: low))
        }
    }

    /// The fields of each line. Each claim reads the tables, and bytes are split much faster than
    /// characters.
    private static func rows(of table: String) -> [[Substring]] {
        table.utf8.split(separator: UInt8(ascii: "\n")).map { line in
            line.split { $0 <= UInt8(ascii: " ") }.map(Substring.init)
        }
    }

    private static func leadsOverRouter(_ flags: Substring) -> Bool {
        UInt32(flags, radix: 16).map { $0 & overRouter != 0 } ?? false
    }
}
