import AgentStatus
import ClusterState
import ConfigurationFiles
import Consensus
import GuardedFiles
import Logging
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization
import Threads

/// Opening the log and the network.
extension ClusterRuntime {
    func open(
        _ view: ClusterView, _ decision: StartDecision, _ handlers: ClusterHandlers
    ) async throws -> Membership {
        guard let id = ReplicaID(identity.replica.number) else {
            preconditionFailure("replica 0 is nobody")
        }
        let network = try openNetwork(view, id, handlers)
        let directory = try prepareLog(view, id, decision)
        let host = try ReplicaHost(
            settings: try hostSettings(view, id, directory), machine: stateStore,
            transport: network,
            logger: logger)
        handle.attach(host)
        split.attach(network, handlers)
        removals.attach(network, of: view.cluster) { [weak self] in
            await self?.memberContacts(in: view.cluster) ?? []
        }
        return Membership(cluster: view.cluster, name: view.name, network: network, host: host)
    }

    private func hostSettings(
        _ view: ClusterView, _ id: ReplicaID, _ directory: String
    ) throws -> HostSettings {
        var settings = HostSettings(
            replica: id, cluster: "\(view.cluster)", directory: directory)
        let cluster = configuration.cluster
        settings.tick = cluster.heartbeatInterval
        settings.replica.electionTicks = UInt32(
            max(2, (cluster.electionTimeout / cluster.heartbeatInterval).rounded(.up)))
        // Used only while the log is empty, as after a crash before its first entry.
        if view.bootstrapNode == identity.node {
            let founder = MembershipContext(
                timeSeconds: WallClock.nowSeconds(), member: try start.member(configuration))
            settings.bootstrap = [FirstMember(id: id, context: founder.encoded())]
        }
        settings.restored = { [restoration] in restoration.open() }
        if start.earlierStarts != nil {
            let start = StartCount(identity: identity, dataDirectory: configuration.dataDirectory)
            settings.prepare = { () throws(ConsensusError) in try start.write() }
        }
        return settings
    }

    private func openNetwork(_ view: ClusterView, _ id: ReplicaID, _ handlers: ClusterHandlers)
        throws -> PeerNetwork
    {
        let starts = start.earlierStarts ?? identity.starts
        var settings = PeerSettings(
            cluster: "\(view.cluster)", identity: identity.uri(in: view.cluster), replica: id,
            incarnation: starts.latest,
            listen: try configuration.cluster.listenAddresses())
        settings.recentIncarnations = starts.recent
        let network = try PeerNetwork(
            settings: settings,
            credentials: CredentialsReader(
                credentials: try NodeCredentials(dataDirectory: configuration.dataDirectory),
                sites: { [roster] in roster.sites }),
            handler: ClusterPeers(runtime: self, handlers: handlers), logger: logger)
        if !wasRemoved {
            network.update(peers: view.nodes.compactMap { $0.peer(in: view.cluster) })
        }
        return network
    }

    /// Listens for other members. If that fails, for example because the port is taken or the
    /// address is missing, it reports the problem and tries again. DNS and the connections that
    /// this node dials work meanwhile.
    func listen(_ network: PeerNetwork) async {
        while !Task.isCancelled {
            do {
                let addresses = try await network.start()
                listeningEndpoints.withLock { $0 = addresses }
                for address in addresses {
                    logger.notice(
                        "listening for cluster members", metadata: ["endpoint": "\(address)"])
                }
                return listeningProblem.withLock { $0 = nil }
            } catch {
                let problem = PeerListening.problem(error)
                let isChanged = listeningProblem.withLock { known in
                    defer { known = problem }
                    return known != problem
                }
                if isChanged { logger.error("\(problem), retrying every \(Self.listenInterval)") }
            }
            await Task.pause(for: Self.listenInterval)
        }
    }

    private static let listenInterval = Duration.seconds(5)

    /// Creates the log if there is none. Returns its directory.
    func prepareLog(
        _ view: ClusterView, _ id: ReplicaID, _ decision: StartDecision
    ) throws -> String {
        let data = try DataDirectory.open(configuration.dataDirectory)
        let directory = ClusterStart.logDirectory(configuration)
        if decision != .resume {
            _ = try data.makeSubdirectory(ClusterStart.logFolder)
            try WriteAheadLog.create(
                in: directory, identity: LogIdentity(cluster: "\(view.cluster)", replica: id))
        }
        // Enrolment may have changed the identity since the agent's start.
        var identity = start.identity
        try identity.recordLog(in: data)
        return directory
    }

    func leaderTasks() -> LeaderTasks {
        LeaderTasks(
            stateStore: stateStore, replica: handle,
            voters: configuration.cluster.voters, leaving: { [self] in leavingMembers },
            report: { [self] now in silent.withLock { $0 = now } }, logger: logger)
    }

    /// Keeps this node's copies of the cluster's secrets up to date; `nil` for a witness.
    func secretTask() -> SecretTask? {
        sealingKey.map {
            SecretTask(
                stateStore: stateStore, node: identity.node, key: $0, secretStore: secrets,
                logger: logger
            ) { [secretsChanged] in secretsChanged.send() }
        }
    }
}

/// Persists the node's incarnation (its start counter), before the node sends any message with it.
private final class StartCount: Sendable {
    private let identity: NodeIdentity
    private let dataDirectory: String
    private let isWritten = Mutex(false)

    init(identity: NodeIdentity, dataDirectory: String) {
        self.identity = identity
        self.dataDirectory = dataDirectory
    }

    /// Writes it once. Throws `diskFull` while there is no room for it, and `diskFailing` while the
    /// disk cannot be written.
    func write() throws(ConsensusError) {
        guard !isWritten.withLock({ $0 }) else { return }
        do throws(OperationError) {
            try identity.write(in: DataDirectory.open(dataDirectory))
        } catch {
            let operation = "write"
            let reason = error.systemReason ?? "\(error)"
            if error.isAboutRoom {
                throw .diskFull(operation: operation, path: dataDirectory, reason: reason)
            }
            throw error.isAboutDisk
                ? .diskFailing(operation: operation, path: dataDirectory, reason: reason)
                : .storageFailed(operation: operation, path: dataDirectory, reason: reason)
        }
        isWritten.withLock { $0 = true }
    }
}

/// Reads the node's certificate and key for the peer connections, at the start and at each reload.
struct CredentialsReader: CredentialsSource {
    let credentials: NodeCredentials
    let sites: @Sendable () -> KnownSites?

    func read() throws(PeerError) -> PeerCredentials {
        _ = credentials.refresh()
        let material = credentials.current
        var read = PeerCredentials(
            chain: material.certificatePEM, key: material.keyPEM, caCertificates: material.trustPEM)
        let sites = sites()
        for site in sites?.others ?? [] { read.otherSites[site.name] = site.authorities }
        read.removedSites = sites?.removedAuthorities ?? []
        return read
    }
}
