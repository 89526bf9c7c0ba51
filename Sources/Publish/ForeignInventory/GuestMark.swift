package import Inventory
package import Planning

/// The mark of an object at an IPAM server: the cluster's id, the guest's number and its
/// incarnation, which tells it from an earlier guest with that number.
package struct GuestMark: Hashable, Sendable {
    /// The mark's text at the server: `cluster/number/incarnation`.
    package let text: String

    /// The mark of a guest's objects.
    ///
    /// - `cluster`: the cluster whose marks we write. After a restore, that is the lost one, not
    ///   the guest's own.
    package init(_ id: GuestID, of cluster: ClusterID) {
        text = "\(cluster)/\(id.vmid)/\(id.incarnation)"
    }

    /// The mark of objects that a cluster's guests share.
    package init(_ cluster: ClusterID) {
        text = cluster.description
    }

    /// A mark as the server has it, unchecked.
    package init(text: String) {
        self.text = text
    }

    /// The mark is one of this cluster's.
    package func belongs(to cluster: ClusterID) -> Bool {
        text == cluster.description || text.hasPrefix("\(cluster)/")
    }

    /// The mark as `cluster` would write it, if it is one of `interim`'s; otherwise itself.
    package func moved(from interim: ClusterID?, to cluster: ClusterID) -> GuestMark {
        guard let interim, belongs(to: interim) else { return self }
        return GuestMark(text: "\(cluster)\(text.dropFirst(interim.description.count))")
    }

    /// The guest's number, for people; "?" where there is none.
    package var number: String {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        return parts.count > 1 ? String(parts[1]) : "?"
    }

    /// The guest that it names; `nil` if it is another cluster's or names none.
    ///
    /// - `own`: the cluster that the guests are in now, which differs after a restore.
    package func guest(in cluster: ClusterID, now own: ClusterID) -> GuestID? {
        let parts = text.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, belongs(to: cluster), let number = UInt32(parts[1]) else {
            return nil
        }
        return GuestID(cluster: own, vmid: number, incarnation: String(parts[2]))
    }
}

extension IPAMPlanRequest {
    /// The guest that a mark names, as the agent knows it; `nil` if it is another cluster's.
    ///
    /// - `cluster`: whose marks we write.
    package func guest(named mark: GuestMark, in cluster: ClusterID) -> GuestID? {
        let known = guests.keys.first ?? only?.first ?? leftOut.first
        return mark.guest(in: cluster, now: known?.cluster ?? cluster)
    }
}
