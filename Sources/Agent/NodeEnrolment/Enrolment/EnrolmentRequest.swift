package import ClusterState
package import ConfigurationFiles
package import GuardedFiles
package import Inventory

/// What `pipam enroll` has to do, and for which node.
package struct EnrolmentRequest: Sendable {
    package var clusterDirectory: ClusterDirectory
    /// The data directory of this host's agent; created if it does not exist.
    package var dataDirectory: String
    /// This host's name among the nodes.
    package var name: String
    /// This node's role, which is published to the other nodes.
    package var role = Configuration.Cluster.Role.full
    /// The addresses at which other members reach the node; 1...8.
    package var addresses: [MemberAddress]
    /// The name for a cluster that is founded now.
    package var clusterName: String
    /// Nothing is changed; the report has what would be done.
    package var isDryRun = false
    /// Begin to replace the issuing CA.
    package var rotatesCA = false
    /// A node that is gone for good, to be removed from the cluster's directory.
    package var nodeToForget: NodeID?
    /// The hosts that share Proxmox's file system; `nil` elsewhere.
    package var hosts: ProxmoxHostList?
    /// The validity of certificates.
    package var policy = CertificatePolicy()
    /// The time limits of the lock.
    package var timing = DirectoryLock.Timing()
    /// The current time, in seconds since 1970.
    package var nowSeconds: Int64
    /// Called before each change, with a description; an error ends the work. For tests.
    package var step: ClusterDirectory.Step = { _ throws(OperationError) in }

    /// Creates a request from the required values, with defaults for the rest.
    package init(
        clusterDirectory: ClusterDirectory, dataDirectory: String, name: String,
        addresses: [MemberAddress],
        clusterName: String, nowSeconds: Int64
    ) {
        self.clusterDirectory = clusterDirectory
        self.dataDirectory = dataDirectory
        self.name = name
        self.addresses = addresses
        self.clusterName = clusterName
        self.nowSeconds = nowSeconds
    }
}

/// The outcome of `pipam enroll`.
package struct EnrolmentReport: Equatable, Sendable {
    /// What was done, or would be, one line each; empty if there was nothing to do.
    package var actions: [String] = []
    /// Things that the operator should know, one line each.
    package var warnings: [String] = []
    /// Why what is due was put off; `nil` if nothing was.
    package var postponedBy: OperationError?
    /// This node; `nil` only if a dry run found none, or if the agent enrols the host itself.
    package var identity: NodeIdentity?
    /// The cluster; `nil` only if a dry run found none, or if the agent enrols the host itself.
    package var view: ClusterView?
}

/// `cluster.json` in the data directory: the agent's copy of what it needs to know of the cluster,
/// since it may not read the cluster's own directory.
package struct ClusterView: Equatable, Sendable {
    package let cluster: ClusterID
    /// The cluster's display name, after which the initial zone is named.
    package let name: String
    /// The node that bootstraps the Raft log.
    package let bootstrapNode: NodeID
    /// All published nodes, this one included, sorted; nodes that are gone may be among them.
    package let nodes: [PublishedNode]
    /// The founder's feature level; `nil` in a file from before 0.5.0, and on a host that joined by
    /// token.
    package var firstLevel: UInt32?
    /// The other sites, as the shared directory had them.
    package var sites: KnownSites?
    package private(set) var version: Int = Self.version
}

extension ClusterView: VersionedDocument {
    package static let version = 1
    package static let maximumOctets = 1 << 20
    static let fileName = "cluster.json"

    package var validationError: String? { nodes.lazy.compactMap(\.validationError).first }

    /// Reads `cluster.json` from the data directory; `nil` on a node that was never enrolled.
    package static func read(
        in data: GuardedDirectory
    ) throws(OperationError) -> ClusterView? {
        try read(fileName, in: data, remedy: "run pipam enroll")
    }
}
