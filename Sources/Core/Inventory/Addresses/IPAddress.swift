/// An address of either family. Ordered: IPv4 first, then by number.
package enum IPAddress: Hashable, Comparable, Sendable {
    case v4(IPv4Address)
    case v6(IPv6Address)

    /// Reads IPv4 or IPv6 text; `nil` if it is neither.
    package init?(_ text: some StringProtocol) {
        if let address = IPv4Address(text) {
            self = .v4(address)
        } else if let address = IPv6Address(text) {
            self = .v6(address)
        } else {
            return nil
        }
    }

    /// Makes an address from 4 or 16 octets in network order; `nil` for any other count.
    package init?(octets: some Collection<UInt8>) {
        if octets.count == 4 {
            self = .v4(IPv4Address(bits: octets.reduce(0) { $0 << 8 | UInt32($1) }))
        } else if let address = IPv6Address(octets: octets) {
            self = .v6(address)
        } else {
            return nil
        }
    }

    /// The same for record data. Other modules would call the generic one unspecialised.
    package init?(recordData: [UInt8]) { self.init(octets: recordData) }

    /// The version of IP that the address belongs to.
    package var family: AddressFamily {
        switch self {
        case .v4: .ipv4
        case .v6: .ipv6
        }
    }

    /// The address's length in bits: 32 or 128.
    package var bitWidth: Int { family.bitWidth }

    /// The address as 4 or 16 octets in network order.
    package var octets: [UInt8] {
        switch self {
        case .v4(let address): address.octets
        case .v6(let address): address.octets
        }
    }

    /// Whether the address has 32 bits.
    package var isIPv4: Bool { family == .ipv4 }

    /// Whether the address has 128 bits.
    package var isIPv6: Bool { family == .ipv6 }

    /// Whether this is 0.0.0.0 or ::, which stand for every address of the host.
    package var isWildcard: Bool { octets.allSatisfy { $0 == 0 } }

    /// Whether the address is in 127.0.0.0/8, or is ::1.
    package var isLoopback: Bool { isIPv4 ? octets[0] == 127 : number == 1 }

    /// Whether the address is valid on one link only, and any interface may assign itself one
    /// (RFC 3927, RFC 4291 section 2.5.6).
    package var isLinkLocal: Bool {
        switch self {
        case .v4(let address): address.bits >> 16 == 0xA9FE
        case .v6(let address): address.high >> 54 == 0xFE80 >> 6
        }
    }

    /// The address with all but its first `length` bits cleared. `length` is 0...`bitWidth`.
    package func masked(to length: Int) -> IPAddress {
        precondition((0...bitWidth).contains(length), "prefix length \(length) of \(self)")
        switch self {
        case .v4(let address):
            // A shift by the full width gives zero: Swift's smart shift does not trap.
            return .v4(IPv4Address(bits: address.bits & (UInt32.max << (32 - length))))
        case .v6(let address):
            let high = UInt64.max << UInt64(max(0, 64 - length))
            let low = UInt64.max << UInt64(min(64, 128 - length))
            return .v6(IPv6Address(high: address.high & high, low: address.low & low))
        }
    }
}

extension IPAddress: CustomStringConvertible {
    package var description: String {
        switch self {
        case .v4(let address): address.description
        case .v6(let address): address.description
        }
    }
}
