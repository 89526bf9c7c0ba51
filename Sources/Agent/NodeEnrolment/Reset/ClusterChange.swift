import ClusterState
import ConfigurationFiles
import GuardedFiles
import Inventory

/// A data directory of another cluster than the one in the shared directory.
struct ClusterChange {
    private let identity: NodeIdentity
    private let own: ClusterID
    private let named: ClusterID
    private let request: EnrolmentRequest
    /// Whether the host stays in its own cluster: see `FormerCluster.stays`.
    let isRefused: Bool

    /// `nil` if both directories are of one cluster.
    init?(_ request: EnrolmentRequest) throws(OperationError) {
        guard let named = FormerCluster.named(in: request.place),
            let data = try GuardedDirectory(path: request.dataDirectory),
            let identity = try NodeIdentity.read(in: data), let own = identity.cluster, own != named
        else { return nil }
        (self.identity, self.own, self.named, self.request) = (identity, own, named, request)
        isRefused = FormerCluster.stays(identity.node, in: data, at: request.place)
    }

    /// Why the host stays, and what to do.
    var refusal: OperationError {
        .refused(
            reason: "\(request.place.path) belongs to the cluster \(named), but this host stays "
                + "with the other members of \(own)",
            remedy: "restore that directory, or run pipam reset to join the other cluster")
    }

    /// What `putAside` does, in one line.
    var description: String {
        "put the state of the former cluster \(own) aside in "
            + "\(request.dataDirectory)/\(FormerCluster.folder)/\(identity.node)"
    }

    /// Empties the data directory into a folder of its own.
    func putAside() throws(OperationError) -> ResetJournal {
        let data = try DataDirectory.open(request.dataDirectory, step: request.step)
        let journal = ResetJournal(
            cause: .merge, asideName: "\(identity.node)",
            identity: .make(nowSeconds: request.nowSeconds))
        try journal.begin(in: data)
        try journal.renew(data)
        return journal
    }
}
