import ForeignInventory
package import HTTPClient
package import Inventory
import ProviderDescriptors

/// The settings for syncing guests to one NetBox.
package struct NetBoxSettings: Equatable, Sendable {
    /// Scheme, host, port and, where NetBox has one, path: `ipam.netbox.url`.
    package var baseURL: String
    /// The token that requests are sent with.
    package var token: Secret
    /// The NetBox cluster that VMs are put into, by its name.
    package var clusterName: String
    /// The fields that are written; the others are left to people. The comments get the guests'
    /// notes, in which people keep passwords.
    package var fields = Set(NetBoxField.Choice.allCases).subtracting([.comments])
    /// Values for new objects, in fields that pipam does not change later.
    package var defaults = NetBoxDefaults()
    /// The networks in which NetBox chooses the addresses for claims.
    package var claimNetworks: [CIDR] = []
    /// Whether a plan is only shown, before the custom fields for marks are created.
    var awaitsFields = false
    /// Which TLS certificates of the server are trusted.
    package var trust = HTTPTrust()
    /// The timeout of a request. A new leader waits this long before it writes.
    package var timeout: Duration = .seconds(60)

    package var isAutomaticallyApproved = false
    package var delay = Duration.seconds(5)
    package var cluster: ClusterID
    package var former = FormerClusters()

    /// Creates settings from the required values, with defaults for the rest.
    package init(
        baseURL: String, token: Secret, cluster: ClusterID = .placeholder,
        clusterName: String = "Proxmox VE"
    ) {
        self.baseURL = baseURL
        self.token = token
        self.cluster = cluster
        self.clusterName = clusterName
    }

    /// The site whose cluster at NetBox is meant, as marks name it.
    private(set) var site = SiteID.lone

    /// The settings for the VMs of one site, as marks name it.
    func at(_ site: SiteID) -> NetBoxSettings {
        var settings = self
        settings.site = site
        return settings
    }

    /// The name of that site's cluster. Another site than the first gets one with its own name.
    var siteClusterName: String {
        guard site != .lone else { return clusterName }
        return clusterName.lowercased() == site.name ? "\(site) (site)" : site.name
    }

    /// The mark of that cluster.
    var clusterMark: GuestMark { GuestMark(cluster, at: site) }

    /// Returns the row with a mark of a `former` cluster rewritten to name `cluster`.
    func assumingOurs(_ row: NetBoxRow) -> NetBoxRow {
        var row = row
        if let mark = row.mark { row.assume(mark.moved(from: former, to: cluster)) }
        row.releasedMark = row.releasedMark?.moved(from: former, to: cluster)
        return row
    }
}
