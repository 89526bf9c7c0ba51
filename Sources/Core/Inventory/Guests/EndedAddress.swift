/// An address that is no longer valid for a guest, for example because its lease or prefix ended.
/// It is kept to explain why the record is gone, and since a guest agent may list it for another
/// day.
package struct EndedAddress: Hashable, Sendable {
    /// What ended the address. The numbers are stored.
    package enum Cause: UInt8, Hashable, Sendable, CustomStringConvertible {
        case prefixEnded = 1
        case leaseOver, leasedToOther
        /// The causes of `endsIPv6`.
        case moved, notAnswering, leaseRunOut

        /// Whether the cause is one that a check of IPv6 addresses finds.
        package var endsIPv6: Bool { rawValue >= Self.moved.rawValue }

        package var description: String {
            switch self {
            case .prefixEnded: "the router has replaced or withdrawn its prefix"
            case .leaseOver: "it was leased, and another device uses it now"
            case .leasedToOther: "another guest has leased it"
            case .moved: "it belongs to the NIC's former bridge, VLAN or network"
            case .notAnswering: "the VM no longer answers for it"
            case .leaseRunOut: "its DHCP lease has ended"
            }
        }
    }

    /// The address as it was last known, with its source.
    package let found: GuestAddress
    package let cause: Cause

    /// The most ended addresses that are kept for one NIC.
    package static let limit = 32

    package init(_ found: GuestAddress, _ cause: Cause) {
        self.found = found
        self.cause = cause
    }
}
