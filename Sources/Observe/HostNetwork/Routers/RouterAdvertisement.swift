package import Inventory

/// The prefixes in a router advertisement to all nodes (RFC 4861 section 4.2). The frame is
/// hostile, and is read by root: every read is checked, and nothing but addresses and numbers is
/// kept.
package struct RouterAdvertisement: Hashable, Sendable {
    /// A prefix information option (RFC 4861 section 4.6.2).
    package struct Prefix: Hashable, Sendable {
        package let network: CIDR
        package let validSeconds: UInt32
        package let preferredSeconds: UInt32
        /// The A flag: guests make addresses in the prefix (RFC 4862 section 5.5.3).
        package let isAutonomous: Bool

        package init(
            _ network: CIDR, validSeconds: UInt32, preferredSeconds: UInt32,
            isAutonomous: Bool = true
        ) {
            self.isAutonomous = isAutonomous
            self.network = network
            self.validSeconds = validSeconds
            self.preferredSeconds = preferredSeconds
        }
    }

    /// The sender's link-local address.
    package let router: IPAddress
    /// Whether the sender is a default router: its router lifetime is above 0.
    package let isDefault: Bool
    package let prefixes: [Prefix]

    package init(router: IPAddress, isDefault: Bool, prefixes: [Prefix]) {
        self.router = router
        self.isDefault = isDefault
        self.prefixes = prefixes
    }

    /// Parses an Ethernet frame; `nil` unless every guest of the link would get and accept it (RFC
    /// 4861 section 6.1.2).
    package init?(_ octets: ArraySlice<UInt8>) {
        let frame = Octets(octets)
        let packet = Octets(octets).from(14)
        guard frame.number(0, 6) == 0x3333_0000_0001, frame.number(12, 2) == 0x86DD,
            packet.number(0, 1).map({ $0 >> 4 }) == 6, packet.number(6, 2) == 58 << 8 | 255,
            packet.number(24, 8) == 0xFF02 << 48, packet.number(32, 8) == 1,
            let router = packet.part(8, 16).flatMap({ IPAddress(octets: $0) }), router.isLinkLocal,
            let length = packet.number(4, 2).map(Int.init), length >= 16,
            let message = packet.part(40, length).map(Octets.init),
            message.number(0, 2) == 134 << 8,
            let prefixes = Self.prefixes(in: message.from(16)),
            packet.part(8, 32 + length).map(Octets.init)?.icmpSum.isMultiple(of: 0xFFFF) == true
        else { return nil }
        self.init(router: router, isDefault: message.number(6, 2) != 0, prefixes: prefixes)
    }

    /// Parses the prefixes in the options; `nil` if an option has length zero or is truncated.
    private static func prefixes(in options: Octets) -> [Prefix]? {
        var rest = options
        var prefixes: [Prefix] = []
        while !rest.octets.isEmpty {
            guard let length = rest.number(1, 1).map({ 8 * Int($0) }), length > 0,
                let option = rest.part(0, length).map(Octets.init)
            else { return nil }
            if let prefix = prefix(in: option) { prefixes.append(prefix) }
            rest = rest.from(length)
        }
        return prefixes
    }

    /// Parses a prefix information option; `nil` for another or an invalid option, and for a prefix
    /// too wide for one link.
    private static func prefix(in option: Octets) -> Prefix? {
        guard option.number(0, 2) == 3 << 8 | 4, let length = option.number(2, 1), length >= 48,
            let valid = option.number(4, 4), let preferred = option.number(8, 4),
            preferred <= valid, let flags = option.number(3, 1),
            let network = option.address(16, 16).flatMap({ CIDR($0, prefixLength: Int(length)) })
        else { return nil }
        return Prefix(
            network, validSeconds: UInt32(valid), preferredSeconds: UInt32(preferred),
            isAutonomous: flags & 0x40 != 0)
    }
}
