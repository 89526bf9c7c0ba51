/// The IPv4 or the IPv6 addresses of one routing domain. Only numbers of one space are compared.
package struct AddressSpace: Hashable, Sendable {
    package let routingDomain: RoutingDomain
    package let family: AddressFamily

    package init(_ routingDomain: RoutingDomain, family: AddressFamily) {
        self.routingDomain = routingDomain
        self.family = family
    }

    /// The space that the address is in.
    package init(_ address: ScopedAddress) {
        self.init(address.routingDomain, family: address.address.family)
    }

    /// Converts a range of integers to a range of IP addresses of this family.
    package func range(_ numbers: ClosedRange<UInt128>) -> AddressRange? {
        AddressRange(first: address(numbers.lowerBound), last: address(numbers.upperBound))
    }

    /// The address that a number stands for.
    package func address(_ number: UInt128) -> IPAddress {
        family == .ipv4
            ? .v4(IPv4Address(bits: UInt32(truncatingIfNeeded: number)))
            : .v6(
                IPv6Address(
                    high: UInt64(truncatingIfNeeded: number >> 64),
                    low: UInt64(truncatingIfNeeded: number)))
    }
}

extension IPAddress {
    /// The address as a number, within its family.
    package var number: UInt128 {
        switch self {
        case .v4(let address): UInt128(address.bits)
        case .v6(let address): UInt128(address.high) << 64 | UInt128(address.low)
        }
    }
}

extension CIDR {
    /// All addresses of the network, as a range of integers.
    package var numbers: ClosedRange<UInt128> {
        let bits = network.bitWidth - prefixLength
        let size = bits == 128 ? UInt128.max : (UInt128(1) << UInt128(bits)) - 1
        return network.number...network.number + size
    }

    /// The numbers that hosts may have. For IPv4 the network's own and the broadcast address are
    /// left out, except in a /31 (RFC 3021) and a /32; for IPv6 the routers' anycast address (RFC
    /// 4291 section 2.6.1), except in a /127 (RFC 6164) and a /128.
    package var hostNumbers: ClosedRange<UInt128> {
        let all = numbers
        guard network.bitWidth - prefixLength > 1 else { return all }
        return all.lowerBound + 1...all.upperBound - (network.isIPv4 ? 1 : 0)
    }
}
