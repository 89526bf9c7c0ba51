package import Inventory
package import Planning

/// The ownership mark of an object at an IPAM server: the cluster's id, the VMID and the guest's
/// incarnation, which distinguishes it from an earlier guest with that VMID.
package struct GuestMark: Hashable, Sendable {
    /// The mark's text at the server: `cluster/number/incarnation`, where the number is like
    /// `lab:100` for a guest of another site than the first.
    package let text: String

    /// The mark of a guest's objects. That of the first site names no site, as before there were
    /// any.
    ///
    /// - Parameter cluster: the cluster whose marks we write; after a restore, the lost one.
    package init(_ id: GuestID, of cluster: ClusterID, firstSite: SiteID = .lone) {
        let vmid = VMID(id.vmid.number, at: id.site == firstSite ? .lone : id.site)
        text = "\(cluster)/\(vmid)/\(id.incarnation)"
    }

    /// The mark of objects that the guests of a site share; `.lone` stands for the first site.
    package init(_ cluster: ClusterID, at site: SiteID = .lone) {
        text = site == .lone ? cluster.description : "\(cluster)/\(site):"
    }

    /// The site that the mark names; `.lone` for the first one.
    package var site: SiteID { SiteID.split(number, usual: .lone)?.site ?? .lone }

    /// A mark as the server has it, unchecked.
    package init(text: String) {
        self.text = text
    }

    /// Whether the mark names `cluster`.
    package func belongs(to cluster: ClusterID) -> Bool {
        text == cluster.description || text.hasPrefix("\(cluster)/")
    }

    /// Rewrites a mark of a former cluster to name `cluster`, and the site that the former one has
    /// become. Returns any other mark unchanged.
    package func moved(from former: FormerClusters, to cluster: ClusterID) -> GuestMark {
        let id = text.prefix { $0 != "/" }
        guard !former.isEmpty, let site = former.cluster(named: id)?.site else { return self }
        let rest = text.dropFirst(id.count)
        guard !rest.isEmpty else { return GuestMark(cluster, at: site) }
        let isBare = UInt32(number) != nil
        return GuestMark(
            text: "\(cluster)/" + (isBare ? site : .lone).qualifying("\(rest.dropFirst())"))
    }

    /// The VMID in the mark, for messages; "?" if there is none.
    package var number: String {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        return parts.count > 1 ? String(parts[1]) : "?"
    }

    /// The guest that the mark names; `nil` if it is another cluster's or names none.
    ///
    /// - Parameter site: the one that a mark without a site stands for.
    package func guest(in cluster: ClusterID, at site: SiteID) -> GuestID? {
        let parts = text.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, belongs(to: cluster), let vmid = VMID(String(parts[1]), usual: site)
        else {
            return nil
        }
        return GuestID(vmid: vmid, incarnation: String(parts[2]))
    }
}

extension IPAMPlanRequest {
    /// The guest that a mark names, as the agent knows it; `nil` if it is another cluster's.
    ///
    /// - Parameter cluster: whose marks we write.
    package func guest(named mark: GuestMark, in cluster: ClusterID) -> GuestID? {
        mark.guest(in: cluster, at: firstSite)
    }

    /// The mark of a guest's objects.
    package func mark(of id: GuestID, in cluster: ClusterID) -> GuestMark {
        GuestMark(id, of: cluster, firstSite: firstSite)
    }

    /// A site as marks name it: `.lone` for the first one.
    package func marked(_ site: SiteID) -> SiteID { site == firstSite ? .lone : site }
}
