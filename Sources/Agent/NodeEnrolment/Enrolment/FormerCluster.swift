package import GuardedFiles
package import ConfigurationFiles
import Control
package import Inventory

/// The cluster that a host had before it joined a Proxmox cluster. `pvecm add` replaces all of
/// Proxmox's file system, and with it the cluster's directory.
///
/// The agent ends when it sees that, and `pipam enroll`, which runs before each start, puts the old
/// state aside in the data directory. Nothing of it is removed.
package enum FormerCluster {
    /// The folder of the data directory that has a folder for each former cluster.
    package static let folder = "former"
    /// The backup that the agent makes in each such folder.
    package static let backupName = "pipam.backup"
    /// The file in such a folder which shows that the owner asked for it, by `pipam reset`.
    package static let resetMark = "reset"

    private static let lockName = "lock"
    /// The most files listed in the data directory; far more than it has.
    private static let maximumFiles = 1_024

    /// The cluster that the hosts of this host's Proxmox cluster belong to. `nil` on a host that
    /// stands alone, without a quorum, and if files are missing.
    static func named(in place: ClusterDirectory) -> ClusterID? {
        guard let root = place.proxmoxRoot,
            let members = try? ProxmoxFileSystem(root: root).members(), members.cluster != nil,
            members.isQuorate
        else { return nil }
        return cluster(inFolder: place.path)
    }

    /// The pipam cluster that this host's Proxmox cluster belongs to; `nil` on a standalone host or
    /// without a quorum. Falls back to the copy of `cluster.json` that the agent's user can read.
    package static func named(for configuration: Configuration) -> ClusterID? {
        guard configuration.cluster.directory == .automatic,
            let place = ClusterDirectory.configured(.automatic)
        else { return nil }
        return named(in: place) ?? cluster(inFolder: FileCopies.directory)
    }

    private static func cluster(inFolder folder: String) -> ClusterID? {
        let path = "\(folder)/\(ClusterDocument.fileName)"
        guard let file = try? FileContent(path: path, maximumOctets: ClusterDocument.maximumOctets)
        else { return nil }
        return try? ClusterDocument(octets: file.octets, path: path, remedy: "").cluster
    }

    /// Empties the data directory into a folder of its own, if it is of another cluster than the
    /// one named now. Returns what was done in one line; `nil` if nothing was due. After a crash
    /// the next call goes on, since the node's identity is moved last.
    static func putAside(_ request: EnrolmentRequest) throws(OperationError) -> String? {
        guard let named = named(in: request.place),
            let present = try GuardedDirectory(path: request.dataDirectory),
            let identity = try NodeIdentity.read(in: present), let own = identity.cluster,
            own != named
        else { return nil }
        let path = "\(request.dataDirectory)/\(folder)/\(identity.node)"
        let line = "put the state of the former cluster \(own) aside in \(path)"
        guard !request.isDryRun else { return line }
        let data = try DataDirectory.open(request.dataDirectory, step: request.step)
        try empty(data, into: "\(identity.node)")
        return line
    }

    /// Whether an agent runs on a data directory.
    package static func isInUse(_ data: GuardedDirectory) -> Bool { data.isLocked(lockName) }

    /// Moves the state into the folder of this name below `former`, and returns that folder.
    @discardableResult
    static func empty(_ data: GuardedDirectory, into name: String) throws(OperationError)
        -> GuardedDirectory
    {
        guard !isInUse(data) else {
            throw .locked(
                path: data.path, holder: "the agent of the former cluster",
                waitedSeconds: 0)
        }
        let aside = try data.makeSubdirectory(folder).makeSubdirectory(name)
        let staying = [folder, lockName, "lost+found", DNSPortFiles.tried, DNSPortFiles.inUse]
        var names = try data.names(maximum: maximumFiles).filter { !staying.contains($0) }
        _ = names.partition { $0 == NodeIdentity.fileName }
        for name in names { try data.move(name, into: aside) }
        return aside
    }
}
