import ClusterState
import NodeEnrolment

extension EnrolmentReport {
    /// Whether this node bootstraps the Raft log.
    var isBootstrapNode: Bool {
        identity.map { $0.node == view?.bootstrapNode } ?? false
    }
}
