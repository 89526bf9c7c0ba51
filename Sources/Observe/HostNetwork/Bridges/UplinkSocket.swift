import Bridging
import CNetlink
import Glibc
import Inventory

/// A link by which frames come into a VLAN-aware bridge from outside the host.
struct Uplink: Hashable {
    let bridge: String
    let link: Link
    let vlans: PortVLANs
}

extension LinkTable {
    /// The uplinks of a VLAN-aware bridge; none for any other link. A bond is replaced by its
    /// members, since Open vSwitch bonds do not exist in the kernel.
    func uplinks(of bridge: Link) -> [Uplink] {
        guard bridge.hasVLANs else { return [] }
        return exits(of: bridge).filter { $0.owner == nil && $0.kind != .port }.flatMap { port in
            (port.kind == .bond ? exits(of: port) : [port]).compactMap { link in
                vlans(of: port).map { Uplink(bridge: bridge.name, link: link, vlans: $0) }
            }
        }
    }
}

/// A packet socket for the ARP frames of all VLANs on an uplink. The kernel runs its filter on
/// every frame that comes in.
final class UplinkSocket {
    private let vlans: PortVLANs
    private let descriptor: Int32

    /// Opens the socket; `nil` if the kernel has no such link.
    init?(_ uplink: Uplink) throws(HostNetworkError) {
        let steps = PortFilter.arp
        let descriptor = pipam_uplink_open(uplink.link.index, steps, UInt16(steps.count))
        guard descriptor != -ENODEV else { return nil }
        guard descriptor >= 0 else { throw .failed("packet socket", descriptor) }
        vlans = uplink.vlans
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    /// Passes on the frames that wait and that the bridge lets in, each with its VLAN there.
    func read(upTo limit: Int, _ apply: (ARPFrame, VLANID?) -> Void) {
        ARPFrame.readIncoming(from: descriptor, upTo: limit) { frame, tag in
            guard let id = tag == 0 ? vlans.native : tag, vlans.run(of: id) != nil else { return }
            apply(frame, VLANID(Int(id)))
        }
    }
}
