/// A network interface, as far as it matters for where a guest's traffic goes.
package struct Link: Hashable, Sendable {
    /// The type of link (IFLA_INFO_KIND).
    package enum Kind: Hashable, Sendable {
        /// A physical interface, or another link without a kind: traffic leaves the host there.
        case nic
        /// `isFiltering`: it has a table of VLANs for each port. `defaultVLAN`: the VLAN of a port
        /// that was given none; 0 for none.
        case bridge(isFiltering: Bool, defaultVLAN: UInt16)
        /// A VLAN of the link below.
        case vlan(id: UInt16)
        case bond
        /// On top of another link, without a VLAN of its own: macvlan, macvtap, MACsec.
        case upper
        /// One end of a veth pair.
        case veth
        /// A tun or tap device, of a VM or a tunnel.
        case tap
        /// The host's own port of a bridge of Open vSwitch.
        case port
        /// `network`: its VNI.
        case vxlan(network: UInt32)
        case vrf
        /// Any other kind, such as "openvswitch", "dummy" or "gre".
        case other(String)
    }

    /// The interface index. The kernel may reuse it after this link is gone.
    package let index: Int32
    package let name: String
    package let kind: Kind
    /// Its VLAN tags are service tags (802.1ad), which stand outside of customers' tags.
    package let isService: Bool
    /// The bridge or bond that it is a port of; 0 for none.
    package var master: Int32
    /// The link below this one, or the other end of a veth pair; 0 for none.
    package let below: Int32
    /// The namespace that `below` is in, if that is another one.
    package var namespaceBelow: Int32?
    /// The guest that Proxmox made this link for, from the link's name.
    package let owner: UInt32?
    /// A guest's interface, if it is one.
    package let guestPort: GuestPort?

    /// Whether this is a bridge with a table of VLANs for each port.
    package var hasVLANs: Bool {
        if case .bridge(isFiltering: true, _) = kind { true } else { false }
    }

    /// Whether this is a bridge of Open vSwitch, where frames without a tag are in VLAN 0.
    var isSwitchBridge: Bool { kind == .bridge(isFiltering: true, defaultVLAN: 0) }

    package var isVLAN: Bool {
        if case .vlan = kind { true } else { false }
    }

    /// One end of a veth pair whose other end is in a container that is not Proxmox's: of Docker or
    /// Podman (`veth12ab34c`), or systemd-nspawn (`vb-web`). They come and go, and no guest's
    /// frames leave there. A pair with another name counts as a physical interface.
    package var leadsIntoContainer: Bool {
        guard kind == .veth, namespaceBelow != nil else { return false }
        let number = name.dropFirst("veth".count)
        let isRandom = number.utf8.count >= 7 && number.allSatisfy(\.isHexDigit)
        return name.hasPrefix("vb-") || name.hasPrefix("ve-")
            || (name.hasPrefix("veth") && isRandom)
    }

    package init(
        index: Int32, name: String, kind: Kind = .nic, isService: Bool = false,
        master: Int32 = 0, below: Int32 = 0, namespaceBelow: Int32? = nil
    ) {
        self.index = index
        self.name = name
        self.kind = kind
        self.isService = isService
        self.master = master
        self.below = below
        self.namespaceBelow = namespaceBelow
        owner = GuestPort.owner(ofLink: name)
        guestPort = owner == nil ? nil : GuestPort(index: index, name: name)
    }
}
