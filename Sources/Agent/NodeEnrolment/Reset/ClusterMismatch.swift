import ConfigurationFiles
import GuardedFiles
import Inventory

/// A data directory of another cluster than the one in the shared directory.
struct ClusterMismatch {
    private let identity: NodeIdentity
    private let localCluster: ClusterID
    private let sharedCluster: ClusterID
    private let request: EnrolmentRequest
    /// Whether the host stays in its own cluster: see `FormerCluster.staysInLocalCluster`.
    let staysInLocalCluster: Bool

    /// `nil` if both directories are of one cluster.
    init?(_ request: EnrolmentRequest) throws(OperationError) {
        guard let named = FormerCluster.sharedClusterID(in: request.clusterDirectory),
            let data = try GuardedDirectory(path: request.dataDirectory),
            let identity = try NodeIdentity.read(in: data), let own = identity.cluster, own != named
        else { return nil }
        (self.identity, self.localCluster, self.sharedCluster, self.request) = (
            identity, own, named, request
        )
        staysInLocalCluster = FormerCluster.staysInLocalCluster(
            identity.node, in: data, at: request.clusterDirectory)
    }

    /// Why the host stays, and what to do.
    var refusal: OperationError {
        .refused(
            reason:
                "\(request.clusterDirectory.path) belongs to the cluster \(sharedCluster), "
                + "but this host stays with the other members of \(localCluster)",
            remedy: "restore that directory, or run pipam reset to join the other cluster")
    }

    /// What `archiveLocalState` does, in one line.
    var description: String {
        "put the state of the former cluster \(localCluster) aside in "
            + "\(request.dataDirectory)/\(FormerCluster.folder)/\(identity.node)"
    }

    /// Empties the data directory into a folder of its own.
    func archiveLocalState() throws(OperationError) -> ResetJournal {
        let data = try DataDirectory.open(request.dataDirectory, step: request.step)
        let journal = ResetJournal(
            cause: .merge, archiveName: "\(identity.node)",
            identity: .make(nowSeconds: request.nowSeconds))
        try journal.begin(in: data)
        try journal.replaceNode(data)
        return journal
    }
}
