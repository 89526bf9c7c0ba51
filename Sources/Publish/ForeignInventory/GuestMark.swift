package import Inventory
package import Planning

/// The ownership mark of an object at an IPAM server: the cluster's id, the VMID and the guest's
/// incarnation, which distinguishes it from an earlier guest with that VMID.
package struct GuestMark: Hashable, Sendable {
    /// The mark's text at the server: `cluster/number/incarnation`.
    package let text: String

    /// The mark of a guest's objects.
    ///
    /// - Parameter cluster: the cluster whose marks we write; after a restore, the lost one.
    package init(_ id: GuestID, of cluster: ClusterID) {
        text = "\(cluster)/\(id.vmid.number)/\(id.incarnation)"
    }

    /// The mark of objects that a cluster's guests share.
    package init(_ cluster: ClusterID) {
        text = cluster.description
    }

    /// A mark as the server has it, unchecked.
    package init(text: String) {
        self.text = text
    }

    /// Whether the mark names `cluster`.
    package func belongs(to cluster: ClusterID) -> Bool {
        text == cluster.description || text.hasPrefix("\(cluster)/")
    }

    /// Rewrites a mark of `interim` to name `cluster`; returns any other mark unchanged.
    package func moved(from interim: ClusterID?, to cluster: ClusterID) -> GuestMark {
        guard let interim, belongs(to: interim) else { return self }
        return GuestMark(text: "\(cluster)\(text.dropFirst(interim.description.count))")
    }

    /// The VMID in the mark, for messages; "?" if there is none.
    package var number: String {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        return parts.count > 1 ? String(parts[1]) : "?"
    }

    /// The guest that the mark names; `nil` if it is another cluster's or names none.
    ///
    /// - Parameter site: the one whose guests have marks of `cluster`.
    package func guest(in cluster: ClusterID, at site: SiteID) -> GuestID? {
        let parts = text.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, belongs(to: cluster), let number = UInt32(parts[1]) else {
            return nil
        }
        return GuestID(vmid: VMID(number, at: site), incarnation: String(parts[2]))
    }
}

extension IPAMPlanRequest {
    /// The guest that a mark names, as the agent knows it; `nil` if it is another cluster's.
    ///
    /// - Parameter cluster: whose marks we write.
    package func guest(named mark: GuestMark, in cluster: ClusterID) -> GuestID? {
        mark.guest(in: cluster, at: site)
    }
}
