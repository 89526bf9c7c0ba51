package import Inventory

/// A neighbour solicitation (RFC 4861 section 4.3), which the observer sends to one guest on its
/// own port.
package struct NeighbourSolicitation: Hashable, Sendable {
    /// The IPv6 address that the guest is asked to answer for.
    package let target: IPAddress

    /// Encodes the Ethernet frame. Its source is the port's link-local address, since `::` means
    /// duplicate address detection and would make a guest drop a tentative address. The source
    /// link-layer address option saves the guest a multicast query for the port's MAC address.
    ///
    /// - Parameter port: the bridge port's own MAC address. The bridge does not forward replies
    ///   sent to it.
    package func frame(from port: MACAddress, to guest: MACAddress) -> [UInt8] {
        let own = port.octets
        var ends: [UInt8] = [0xFE, 0x80, 0, 0, 0, 0, 0, 0, own[0] ^ 2]
        ends += own[1..<3] + [0xFF, 0xFE] + own[3...]
        ends += [0xFF, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xFF] + target.octets.suffix(3)
        var message: [UInt8] = [135, 0, 0, 0, 0, 0, 0, 0]
        message += target.octets + [1, 1] + own
        let checksum = 0xFFFF - Octets((ends + message)[...]).icmpSum % 0xFFFF
        message[2] = UInt8(checksum >> 8)
        message[3] = UInt8(checksum & 0xFF)
        let header: [UInt8] = [0x86, 0xDD, 0x60, 0, 0, 0, 0, UInt8(message.count), 58, 255]
        return guest.octets + own + header + ends + message
    }
}
