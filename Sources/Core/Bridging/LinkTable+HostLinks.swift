package import Inventory

// The kernel's links as the cluster stores them, and back.

extension LinkTable {
    /// The links that belong to no guest and that guests' frames can pass through: bridges and
    /// bonds with their ports, VLANs with the links below them, and tunnels.
    package var hostLinks: [HostLink] {
        let own = all.filter { link in
            link.owner == nil && !link.name.isEmpty && !link.leadsIntoContainer
        }
        let carriers = Set(own.filter(\.liesOnAnother).map(\.below))
        return own.filter { $0.joinsOthers || $0.master != 0 || carriers.contains($0.index) }
            .map(hostLink).sorted { $0.name < $1.name }
    }

    private func hostLink(_ link: Link) -> HostLink {
        let below = link.namespaceBelow == nil ? self[link.below] : nil
        var forwarding = LinkForwarding()
        forwarding.role = link.role
        forwarding.isService = link.isService
        if link.hasVLANs || self[link.master]?.hasVLANs == true {
            forwarding.vlans = vlans(of: link)
        }
        var shown = HostLink(
            name: link.name, kind: HostLink.Kind(link.kind), master: self[link.master]?.name,
            below: below?.name)
        if link.kind == .port {
            // The host's own interface on top of the bridge, like `vmbr0.9` on a Linux bridge, and
            // not an uplink.
            let vlan = vlans(of: link)?.native.flatMap { VLANID(Int($0)) }
            shown = HostLink(
                name: link.name, kind: vlan.map { .vlan($0) } ?? .other, below: shown.master)
            swap(&forwarding.vlans, &forwarding.switchVLANs)
        } else if let end = below, end.name.isEmpty {
            // An internal port of Open vSwitch that is also a port of a Linux bridge, as of a vnet.
            shown = HostLink(
                name: link.name, kind: .other, master: shown.master, below: self[end.master]?.name)
            forwarding.role = .switchPort
            forwarding.switchVLANs = vlans(of: end)
        }
        let ranges = [forwarding.vlans, forwarding.switchVLANs].map { $0?.runs.count ?? 0 }
        if link.kind != .other("openvswitch"),
            ranges.allSatisfy({ $0 <= HostLinks.maximumVLANRanges })
        {
            shown.forwarding = forwarding
        }
        return shown
    }

    /// The table that a host's stored links stand for; `nil` unless they tell how frames pass each.
    init?(_ host: HostLinks) {
        guard host.links.count < HostLinks.maximumLinks else { return nil }
        let indexes = Dictionary(zip(host.links.map(\.name), Int32(1)...)) { $1 }
        let index = { (name: String?) in name.flatMap { indexes[$0] } ?? 0 }
        var links: [Link] = []
        var vlans: [Int32: PortVLANs] = [:]
        for link in host.links {
            guard let forwarding = link.forwarding else { return nil }
            let own = index(link.name)
            var (kind, master, below) = (link.kernelKind, index(link.master), index(link.below))
            vlans[own] = forwarding.vlans
            if forwarding.role == .switchPort, link.master == nil {
                (kind, master, below) = (.port, below, 0)
                vlans[own] = forwarding.switchVLANs
            } else if forwarding.role == .switchPort {
                let end = own + Int32(host.links.count)
                links.append(Link(index: end, name: "", kind: .veth, master: below, below: own))
                vlans[end] = forwarding.switchVLANs
                (kind, below) = (.veth, end)
            }
            var made = Link(
                index: own, name: link.name, kind: kind, isService: forwarding.isService,
                master: master, below: below)
            if made.liesOnAnother, below == 0 { made.namespaceBelow = 0 }
            links.append(made)
        }
        self.init(links, vlans: vlans)
    }
}

extension HostLink {
    fileprivate var kernelKind: Link.Kind {
        let role = forwarding?.role
        return switch kind {
        case .nic: .nic
        case .bridge(let hasVLANs):
            .bridge(isFiltering: hasVLANs, defaultVLAN: role == .switchBridge ? 0 : 1)
        case .bond: .bond
        case .vlan(let id): .vlan(id: id.number)
        case .vxlan(let network): .vxlan(network: network)
        case .other: role == .upper ? .upper : role == .pairEnd ? .veth : .other("")
        }
    }
}

extension Link {
    /// Whether this is a VLAN link, or an enslaved macvlan or similar, whose parent link may carry
    /// guests' frames.
    fileprivate var liesOnAnother: Bool { isVLAN || (kind == .upper && master != 0) }

    fileprivate var role: LinkForwarding.Role {
        switch kind {
        case .upper: .upper
        case .veth where namespaceBelow == nil: .pairEnd
        case .port: .switchPort
        default: isSwitchBridge ? .switchBridge : .ordinary
        }
    }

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
