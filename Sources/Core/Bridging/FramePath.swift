import Inventory

/// Follows a frame without a tag from a guest's interface, or from one of the host's own links, to
/// where it leaves the host, and the reply back from there.
///
///     tap100i0 ─ fwbr100i0 ─ fwln100i0 ═ fwpr100p0 ─ vmbr0 ─ bond0        tag of the port
///     tap104i0 ─ vmbr1v50 ─ eno2.50 ─ eno2                                tag of the link
///     veth200i0 ─ vnet1 ─ vmbr0.100 ─ vmbr0 ─ eno1                        the same, in a vnet
///
/// A link's name only tells which guest it belongs to. Any arrangement of bridges, VLANs and veth
/// pairs is followed as the kernel forwards frames in it.
package struct FramePath {
    struct Tag: Hashable {
        let id: UInt16
        /// Whether this is a service tag (802.1ad). A bridge with VLANs of the other kind ignores
        /// it.
        let isService: Bool
    }

    /// A link through which the frame leaves the host.
    struct Exit {
        /// The name of `link`, or of the bond that it is bonded in.
        let uplink: String
        let link: Link
        /// The tags that the frame leaves with, the innermost first.
        let tags: [Tag]
        let chain: [String]
    }

    /// A VLAN of a bridge that the frame has reached.
    struct Place: Hashable {
        let bridge: Link
        let vlan: UInt16?
    }

    /// How the frame has come into a bridge.
    struct Entrance {
        let bridge: Link
        /// The VLANs of the port; `nil` if the bridge has none.
        let vlans: PortVLANs?
        let chain: [String]
    }

    /// The frame's tags, and the links that it has passed.
    private struct Frame {
        /// The innermost first.
        var tags: [Tag] = []
        var chain: [String] = []

        func passing(_ link: Link) -> Frame {
            // The other end of a port of Open vSwitch has no name.
            Frame(tags: tags, chain: link.name.isEmpty ? chain : chain + [link.name])
        }
    }

    let table: LinkTable
    let origin: Link
    private let originVLANs: PortVLANs?
    private(set) var exits: [Exit] = []
    /// The places in the order in which they were reached. Each is visited once, so that loops end.
    private(set) var places: [Place] = []
    private var visited: Set<Place> = []
    /// The links at which the host or a guest receives the frame without a tag, by index.
    private(set) var receivers: Set<Int32> = []
    /// The first bridge that is not the guest's own for its firewall.
    private(set) var entrance: Entrance?
    /// The first port that might have led out, but is not in the frame's VLAN.
    private(set) var closedPort: (name: String, vlan: UInt16)?
    /// Why the path could not be determined; `nil` if it could.
    private(set) var doubt: String?
    /// The links that the frame has passed.
    private var passed: [Link] = []
    /// For a reply, the links that the frame passed on its way out. Only these lead on to a guest's
    /// port or to a macvlan, which get frames by their MAC addresses.
    private var wayBack: [Link] = []
    /// For a reply, the VLAN link that has taken it off the way back.
    private var diversion: String?

    /// No path that Proxmox sets up has so many links.
    private static let maximumLinks = 32

    /// Follows a frame that a guest sends into its port.
    ///
    /// - Parameter port: may be one that the table does not have yet.
    /// - Parameter vlans: the port's VLANs.
    init(fromGuestAt port: Link, in vlans: PortVLANs?, of table: LinkTable) {
        self.init(port, vlans, table)
        enter(port.master, by: port, Frame(chain: [port.name]))
    }

    /// Follows a frame that the host sends through one of its links.
    init(fromHostAt link: Link, of table: LinkTable) {
        self.init(link, table.vlans(of: link), table)
        send(Frame(), by: link)
    }

    private init(_ origin: Link, _ originVLANs: PortVLANs?, _ table: LinkTable) {
        self.table = table
        self.origin = origin
        self.originVLANs = originVLANs
    }

    // MARK: The way back

    /// Follows a reply that comes in where, and with the tags that, the frame has left.
    func reply(through exit: Exit) -> FramePath {
        var reply = FramePath(origin, originVLANs, table)
        reply.wayBack = passed
        // The link below such a VLAN is in another namespace, and the tag is taken off there.
        let tags = exit.link.isVLAN ? exit.tags.dropLast() : exit.tags[...]
        reply.arrive(Frame(tags: Array(tags), chain: [exit.link.name]), at: exit.link)
        return reply
    }

    /// The exit that stands for all: of the first uplink by name, the shortest.
    var firstExit: Exit? {
        exits.min { ($0.uplink, $0.chain.count) < ($1.uplink, $1.chain.count) }
    }

    /// The link at which replies go astray: a VLAN link that takes them, or an uplink that puts
    /// them into another VLAN. `nil` if they come back, or if the frame does not leave the host.
    var linkLosingReplies: String? {
        let replies = exits.map(reply)
        guard !replies.contains(where: { $0.receivers.contains(origin.index) }) else { return nil }
        return replies.compactMap(\.diversion).first ?? firstExit?.uplink
    }

    /// Whether the frame leaves the host, and replies come back.
    var worksBothWays: Bool { !exits.isEmpty && linkLosingReplies == nil }

    // MARK: Following the frame

    private func vlans(of port: Link) -> PortVLANs? {
        port.index == origin.index ? originVLANs : table.vlans(of: port)
    }

    /// A frame comes into a bridge by one of its ports, or from the host by the bridge itself.
    private mutating func enter(_ index: Int32, by port: Link, _ frame: Frame) {
        guard let bridge = table[index], frame.chain.count < Self.maximumLinks else { return }
        guard case .bridge(let isFiltering, _) = bridge.kind else {
            if case .other(let kind) = bridge.kind,
                kind == "openvswitch" || bridge.name == "ovs-system"
            {
                doubt = "Open vSwitch forwards its frames, and the kernel does not know how"
            }
            return
        }
        passed.append(port)
        var frame = port.index == index ? frame : frame.passing(bridge)
        // A port that is in no VLAN is not listed, and nothing gets through it.
        let vlans = isFiltering ? vlans(of: port) ?? PortVLANs(native: nil, runs: []) : nil
        if entrance == nil, bridge.name != origin.guestPort?.firewallBridge {
            entrance = Entrance(bridge: bridge, vlans: vlans, chain: frame.chain)
        }
        guard let vlans else { return leave(bridge, by: port, frame) }
        let isTagged = frame.tags.last.map { $0.isService == bridge.isService } ?? false
        let tag = isTagged && !vlans.isTunnel ? frame.tags.popLast() : nil
        guard let id = tag?.id ?? vlans.native else { return }
        guard vlans.run(of: id) != nil else {
            closedPort = closedPort ?? (port.name, id)
            return
        }
        leave(bridge, by: port, frame, in: id)
    }

    /// The frame leaves through all other ports; on a bridge with VLANs, through those in its VLAN.
    /// The bridge itself counts as the host's port.
    private mutating func leave(
        _ bridge: Link, by port: Link, _ frame: Frame, in id: UInt16? = nil
    ) {
        let place = Place(bridge: bridge, vlan: id ?? frame.tags.last?.id)
        guard visited.insert(place).inserted else { return }
        places.append(place)
        let outward = table.exits(of: bridge)
        let back = wayBack.filter { $0.master == bridge.index && !outward.contains($0) }
        for exit in outward + back + [bridge] where exit.index != port.index {
            var frame = frame
            let leadsToHost = exit.index == bridge.index || exit.kind == .port
            if let id {
                guard let run = vlans(of: exit)?.run(of: id) else {
                    if !leadsToHost { closedPort = closedPort ?? (exit.name, id) }
                    continue
                }
                if !run.isUntagged { frame.tags.append(Tag(id: id, isService: bridge.isService)) }
            }
            if leadsToHost {
                arrive(frame, at: exit)
            } else {
                send(frame, by: exit)
            }
        }
    }

    /// Follows a frame out through a link. If that is a member of `bond`, the bond is the uplink.
    private mutating func send(_ frame: Frame, by link: Link, of bond: Link? = nil) {
        guard frame.chain.count < Self.maximumLinks else { return }
        guard link.guestPort == nil else { return receive(frame, at: link) }
        passed.append(link)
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
            if members.isEmpty { exit(frame, by: link, of: bond) }
        case .veth, .nic, .vxlan, .tap, .other:
            // A veth pair that ends in another namespace and is no guest's counts as a physical
            // interface. A tap that is no guest's is a tunnel: that of OpenVPN, tinc or ZeroTier.
            exit(frame, by: link, of: bond)
        case .bridge: enter(link.index, by: link, frame)
        case .port: enter(link.master, by: link, frame)
        case .vrf: break
        }
    }

    private mutating func sendBelow(_ frame: Frame, from link: Link, of bond: Link?) {
        guard link.namespaceBelow == nil else { return exit(frame, by: link, of: bond) }
        guard let below = table[link.below] else { return }
        send(frame, by: below, of: bond)
    }

    private mutating func exit(_ frame: Frame, by link: Link, of bond: Link?) {
        exits.append(
            Exit(uplink: (bond ?? link).name, link: link, tags: frame.tags, chain: frame.chain))
    }

    /// The host gets a frame through a link. If there is a VLAN link for its tag on top of that
    /// link, it gets the frame; otherwise the bridge or bond that the link is a port of gets it.
    private mutating func arrive(_ frame: Frame, at link: Link) {
        guard frame.chain.count < Self.maximumLinks else { return }
        if let tag = frame.tags.last,
            let upper = table.upper(of: link, vlan: tag.id, isService: tag.isService)
        {
            if wayBack.contains(link), !wayBack.contains(upper) { diversion = upper.name }
            var frame = frame.passing(upper)
            frame.tags.removeLast()
            return arrive(frame, at: upper)
        }
        for upper in wayBack where upper.kind == .upper && upper.below == link.index {
            arrive(frame.passing(upper), at: upper)
        }
        guard link.kind != .port, let master = table[link.master], master.kind != .vrf else {
            return receive(frame, at: link)
        }
        if master.kind == .bond {
            arrive(frame.passing(master), at: master)
        } else {
            enter(master.index, by: link, frame)
        }
    }

    private mutating func receive(_ frame: Frame, at link: Link) {
        if frame.tags.isEmpty { receivers.insert(link.index) }
    }
}
