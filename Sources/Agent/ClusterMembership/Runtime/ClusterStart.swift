import ClusterState
package import ConfigurationFiles
import Consensus
import Control
import GuardedFiles
import Inventory
package import NodeEnrolment

/// What a node finds out before its parts run: its identity, its cluster, and whether to open,
/// found or join a log.
package struct ClusterStart: Sendable {
    /// The node's identity, with the incarnation of this start.
    package private(set) var identity: NodeIdentity
    /// The cluster; `nil` on a host that still has to be enrolled or to join by a token.
    package let view: ClusterView?
    /// Whether to resume, bootstrap or join the Raft log; `nil` without a cluster.
    package let decision: StartDecision?
    /// Warnings for the log, one line each.
    let warnings: [String]
    /// The starts that are on the disk, if this one could not be written there. Peers are shown
    /// only these, and the log stays closed until it is written.
    var earlierStarts: StartHistory?

    /// The log's directory within the data directory.
    static let logFolder = "log"

    /// Reads the data directory, and renews certificates where this host can do that itself. The
    /// caller holds the lock on the directory.
    static func prepare(
        _ configuration: Configuration, nowSeconds: UInt64
    ) async throws -> ClusterStart {
        let now = Int64(nowSeconds)
        let report = try await Enrolment.enrolStandaloneHost(configuration, nowSeconds: now)
        let data = try DataDirectory.open(configuration.dataDirectory)
        var identity = try NodeIdentity.loadOrCreate(in: data, nowSeconds: now)
        try StagedRecovery.finish(in: data, of: identity)
        let warnings = report?.warnings ?? []
        guard let view = try ClusterView.read(in: data), identity.cluster != nil else {
            try identity.beginIncarnation(in: data)
            return ClusterStart(identity: identity, view: nil, decision: nil, warnings: warnings)
        }
        let decision = StartDecision.decide(
            identity: identity, isBootstrapNode: view.bootstrapNode == identity.node,
            isLogThere: WriteAheadLog.exists(in: logDirectory(configuration)))
        if decision == .startOver {
            throw OperationError.damaged(
                path: logDirectory(configuration), reason: "the log of this node is gone",
                remedy: "restore it from a backup of all of data_dir, or run pipam reset to let "
                    + "this host join again: the others still have everything")
        }
        var start = ClusterStart(
            identity: identity, view: view, decision: decision, warnings: warnings)
        do {
            try identity.beginIncarnation(in: data)
        } catch {
            // With a log, the node can answer DNS until the disk can be written.
            guard error.isAboutRoom || error.isAboutDisk, decision == .resume else { throw error }
            start.earlierStarts = start.identity.starts
        }
        start.identity = identity
        return start
    }

    /// Prepares the start of a host that joined by a token while its agent was running.
    package static func afterJoining(
        _ configuration: Configuration, identity: NodeIdentity
    ) throws -> ClusterStart {
        let data = try DataDirectory.open(configuration.dataDirectory)
        guard let known = try NodeIdentity.read(in: data), known.node == identity.node,
            let view = try ClusterView.read(in: data)
        else {
            throw OperationError.damaged(
                path: configuration.dataDirectory, reason: "it is of another node than before",
                remedy: "restart the agent")
        }
        return ClusterStart(identity: known, view: view, decision: .join, warnings: [])
    }

    /// The log's path.
    static func logDirectory(_ configuration: Configuration) -> String {
        "\(configuration.dataDirectory)/\(logFolder)"
    }

    /// This node as it reports itself to the cluster.
    func member(_ configuration: Configuration) throws -> Member {
        Member(
            node: identity.node, replica: identity.replica.number,
            name: configuration.cluster.node ?? LocalHost.name(),
            kind: configuration.cluster.role == .witness ? .witness : .full,
            addresses: try configuration.cluster.memberAddresses().map(\.text),
            version: PipamVersion.text, level: DerivationRules.latest.level)
    }
}
