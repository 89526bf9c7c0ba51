package import Inventory

/// What an ARP frame on a bridge says about its sender (RFC 826). The frame is hostile, and is read
/// by root: every read is checked, and nothing but addresses is kept.
package struct ARPFrame: Hashable, Sendable {
    package let sender: IPAddress
    package let mac: MACAddress
    /// The address that a reply goes to; `nil` in a request or announcement, which are not proxied.
    package let replyTarget: IPAddress?

    /// The octets that are read: the Ethernet header and the packet.
    static let octets = 42

    /// Parses an Ethernet frame; `nil` if truncated, not IPv4 ARP, or without a usable sender.
    package init?(_ octets: ArraySlice<UInt8>) {
        let frame = Octets(octets)
        guard frame.number(12, 8) == 0x0806_0001_0800_0604,
            let operation = frame.number(20, 2), operation == 1 || operation == 2,
            let mac = frame.number(22, 6).flatMap({ MACAddress(bits: $0) }),
            mac.bits != 0, !mac.isMulticast,
            let sender = frame.address(28, 4), let number = frame.number(38, 4)
        else { return nil }
        let target = IPAddress.v4(IPv4Address(bits: UInt32(truncatingIfNeeded: number)))
        self.sender = sender
        self.mac = mac
        replyTarget = operation == 2 && target != sender ? target : nil
    }
}
