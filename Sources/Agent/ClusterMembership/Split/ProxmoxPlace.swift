import Inventory

/// A node's name, and the Proxmox hosts whose guests it reads. Two members compare their places to
/// find out whether their Proxmox cluster was split.
package struct ProxmoxPlace: Codable, Hashable, Sendable {
    let name: String
    /// `nil` for a witness, and if they cannot be read.
    let hosts: ProxmoxHostList?

    /// Whether the node runs on one of these hosts, and not on another computer.
    var isHost: Bool { hosts?.names.contains(name) == true }

    /// Whether the other node runs on a Proxmox host that is certainly none of this node's.
    func lacks(_ other: ProxmoxPlace) -> Bool { other.isHost && hosts?.lacks(other.name) == true }

    /// Whether the two read different Proxmox clusters; `nil` if their lists do not tell.
    func isApart(from other: ProxmoxPlace) -> Bool? {
        if lacks(other) || other.lacks(self) { return true }
        return hosts?.isCertain == true && other.hosts?.isCertain == true ? false : nil
    }

    /// Of two that are apart, whether this is the one that has left: it stands alone, or has no
    /// quorum, or has fewer hosts.
    func hasLeft(_ other: ProxmoxPlace) -> Bool {
        rank == other.rank ? name > other.name : rank < other.rank
    }

    private var rank: Int {
        guard let hosts, hosts.isCertain else { return 0 }
        return hosts.isCluster ? hosts.names.count : -1
    }
}
