import ClusterState
import ConfigurationFiles
import Consensus
import Glibc
import GuardedFiles
import Inventory
import Logging
import Nameserver
import NodeEnrolment
import Records
import StateStorage
import Threads
import Zones

extension ClusterRuntime {
    /// Where a recovery makes the new log, before it replaces the old one.
    private static let newFolder = "log.alone"
    /// How long to wait for the answers of secondaries.
    private static let timeout = Duration.seconds(5)

    /// Makes this node a cluster of one with its whole state and a new replica number, and ends the
    /// agent; at the next start, the node goes on alone. The old log is kept beside the new one.
    ///
    /// Returns the index of the last entry that the state has.
    package func becomeSoleMember() async throws -> UInt64 {
        guard let current, let status = await current.host.currentStatus() else {
            throw ConsensusError.stopped
        }
        let data = try DataDirectory.open(configuration.dataDirectory)
        let root = configuration.dataDirectory
        // The host may have been enrolled after the agent's start.
        var identity = start.identity
        let replica = identity.renumbered()
        guard let id = ReplicaID(replica.number) else {
            preconditionFailure("replica 0 is nobody")
        }
        let serials = await serialsOfSecondaries()
        let commands = try await current.host.commands(after: await stateStore.read(\.index))
        let (index, chunks) = try await stateStore.alone(
            as: identity.node, replica: replica.number, after: commands, serials: serials,
            atSeconds: WallClock.nowSeconds())
        try RecoveryFiles.remove("\(root)/\(Self.newFolder)")
        _ = try data.makeSubdirectory(Self.newFolder)
        try WriteAheadLog.createAlone(
            in: "\(root)/\(Self.newFolder)",
            identity: LogIdentity(cluster: "\(current.cluster)", replica: id),
            position: LogPosition(index: index, term: status.term + 1),
            nextChunk: { chunks.next() })
        logger.warning(
            "this host goes on alone; the former members must join again as new members",
            metadata: ["index": "\(index)"])
        try await removals.recordRecovery(as: replica.number, in: current.cluster)
        // The number first: if interrupted, the old log is refused as another's, and kept.
        try identity.write(in: data)
        try RecoveryFiles.rename(
            ClusterStart.logDirectory(configuration),
            to: "\(root)/log.\(status.id)-\(status.term)")
        try RecoveryFiles.rename(
            "\(root)/\(Self.newFolder)", to: ClusterStart.logDirectory(configuration))
        recovery.open()
        return index
    }

    /// The serials that the secondaries in this host's configuration have. A lost host may have
    /// sent them later serials than this one knows, and they would ignore earlier ones.
    private func serialsOfSecondaries() async -> [DomainName: SerialNumber] {
        let servers = configuration.nameserver.transfer.secondaries.map(\.address)
        guard !servers.isEmpty else { return [:] }
        let zones = await stateStore.read { $0.zones.zones.keys.sorted() }
        let answer = await SecondarySerials.ask(servers, for: zones, within: Self.timeout)
        for server in answer.silent {
            logger.warning(
                """
                a secondary did not say which serials it has, ignoring; if it shows old records \
                later, let it copy the zones again
                """, metadata: ["secondary": "\(server)"])
        }
        return answer.latest
    }
}

/// Renames directories in the data directory.
private enum RecoveryFiles {
    static func rename(_ old: String, to new: String) throws(ConsensusError) {
        guard Glibc.rename(old, new) == 0 else {
            throw .storageFailed(
                operation: "rename", path: old, reason: String(cString: strerror(errno)))
        }
    }

    /// Renames what an earlier attempt left there, if anything, so that the path is free.
    static func remove(_ path: String) throws(ConsensusError) {
        let left = "\(path).\(UInt32.random(in: .min ... .max))"
        guard Glibc.rename(path, left) == 0 || errno == ENOENT else {
            throw .storageFailed(
                operation: "move away", path: path, reason: String(cString: strerror(errno)))
        }
    }
}

/// Ends the agent, so that it can be started with the new log.
struct RecoveryDone: Error, CustomStringConvertible {
    var description: String { "ended by pipamctl cluster recover; start the agent again" }
}
