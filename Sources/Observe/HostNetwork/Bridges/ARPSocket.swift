import CNetlink
import Glibc
import Inventory

/// A packet socket for the ARP frames of one link.
final class ARPSocket {
    let link: Int32
    let isPort: Bool
    private let descriptor: Int32

    /// Opens the socket; `nil` if the link has gone meanwhile.
    ///
    /// - Parameter isPort: The link is a bridge's port, whose frames only a filter gets to see.
    init?(_ link: Int32, isPort: Bool = false) throws(HostNetworkError) {
        let steps = PortFilter.arp
        let descriptor =
            isPort ? pipam_port_open(link, steps, UInt16(steps.count)) : pipam_arp_open(link)
        guard descriptor != -ENODEV else { return nil }
        guard descriptor >= 0 else { throw .failed("packet socket", descriptor) }
        self.link = link
        self.descriptor = descriptor
        self.isPort = isPort
    }

    deinit { close(descriptor) }

    /// Passes on the frames that wait, each with whether it had a VLAN tag.
    func read(upTo limit: Int, _ apply: (ARPFrame, Bool) -> Void) {
        var buffer = [UInt8](repeating: 0, count: ARPFrame.octets)
        for _ in 0..<limit {
            var wasTagged = false
            let count = pipam_host_receive(descriptor, link, &buffer, buffer.count, &wasTagged)
            guard count != -EAGAIN else { return }
            if count > 0, let frame = ARPFrame(buffer[..<count]) { apply(frame, wasTagged) }
        }
    }

    /// Passes on the frames that wait and that the guest on the port has sent.
    func readFromGuest(upTo limit: Int, _ apply: (ARPFrame) -> Void) {
        ARPFrame.readIncoming(from: descriptor, upTo: limit) { frame, _ in apply(frame) }
    }

    /// Sends an ARP request from the link's MAC address: unicast to `mac`, or broadcast if `nil`.
    func sendRequest(_ request: ARPRequest, of mac: MACAddress?) throws(HostNetworkError) {
        var octets = [UInt8](repeating: 0, count: 6)
        guard pipam_port_address(descriptor, &octets) == 0,
            let own = MACAddress(octets: octets[...]), let all = MACAddress(bits: (1 << 48) - 1)
        else { throw .failed(call: "ARP request", reason: "the link has no MAC address") }
        let frame = request.frame(from: own, to: mac ?? all)
        // A full queue loses one request, as the wire may.
        guard send(descriptor, frame, frame.count, 0) >= 0 || errno == ENOBUFS || errno == EAGAIN
        else { throw .failed("ARP request", errno) }
    }
}

extension ARPFrame {
    /// Passes on the frames that wait at the socket of a bridge's port and that have come in by
    /// that port, each with its VLAN tag, or 0 for none.
    static func readIncoming(
        from descriptor: Int32, upTo limit: Int, _ apply: (ARPFrame, UInt16) -> Void
    ) {
        var buffer = [UInt8](repeating: 0, count: octets)
        for _ in 0..<limit {
            var isOutgoing = false
            var tag = UInt16(0)
            let count = pipam_port_receive(descriptor, &buffer, buffer.count, &isOutgoing, &tag)
            guard count != -EAGAIN else { return }
            if count > 0, !isOutgoing, let frame = ARPFrame(buffer[..<count]) { apply(frame, tag) }
        }
    }
}
