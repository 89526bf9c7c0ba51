/// An IPv6 prefix that a router advertises on a bridge and VLAN (RFC 4861), or did so recently.
package struct LinkPrefix: Hashable, Sendable {
    /// The bridge and VLAN on which router advertisements are received.
    package struct Link: Hashable, Comparable, Sendable {
        package let bridge: String
        /// The VLAN; `nil` for the frames that reach the bridge itself without a tag.
        package let vlan: VLANID?

        package init(bridge: String, vlan: VLANID? = nil) {
            self.bridge = bridge
            self.vlan = vlan
        }

        package static func < (left: Self, right: Self) -> Bool {
            (left.bridge, left.vlan?.number ?? 0) < (right.bridge, right.vlan?.number ?? 0)
        }
    }

    /// Whether addresses in a prefix work. The numbers are stored.
    package enum Status: UInt8, Hashable, Sendable {
        case preferred = 1
        /// It is not preferred, and has no successor, as while the router restarts.
        case deprecated
        /// Another prefix of its kind has taken its place.
        case ended
        /// No router has advertised it for its valid time.
        case expired
        /// It was deprecated, and its valid time is over.
        case withdrawn

        /// Whether the prefix is still valid, so that guests keep their addresses in it.
        package var isValid: Bool { self == .preferred || self == .deprecated }

        /// Whether the prefix's valid lifetime is over, and no other prefix has replaced it.
        package var hasRunOut: Bool { self == .expired || self == .withdrawn }
    }

    package let prefix: CIDR
    /// The link-local address of the router that last advertised it.
    package var router: IPAddress
    package var status: Status
    /// The longest valid lifetime advertised while the prefix had this status. The countdown
    /// restarts from it after a host has not been listening.
    package var validSeconds: UInt32?

    package init(_ prefix: CIDR, router: IPAddress, status: Status) {
        self.prefix = prefix
        self.router = router
        self.status = status
    }
}

extension HostLinks {
    /// The advertised prefixes on the link of a guest's NIC.
    package func prefixes(on nic: GuestInterface) -> [LinkPrefix] {
        guard !prefixes.isEmpty, let bridge = nic.attachment?.bridge ?? nic.bridge else {
            return []
        }
        var links = [LinkPrefix.Link(bridge: bridge, vlan: nic.vlan)]
        if let vlan = nic.vlan {
            // Proxmox makes a bridge for a tag. A NIC without one is in the VLAN of its bridge.
            let isTagged = nic.attachment.map { $0.tag != nil } ?? true
            links.append(.init(bridge: isTagged ? "\(bridge)v\(vlan)" : bridge))
        }
        return links.flatMap { prefixes[$0] ?? [] }
    }
}
