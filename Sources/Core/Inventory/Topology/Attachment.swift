/// Where a guest's interface is in the network, as its host's kernel forwards its frames: "in VLAN
/// 50 on vmbr1 over eno2".
package struct Attachment: Hashable, Sendable {
    /// The bridge or SDN vnet that Proxmox put the NIC on; `nil` where it is on none.
    package var bridge: String?
    /// The VLAN of frames that the guest sends without a tag; `nil` if they leave without one.
    package var vlan: VLANID?
    /// VLANs that the guest may use with tags of its own, in ascending order.
    package var trunks: [ClosedRange<UInt16>]
    /// The NICs, bonds and tunnels by which its frames leave the host, sorted; empty if they stay
    /// on the host.
    package var uplinks: [String]
    /// The links that frames pass from the guest's interface to the first uplink, in order.
    package var path: [String]
    /// Why the VLAN and the uplinks could not be determined; `nil` if they could.
    package var doubt: String?
    /// The tag in the guest's configuration when this was seen; `nil` for none.
    package var tag: VLANID?
    /// Set if frames leave the host and replies do not come back: the VLAN link that takes them, or
    /// the uplink that puts them into another VLAN. From level 8 on.
    package var linkLosingReplies: String?

    package init(
        bridge: String?, vlan: VLANID?, trunks: [ClosedRange<UInt16>] = [], uplinks: [String],
        path: [String], doubt: String? = nil, tag: VLANID? = nil
    ) {
        self.bridge = bridge
        self.vlan = vlan
        self.trunks = trunks
        self.uplinks = uplinks
        self.path = path
        self.doubt = doubt
        self.tag = tag
    }

    /// Whether its frames can leave the host without being routed; `nil` if that is not known.
    package var hasUplink: Bool? { doubt == nil && bridge != nil ? !uplinks.isEmpty : nil }

    /// The bridge and VLAN; `nil` if the NIC is on no bridge, or its VLAN is not known.
    package var link: LinkPrefix.Link? {
        doubt == nil ? bridge.map { LinkPrefix.Link(bridge: $0, vlan: vlan) } : nil
    }
}
