import Inventory

/// The links of the host at one moment, with the VLANs of its bridges.
struct LinkTable: Hashable {
    private let links: [Int32: Link]
    /// The VLANs of ports, and of bridges as seen from the host, by link index.
    let allVLANs: [Int32: PortVLANs]
    /// By bridge or bond, the ports that may lead out of the host, in the order of their names: all
    /// but those of guests and containers.
    private let exits: [Int32: [Int32]]
    /// The indexes of VLAN interfaces such as `eno1.50`, keyed by parent link and VLAN.
    private let uppers: [Upper: Int32]
    private let indexes: [String: Int32]
    /// The guests' interfaces, sorted.
    let guestPorts: [GuestPort]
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
    static let empty = LinkTable([], vlans: [:])

    init(_ list: [Link], vlans: [Int32: PortVLANs]) {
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
    func changedGuests(since former: LinkTable) -> Set<UInt32> {
        let owners = Set(parts.keys).union(former.parts.keys)
        guard parts[0] == former.parts[0] else { return owners }
        return owners.filter { parts[$0] != former.parts[$0] }
    }

    /// Every link, in no order.
    var all: some Collection<Link> { links.values }

    /// Whether any bridge has a table of VLANs.
    var hasVLANs: Bool { all.contains(where: \.hasVLANs) }

    subscript(_ index: Int32) -> Link? { links[index] }

    subscript(_ name: String) -> Link? { indexes[name].flatMap { links[$0] } }

    /// The VLANs of a port, or of a bridge as its host sees it; `nil` where there are none.
    func vlans(of link: Link) -> PortVLANs? { allVLANs[link.index] }

    /// The ports of a bridge that may lead out of the host.
    func exits(of bridge: Link) -> [Link] {
        exits[bridge.index, default: []].compactMap { links[$0] }
    }

    /// The VLAN link on top of another link, such as `eno1.50`: it gets the frames of that VLAN.
    func upper(of link: Link, vlan: UInt16, isService: Bool) -> Link? {
        uppers[Upper(below: link.index, vlan: vlan, isService: isService)].flatMap { links[$0] }
    }
}

/// A guest's interface on the host, by the name that Proxmox gives it: `tap100i0` of a VM,
/// `veth200i0` of a container.
struct GuestPort: Hashable, Comparable {
    let vmid: UInt32
    /// N of the configuration's netN.
    let number: Int
    /// The kernel's index of the link.
    let index: Int32
    let isContainer: Bool

    /// Parses the name of a guest's tap or veth link; `nil` for any other link.
    init?(index: Int32, name: String) {
        guard let (vmid, number, isContainer) = Self.parse(name) else { return nil }
        self.vmid = vmid
        self.number = number
        self.isContainer = isContainer
        self.index = index
    }

    private static func parse(_ name: String) -> (UInt32, Int, Bool)? {
        let isContainer = name.hasPrefix("veth")
        guard isContainer || name.hasPrefix("tap") else { return nil }
        let parts = name.dropFirst(isContainer ? 4 : 3)
            .split(separator: "i", omittingEmptySubsequences: false)
        guard parts.count == 2, parts.allSatisfy({ $0.utf8.allSatisfy(\.isDigit) }),
            let vmid = UInt32(parts[0]), (100...999_999_999).contains(vmid),
            let number = Int(parts[1]), (0..<32).contains(number)
        else { return nil }
        return (vmid, number, isContainer)
    }

    /// The guest that Proxmox made a link for: its interface, or a part of its firewall's chain
    /// (`fwbr100i0`, `fwln100i0`, `fwpr100p0`). `nil` for any other link.
    static func owner(ofLink name: String) -> UInt32? {
        let prefixes = ["tap", "veth", "fwbr", "fwln", "fwpr"]
        guard let prefix = prefixes.first(where: { name.hasPrefix($0) }) else { return nil }
        // Docker's links are called `veth12ab34c`, and tunnels `tap0`.
        let parts = name.dropFirst(prefix.utf8.count)
            .split(omittingEmptySubsequences: false) { "iop".contains($0) }
        guard parts.count == 2, parts.allSatisfy({ $0.utf8.allSatisfy(\.isDigit) }) else {
            return nil
        }
        return UInt32(parts[0])
    }

    static func < (left: Self, right: Self) -> Bool {
        (left.vmid, left.number, left.index) < (right.vmid, right.number, right.index)
    }
}
