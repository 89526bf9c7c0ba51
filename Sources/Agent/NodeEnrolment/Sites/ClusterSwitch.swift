package import ClusterState
import ConfigurationFiles
import FoundationEssentials
import Glibc
package import GuardedFiles
package import Inventory

/// Makes the hosts of a shared directory members of another cluster, when their site joins or
/// leaves. They keep their CA.
///
/// Writing `cluster.json` is the one step at which that takes effect. Each agent ends when it sees
/// it, and `pipam enroll` puts the old state aside before the next start.
package struct ClusterSwitch: Codable, Sendable {
    let former: ClusterID
    let cluster: ClusterID
    /// The founder of the other cluster's log. If it is a node of the former cluster, its host
    /// founds the log.
    let bootstrapNode: NodeID
    /// The other sites; `nil` for a site that leaves.
    let sites: KnownSites?

    /// The file in the founder's data directory with the state that a leaving site goes on from.
    package static let departureName = "departure.state"

    package init(
        from former: ClusterID, to cluster: ClusterID, bootstrapNode: NodeID, sites: KnownSites?
    ) {
        self.former = former
        self.cluster = cluster
        self.bootstrapNode = bootstrapNode
        self.sites = sites
    }

    /// Runs `pipam switch-cluster`.
    ///
    /// - Parameter request: the switch as JSON; `nil` to check only that one could be written.
    package static func run(_ request: [UInt8]?, path: String?, environment: [String: String])
        async throws
    {
        let configuration = try ConfigurationFile.load(
            path: path, environment: environment, for: .enrolment
        ).configuration
        guard let directory = ClusterDirectory.configured(configuration.cluster.directory) else {
            throw OperationError.refused(
                reason: "this host shares no directory with others",
                remedy: "run this on a Proxmox host")
        }
        guard let request else { return try await check(directory) }
        try await JSONDecoder().decode(Self.self, from: Data(request)).write(in: directory)
    }

    /// Throws unless a switch could be written now.
    private static func check(_ directory: ClusterDirectory) async throws(OperationError) {
        try await DirectoryLock(on: directory).withLock(holder: holder) {
            shared throws(OperationError) in
            guard try ClusterDocument.read(in: shared)?.nextCA == nil else {
                throw .refused(
                    reason: "this installation's CA is being replaced",
                    remedy: "run pipam enroll on each host, until that is finished")
            }
        }
    }

    /// Writes the switch, unless that was done.
    package func write(in directory: ClusterDirectory) async throws(OperationError) {
        try await DirectoryLock(on: directory).withLock(holder: Self.holder) {
            shared throws(OperationError) in
            let document = try ClusterDocument.read(in: shared)
            guard document?.cluster != cluster else { return }
            guard var document, document.cluster == former else {
                throw .refused(
                    reason: "\(directory.path) belongs to another cluster than this host's agent",
                    remedy: "run systemctl restart pipam, and then this command again")
            }
            try sites?.write(in: shared)
            document.become(cluster, foundedBy: bootstrapNode)
            try shared.replace(ClusterDocument.fileName, with: document.octets)
        }
    }

    private static var holder: String { "pipamctl site, process \(getpid())" }
}
