/// A Proxmox host, which is published under its own name and serves as name server. A report gives
/// its name and addresses; the replicated state sets the rest.
package struct Host: Hashable, Sendable {
    /// The node's name in Proxmox.
    package var name: String
    /// The host's addresses on the cluster's network, sorted.
    package var addresses: [IPAddress]
    package var site = SiteID.lone
    /// Whether NS records may name the host.
    package var isNameServer = true
    /// Whether a host or guest of another site had its name first.
    package var isNamesake = false

    package init(name: String, addresses: [IPAddress]) {
        self.name = name
        self.addresses = addresses
    }

    package var id: HostID { HostID(name, at: site) }

    /// The first label of its name in DNS; `nil` if its name is no legal label.
    package var label: HostLabel? {
        isNamesake ? HostLabel(name)?.marked(with: site) : HostLabel(name)
    }
}
