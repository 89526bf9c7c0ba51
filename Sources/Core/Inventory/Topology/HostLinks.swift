/// The links of one host that guests' frames can pass through, as its kernel has them: bridges,
/// their ports, bonds, VLANs and NICs, but not what belongs to single guests.
package struct HostLinks: Hashable, Sendable {
    /// In which VLANs a host listens for the traffic of devices (non-guests), or why it does not
    /// listen. The raw values are stored.
    package enum Hearing: UInt32, Hashable, Sendable {
        case unknown, off, observerDown, failed
        /// On the bridges, in the VLANs that the host is in.
        case ownVLANs
        case allVLANs
    }

    /// The host's name in Proxmox.
    package let node: String
    /// The host's links, sorted by name, no name twice.
    package var links: [HostLink]
    /// Proxmox holds changes of the host's network that nobody has applied
    /// (`/etc/network/interfaces.new`).
    package let hasPendingChanges: Bool
    /// The routers that the host uses in the networks of these links, sorted.
    package var routers: [IPAddress] = []
    /// The IPv6 prefixes that the host has heard on each link, sorted.
    package var prefixes: [LinkPrefix.Link: [LinkPrefix]] = [:]
    /// Whether, and in which VLANs, the host listens for devices.
    package var hearing = Hearing.unknown
    /// The host's addresses that none of `links` lists, such as that of a NIC for backups, sorted.
    /// They only keep claims away. Empty before level 8.
    package var furtherAddresses: [IPAddress] = []
    /// Whether further addresses were left out, since there are too many. It is not stored.
    package var exceedsLimit = false

    /// The maximum number of links kept, the first by name: a host may have one for each SDN vnet.
    package static let maximumLinks = 2048
    /// The most VLAN ranges kept for one link. A link with more is treated as carrying all VLANs.
    package static let maximumVLANRanges = 128
    /// The most further addresses kept, the lowest first.
    package static let maximumFurtherAddresses = 1_024

    /// Sorts the links, and keeps no more than `maximumLinks`.
    package init(node: String, links: some Sequence<HostLink>, hasPendingChanges: Bool) {
        self.node = node
        self.links = Array(links.sorted { $0.name < $1.name }.prefix(Self.maximumLinks))
        self.hasPendingChanges = hasPendingChanges
    }

    /// The link with a name; `nil` if the host has none.
    package subscript(_ name: String) -> HostLink? {
        let place = links.partitionPoint { $0.name < name }
        return place < links.count && links[place].name == name ? links[place] : nil
    }
}

/// A network interface of a Proxmox host, such as a NIC, bridge, bond or VLAN.
package struct HostLink: Hashable, Sendable {
    /// What kind of link the kernel has.
    package enum Kind: Hashable, Sendable {
        /// A NIC, or anything else that leads out of the host.
        case nic
        /// A bridge; with `hasVLANs`, each port has VLANs of its own (Proxmox's "VLAN aware").
        case bridge(hasVLANs: Bool)
        /// Several NICs as one.
        case bond
        /// A VLAN of the link below.
        case vlan(VLANID)
        /// A VXLAN tunnel; `network` is its VNI (RFC 7348).
        case vxlan(network: UInt32)
        /// Anything else, such as a veth pair, Open vSwitch or a tunnel.
        case other
    }

    /// The interface name, such as `vmbr0` or `eno1`.
    package let name: String
    package let kind: Kind
    /// The bridge or bond that this link is a port of; `nil` for none.
    package let master: String?
    /// The link that carries a VLAN or an internal port, or the other end of a veth pair.
    package let below: String?
    /// The host's own addresses on this link, sorted.
    package var addresses: [InterfaceAddress] = []
    /// The VLANs of a VLAN-aware bridge that the host is in, or those that one of its ports
    /// carries.
    package var vlans: [ClosedRange<UInt16>] = []
    /// How the link passes frames on; `nil` if that is not known, and before level 8.
    package var forwarding: LinkForwarding?

    /// The maximum number of addresses kept for one link.
    package static let maximumAddresses = 16

    package init(name: String, kind: Kind, master: String? = nil, below: String? = nil) {
        self.name = name
        self.kind = kind
        self.master = master
        self.below = below
    }

    /// Whether the link is a bridge, VLAN aware or not.
    package var isBridge: Bool {
        if case .bridge = kind { true } else { false }
    }
}
