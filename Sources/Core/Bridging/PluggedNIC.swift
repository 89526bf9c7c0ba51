import Inventory

/// A guest's NIC as Proxmox would connect it (`tap_plug` of PVE::Network).
struct PluggedNIC {
    /// The way of the guest's frames.
    let path: FramePath
    /// The host's links afterwards, if Proxmox would add or move any.
    let changedTable: LinkTable?

    /// The longest name that the kernel allows for a link.
    private static let maximumNameOctets = 15

    /// Throws the reason for which Proxmox would refuse to start the guest.
    init(on bridge: Link, tag: VLANID?, of table: LinkTable) throws(NICFault) {
        var master = bridge.index
        var changed: LinkTable?
        if let tag, !bridge.hasVLANs {
            (changed, master) = try Self.addingBridge(for: tag, beside: bridge, to: table)
        }
        let native = tag?.number ?? (bridge.isSwitchBridge ? 0 : 1)
        let vlans = PortVLANs(native: native, runs: [.init(ids: native...native, isUntagged: true)])
        let port = Link(index: -1, name: "tap100i0", kind: .tap, master: master)
        path = FramePath(fromGuestAt: port, in: vlans, of: changed ?? table)
        changedTable = changed
    }

    /// For a tag on a bridge that is not VLAN aware, Proxmox makes the bridge `vmbr0v5`, and puts a
    /// VLAN link on each of the bridge's NICs into it. It takes a link that has the name already.
    private static func addingBridge(
        for tag: VLANID, beside bridge: Link, to table: LinkTable
    ) throws(NICFault) -> (table: LinkTable?, bridge: Int32) {
        let nics = table.exits(of: bridge).filter(\.canCarryVLANLinks)
        guard !nics.isEmpty else { throw .noNICForTag }
        let name = "\(bridge.name)v\(tag)"
        if let made = table[name],
            nics.allSatisfy({ table["\($0.name).\(tag)"]?.master == made.index })
        {
            return (nil, made.index)
        }
        var links = Dictionary(uniqueKeysWithValues: table.all.map { ($0.index, $0) })
        var last = links.keys.max() ?? 0
        func add(_ name: String, _ kind: Link.Kind, below: Int32 = 0) throws(NICFault) -> Link {
            guard name.utf8.count <= maximumNameOctets else { throw .nameTooLong(name) }
            last += 1
            return Link(index: last, name: name, kind: kind, below: below)
        }
        let made = if let known = table[name] { known } else { try add(name, bridge.kind) }
        links[made.index] = made
        for nic in nics {
            let name = "\(nic.name).\(tag)"
            let present = table[name] ?? table.upper(of: nic, vlan: tag.number, isService: false)
            if let present, present.name != name || ![0, made.index].contains(present.master) {
                throw .vlanLinkInUse(present.name)
            }
            var link =
                if let present { present } else {
                    try add(name, .vlan(id: tag.number), below: nic.index)
                }
            link.master = made.index
            links[link.index] = link
        }
        return (LinkTable(Array(links.values), vlans: table.allVLANs), made.index)
    }
}

extension Link {
    /// Whether Proxmox puts a VLAN link on this port of a bridge. A link of an unknown kind counts.
    fileprivate var canCarryVLANLinks: Bool {
        switch kind {
        case .nic, .bond, .vlan, .other: true
        case .bridge, .upper, .veth, .tap, .port, .vxlan, .vrf: false
        }
    }
}
