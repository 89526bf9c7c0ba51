package import ClusterState
package import ConfigurationFiles
import Glibc
package import GuardedFiles
package import Inventory

/// The files that `pipam reset` reads and changes. Any of them may be damaged.
package struct EnrolmentReset: Sendable {
    /// What the new node needs for its log, which takes two segments from the start.
    private static let requiredFreeBytes: UInt64 = 20 << 20

    /// The data directory.
    package let data: GuardedDirectory
    /// The directory that hosts share; `nil` if they join by token.
    package let clusterDirectory: ClusterDirectory?
    /// This node; `nil` if it has no readable identity.
    package let identity: NodeIdentity?
    /// The cluster that the shared directory belongs to, or without one this node's.
    package let cluster: ClusterID?
    /// The enrolled nodes, this one included.
    package let nodes: [PublishedNode]
    /// The shared directory has no cluster, so whoever is enrolled there founds one.
    package private(set) var sharedDirectoryHasNoCluster = false
    /// Why an earlier reset or merge was begun; `nil` unless one is unfinished.
    package let unfinishedReset: ResetJournal.Cause?
    /// Why no node could be enrolled in the shared directory as it is.
    package private(set) var sharedDirectoryError: OperationError?
    /// The name of the folder below `former` that gets the old state.
    private let archiveName: String

    /// Reads the files. Throws if the shared directory cannot be written now.
    package init(_ configuration: Configuration, nowSeconds: Int64) throws(OperationError) {
        data = try DataDirectory.open(configuration.dataDirectory)
        clusterDirectory = ClusterDirectory.configured(configuration.cluster.directory)
        identity = try? NodeIdentity.read(in: data)
        try clusterDirectory?.checkQuorum()
        if let shared = try clusterDirectory?.open() {
            cluster = (try? ClusterDocument.read(in: shared))?.cluster ?? identity?.cluster
            nodes = try PublishedNode.readAll(in: shared).nodes
        } else {
            cluster = identity?.cluster
            nodes = (try? ClusterView.read(in: data))?.nodes ?? []
        }
        let journal = try ResetJournal.read(in: data)
        unfinishedReset = journal?.cause
        // A folder without the identity may have the rest of its state.
        let name = identity.map { "\($0.node)" } ?? "unknown-\(nowSeconds)"
        let isTaken = FileContent.exists(
            "\(data.path)/\(FormerCluster.folder)/\(name)/\(NodeIdentity.fileName)")
        archiveName = journal?.archiveName ?? (isTaken ? "\(name)-\(nowSeconds)" : name)
        do { try checkSharedDirectory() } catch { sharedDirectoryError = error }
        if let clusterDirectory {
            sharedDirectoryHasNoCluster = !FileContent.exists(
                "\(clusterDirectory.path)/\(ClusterDocument.fileName)")
        }
    }

    /// Throws if the disk is too full for a new node.
    package func checkFreeSpace() throws(OperationError) {
        guard try data.freeOctets() < Self.requiredFreeBytes else { return }
        throw .refused(
            reason:
                "the disk of \(data.path) has less than \(Self.requiredFreeBytes >> 20) MiB free, "
                + "which the new log needs beside the old one",
            remedy: "make room on that disk, and run the command again")
    }

    private func checkSharedDirectory() throws(OperationError) {
        guard let shared = try clusterDirectory?.open() else { return }
        let document = try ClusterDocument.read(in: shared)
        guard document != nil || !nodes.isEmpty else { return }
        let keys = try CAKeys.read(in: shared, isReplicated: clusterDirectory?.proxmoxRoot != nil)
        guard document.flatMap({ keys.ca($0.issuer) }) == nil else { return }
        let name = document == nil ? ClusterDocument.fileName : CAKeys.currentName
        throw .damaged(
            path: "\(shared.path)/\(name)", reason: "missing, or not this cluster's",
            remedy: ClusterDocument.remedy)
    }

    package var archivePath: String { "\(data.path)/\(FormerCluster.folder)/\(archiveName)" }

    /// Runs `body` while no other host of the shared directory is reset or enrolled. It gets that
    /// directory; `nil` if hosts share none.
    package func withLock(
        _ body: (GuardedDirectory?) async throws(OperationError) -> Void
    ) async throws(OperationError) {
        guard let clusterDirectory else { return try await body(nil) }
        let holder = "pipam reset on \(LocalHost.name()), process \(getpid())"
        try await DirectoryLock(on: clusterDirectory).withLock(holder: holder) {
            shared throws(OperationError) in try await body(shared)
        }
    }

    /// Lets the reset take effect, which the next enrolment finishes. No agent may run.
    ///
    /// - Parameter shared: what `withLock` gives.
    /// - Parameter forgotten: the nodes to take out of the shared directory.
    /// - Parameter successor: the new node.
    /// - Parameter members: those that it asks to be let in, besides the enrolled nodes.
    package func begin(
        _ cause: ResetJournal.Cause, in shared: GuardedDirectory?, forgetting forgotten: [NodeID],
        successor: NodeIdentity, members: [MemberRoster.Entry]
    ) throws(OperationError) {
        let journal = ResetJournal(
            cause: cause, archiveName: archiveName, identity: successor, members: members)
        if let shared, cause == .founding { try journal.permitArchivingCluster(in: shared) }
        // The new node has only these to go by.
        if let shared, let sites = MemberRoster.read(in: data)?.sites, sites.cluster == cluster {
            try sites.write(in: shared)
        }
        // If the reset fails from here on, the old node enrols itself again at its next start.
        for node in forgotten {
            try shared?.subdirectory(PublishedNode.folder)?.remove(PublishedNode.fileName(of: node))
        }
        try journal.begin(in: data)
    }
}
