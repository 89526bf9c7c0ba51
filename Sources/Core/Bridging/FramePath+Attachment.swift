package import Inventory

extension FramePath {
    /// How a guest's interface is connected.
    package static func attachment(of port: GuestPort, in table: LinkTable) -> Attachment {
        guard let link = table[port.index] else {
            return Attachment(bridge: nil, vlan: nil, uplinks: [], path: [])
        }
        return FramePath(fromGuestAt: link, in: table.vlans(of: link), of: table).attachment
    }

    var attachment: Attachment {
        let outside = Set(exits.map(\.tags.first?.id))
        // If the frame leaves in different VLANs, these are joined, and no single one is right.
        let vlan = entrance?.ownVLAN ?? (outside.count == 1 ? outside.first ?? nil : nil)
        var attachment = Attachment(
            bridge: entrance.map { configuredName($0.bridge, vlan: vlan) },
            vlan: vlan.flatMap { VLANID(Int($0)) }, trunks: entrance?.vlans?.tagged ?? [],
            uplinks: Set(exits.map(\.uplink)).sorted(),
            path: firstExit?.chain ?? entrance?.chain ?? [origin.name], doubt: doubt)
        if doubt == nil { attachment.linkLosingReplies = linkLosingReplies }
        return attachment
    }

    /// The bridge's name in the guest's configuration. For a VLAN on a bridge that does not filter
    /// VLANs, Proxmox makes another bridge: `vmbr1v50`.
    private func configuredName(_ bridge: Link, vlan: UInt16?) -> String {
        guard let vlan, bridge.name.hasSuffix("v\(vlan)") else { return bridge.name }
        let name = String(bridge.name.dropLast("v\(vlan)".count))
        guard case .bridge? = table[name]?.kind else { return bridge.name }
        return name
    }
}

extension FramePath.Entrance {
    /// The port's VLAN. A port without one of its own is in the bridge's default VLAN. If that is
    /// 1, it counts as none, since frames leave untagged.
    fileprivate var ownVLAN: UInt16? {
        guard let native = vlans?.native, case .bridge(_, let defaultVLAN) = bridge.kind else {
            return nil
        }
        return native == defaultVLAN && native <= 1 ? nil : native
    }
}
