package import ClusterState
package import GuardedFiles
package import ConfigurationFiles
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
    /// The file in such a folder which shows that the owner asked for it. It has the
    /// `ResetJournal.Cause`.
    package static let resetMarkerName = "reset"

    static let lockName = "lock"

    /// The cluster that the hosts of this host's Proxmox cluster belong to. `nil` on a host that
    /// stands alone, without a quorum, and if files are missing.
    static func sharedClusterID(in clusterDirectory: ClusterDirectory) -> ClusterID? {
        guard let root = clusterDirectory.proxmoxRoot,
            let members = try? ProxmoxFileSystem(root: root).members(), members.cluster != nil,
            members.isQuorate
        else { return nil }
        return cluster(inFolder: clusterDirectory.path)
    }

    /// The pipam cluster that this host's Proxmox cluster belongs to; `nil` on a standalone host or
    /// without a quorum. Falls back to the copy of `cluster.json` that the agent's user can read.
    package static func sharedClusterID(for configuration: Configuration) -> ClusterID? {
        guard configuration.cluster.directory == .automatic,
            let clusterDirectory = ClusterDirectory.configured(.automatic)
        else { return nil }
        return sharedClusterID(in: clusterDirectory) ?? cluster(inFolder: FileCopies.directory)
    }

    /// The cluster that the hosts of the shared directory are in now, if their site has joined or
    /// left since they were in `own`.
    package static func successor(of own: ClusterID, in clusterDirectory: ClusterDirectory)
        -> ClusterID?
    {
        let copy = clusterDirectory.proxmoxRoot == nil ? nil : FileCopies.directory
        let found = document(inFolder: clusterDirectory.path) ?? copy.flatMap(document)
        guard let found, found.cluster != own, found.formerClusters?.contains(own) == true else {
            return nil
        }
        return found.cluster
    }

    /// The other site of this host's own pipam whose Proxmox cluster the host has joined, if any.
    /// The shared directory then has that site's CA.
    package static func otherSite(of data: GuardedDirectory, in clusterDirectory: ClusterDirectory)
        -> String?
    {
        guard let known = KnownSites.known(in: data), !known.others.isEmpty else { return nil }
        let copy = clusterDirectory.proxmoxRoot == nil ? nil : FileCopies.directory
        guard let found = document(inFolder: clusterDirectory.path) ?? copy.flatMap(document),
            found.cluster == known.cluster
        else { return nil }
        let issuer = found.issuer.certificate.filter { !$0.isWhitespace }
        return known.others.first { site in
            site.authorities.contains { $0.filter { !$0.isWhitespace } == issuer }
        }?.name
    }

    private static func cluster(inFolder folder: String) -> ClusterID? {
        document(inFolder: folder)?.cluster
    }

    private static func document(inFolder folder: String) -> ClusterDocument? {
        let path = "\(folder)/\(ClusterDocument.fileName)"
        guard let file = try? FileContent(path: path, maximumOctets: ClusterDocument.maximumOctets)
        else { return nil }
        return try? ClusterDocument(octets: file.octets, path: path, remedy: "")
    }

    /// Whether a host stays in its own cluster although the shared directory names another one.
    /// It does so if other members are on hosts of its Proxmox cluster: then it
    /// is not the host that has come to another directory, but the directory that was replaced.
    package static func staysInLocalCluster(
        _ node: NodeID, in data: GuardedDirectory, at clusterDirectory: ClusterDirectory
    ) -> Bool {
        guard let roster = MemberRoster.read(in: data),
            roster.members.contains(where: { $0.node == node }),
            !FileContent.exists("\(data.path)/\(MemberRoster.removedMarkerName)")
        else { return false }
        let hosts = clusterDirectory.hosts
        let byToken = (try? ClusterView.read(in: data))?.nodes.filter { $0.admittedBy != nil } ?? []
        let elsewhere = [node] + roster.apart + byToken.map(\.node)
        return roster.members.contains {
            !elsewhere.contains($0.node) && !$0.isWitness && hosts?.lacks($0.name) != true
        }
    }

    /// Whether an agent runs on a data directory.
    package static func isAgentRunning(_ data: GuardedDirectory) -> Bool { data.isLocked(lockName) }

    static func requireNoAgent(on data: GuardedDirectory) throws(OperationError) {
        guard isAgentRunning(data) else { return }
        throw .locked(path: data.path, holder: "the agent of the former cluster", waitedSeconds: 0)
    }
}
