import ForeignInventory
package import HTTPClient
package import Inventory

/// The settings for syncing guests to one NetBox.
package struct NetBoxSettings: Sendable {
    /// Scheme, host, port and, where NetBox has one, path: `ipam.netbox.url`.
    package var baseURL: String
    /// The token that requests are sent with.
    package var token: Secret
    /// Our cluster's id, as written in ownership marks.
    package var cluster: ClusterID
    /// The cluster id that we used before a backup was restored; its marks still count as ours.
    package var interim: ClusterID?
    /// The NetBox cluster that VMs are put into, by its name.
    package var clusterName: String
    /// The fields that are written; the others are left to people.
    package var fields = Set(NetBoxField.Choice.allCases)
    /// Values for new objects, in fields that pipam does not change later.
    package var defaults = NetBoxDefaults()
    /// Whether a plan is only shown, before the custom fields for marks are created.
    package var awaitsFields = false
    /// Which TLS certificates of the server are trusted.
    package var trust = HTTPTrust()
    /// The timeout of a write request. A new leader waits this long before it writes.
    package var writeDeadline: Duration = .seconds(60)
    /// The timeout of a read request.
    package var readDeadline: Duration = .seconds(60)

    /// Creates settings from the required values, with defaults for the rest.
    package init(baseURL: String, token: Secret, cluster: ClusterID, clusterName: String) {
        self.baseURL = baseURL
        self.token = token
        self.cluster = cluster
        self.clusterName = clusterName
    }

    /// Returns the row with a mark of the `interim` cluster id rewritten to name `cluster`.
    func assumingOurs(_ row: NetBoxRow) -> NetBoxRow {
        var row = row
        if let mark = row.mark { row.assume(mark.moved(from: interim, to: cluster)) }
        return row
    }
}
