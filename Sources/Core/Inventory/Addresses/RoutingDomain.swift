/// The name of a space in which each address belongs to one interface. Two SDN zones or VRFs may
/// use the same prefix. Addresses that are assigned to no other space are in `global`.
package struct RoutingDomain: Hashable, Sendable {
    /// The routing domain's name: 1...64 letters, digits, '-', '_' and '.'.
    package let name: String

    /// The domain of every address that was not assigned to another.
    package static let global = RoutingDomain(known: "global")

    /// Validates a name; `nil` if it is empty, too long, or has a character that `name` forbids.
    package init?(_ name: some StringProtocol) {
        let isAllowed = name.utf8.allSatisfy { byte in
            byte.isLetterOrDigit || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_")
                || byte == UInt8(ascii: ".")
        }
        guard (1...64).contains(name.utf8.count), isAllowed else { return nil }
        self.name = String(name)
    }

    /// The domain for a name as people give it to a VRF, such as "Customer A": other characters
    /// than those of `name` become '-'. `nil` for a name that is empty or too long.
    package init?(spelled name: some StringProtocol) {
        self.init(String(name.map { Self(String($0)) == nil ? "-" : $0 }))
    }

    /// Nearly all addresses are in `global`, whose name is not worth hashing.
    package func hash(into hasher: inout Hasher) {
        if name != "global" { hasher.combine(name) }
    }

    /// Creates a domain from a name that is known to be valid.
    private init(known name: String) {
        self.name = name
    }
}

extension [String: RoutingDomain] {
    /// The domain that the operator gave to a VLAN of a bridge ("vmbr0.20"), else to the bridge or
    /// vnet, else to its SDN zone.
    package func of(_ bridge: String?, vlan: VLANID?, zone: String?) -> RoutingDomain {
        guard !isEmpty, let bridge else { return .global }
        return [vlan.map { "\(bridge).\($0.number)" }, bridge, zone].lazy
            .compactMap { $0.flatMap { self[$0] } }.first ?? .global
    }
}

extension RoutingDomain: CustomStringConvertible {
    package var description: String { name }
}

extension RoutingDomain: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        left.name.utf8.lexicographicallyPrecedes(right.name.utf8)
    }
}

/// An address with its routing domain. Claims and checks for duplicates compare the two together.
package struct ScopedAddress: Hashable, Sendable {
    /// The space in which the address is unique.
    package let routingDomain: RoutingDomain
    package let address: IPAddress

    package init(_ address: IPAddress, in routingDomain: RoutingDomain = .global) {
        self.address = address
        self.routingDomain = routingDomain
    }
}

extension ScopedAddress: CustomStringConvertible {
    /// The address, with "@domain" behind it outside `global`.
    package var description: String {
        routingDomain == .global ? "\(address)" : "\(address)@\(routingDomain)"
    }
}

extension ScopedAddress: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.routingDomain, left.address) < (right.routingDomain, right.address)
    }
}
