package import Inventory

/// The bridge and VLAN tag in a guest's configuration.
package struct NICPlace: Hashable, Sendable {
    package let bridge: String
    package let tag: VLANID?

    package init(bridge: String, tag: VLANID?) {
        self.bridge = bridge
        self.tag = tag
    }
}

/// A host whose links are known well enough to try on them a NIC that does not exist yet.
package struct TracedHost: Sendable {
    let node: String
    private let table: LinkTable
    /// The links that have addresses of the host.
    private let addressed: [(link: Link, addresses: [InterfaceAddress])]

    /// `nil` unless the host has reported how frames pass all of its links.
    package init?(_ host: HostLinks) {
        guard let table = LinkTable(host) else { return nil }
        node = host.node
        self.table = table
        addressed = host.links.filter { !$0.addresses.isEmpty }.compactMap { shown in
            table[shown.name].map { ($0, shown.addresses) }
        }
    }

    /// How a NIC would be connected; `nil` if the host lacks the bridge, or Proxmox would refuse.
    package func attachment(at place: NICPlace) -> Attachment? {
        guard let bridge = bridge(named: place.bridge) else { return nil }
        return (try? PluggedNIC(on: bridge, tag: place.tag, of: table))?.path.attachment
    }

    func hasUplink(at place: NICPlace) -> Bool { attachment(at: place)?.hasUplink == true }

    func bridge(named name: String) -> Link? {
        guard let link = table[name], case .bridge = link.kind else { return nil }
        return link
    }

    /// The links on which the host has an address in a network.
    func links(in network: CIDR) -> [Link] {
        addressed.filter { $0.addresses.contains { network.contains($0.address) } }.map(\.link)
    }

    /// The places that the host's own frames in a network reach, the nearest first.
    func places(in network: CIDR) -> [NICPlace] {
        links(in: network).flatMap { FramePath(fromHostAt: $0, of: table).places }.map { place in
            // Without a tag, Proxmox puts a NIC into VLAN 1, whatever the bridge's default is.
            let isUntagged =
                place.bridge.hasVLANs && !place.bridge.isSwitchBridge && place.vlan == 1
            let tag = isUntagged ? nil : place.vlan.flatMap { VLANID(Int($0)) }
            return NICPlace(bridge: place.bridge.name, tag: tag)
        }
    }

    /// Why a NIC would not work in a network; `nil` if nothing shows that, or the host lacks the
    /// bridge.
    ///
    /// - Parameter hasOutsideRouter: whether the network's gateway is neither a guest nor a host.
    func fault(at place: NICPlace, in network: CIDR?, hasOutsideRouter: Bool) -> NICFault? {
        guard let bridge = bridge(named: place.bridge) else { return nil }
        let nic: PluggedNIC
        do {
            nic = try PluggedNIC(on: bridge, tag: place.tag, of: table)
        } catch {
            return error
        }
        if let changed = nic.changedTable, let link = linkCutOff(in: changed) {
            return .cutsOffHost(at: link.name)
        }
        if let link = nic.path.linkLosingReplies {
            let isUplink = nic.path.exits.contains { $0.uplink == link }
            return isUplink ? .repliesInOtherVLAN(uplink: link) : .repliesTaken(by: link)
        }
        guard nic.path.exits.isEmpty, let port = nic.path.closedPort else { return nil }
        // A VLAN that stays on the host is no fault, unless the network is known to go further.
        let goesFurther =
            hasOutsideRouter
            || (network.map(links) ?? []).contains {
                FramePath(fromHostAt: $0, of: table).worksBothWays
            }
        return goesFurther ? .vlanNotCarried(port.vlan, by: port.name) : nil
    }

    /// The first link with an address that works now, and would not with other links.
    private func linkCutOff(in changed: LinkTable) -> Link? {
        addressed.map(\.link).first { link in
            FramePath(fromHostAt: link, of: table).worksBothWays
                && !FramePath(fromHostAt: changed[link.index] ?? link, of: changed).worksBothWays
        }
    }
}
