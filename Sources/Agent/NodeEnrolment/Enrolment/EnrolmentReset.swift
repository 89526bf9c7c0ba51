package import ClusterState
package import ConfigurationFiles
import Glibc
package import GuardedFiles
package import Inventory

/// The files that `pipam reset` reads and changes. Any of them may be damaged.
package struct EnrolmentReset: Sendable {
    /// The data directory.
    package let data: GuardedDirectory
    /// The directory that hosts share; `nil` if they join by token.
    package let place: ClusterDirectory?
    /// This node; `nil` if it has no readable identity.
    package let identity: NodeIdentity?
    /// The cluster that the shared directory belongs to, or without one this node's.
    package let cluster: ClusterID?
    /// The enrolled nodes, this one included.
    package let nodes: [PublishedNode]
    /// Why no node could be enrolled in the shared directory as it is.
    package private(set) var damage: OperationError?
    /// The name of the folder below `former` that gets the old state.
    private let asideName: String

    /// Reads the files. Throws if the shared directory cannot be written now.
    package init(_ configuration: Configuration, nowSeconds: Int64) throws(OperationError) {
        data = try DataDirectory.open(configuration.dataDirectory)
        place = ClusterDirectory.configured(configuration.cluster.directory)
        identity = try? NodeIdentity.read(in: data)
        try place?.checkQuorum()
        if let shared = try place?.open() {
            cluster = (try? ClusterDocument.read(in: shared))?.cluster ?? identity?.cluster
            nodes = try PublishedNode.readAll(in: shared).nodes
        } else {
            cluster = identity?.cluster
            nodes = (try? ClusterView.read(in: data))?.nodes ?? []
        }
        // A folder without the identity is from a reset that was interrupted, which this completes.
        let name = identity.map { "\($0.node)" } ?? "unknown-\(nowSeconds)"
        let isTaken = FileContent.exists(
            "\(data.path)/\(FormerCluster.folder)/\(name)/\(NodeIdentity.fileName)")
        asideName = isTaken ? "\(name)-\(nowSeconds)" : name
        do { try checkSharedDirectory() } catch { damage = error }
    }

    private func checkSharedDirectory() throws(OperationError) {
        guard let shared = try place?.open() else { return }
        let document = try ClusterDocument.read(in: shared)
        guard document != nil || !nodes.isEmpty else { return }
        let keys = try CAKeys.read(in: shared, isReplicated: place?.proxmoxRoot != nil)
        guard document.flatMap({ keys.ca($0.issuer) }) == nil else { return }
        let name = document == nil ? ClusterDocument.fileName : CAKeys.currentName
        throw .damaged(
            path: "\(shared.path)/\(name)", reason: "missing, or not this cluster's",
            remedy: ClusterDocument.remedy)
    }

    /// Where the old state is put.
    package var asidePath: String { "\(data.path)/\(FormerCluster.folder)/\(asideName)" }

    /// Puts the state aside, and gives the node a new identity. No agent may run.
    ///
    /// - Parameter forgotten: the nodes to take out of the shared directory.
    /// - Parameter endsCluster: the cluster in the shared directory is put aside too.
    /// - Parameter predecessor: the member whose place the new node takes.
    /// - Parameter members: those that it asks to be let in, besides the enrolled nodes.
    package func perform(
        forgetting forgotten: [NodeID], endsCluster: Bool, predecessor: NodeID?,
        members: [MemberRoster.Entry], nowSeconds: Int64
    ) async throws(OperationError) {
        func renew() throws(OperationError) {
            try FormerCluster.empty(data, into: asideName).replace(
                FormerCluster.resetMark, with: [])
            var new = NodeIdentity.make(nowSeconds: nowSeconds)
            new.predecessor = predecessor
            try new.write(in: data)
            var roster = MemberRoster()
            roster.members = members
            try roster.write(in: data)
        }
        guard let place else { return try renew() }
        let lock = DirectoryLock(on: place, timing: .init(), step: { _ throws(OperationError) in })
        try await lock.withLock(holder: "pipam reset, process \(getpid())") {
            shared throws(OperationError) in
            if endsCluster { try putClusterAside(in: shared) }
            for node in forgotten {
                try shared.subdirectory(PublishedNode.folder)?.remove(
                    PublishedNode.fileName(of: node))
            }
            try renew()
        }
    }

    /// Moves the cluster's identity, CA and nodes into a folder of the shared directory, since the
    /// agent must not get the CA's key. The API token and the providers' secrets stay in place.
    private func putClusterAside(in shared: GuardedDirectory) throws(OperationError) {
        let aside = try shared.makeSubdirectory(FormerCluster.folder).makeSubdirectory(asideName)
        // The document goes first: while nodes are left without it, no host founds or joins.
        let own = [
            ClusterDocument.fileName, CAKeys.currentName, CAKeys.nextName,
            EnrolmentSurvey.bundleName,
        ]
        for name in own where FileContent.exists("\(shared.path)/\(name)") {
            try shared.move(name, into: aside)
        }
        if let folder = try shared.subdirectory(PublishedNode.folder) {
            let target = try aside.makeSubdirectory(PublishedNode.folder)
            for name in try folder.names(maximum: PublishedNode.maximumCount) {
                try folder.move(name, into: target)
            }
        }
        // The agent would take an outdated copy for another cluster that it has to join.
        if place?.proxmoxRoot != nil {
            unlink("\(FileCopies.directory)/\(ClusterDocument.fileName)")
        }
    }
}
