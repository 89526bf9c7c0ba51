import ClusterState
import ConfigurationFiles
import Control
import Glibc
import GuardedFiles

/// `reset.json` in the data directory: the state is to be put aside, and the node renewed.
///
/// Writing this file is the one step at which a reset or a merge takes effect. Before, the host is
/// as it was. From then on, whoever finds the file finishes the work: `pipam reset`, `pipam enroll`
/// or the agent. The file is removed once the new node is enrolled.
package struct ResetJournal: Sendable {
    /// Why the state is put aside.
    package enum Cause: String, Codable, Sendable {
        /// `pipam reset`, after which the host is in the same cluster.
        case reset
        /// `pipam reset`, after which it founds a cluster.
        case founding
        /// The host has joined a Proxmox cluster.
        case merge
        /// Its site has joined or left a cluster.
        case site
    }

    static let fileName = "reset.json"
    /// The file in the shared directory's folder for an ended cluster, until that is moved there.
    /// Root takes no order to end a cluster from the data directory, which the agent can write.
    private static let archivePermitName = "ending"
    /// The most files listed in the data directory; far more than it has.
    private static let maximumFiles = 1_024

    package private(set) var version: Int = Self.version
    package let cause: Cause
    /// The name of the folder below `former` that gets the old state.
    let archiveName: String
    /// The new node.
    let identity: NodeIdentity
    /// Those that it asks to be let in, besides the enrolled nodes.
    var members: [MemberRoster.Entry] = []

    /// Reads the file; `nil` unless a reset or a merge is unfinished.
    static func read(in data: GuardedDirectory) throws(OperationError) -> ResetJournal? {
        try read(fileName, in: data, remedy: "remove it, and run pipam reset")
    }

    /// Lets the reset take effect. No agent may run.
    func begin(in data: GuardedDirectory) throws(OperationError) {
        try FormerCluster.requireNoAgent(on: data)
        try data.replace(Self.fileName, with: octets)
    }

    /// Call it once the new node is enrolled, or has to wait for a token.
    func finish(in data: GuardedDirectory) throws(OperationError) {
        try data.remove(Self.fileName)
    }

    // MARK: The data directory

    /// Whether the old state is aside, and the new node in its place.
    func hasReplacedNode(_ data: GuardedDirectory) -> Bool {
        (try? NodeIdentity.read(in: data))?.node == identity.node
    }

    /// Puts the old state aside and the new node in its place, unless that was done.
    func replaceNode(_ data: GuardedDirectory) throws(OperationError) {
        guard !hasReplacedNode(data) else { return }
        let archive = try data.makeSubdirectory(FormerCluster.folder).makeSubdirectory(archiveName)
        if cause != .merge {
            try archive.replace(FormerCluster.resetMarkerName, with: Array(cause.rawValue.utf8))
        }
        let staying = [
            FormerCluster.folder, FormerCluster.lockName, Self.fileName, "lost+found",
            DNSPortFiles.tried, DNSPortFiles.inUse, ClusterSwitch.departureName,
        ]
        let taken = try archive.names(maximum: Self.maximumFiles)
        for name in try data.names(maximum: Self.maximumFiles) where !staying.contains(name) {
            // What was moved first is the old state. Anything else was made after an interruption.
            let free = taken.contains(name) ? "\(name).\(taken.count)" : name
            try data.move(name, into: archive, as: free)
        }
        var roster = MemberRoster()
        roster.members = members
        try roster.write(in: data)
        try identity.write(in: data)
    }

    // MARK: The shared directory

    /// Allows `archiveCluster` to put the directory's present cluster aside. Call it before
    /// `begin`.
    func permitArchivingCluster(in shared: GuardedDirectory) throws(OperationError) {
        let archive = try shared.makeSubdirectory(FormerCluster.folder).makeSubdirectory(
            archiveName)
        _ = try archive.makeSubdirectory(PublishedNode.folder)
        try archive.replace(Self.archivePermitName, with: Self.cluster(in: shared) ?? [])
    }

    /// Moves the cluster's identity, CA and nodes into a folder of the shared directory, since the
    /// agent must not get the CA's key. The API token and the providers' secrets stay in place.
    private func archiveCluster(in shared: GuardedDirectory, at clusterDirectory: ClusterDirectory)
        throws(OperationError)
    {
        guard
            let archive = try shared.subdirectory(FormerCluster.folder)?.subdirectory(archiveName),
            let ended = try archive.read(Self.archivePermitName, maximumOctets: 256)?.octets
        else { return }
        // Another host may have founded a cluster since the interruption.
        if Self.cluster(in: shared) ?? ended == ended { try moveCluster(from: shared, to: archive) }
        // The agent would take an outdated copy for another cluster that it has to join.
        if clusterDirectory.proxmoxRoot != nil {
            unlink("\(FileCopies.directory)/\(ClusterDocument.fileName)")
        }
        try archive.remove(Self.archivePermitName)
    }

    private func moveCluster(from shared: GuardedDirectory, to archive: GuardedDirectory)
        throws(OperationError)
    {
        // The document goes first: while nodes are left without it, no host founds or joins.
        let own = [
            ClusterDocument.fileName, CAKeys.currentName, CAKeys.nextName,
            EnrolmentState.bundleName, KnownSites.fileName,
        ]
        for name in own where FileContent.exists("\(shared.path)/\(name)") {
            try shared.move(name, into: archive)
        }
        guard let folder = try shared.subdirectory(PublishedNode.folder) else { return }
        let target = try archive.makeSubdirectory(PublishedNode.folder)
        for name in try folder.names(maximum: PublishedNode.maximumCount) {
            try folder.move(name, into: target)
        }
    }

    /// The id in the directory's document; `nil` if that is missing or damaged.
    private static func cluster(in shared: GuardedDirectory) -> [UInt8]? {
        (try? ClusterDocument.read(in: shared)).map { Array("\($0.cluster)".utf8) }
    }

    /// After a `ClusterSwitch`: lets the new node found the log if the former one was to, and has
    /// the enrolment forget that one. Until then its entry keeps other hosts from founding the log.
    func succeedFormerNode(for request: inout EnrolmentRequest) async throws(OperationError) {
        guard cause == .site, let former = NodeID(archiveName) else { return }
        request.nodeToForget = former
        let lock = DirectoryLock(
            on: request.clusterDirectory, timing: request.timing, step: request.step)
        try await lock.withLock(holder: "\(request.name), process \(getpid())") {
            shared throws(OperationError) in
            guard var document = try ClusterDocument.read(in: shared),
                document.bootstrapNode == former
            else { return }
            document.bootstrapNode = identity.node
            try shared.replace(ClusterDocument.fileName, with: document.octets)
        }
    }

    /// Takes the shared directory's lock, and ends the cluster there if this reset founds one.
    func archiveCluster(for request: EnrolmentRequest) async throws(OperationError) {
        let clusterDirectory = request.clusterDirectory
        guard cause == .founding, !clusterDirectory.isLocal else { return }
        let lock = DirectoryLock(on: clusterDirectory, timing: request.timing, step: request.step)
        try await lock.withLock(holder: "\(request.name), process \(getpid())") {
            shared throws(OperationError) in try archiveCluster(in: shared, at: clusterDirectory)
        }
    }
}

extension ResetJournal: VersionedDocument {
    package static let version = 1
    package static let maximumOctets = 1 << 20

    private enum CodingKeys: String, CodingKey {
        case version, cause, identity, members
        case archiveName = "asideName"
    }

    package var validationError: String? {
        let isPlain = archiveName.allSatisfy { $0.isLetter || $0.isNumber || $0 == "-" }
        return isPlain && !archiveName.isEmpty ? nil : "\"\(archiveName)\" is no name of a folder"
    }
}
