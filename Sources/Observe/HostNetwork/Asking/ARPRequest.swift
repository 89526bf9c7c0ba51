package import Inventory

/// An ARP request that the observer sends: to one guest on its own port, to one device, or
/// broadcast in a scan.
package struct ARPRequest: Hashable, Sendable {
    /// A sender that no device has (RFC 7600). 0.0.0.0 would make some guests drop theirs.
    static let dummySender = IPAddress.v4(IPv4Address(bits: 0xC000_0008))
    /// A target that only an ARP proxy answers for (RFC 5737).
    static let farTarget = IPAddress.v4(IPv4Address(bits: 0xC633_644D))

    package let sender: IPAddress
    package let target: IPAddress
    package let tag: VLANID?

    /// Encodes the Ethernet frame. Guests get unicast, since one that bridges would forward a
    /// broadcast.
    ///
    /// - `port`: the MAC address of the port itself. A bridge forwards no answer that goes there.
    package func frame(from port: MACAddress, to guest: MACAddress) -> [UInt8] {
        var frame = guest.octets + port.octets
        if let tag { frame += [0x81, 0, UInt8(tag.number >> 8), UInt8(tag.number & 0xFF)] }
        // A request, about Ethernet and IPv4 (RFC 826).
        frame += [0x08, 0x06, 0, 1, 0x08, 0, 6, 4, 0, 1]
        frame += port.octets + sender.octets
        frame += [0, 0, 0, 0, 0, 0] + target.octets
        return frame + [UInt8](repeating: 0, count: 60 - frame.count)
    }
}
