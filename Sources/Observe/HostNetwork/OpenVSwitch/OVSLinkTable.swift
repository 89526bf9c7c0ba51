import Inventory
import Bridging

/// The host's links, with those of Open vSwitch as if the kernel forwarded between them: its
/// bridges become bridges with VLANs, and their ports become ports of these.
struct OVSLinkTable {
    private(set) var vlans: [Int32: PortVLANs]
    private var links: [Int32: Link]
    private let indexes: [String: Int32]
    /// The next index for a link that the kernel does not have.
    private var nextIndex: Int32
    /// Patch ports, which join two bridges: by name, the link's index and the name of the peer.
    private var patches: [String: (index: Int32, peer: String)] = [:]

    /// The kernel names this link as the master of all ports of Open vSwitch.
    private static let datapath = "ovs-system"

    init(_ links: [Link], _ vlans: [Int32: PortVLANs], _ openVSwitch: OpenVSwitch) {
        self.vlans = vlans
        self.links = Dictionary(links.map { ($0.index, $0) }) { $1 }
        indexes = Dictionary(links.map { ($0.name, $0.index) }) { $1 }
        nextIndex = (links.map(\.index).max() ?? 0) + 1
        for bridge in openVSwitch.bridges { add(bridge) }
        for (name, patch) in patches { self.links[patch.index] = joined(patch, name) }
        if let datapath = indexes[Self.datapath] { self.links[datapath] = nil }
    }

    var all: [Link] { Array(links.values) }

    private mutating func add(_ bridge: OpenVSwitch.Bridge) {
        let kind = Link.Kind.bridge(isFiltering: true, defaultVLAN: 0)
        let index = addOrUpdateLink(bridge.name, kind, master: 0)
        for port in bridge.ports {
            if port.name == bridge.name {
                vlans[index] = port.vlans
            } else if port.interfaces.count > 1 {
                let bond = addOrUpdateLink(port.name, .bond, master: index)
                vlans[bond] = port.vlans
                for member in port.interfaces { addOrUpdateLink(member.name, .nic, master: bond) }
            } else if let interface = port.interfaces.first {
                add(interface, port, to: index)
            }
        }
    }

    private mutating func add(
        _ interface: OpenVSwitch.Interface, _ port: OpenVSwitch.Port, to bridge: Int32
    ) {
        let known = indexes[interface.name].flatMap { links[$0] }
        switch interface.type {
        case "", "system":
            // The database still lists links that were removed.
            guard let known else { return }
            vlans[addOrUpdateLink(known.name, known.kind, master: bridge)] = port.vlans
        case "internal":
            guard let known else { return }
            if let master = links[known.master], master.name != Self.datapath {
                join(known, to: bridge, port.vlans)
            } else {
                // The host's own interface.
                vlans[addOrUpdateLink(known.name, .port, master: bridge)] = port.vlans
            }
        case "patch":
            let index = addOrUpdateLink(interface.name, .veth, master: bridge)
            vlans[index] = port.vlans
            patches[interface.name] = (index, interface.peer ?? "")
        default:
            vlans[addOrUpdateLink(interface.name, .vxlan(network: 0), master: bridge)] = port.vlans
        }
    }

    /// Adds a port that is also a port of a Linux bridge, as that of a guest's firewall
    /// (`fwln100o0`). It becomes a veth pair whose other end has no name.
    private mutating func join(_ link: Link, to bridge: Int32, _ portVLANs: PortVLANs) {
        let end = nextIndex
        nextIndex += 1
        links[end] = Link(index: end, name: "", kind: .veth, master: bridge, below: link.index)
        vlans[end] = portVLANs
        links[link.index] = Link(
            index: link.index, name: link.name, kind: .veth, master: link.master, below: end)
    }

    /// Joins a patch port to its peer. Without a peer it leads nowhere.
    private func joined(_ patch: (index: Int32, peer: String), _ name: String) -> Link {
        Link(
            index: patch.index, name: name, kind: .veth, master: links[patch.index]?.master ?? 0,
            below: patches[patch.peer]?.index ?? 0)
    }

    /// Gives a link another master, or makes one that the kernel does not have. Returns its index.
    @discardableResult
    private mutating func addOrUpdateLink(_ name: String, _ kind: Link.Kind, master: Int32) -> Int32
    {
        guard let known = indexes[name].flatMap({ links[$0] }) else {
            defer { nextIndex += 1 }
            links[nextIndex] = Link(index: nextIndex, name: name, kind: kind, master: master)
            return nextIndex
        }
        links[known.index] = Link(
            index: known.index, name: name, kind: kind, isService: known.isService, master: master,
            below: known.below, namespaceBelow: known.namespaceBelow)
        return known.index
    }
}
