/// The version of IP that an address belongs to.
package enum AddressFamily: Hashable, CaseIterable, Sendable {
    case ipv4
    case ipv6

    /// The length of an address in bits.
    package var bitWidth: Int { self == .ipv4 ? 32 : 128 }

    /// The prefix length of a typical LAN, which is assumed if a network's own is unknown.
    package var usualPrefixLength: Int { self == .ipv4 ? 24 : 64 }
}
