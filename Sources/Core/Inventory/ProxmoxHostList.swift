/// The hosts that one Proxmox host counts to its cluster, online or not.
package struct ProxmoxHostList: Codable, Hashable, Sendable {
    package let names: Set<String>
    /// `false` on a host that stands alone.
    package let isCluster: Bool
    /// `false` if hosts may be missing: there is no quorum, or corosync does not run.
    package let isCertain: Bool

    package init(names: Set<String>, isCluster: Bool, isCertain: Bool) {
        self.names = names
        self.isCluster = isCluster
        self.isCertain = isCertain
    }

    /// Whether a host is certainly not in this cluster.
    package func lacks(_ name: String) -> Bool { isCertain && !names.contains(name) }
}
