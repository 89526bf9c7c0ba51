import Bridging
import Inventory

extension LinkTable {
    /// The links that belong to no guest and that guests' frames can pass through: bridges and
    /// bonds with their ports, VLANs with the links below them, and tunnels.
    var hostLinks: [HostLink] {
        let own = all.filter { link in
            link.owner == nil && !link.name.isEmpty && !link.leadsIntoContainer
        }
        let carriers = Set(own.filter(\.liesOnAnother).map(\.below))
        return own.filter { $0.joinsOthers || $0.master != 0 || carriers.contains($0.index) }
            .map { link in
                guard link.kind != .port else { return internalPort(link) }
                return HostLink(
                    name: link.name, kind: HostLink.Kind(link.kind),
                    master: self[link.master]?.name,
                    below: link.namespaceBelow == nil ? self[link.below]?.name : nil)
            }
            .sorted { $0.name < $1.name }
    }

    /// Describes an internal port of Open vSwitch as the host's own interface on top of the bridge,
    /// like `vmbr0.9` on a Linux bridge, and not as an uplink.
    private func internalPort(_ link: Link) -> HostLink {
        let vlan = vlans(of: link)?.native.flatMap { VLANID(Int($0)) }
        return HostLink(
            name: link.name, kind: vlan.map { .vlan($0) } ?? .other, below: self[link.master]?.name)
    }
}

extension Link {
    /// Whether this is a VLAN link, or an enslaved macvlan or similar, whose parent link may carry
    /// guests' frames.
    fileprivate var liesOnAnother: Bool { isVLAN || (kind == .upper && master != 0) }

    /// Whether links of this kind exist to join or carry others.
    fileprivate var joinsOthers: Bool {
        switch kind {
        case .bridge, .bond, .vlan, .other("openvswitch"): true
        case .nic, .upper, .veth, .tap, .port, .vxlan, .vrf, .other: false
        }
    }
}

extension HostLink.Kind {
    fileprivate init(_ kind: Link.Kind) {
        switch kind {
        case .nic: self = .nic
        case .bridge(let isFiltering, _): self = .bridge(hasVLANs: isFiltering)
        case .bond: self = .bond
        case .vlan(let id): self = VLANID(Int(id)).map { .vlan($0) } ?? .other
        case .vxlan(let network): self = .vxlan(network: network)
        case .upper, .veth, .tap, .port, .vrf, .other: self = .other
        }
    }
}
