/// The other clusters whose marks at providers count as ours: this one as it was before a restore,
/// and the pipams that sites were before they joined.
package struct FormerClusters: Hashable, Sendable {
    /// The site whose guests each one's marks are about; `.lone` where the marks say so themselves.
    private var sites: [ClusterID: SiteID] = [:]

    package init(_ interim: ClusterID? = nil) {
        if let interim { sites[interim] = .lone }
    }

    package var isEmpty: Bool { sites.isEmpty }

    /// Their ids, sorted.
    package var ids: [ClusterID] { sites.keys.sorted { ($0.high, $0.low) < ($1.high, $1.low) } }

    /// Counts a cluster's marks as ours, for the guests of a site.
    package mutating func add(_ cluster: ClusterID, of site: SiteID) { sites[cluster] = site }

    /// The one whose id a mark has in this form, with its site.
    package func cluster(named text: some StringProtocol) -> (id: ClusterID, site: SiteID)? {
        sites.first { $0.key.description == text }.map { ($0.key, $0.value) }
    }
}
