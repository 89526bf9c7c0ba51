package import ClusterState
import ConfigurationFiles
import Consensus
package import Logging
import NodeEnrolment
package import StateStorage

/// The state of this host's previous cluster, which `pipam enroll` put aside: see `FormerCluster`.
package struct FormerState: Sendable {
    /// The previous cluster's replicated state, as this node last knew it.
    package let state: ReplicatedState
    /// The previous cluster's secrets that this node could decrypt.
    package let secrets: [ClusterSecret]

    /// Replays the Raft log in a folder, without contacting peers; `nil` if there is no log.
    package static func read(in folder: String, logger: Logger) async throws -> FormerState? {
        let data = try DataDirectory.open(folder)
        let directory = "\(folder)/\(ClusterStart.logFolder)"
        guard let identity = try NodeIdentity.read(in: data), let cluster = identity.cluster,
            let id = ReplicaID(identity.replica.number)
        else { return nil }
        try StagedRecovery.finish(in: data, of: identity)
        guard WriteAheadLog.exists(in: directory) else { return nil }
        let store = StateStore(
            node: identity.node, incarnation: identity.incarnation, publish: { _ in })
        let (restorations, restoration) = AsyncStream.makeStream(of: Void.self)
        var settings = HostSettings(replica: id, cluster: "\(cluster)", directory: directory)
        settings.restored = { restoration.finish() }
        let host = try ReplicaHost(
            settings: settings, machine: store, transport: NoPeers(), logger: logger)
        let rest = try await withThrowingTaskGroup(of: [StoredCommand].self) { group in
            group.addTask {
                try await host.run()
                return []
            }
            group.addTask {
                for await _ in restorations {}
                return try await host.commands(after: await store.read(\.index))
            }
            defer { group.cancelAll() }
            return try await group.next() ?? []
        }
        try Task.checkCancellation()
        let secrets = SecretStore()
        let task = SecretTask(
            stateStore: store, node: identity.node, key: try SealingKey.loadOrCreate(in: data),
            secretStore: secrets, logger: logger)
        await task.openCopies()
        return FormerState(state: try await store.completed(by: rest), secrets: secrets.all)
    }
}

/// A transport that drops all messages, for replaying a log offline.
private struct NoPeers: PeerTransport {
    func send(_ messages: [OutgoingMessage]) {}

    func sendSnapshot(
        to replica: ReplicaID, message: [UInt8], descriptor: SnapshotDescriptor, path: String
    ) async -> Bool { false }
}
