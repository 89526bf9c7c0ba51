import Inventory
import Bridging
import CNetlink

/// A change of one of the host's links, as the kernel reports it.
enum LinkEvent: Hashable {
    /// The link is new or has changed.
    case link(Link)
    case gone(index: Int32)
    /// The present VLANs of a bridge or of its port; `nil` if it is no port any more.
    case vlans(index: Int32, PortVLANs?)

    /// Parses a netlink message; `nil` if it is malformed or not about a link.
    init?(_ message: NetlinkMessage) {
        guard let index = message.body.i32(at: 4), index > 0 else { return nil }
        // A port that leaves its bridge causes RTM_DELLINK too, with AF_BRIDGE.
        let isPort = message.body.u8() == UInt8(AF_BRIDGE)
        switch message.type {
        case Int(RTM_NEWLINK) where isPort:
            self = .vlans(index: index, PortVLANs.read(message.body)?.vlans)
        case Int(RTM_DELLINK):
            self = isPort ? .vlans(index: index, nil) : .gone(index: index)
        case Int(RTM_NEWLINK):
            guard let link = Link(message.body) else { return nil }
            self = .link(link)
        default: return nil
        }
    }
}

extension LinkTable {
    /// The links after these events; `nil` if the events do not say enough, and the kernel has to
    /// be asked.
    func after(_ events: [LinkEvent]) -> LinkTable? {
        var links = Dictionary(uniqueKeysWithValues: all.map { ($0.index, $0) })
        var vlans = allVLANs
        let hadVLANs = hasVLANs
        for event in events {
            switch event {
            case .link(let link):
                let former = links.updateValue(link, forKey: link.index)
                // No event has the VLANs of a new bridge as seen from the host.
                guard former == link || !link.hasVLANs && former?.hasVLANs != true else {
                    return nil
                }
            case .gone(let index):
                vlans[index] = nil
                guard links.removeValue(forKey: index)?.hasVLANs != true else { return nil }
            // VLANs count only if a bridge has a table of them.
            case .vlans(let index, let found): if hadVLANs { vlans[index] = found }
            }
        }
        // No event says into which namespace the other end of a veth pair was moved.
        let hasLostEnds = links.values.contains {
            $0.kind == .veth && $0.namespaceBelow == nil && links[$0.below] == nil
        }
        return hasLostEnds ? nil : LinkTable(Array(links.values), vlans: vlans)
    }
}
