package import Inventory

/// The links of the host at one moment, with the VLANs of its bridges.
package struct LinkTable: Hashable, Sendable {
    private let links: [Int32: Link]
    /// The VLANs of ports, and of bridges as seen from the host, by link index.
    package let allVLANs: [Int32: PortVLANs]
    /// By bridge or bond, the ports that may lead out of the host, in the order of their names: all
    /// but those of guests and containers.
    private let exits: [Int32: [Int32]]
    /// The indexes of VLAN interfaces such as `eno1.50`, keyed by parent link and VLAN.
    private let uppers: [Upper: Int32]
    private let indexes: [String: Int32]
    /// The guests' interfaces, sorted.
    package let guestPorts: [GuestPort]
    /// The links of each guest, by VMID; under 0 those that belong to no guest.
    private let parts: [UInt32: Set<Part>]

    /// The key of a VLAN interface: its parent link, VLAN ID, and whether it uses 802.1ad.
    private struct Upper: Hashable {
        let below: Int32
        let vlan: UInt16
        let isService: Bool
    }

    /// A link with its VLANs, as compared to detect changes.
    private struct Part: Hashable {
        let link: Link
        let vlans: PortVLANs?
    }

    /// No links: what is known before the first list.
    package static let empty = LinkTable([], vlans: [:])

    package init(_ list: [Link], vlans: [Int32: PortVLANs]) {
        allVLANs = vlans
        links = Dictionary(list.map { ($0.index, $0) }) { $1 }
        indexes = Dictionary(list.map { ($0.name, $0.index) }) { $1 }
        var exits: [Int32: [Int32]] = [:]
        var uppers: [Upper: Int32] = [:]
        var guestPorts: [GuestPort] = []
        for link in list.sorted(by: { $0.name < $1.name }) {
            if let port = link.guestPort {
                guestPorts.append(port)
            } else if link.master != 0, !link.name.hasPrefix("fwpr"), !link.name.isEmpty,
                !link.leadsIntoContainer
            {
                exits[link.master, default: []].append(link.index)
            }
            if case .vlan(let id) = link.kind, link.namespaceBelow == nil {
                uppers[Upper(below: link.below, vlan: id, isService: link.isService)] = link.index
            }
        }
        self.exits = exits
        self.uppers = uppers
        self.guestPorts = guestPorts.sorted()
        parts = list.reduce(into: [:]) { parts, link in
            parts[link.owner ?? 0, default: []].insert(
                Part(link: link, vlans: vlans[link.index]))
        }
    }

    /// The guests whose path through the host may have changed; 0 for links of no guest.
    package func changedGuests(since former: LinkTable) -> Set<UInt32> {
        let owners = Set(parts.keys).union(former.parts.keys)
        guard parts[0] == former.parts[0] else { return owners }
        return owners.filter { parts[$0] != former.parts[$0] }
    }

    /// Every link, in no order.
    package var all: some Collection<Link> { links.values }

    /// Whether any bridge has a table of VLANs.
    package var hasVLANs: Bool { all.contains(where: \.hasVLANs) }

    /// The link with this index.
    package subscript(_ index: Int32) -> Link? { links[index] }

    /// The link with this name.
    package subscript(_ name: String) -> Link? { indexes[name].flatMap { links[$0] } }

    /// The VLANs of a port, or of a bridge as its host sees it; `nil` where there are none.
    package func vlans(of link: Link) -> PortVLANs? { allVLANs[link.index] }

    /// The ports of a bridge that may lead out of the host.
    package func exits(of bridge: Link) -> [Link] {
        exits[bridge.index, default: []].compactMap { links[$0] }
    }

    /// The VLAN link on top of another link, such as `eno1.50`: it gets the frames of that VLAN.
    package func upper(of link: Link, vlan: UInt16, isService: Bool) -> Link? {
        uppers[Upper(below: link.index, vlan: vlan, isService: isService)].flatMap { links[$0] }
    }
}
