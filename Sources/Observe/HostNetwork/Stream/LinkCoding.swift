import Inventory

extension FrameWriter {
    mutating func put(_ links: HostLinks) {
        put(links.node)
        put(links.hasPendingChanges)
        put(links.links) { writer, link in
            writer.put(link.name)
            let (kind, number) = link.kind.code
            writer.put(kind)
            writer.put(number)
            writer.put(link.master ?? "")
            writer.put(link.below ?? "")
            writer.put(link.addresses) { $0.put($1) }
            writer.put(vlans: link.vlans)
            writer.put(link.forwarding != nil)
            if let forwarding = link.forwarding { writer.put(forwarding) }
        }
        put(links.furtherAddresses) { $0.put($1) }
        put(links.exceedsLimit)
    }

    private mutating func put(_ forwarding: LinkForwarding) {
        put(forwarding.role.rawValue)
        put(forwarding.isService)
        put(port: forwarding.vlans)
        put(port: forwarding.switchVLANs)
    }

    private mutating func put(port: PortVLANs?) {
        put(port != nil)
        guard let port else { return }
        put(port.native != nil)
        if let native = port.native { put(native) }
        put(port.runs) { writer, run in
            writer.put(run.ids.lowerBound)
            writer.put(run.ids.upperBound)
            writer.put(run.isUntagged)
        }
        put(port.isTunnel)
    }

    mutating func put(vlans: [ClosedRange<UInt16>]) {
        put(vlans) { writer, range in
            writer.put(range.lowerBound)
            writer.put(range.upperBound)
        }
    }
}

extension FrameReader {
    mutating func links() throws(FrameError) -> HostLinks {
        let node = try text()
        let hasPendingChanges = try flag()
        let links = try list { reader throws(FrameError) in
            let name = try reader.text()
            guard let kind = HostLink.Kind(code: try reader.u8(), number: try reader.u32()) else {
                throw FrameError.malformed
            }
            var link = HostLink(
                name: name, kind: kind, master: try reader.optionalText(),
                below: try reader.optionalText())
            link.addresses = try reader.list { reader throws(FrameError) in try reader.address() }
            link.vlans = try reader.vlans()
            if try reader.flag() { link.forwarding = try reader.forwarding() }
            return link
        }
        var host = HostLinks(node: node, links: links, hasPendingChanges: hasPendingChanges)
        host.furtherAddresses = try list { reader throws(FrameError) in try reader.ip() }
        host.exceedsLimit = try flag()
        return host
    }

    private mutating func forwarding() throws(FrameError) -> LinkForwarding {
        guard let role = LinkForwarding.Role(rawValue: try u8()) else { throw .malformed }
        var forwarding = LinkForwarding()
        forwarding.role = role
        forwarding.isService = try flag()
        forwarding.vlans = try portVLANs()
        forwarding.switchVLANs = try portVLANs()
        return forwarding
    }

    private mutating func portVLANs() throws(FrameError) -> PortVLANs? {
        guard try flag() else { return nil }
        let native = try flag() ? try u16() : nil
        let runs = try list { reader throws(FrameError) in
            PortVLANs.Run(ids: try reader.vlanRange(), isUntagged: try reader.flag())
        }
        return PortVLANs(native: native, runs: runs, isTunnel: try flag())
    }

    mutating func vlans() throws(FrameError) -> [ClosedRange<UInt16>] {
        try list { reader throws(FrameError) in try reader.vlanRange() }
    }

    private mutating func vlanRange() throws(FrameError) -> ClosedRange<UInt16> {
        let first = try u16()
        let last = try u16()
        guard first <= last else { throw .malformed }
        return first...last
    }
}

extension HostLink.Kind {
    fileprivate var code: (UInt8, number: UInt32) {
        switch self {
        case .nic: (0, 0)
        case .bridge(let hasVLANs): (1, hasVLANs ? 1 : 0)
        case .bond: (2, 0)
        case .vlan(let id): (3, UInt32(id.number))
        case .vxlan(let network): (4, network)
        case .other: (5, 0)
        }
    }

    fileprivate init?(code: UInt8, number: UInt32) {
        switch code {
        case 0: self = .nic
        case 1: self = .bridge(hasVLANs: number == 1)
        case 2: self = .bond
        case 3:
            guard let id = VLANID(Int(number)) else { return nil }
            self = .vlan(id)
        case 4: self = .vxlan(network: number)
        case 5: self = .other
        default: return nil
        }
    }
}
