package import Inventory

/// The Proxmox hosts whose guests a node would report. A guest is known by its number, so the
/// members of a cluster have to read one and the same installation.
package struct ProxmoxInstallation: Codable, Hashable, Sendable {
    /// The hosts' addresses by their names; none where they are not known.
    private let hosts: [String: [String]]
    /// The list may name hosts that have left.
    private let mayBeStale: Bool

    /// Identifies the installation by the hosts that Proxmox's API lists.
    package init(_ hosts: [Host]) {
        self.hosts = Dictionary(hosts.map { ($0.name, $0.addresses.map(\.description)) }) { $1 }
        mayBeStale = false
    }

    /// Identifies the installation by the hosts that have a folder in Proxmox's file system.
    package init(folders: [String]) {
        hosts = Dictionary(folders.map { ($0, []) }) { $1 }
        mayBeStale = true
    }

    /// A host that shows this to be another installation than that of `known`; `nil` if none does.
    package func foreignHost(among known: [Host]) -> String? {
        guard !known.isEmpty else { return nil }
        let foreignHosts = hosts.filter { name, addresses in
            guard let host = known.first(where: { $0.name == name }) else { return true }
            return !addresses.isEmpty && !host.addresses.isEmpty
                && Set(host.addresses.map(\.description)).isDisjoint(with: addresses)
        }
        return mayBeStale && foreignHosts.count < hosts.count ? nil : foreignHosts.keys.min()
    }
}
