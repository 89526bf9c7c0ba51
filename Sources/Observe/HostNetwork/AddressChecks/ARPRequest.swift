package import Inventory

/// An ARP request that the observer sends: to one guest on its own port, to one device, or
/// broadcast in a scan.
package struct ARPRequest: Hashable, Sendable {
    /// The IPv4 dummy address 192.0.0.8 (RFC 7600), which no device has. A request from 0.0.0.0
    /// looks like an ARP probe, and would make some guests drop their address.
    package static let dummySender = IPAddress.v4(IPv4Address(bits: 0xC000_0008))
    /// A documentation address (RFC 5737) that detects proxy ARP: only a proxy answers for it.
    static let proxyDetectionTarget = IPAddress.v4(IPv4Address(bits: 0xC633_644D))

    package let sender: IPAddress
    package let target: IPAddress
    package let tag: VLANID?

    /// Encodes the Ethernet frame. Guests get unicast, since one that bridges would forward a
    /// broadcast.
    ///
    /// - Parameter port: the bridge port's own MAC address. The bridge does not forward replies
    ///   sent to it.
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
