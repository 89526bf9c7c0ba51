/// Why a guest's NIC cannot work on a bridge of one host.
package enum NICFault: Error, Hashable, Sendable {
    /// The host would lose the network in which it has an address on this link.
    case cutsOffHost(at: String)
    /// This VLAN link gets the replies before the bridge does.
    case repliesTaken(by: String)
    /// The uplink sends the guest's frames without a tag, and puts such frames into another VLAN
    /// when they come in.
    case repliesInOtherVLAN(uplink: String)
    /// The port is not in the VLAN.
    case vlanNotCarried(UInt16, by: String)
    /// Proxmox refuses the tag, since the bridge is not VLAN aware and has no NIC.
    case noNICForTag
    /// Proxmox refuses the tag, since this link has the VLAN, under another name or in another
    /// bridge.
    case vlanLinkInUse(String)
    /// Proxmox refuses the tag, since the kernel does not allow the name of a link that it needs.
    case nameTooLong(String)

    package var cutsOffHost: Bool {
        if case .cutsOffHost = self { true } else { false }
    }
}
