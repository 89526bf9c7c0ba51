package import Inventory

/// The only kind of frame that the observer sends: a question to one guest on its own port, or one
/// of a scan.
package struct ARPRequest: Hashable, Sendable {
    /// No machine has this address (RFC 7600). 0.0.0.0 would make some guests drop theirs.
    static let dummySender = IPAddress.v4(IPv4Address(bits: 0xC000_0008))
    /// Only an ARP proxy answers for this one (RFC 5737).
    static let farTarget = IPAddress.v4(IPv4Address(bits: 0xC633_644D))

    package let sender: IPAddress
    package let target: IPAddress
    package let tag: VLANID?

    /// The frame. A guest is not asked by broadcast: one that bridges would carry that elsewhere.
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
