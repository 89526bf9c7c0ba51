import Bridging
import CNetlink
import Inventory

extension Link {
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
struct LinkWithMAC: Hashable {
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
