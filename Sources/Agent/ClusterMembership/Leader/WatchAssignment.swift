package import Proxmox

/// Which guests this node reads and reports: those of its own host and, on the leader, also the
/// list of hosts and the guests of hosts that cannot report.
package struct WatchAssignment: Hashable, Sendable {
    /// The guests that this node reads.
    package let scope: CollectionScope
    /// Silent members whose guests this node reads too.
    package let covered: [String]
    /// This node leads, or is the reporter of another site than home. It also reports what concerns
    /// its whole site.
    package let isLeader: Bool
    /// On the leader, the members that read their own guests and get notices of changes in the
    /// list, sorted. Empty on others.
    package let notified: [String]

    /// The assignment of a node that is alone: all guests of the cluster.
    package static let everything = WatchAssignment(
        scope: .cluster, covered: [], isLeader: true, notified: [])
}

extension WatchAssignment {
    /// Divides the work between this node and the others.
    ///
    /// - Parameter node: this host's name among the nodes.
    /// - Parameter others: the names of the other members that read guests.
    /// - Parameter silent: those of `others` that have been silent for a while.
    package init(node: String, others: Set<String>, silent: Set<String>, isLeader: Bool) {
        self.isLeader = isLeader
        guard isLeader else {
            scope = .only([node])
            covered = []
            notified = []
            return
        }
        let absent = others.intersection(silent)
        let present = others.subtracting(absent)
        scope = .allBut(present)
        covered = absent.sorted()
        notified = present.sorted()
    }
}
