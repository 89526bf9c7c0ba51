/// A difference between a guest's configuration and what its host does. The host's side counts.
package enum NetworkDrift: Hashable, Sendable {
    /// The frames are in another VLAN than the tag says, or in none.
    case vlan(tag: VLANID, live: VLANID?)
    /// The interface is on another bridge.
    case bridge(configured: String, live: String)
    /// The interface is on no bridge.
    case detached(configured: String)
    /// The host has no such bridge.
    case missingBridge(String, node: String)
}

extension NetworkDrift: CustomStringConvertible {
    package var description: String {
        switch self {
        case .vlan(let tag, let live?):
            "the configuration says VLAN \(tag), but the NIC is in VLAN \(live)"
        case .vlan(let tag, nil): "the configuration says VLAN \(tag), but the NIC is in no VLAN"
        case .bridge(let configured, let live):
            "the configuration says \(configured), but the NIC is on \(live)"
        case .detached(let configured):
            "the configuration says \(configured), but the NIC is on no bridge"
        case .missingBridge(let bridge, let node): "\(node) has no bridge \(bridge)"
        }
    }
}

extension Guest {
    /// Where the guest's host differs from the configuration, by the interface's key.
    ///
    /// - Parameter links: those of its host; `nil` if they are not known.
    package func networkDrift(on links: HostLinks?) -> [(interface: String, drift: NetworkDrift)] {
        guard !isTemplate else { return [] }
        return interfaces.compactMap { interface in
            interface.drift(isRunning: runState == .running || runState == .paused, on: links)
                .map { (interface.key, $0) }
        }
    }
}

extension GuestInterface {
    fileprivate func drift(isRunning: Bool, on links: HostLinks?) -> NetworkDrift? {
        guard let bridge else { return nil }
        // A list that was cut off cannot show that a bridge is missing.
        if let links, links.links.count < HostLinks.maximumLinks, links[bridge] == nil {
            return .missingBridge(bridge, node: links.node)
        }
        guard isRunning, let attachment, attachment.doubt == nil else { return nil }
        guard let live = attachment.bridge else {
            // That is how Proxmox unplugs a container's cable.
            return isLinkDown ? nil : .detached(configured: bridge)
        }
        if live != bridge { return .bridge(configured: bridge, live: live) }
        guard let tag = attachment.tag, tag != attachment.vlan else { return nil }
        // Bridges put ports without a tag in VLAN 1, and their frames leave untagged.
        if tag.number == 1, attachment.vlan == nil { return nil }
        return .vlan(tag: tag, live: attachment.vlan)
    }
}
