import ConfigurationFiles
import GuardedFiles
import Inventory

/// A data directory of another cluster, or another site, than the one in the shared directory.
struct ClusterMismatch {
    private let identity: NodeIdentity
    private let localCluster: ClusterID
    private let sharedCluster: ClusterID
    private let request: EnrolmentRequest
    private let cause: ResetJournal.Cause
    /// Whether the host stays in its own cluster: see `FormerCluster.staysInLocalCluster`.
    let staysInLocalCluster: Bool

    /// `nil` if both directories are of one cluster.
    init?(_ request: EnrolmentRequest) {
        let directory = request.clusterDirectory
        let shared = FormerCluster.sharedClusterID(in: directory)
        // Enrolment reports what is wrong with the data directory.
        guard let data = try? GuardedDirectory(path: request.dataDirectory),
            let identity = try? NodeIdentity.read(in: data), let own = identity.cluster
        else { return nil }
        // A host that has come to another site joins its own cluster anew, as a member there.
        let isAtOtherSite = FormerCluster.otherSite(of: data, in: directory) != nil
        let successor = isAtOtherSite ? own : FormerCluster.successor(of: own, in: directory)
        guard let named = successor ?? shared, own != named || isAtOtherSite else { return nil }
        self.identity = identity
        self.request = request
        localCluster = own
        sharedCluster = named
        cause = successor == nil ? .merge : .site
        staysInLocalCluster =
            successor == nil
            && FormerCluster.staysInLocalCluster(identity.node, in: data, at: directory)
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
            cause: cause, archiveName: "\(identity.node)",
            identity: .make(nowSeconds: request.nowSeconds))
        try journal.begin(in: data)
        try journal.replaceNode(data)
        return journal
    }
}
