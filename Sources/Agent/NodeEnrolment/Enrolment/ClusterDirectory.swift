package import Inventory
package import ConfigurationFiles
import Glibc
package import GuardedFiles

/// The directory that all hosts of a cluster share, and how files are written in its file system.
package struct ClusterDirectory: Equatable, Sendable {
    /// The directory's absolute path.
    package let path: String
    /// Where Proxmox's file system is mounted if the directory is in it.
    package let proxmoxRoot: String?
    /// The owner of the data directory that it is in; `nil` if it is in none.
    private let owner: GuardedDirectory.Owner?

    /// A directory in a file system of the usual kind, or in Proxmox's, mounted at `proxmoxRoot`.
    package init(path: String, proxmoxRoot: String? = nil, owner: GuardedDirectory.Owner? = nil) {
        self.path = path
        self.proxmoxRoot = proxmoxRoot
        self.owner = owner
    }

    /// The folder of the data directory in which a node outside Proxmox keeps a cluster that it
    /// founded, or whose CA was handed to it.
    package static let localFolder = "cluster"

    /// The cluster directory that a node keeps inside its own data directory.
    package static func local(in data: GuardedDirectory) throws(OperationError) -> Self {
        ClusterDirectory(path: "\(data.path)/\(localFolder)", owner: try data.ownership().owner)
    }

    /// Whether the directory is inside this node's data directory rather than shared.
    package var isLocal: Bool { owner != nil }

    /// The cluster's directory; `nil` if there is none, so that the node founds a cluster in its
    /// data directory or joins one by token.
    ///
    /// `proxmoxRoot` is where Proxmox's file system is mounted on a Proxmox host.
    package static func configured(
        _ directory: Configuration.Cluster.Directory,
        proxmoxRoot: String = Configuration.Cluster.proxmoxRoot
    ) -> ClusterDirectory? {
        switch directory {
        case .none: nil
        case .automatic:
            FileContent.exists(proxmoxRoot)
                ? ClusterDirectory(path: "\(proxmoxRoot)/priv/pipam", proxmoxRoot: proxmoxRoot)
                : nil
        case .path(let path):
            ClusterDirectory(
                path: path, proxmoxRoot: path.hasPrefix("\(proxmoxRoot)/") ? proxmoxRoot : nil)
        }
    }

    /// The Proxmox hosts that share it; `nil` outside Proxmox, and if they cannot be read.
    package var hosts: ProxmoxHostList? {
        proxmoxRoot.flatMap { ProxmoxFileSystem(root: $0).hostList }
    }

    /// How files are written in this directory.
    package func manner(step: @escaping Step) -> GuardedDirectory.Manner {
        var manner = GuardedDirectory.Manner()
        manner.isReplicated = proxmoxRoot != nil
        manner.followsLink = !isLocal
        manner.owner = geteuid() == 0 ? owner : nil
        manner.step = step
        return manner
    }

    /// The directory that serves as a lock: whoever creates it has the lock. Proxmox's file system
    /// lets only one host create a name below `priv/lock`, and removes it after two minutes.
    var lockPath: String { proxmoxRoot.map { "\($0)/priv/lock/pipam" } ?? "\(path)/lock" }

    /// Called before each change of a file.
    package typealias Step = GuardedDirectory.Step

    /// Opens the directory for reading; `nil` if it does not exist yet.
    package func open() throws(OperationError) -> GuardedDirectory? {
        try checkMount()
        guard let directory = try GuardedDirectory(path: path, manner: manner { _ in }) else {
            return nil
        }
        try checkPermissions(directory)
        return directory
    }

    /// Opens the directory for writing, and creates it if it does not exist.
    package func make(step: @escaping Step) throws(OperationError) -> GuardedDirectory {
        try checkMount()
        try makePrivateFolder(step: step)
        let directory = try GuardedDirectory.make(path: path, manner: manner(step: step))
        try checkPermissions(directory)
        return directory
    }

    /// Creates Proxmox's root-only folder `priv`, which a new host may lack. It does so only if
    /// `.members` can be read, so never in an empty mount point.
    private func makePrivateFolder(step: @escaping Step) throws(OperationError) {
        guard let proxmoxRoot, path.hasPrefix("\(proxmoxRoot)/priv/"),
            let root = try GuardedDirectory(path: proxmoxRoot, manner: manner(step: step)),
            try root.read(".members", maximumOctets: ProxmoxFileSystem.maximumOctets) != nil
        else { return }
        _ = try root.makeSubdirectory("priv")
    }

    /// Throws while Proxmox's file system is not mounted.
    private func checkMount() throws(OperationError) {
        guard let proxmoxRoot else { return }
        _ = try ProxmoxFileSystem(root: proxmoxRoot).members()
    }

    /// Throws if the cluster has no quorum, so that no change stops halfway.
    func checkQuorum() throws(OperationError) {
        guard let proxmoxRoot else { return }
        guard try ProxmoxFileSystem(root: proxmoxRoot).members().isQuorate else {
            throw .unwritable(path: path, reason: "the Proxmox cluster has no quorum")
        }
    }

    /// Refuses a directory that others can write to, since they could make certificates for any
    /// name.
    private func checkPermissions(_ directory: GuardedDirectory) throws(OperationError) {
        guard proxmoxRoot == nil else { return }
        let ownership = try directory.ownership()
        guard ownership.mode & 0o022 == 0 else {
            throw .refused(
                reason: "users other than its owner can write to \(path)",
                remedy: "run chmod 0700 \(path), and check it for files that you did not expect")
        }
        guard ownership.owner.user == geteuid() || geteuid() == 0 else {
            throw .refused(
                reason: "\(path) belongs to another user",
                remedy: "run this as its owner or as root")
        }
    }
}
