import ClusterMembership
import ConfigurationFiles
import GuardedFiles
import GuestObservation
import Inventory
import Proxmox
import Threads

extension ConfigurationFile.Loaded {
    /// How long a joining host waits for Proxmox's host list. It joins even if the API is down.
    private static let installationTimeout = Duration.seconds(4)

    /// The hosts that Proxmox's API lists; `nil` if there is no API, or no answer soon.
    func hostList(site: SiteID) async -> ProxmoxHostList? {
        guard !configuration.proxmox.urls.isEmpty else { return nil }
        let list = await firstOf(within: .seconds(1)) {
            try? await makeSource(site: site).hostList()
        }
        return list.flatMap(\.self)
    }

    /// The Proxmox hosts that this configuration reads; `nil` if that cannot be found out now.
    func installation(site: SiteID) async -> ProxmoxInstallation? {
        guard !configuration.proxmox.urls.isEmpty else {
            return FolderListing.names(in: "\(Configuration.Cluster.proxmoxRoot)/nodes")
                .map(ProxmoxInstallation.init(folders:))
        }
        let hosts = await firstOf(within: Self.installationTimeout) {
            (try? await makeSource(site: site).hosts()) ?? []
        }
        return hosts.flatMap { $0.isEmpty ? nil : ProxmoxInstallation($0) }
    }
}
