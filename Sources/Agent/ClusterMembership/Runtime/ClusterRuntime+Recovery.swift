import ClusterState
import ConfigurationFiles
import Consensus
import Inventory
import Logging
import Nameserver
import NodeEnrolment
import Records
import StateStorage
import Synchronization
import Threads
import Zones

extension ClusterRuntime {
    /// How long to wait for the answers of secondaries.
    private static let timeout = Duration.seconds(5)

    /// Makes this node a cluster of one with its whole state and a new replica number, and ends the
    /// agent; at the next start, the node goes on alone. See `StagedRecovery`.
    ///
    /// Returns the index of the last entry that the state has.
    package func becomeSoleMember() async throws -> UInt64 {
        guard let current, let status = await current.host.currentStatus() else {
            throw ConsensusError.stopped
        }
        guard !isRecovering.exchange(true, ordering: .relaxed) else { throw RecoveryRuns() }
        defer { if !recovery.isOpen { isRecovering.store(false, ordering: .relaxed) } }
        let data = try DataDirectory.open(configuration.dataDirectory)
        // The host may have been enrolled after the agent's start.
        var identity = start.identity
        let replica = identity.assignNewReplicaID()
        guard let id = ReplicaID(replica.number) else {
            preconditionFailure("replica 0 is nobody")
        }
        let serials = await serialsOfSecondaries()
        let commands = try await current.host.commands(after: await stateStore.read(\.index))
        let (index, chunks) = try await stateStore.alone(
            as: identity.node, replica: replica.number, after: commands, serials: serials,
            atSeconds: WallClock.nowSeconds())
        do {
            let staged = try StagedRecovery(in: data)
            try WriteAheadLog.createAlone(
                in: staged.logPath,
                identity: LogIdentity(cluster: "\(current.cluster)", replica: id),
                position: LogPosition(index: index, term: status.term + 1),
                nextChunk: { chunks.next() })
            try await removals.recovery(as: replica.number, in: current.cluster)
                .write(in: staged.directory)
            try identity.write(in: data)
        } catch {
            // The last write may fail after it has replaced the file.
            guard (try? NodeIdentity.read(in: data))?.replica != start.identity.replica else {
                try? StagedRecovery.discard(in: data)
                throw error
            }
        }
        logger.warning(
            "this host goes on alone; the former members must join again as new members",
            metadata: ["index": "\(index)"])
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

struct RecoveryRuns: Error, CustomStringConvertible {
    var description: String { "a recovery is already under way on this host" }
}

/// Ends the agent, so that it can be started with the new log.
struct RecoveryDone: Error, CustomStringConvertible {
    var description: String { "ended by pipamctl cluster recover; start the agent again" }
}
