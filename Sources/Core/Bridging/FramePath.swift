package import Inventory

/// Follows a frame without a tag from a guest's interface to where it leaves the host.
///
///     tap100i0 ─ fwbr100i0 ─ fwln100i0 ═ fwpr100p0 ─ vmbr0 ─ bond0        tag of the port
///     tap104i0 ─ vmbr1v50 ─ eno2.50 ─ eno2                                tag of the link
///     veth200i0 ─ vnet1 ─ vmbr0.100 ─ vmbr0 ─ eno1                        the same, in a vnet
///
/// A link's name only tells which guest it belongs to. Any arrangement of bridges, VLANs and veth
/// pairs is followed as the kernel forwards frames in it.
package struct FramePath {
    private struct Tag: Hashable {
        let id: UInt16
        /// Whether this is a service tag (802.1ad). A bridge with VLANs of the other kind ignores
        /// it.
        let isService: Bool
    }

    /// A link through which the frame leaves the host.
    private struct Exit {
        let uplink: String
        /// The tags that the frame leaves with, the innermost first.
        let tags: [Tag]
        let chain: [String]
    }

    /// The frame's tags, and the links that it has passed.
    private struct Frame {
        /// The innermost first.
        var tags: [Tag] = []
        var chain: [String]

        func passing(_ link: Link) -> Frame {
            // The other end of a port of Open vSwitch has no name.
            Frame(tags: tags, chain: link.name.isEmpty ? chain : chain + [link.name])
        }
    }

    /// A VLAN of a bridge that the frame has reached.
    private struct Place: Hashable {
        let bridge: Int32
        let vlan: UInt16?
    }

    private let table: LinkTable
    private let port: GuestPort
    private var exits: [Exit] = []
    /// Each VLAN of a bridge is visited once, so that loops end.
    private var visited: Set<Place> = []
    /// The first bridge that is not the guest's own for its firewall, and the VLAN there.
    private var bridge: Link?
    private var native: UInt16?
    private var trunks: [ClosedRange<UInt16>] = []
    private var bridgeChain: [String] = []
    /// Why the path could not be determined; `nil` if it could.
    private var doubt: String?

    /// No path that Proxmox sets up has so many links.
    private static let maximumLinks = 32

    /// How a guest's interface is connected.
    package static func attachment(of port: GuestPort, in table: LinkTable) -> Attachment {
        var path = FramePath(table, port)
        guard let link = table[port.index] else { return path.result }
        path.enter(link.master, by: link, Frame(chain: [link.name]))
        return path.result
    }

    private init(_ table: LinkTable, _ port: GuestPort) {
        self.table = table
        self.port = port
    }

    // MARK: Following the frame

    /// A frame comes into a bridge by one of its ports, or from the host by the bridge itself.
    private mutating func enter(_ index: Int32, by port: Link, _ frame: Frame) {
        guard let bridge = table[index], frame.chain.count < Self.maximumLinks else { return }
        guard case .bridge(let isFiltering, let defaultVLAN) = bridge.kind else {
            if case .other(let kind) = bridge.kind { noteDoubt(kind, bridge) }
            return
        }
        var frame = port.index == index ? frame : frame.passing(bridge)
        // A port that is in no VLAN is not listed, and nothing gets through it.
        let vlans = isFiltering ? table.vlans(of: port) ?? PortVLANs(native: nil, runs: []) : nil
        note(bridge, vlans, defaultVLAN: defaultVLAN, frame)
        guard let vlans else { return leave(bridge, by: port, frame) }
        let isTagged = frame.tags.last.map { $0.isService == bridge.isService } ?? false
        let tag = isTagged && !vlans.isTunnel ? frame.tags.popLast() : nil
        guard let id = tag?.id ?? vlans.native, vlans.run(of: id) != nil else { return }
        leave(bridge, by: port, frame, in: id)
    }

    /// The frame leaves through all other ports; on a bridge with VLANs, through those in its VLAN.
    /// The bridge itself counts as the host's port.
    private mutating func leave(
        _ bridge: Link, by port: Link, _ frame: Frame, in id: UInt16? = nil
    ) {
        let place = Place(bridge: bridge.index, vlan: id ?? frame.tags.last?.id)
        guard visited.insert(place).inserted else { return }
        for exit in table.exits(of: bridge) + [bridge] where exit.index != port.index {
            var frame = frame
            if let id {
                guard let run = table.vlans(of: exit)?.run(of: id) else { continue }
                if !run.isUntagged { frame.tags.append(Tag(id: id, isService: bridge.isService)) }
            }
            if exit.index == bridge.index {
                arrive(frame, at: bridge)
            } else {
                send(frame, by: exit)
            }
        }
    }

    /// Follows a frame out through a link. If that is a member of `bond`, the bond is the uplink.
    private mutating func send(_ frame: Frame, by link: Link, of bond: Link? = nil) {
        guard frame.chain.count < Self.maximumLinks else { return }
        var frame = frame.passing(link)
        switch link.kind {
        case .vlan(let id):
            frame.tags.append(Tag(id: id, isService: link.isService))
            sendBelow(frame, from: link, of: bond)
        case .upper: sendBelow(frame, from: link, of: bond)
        case .veth where link.namespaceBelow == nil:
            guard let other = table[link.below] else { return }
            arrive(frame.passing(other), at: other)
        case .bond:
            // Instead of NICs, VLANs of several NICs may be bonded: `eno1.50`, `eno2.50`.
            let members = table.exits(of: link).filter(\.isVLAN)
            for member in members { send(frame, by: member, of: bond ?? link) }
            if members.isEmpty { exit(frame, by: bond ?? link) }
        case .veth, .nic, .vxlan, .tap, .other:
            // A veth pair that ends in another namespace and is no guest's counts as a physical
            // interface. A tap that is no guest's is a tunnel: that of OpenVPN, tinc or ZeroTier.
            exit(frame, by: bond ?? link)
        case .port, .bridge, .vrf:
            break
        }
    }

    private mutating func sendBelow(_ frame: Frame, from link: Link, of bond: Link?) {
        guard link.namespaceBelow == nil else { return exit(frame, by: bond ?? link) }
        guard let below = table[link.below] else { return }
        if case .bridge = below.kind {
            enter(below.index, by: below, frame.passing(below))
        } else {
            send(frame, by: below, of: bond)
        }
    }

    private mutating func exit(_ frame: Frame, by uplink: Link) {
        exits.append(Exit(uplink: uplink.name, tags: frame.tags, chain: frame.chain))
    }

    /// The host receives a frame through a link. If there is a VLAN link for its tag on top of that
    /// link, it gets the frame; otherwise the bridge that the link is a port of gets it.
    private mutating func arrive(_ frame: Frame, at link: Link) {
        guard frame.chain.count < Self.maximumLinks else { return }
        guard let tag = frame.tags.last,
            let upper = table.upper(of: link, vlan: tag.id, isService: tag.isService)
        else { return enter(link.master, by: link, frame) }
        var frame = frame.passing(upper)
        frame.tags.removeLast()
        arrive(frame, at: upper)
    }

    // MARK: Result

    /// Records the first bridge on the path, other than the guest's firewall bridge, and the port's
    /// VLANs there.
    private mutating func note(
        _ bridge: Link, _ vlans: PortVLANs?, defaultVLAN: UInt16, _ frame: Frame
    ) {
        guard self.bridge == nil, bridge.name != "fwbr\(port.vmid)i\(port.number)" else { return }
        self.bridge = bridge
        bridgeChain = frame.chain
        trunks = vlans?.tagged ?? []
        // A port without a VLAN of its own is in the bridge's default one. If that is 1, it counts
        // as none, since frames leave untagged. Any other VLAN is the guest's or the bridge's.
        native = vlans?.native.flatMap { $0 == defaultVLAN && $0 <= 1 ? nil : $0 }
    }

    /// Marks the path as unknown if Open vSwitch forwards the frame.
    private mutating func noteDoubt(_ kind: String, _ bridge: Link) {
        guard kind == "openvswitch" || bridge.name == "ovs-system" else { return }
        doubt = "Open vSwitch forwards its frames, and the kernel does not know how"
    }

    private var result: Attachment {
        let outside = Set(exits.map(\.tags.first?.id))
        // If the frame leaves in different VLANs, these are joined, and no single one is right.
        let vlan = native ?? (outside.count == 1 ? outside.first ?? nil : nil)
        let first = exits.min { ($0.uplink, $0.chain.count) < ($1.uplink, $1.chain.count) }
        return Attachment(
            bridge: bridge.map { configuredName($0, vlan: vlan) },
            vlan: vlan.flatMap { VLANID(Int($0)) }, trunks: trunks,
            uplinks: Set(exits.map(\.uplink)).sorted(),
            path: first?.chain ?? (bridgeChain.isEmpty ? ownName : bridgeChain), doubt: doubt)
    }

    private var ownName: [String] { [table[port.index]?.name].compactMap(\.self) }

    /// The bridge's name in the guest's configuration. For a VLAN on a bridge that does not filter
    /// VLANs, Proxmox makes another bridge: `vmbr1v50`.
    private func configuredName(_ bridge: Link, vlan: UInt16?) -> String {
        guard let vlan, bridge.name.hasSuffix("v\(vlan)") else { return bridge.name }
        let name = String(bridge.name.dropLast("v\(vlan)".count))
        guard case .bridge? = table[name]?.kind else { return bridge.name }
        return name
    }
}
