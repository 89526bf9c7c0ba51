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
        }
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
            return link
        }
        return HostLinks(node: node, links: links, hasPendingChanges: hasPendingChanges)
    }

    mutating func vlans() throws(FrameError) -> [ClosedRange<UInt16>] {
        try list { reader throws(FrameError) in
            let first = try reader.u16()
            let last = try reader.u16()
            guard first <= last else { throw FrameError.malformed }
            return first...last
        }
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
