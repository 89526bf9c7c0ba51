package import Inventory

/// The hosts beyond a split of the Proxmox cluster. What this host reads says nothing about their
/// guests, and one of its own guests may have the same VMID as one of them.
package struct OtherSide: Sendable {
    private let members: Set<String>
    private let ownHosts: ProxmoxHostList?

    /// - Parameter members: the names of the members there. Proxmox may still list them on this
    ///   side.
    package init(members: Set<String>, ownHosts: ProxmoxHostList?) {
        self.members = members
        self.ownHosts = ownHosts
    }

    /// Whether a host is on that side, with or without an agent.
    package func has(_ host: String) -> Bool {
        members.contains(host) || ownHosts?.lacks(host) == true
    }
}
