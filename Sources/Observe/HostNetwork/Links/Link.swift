import CNetlink
import Inventory

/// A network interface, as far as it matters for where a guest's traffic goes.
struct Link: Hashable {
    /// The type of link (IFLA_INFO_KIND).
    enum Kind: Hashable {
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
    let index: Int32
    let name: String
    let kind: Kind
    /// Its VLAN tags are service tags (802.1ad), which stand outside of customers' tags.
    let isService: Bool
    /// The bridge or bond that it is a port of; 0 for none.
    let master: Int32
    /// The link below this one, or the other end of a veth pair; 0 for none.
    let below: Int32
    /// The namespace that `below` is in, if that is another one.
    let namespaceBelow: Int32?
    /// The guest that Proxmox made this link for, from the link's name.
    let owner: UInt32?
    /// A guest's interface, if it is one.
    let guestPort: GuestPort?

    /// Whether this is a bridge with a table of VLANs for each port.
    var hasVLANs: Bool {
        if case .bridge(isFiltering: true, _) = kind { true } else { false }
    }

    var isVLAN: Bool {
        if case .vlan = kind { true } else { false }
    }

    /// One end of a veth pair whose other end is in a container that is not Proxmox's: of Docker or
    /// Podman (`veth12ab34c`), or systemd-nspawn (`vb-web`). They come and go, and no guest's
    /// frames leave there. A pair with another name counts as a physical interface.
    var leadsIntoContainer: Bool {
        guard kind == .veth, namespaceBelow != nil else { return false }
        let number = name.dropFirst("veth".count)
        let isRandom = number.utf8.count >= 7 && number.allSatisfy(\.isHexDigit)
        return name.hasPrefix("vb-") || name.hasPrefix("ve-")
            || (name.hasPrefix("veth") && isRandom)
    }

    private static let headerOctets = 16

    /// Reads the body of an RTM_NEWLINK; `nil` if it is none, or has no name.
    init?(_ body: ArraySlice<UInt8>) {
        guard let index = body.i32(at: 4), index > 0 else { return nil }
        var name: String?
        var master: Int32 = 0
        var below: Int32 = 0
        var namespaceBelow: Int32?
        var kind = Kind.nic
        var isService = false
        for (type, value) in NetlinkAttributes(body, after: Self.headerOctets) {
            switch type {
            case Int(IFLA_IFNAME): name = value.text
            case Int(IFLA_MASTER): master = value.i32() ?? 0
            case Int(IFLA_LINK): below = value.i32() ?? 0
            case Int(IFLA_LINK_NETNSID): namespaceBelow = value.i32()
            case Int(IFLA_LINKINFO): (kind, isService) = Kind.read(value)
            default: break
            }
        }
        guard let name, !name.isEmpty else { return nil }
        self.init(
            index: index, name: name, kind: kind, isService: isService, master: master,
            below: below, namespaceBelow: namespaceBelow)
    }

    init(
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

extension Link.Kind {
    /// ETH_P_8021AD in network order, as the kernel gives VLAN protocols.
    private static let serviceProtocol = UInt16(0x88A8).bigEndian

    /// Reads IFLA_LINKINFO.
    fileprivate static func read(
        _ information: ArraySlice<UInt8>
    ) -> (kind: Link.Kind, isService: Bool) {
        var name = ""
        var data = information.prefix(0)
        for (type, value) in NetlinkAttributes(information) {
            if type == Int(IFLA_INFO_KIND) { name = value.text }
            if type == Int(IFLA_INFO_DATA) { data = value }
        }
        let attribute = { (wanted: Int) in
            NetlinkAttributes(data).first { $0.type == wanted }?.value ?? []
        }
        switch name {
        case "": return (.nic, false)
        case "bridge":
            // 0: the bridge gives ports no VLAN. Proxmox then puts guests without one into VLAN 1.
            let bridge = Link.Kind.bridge(
                isFiltering: attribute(Int(IFLA_BR_VLAN_FILTERING)).u8() == 1,
                defaultVLAN: max(attribute(Int(IFLA_BR_VLAN_DEFAULT_PVID)).u16() ?? 1, 1))
            return (bridge, attribute(Int(IFLA_BR_VLAN_PROTOCOL)).u16() == serviceProtocol)
        case "vlan":
            let vlan = Link.Kind.vlan(id: attribute(Int(IFLA_VLAN_ID)).u16() ?? 0)
            return (vlan, attribute(Int(IFLA_VLAN_PROTOCOL)).u16() == serviceProtocol)
        case "bond", "team": return (.bond, false)
        case "macvlan", "macvtap", "macsec": return (.upper, false)
        case "veth": return (.veth, false)
        case "tun": return (.tap, false)
        case "vxlan":
            return (.vxlan(network: attribute(Int(IFLA_VXLAN_ID)).u32() ?? 0), false)
        case "vrf": return (.vrf, false)
        default: return (.other(name), false)
        }
    }
}

/// An interface in another namespace, with its MAC address.
struct LinkElsewhere: Hashable {
    let index: Int32
    /// The other end of a veth pair, in any namespace.
    let below: Int32
    /// The bridge or bond that it is a port of; 0 for none.
    let master: Int32
    let name: String
    let mac: MACAddress?

    /// Reads the body of an RTM_NEWLINK.
    init?(_ body: ArraySlice<UInt8>) {
        guard let link = Link(body) else { return nil }
        let address = NetlinkAttributes(body, after: 16).first { $0.type == Int(IFLA_ADDRESS) }
        index = link.index
        below = link.below
        master = link.master
        name = link.name
        mac = address.flatMap { MACAddress(octets: $0.value) }
    }
}

extension MACAddress {
    /// Parses a MAC address; `nil` unless there are six octets and not all are zero.
    init?(octets: ArraySlice<UInt8>) {
        guard octets.count == 6 else { return nil }
        let bits = octets.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        guard bits != 0 else { return nil }
        self.init(bits: bits)
    }

    /// The six octets in network order.
    var octets: [UInt8] { withUnsafeBytes(of: bits.bigEndian) { Array($0.dropFirst(2)) } }
}
