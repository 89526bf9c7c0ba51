package import Consensus
import Glibc
import Inventory
package import Logging
import NIOCore
import NIOPosix
import Synchronization
import Threads

/// The connections between the nodes of a cluster: TLS 1.3 with certificates on both sides, one
/// connection dialled to each peer for messages, and one more for each snapshot.
///
/// All work is done on one thread, by `PeerHub`. Other threads call this type.
package final class PeerNetwork: PeerTransport {
    private let settings: PeerSettings
    private let source: any CredentialsSource
    private let log: PeerLog
    private let group: MultiThreadedEventLoopGroup
    private let hub: NIOLoopBoundBox<PeerHub?>
    private let jobs: AsyncStream<PeerJob>
    private let queues = Mutex<[ReplicaID: SharedQueue]>([:])
    /// The peers to which a snapshot is being sent.
    private let sending = Mutex<Set<ReplicaID>>([])
    /// The event loop takes no more work.
    private let hasEnded = Mutex(false)
    /// Counts the calls that are using the event loop, so that shutdown waits for them.
    private let uses = LoopUses()

    /// Reads the credentials. Opens no connection before `start`.
    package init(
        settings: PeerSettings, credentials: any CredentialsSource, handler: any PeerHandler,
        logger: Logger
    ) throws(PeerError) {
        let tls = try PeerTLS(credentials.read(), identity: settings.identity)
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let loop = group.next()
        let log = PeerLog(logger)
        let (jobs, continuation) = AsyncStream<PeerJob>.makeStream()
        let hub = NIOLoopBoundBox.makeEmptyBox(valueType: PeerHub.self, eventLoop: loop)
        loop.execute {
            hub.value = PeerHub(
                settings: settings, handler: handler, log: log, loop: loop, tls: tls,
                jobs: continuation)
        }
        self.settings = settings
        self.group = group
        self.hub = hub
        self.log = log
        self.jobs = jobs
        source = credentials
    }

    // MARK: Life

    /// Begins to accept connections. Returns the addresses, each `host:port`: a port of 0 in the
    /// settings is replaced by the one that the kernel chose. If it throws, it listens nowhere and
    /// can be called again. `run` has to be called too.
    package func start() async throws(PeerError) -> [String] {
        var channels: [(endpoint: Endpoint, channel: any Channel)] = []
        for endpoint in settings.listen {
            do {
                let channel = try await PeerSockets.listen(
                    endpoint, among: settings.listen, for: hub, on: loop)
                channels.append((endpoint, channel))
            } catch {
                for (_, channel) in channels { try? await channel.close() }
                // The system's own words, without the name of the call.
                let code = (error as? IOError)?.errnoCode
                if code == EADDRNOTAVAIL { throw .addressNotHere("\(endpoint)") }
                throw .cannotListen(
                    address: "\(endpoint)",
                    reason: code.map { String(cString: strerror($0)) } ?? "\(error)")
            }
        }
        return channels.map { endpoint, channel in
            execute { $0.listens(on: channel) }
            let port = channel.localAddress?.port.flatMap(UInt16.init(exactly:))
            return "\(Endpoint(address: endpoint.address, port: port ?? endpoint.port))"
        }
    }

    /// Answers requests and receives snapshots until its task is cancelled or `stop` is called;
    /// then closes everything. Call it once.
    package func run() async {
        await withDiscardingTaskGroup { group in
            for await job in jobs {
                group.addTask { await job() }
            }
            group.cancelAll()
        }
        await shutDown()
    }

    /// Closes all listeners and connections, so that `run` returns.
    package func stop() {
        execute { $0.stop() }
    }

    /// Reads the credentials again, for new connections. This node's own connections are replaced
    /// at once, and those of others when they dial again. Connections whose CA is no longer trusted
    /// are cut. Throws, and changes nothing, if the credentials cannot be used.
    package func reload() throws(PeerError) {
        let tls = try PeerTLS(source.read(), identity: settings.identity)
        execute { $0.renew(tls) }
    }

    // MARK: PeerTransport

    /// Connects to these peers, and disconnects all others.
    package func update(peers: [Peer]) {
        let others = peers.filter { $0.replica != settings.replica }
        let limits = settings.limits
        let entries = queues.withLock { queues in
            let kept = queues
            queues = [:]
            return others.map { peer in
                let queue = queues[peer.replica] ?? kept[peer.replica] ?? SharedQueue(limits)
                queues[peer.replica] = queue
                return (peer: peer, queue: queue)
            }
        }
        execute { $0.update(entries) }
    }

    /// Queues messages. Drops and counts those for which there is no room or no connection.
    package func send(_ messages: [OutgoingMessage]) {
        var woken: [ReplicaID] = []
        var dropped = 0
        var droppedHeartbeats = 0
        queues.withLock { queues in
            for message in messages {
                guard let queue = queues[message.receiver],
                    message.octets.count <= FrameKind.message.maximumOctets
                else {
                    dropped += 1
                    continue
                }
                let (outcome, isFirst) = queue.append(
                    message.octets, isHeartbeat: message.kind == .heartbeat)
                if !outcome.isQueued { dropped += 1 }
                droppedHeartbeats += outcome.droppedHeartbeats
                if isFirst { woken.append(message.receiver) }
            }
        }
        if dropped + droppedHeartbeats > 0 {
            let lost = (dropped, droppedHeartbeats)
            log.count { counters in
                counters.droppedMessages += lost.0
                counters.droppedHeartbeats += lost.1
            }
        }
        guard !woken.isEmpty else { return }
        execute { [woken] in $0.pump(woken) }
    }

    /// Sends a snapshot on a connection of its own. Returns `false` at once if too many are under
    /// way, or one to the same peer.
    package func sendSnapshot(
        to replica: ReplicaID, message: [UInt8], descriptor: SnapshotDescriptor, path: String
    ) async -> Bool {
        let mayBegin = sending.withLock { sending in
            sending.count < settings.limits.snapshots && sending.insert(replica).inserted
        }
        guard mayBegin else { return false }
        defer { sending.withLock { _ = $0.remove(replica) } }
        guard uses.begin() else { return false }
        defer { uses.finish() }
        let sender = SnapshotSender(
            execute: execute, loop: loop, limits: settings.limits,
            offer: SnapshotOffer(descriptor: descriptor, message: message))
        do throws(PeerError) {
            try await sender.send(to: replica, path: path)
            return true
        } catch {
            log.logDetail("snapshot not sent: \(error)", peer: "\(replica)")
            return false
        }
    }

    // MARK: Requests

    /// Sends a request to a member over the open connection, and returns the answer.
    package func request(
        to replica: ReplicaID, _ octets: [UInt8], within timeout: Duration
    ) async throws(PeerError) -> [UInt8] {
        try await exchange(octets) { hub, promise in
            hub.ask(replica, octets, within: timeout.amount, promise: promise)
        }
    }

    /// Sends a request to the node `identity` at `address` on a new connection. Neither side has to
    /// be a member.
    package func request(
        address: String, identity: String, _ octets: [UInt8], within timeout: Duration
    ) async throws(PeerError) -> [UInt8] {
        try await exchange(octets) { hub, promise in
            hub.dial(
                .init(address: address, identity: identity, replica: nil), purpose: .request,
                events: DialledConnection.Events(
                    opened: { connection, _ in
                        connection.ask(octets, within: timeout.amount, promise: promise)
                        let bound = NIOLoopBound(connection, eventLoop: hub.loop)
                        promise.futureResult.whenComplete { _ in bound.value.retire() }
                        return nil
                    },
                    closed: { _, error in promise.fail(error) }))
        }
    }

    // MARK: Status

    /// Counts of messages and connections between nodes since the start.
    package var counters: PeerCounters { log.counters }

    /// The peers that messages can reach now, sorted.
    package func reachable() async -> [ReplicaID] {
        guard uses.begin() else { return [] }
        defer { uses.finish() }
        let promise = loop.makePromise(of: [ReplicaID].self)
        execute(
            { promise.succeed($0.reachable) }, orElse: { promise.succeed([]) })
        return (try? await promise.futureResult.get()) ?? []
    }

    /// How many octets and messages wait for a peer.
    package func waiting(for replica: ReplicaID) -> (octets: Int, messages: Int) {
        let size = queues.withLock { $0[replica]?.size }
        return (size?.octets ?? 0, size?.count ?? 0)
    }

    private var loop: any EventLoop { hub.eventLoop }

    /// Runs `begin` on the event loop to send a request, and waits for the answer. Throws if the
    /// request is too large or the network has stopped.
    private func exchange(
        _ octets: [UInt8],
        _ begin: @escaping @Sendable (PeerHub, EventLoopPromise<[UInt8]>) -> Void
    ) async throws(PeerError) -> [UInt8] {
        guard octets.count <= Exchange.maximumOctets else {
            throw .tooLarge(octets: octets.count)
        }
        guard uses.begin() else { throw .stopped }
        defer { uses.finish() }
        let promise = loop.makePromise(of: [UInt8].self)
        execute(
            {
                $0.atEnd(before: promise.futureResult) { promise.fail(PeerError.stopped) }
                begin($0, promise)
            }, orElse: { promise.fail(PeerError.stopped) })
        do {
            return try await promise.futureResult.get()
        } catch {
            throw error as? PeerError ?? .stopped
        }
    }

    /// Runs `work` on the event loop, or `otherwise` if the loop has ended.
    private func execute(
        _ work: @escaping @Sendable (PeerHub) -> Void,
        orElse otherwise: @escaping @Sendable () -> Void = {}
    ) {
        let isTaken = hasEnded.withLock { hasEnded in
            guard !hasEnded else { return false }
            loop.execute { [hub] in
                if let hub = hub.value { work(hub) } else { otherwise() }
            }
            return true
        }
        if !isTaken { otherwise() }
    }

    private func shutDown() async {
        let promise = loop.makePromise(of: Void.self)
        hasEnded.withLock { hasEnded in
            hasEnded = true
            loop.execute { [hub] in
                hub.value?.stop()
                hub.value = nil
                promise.succeed()
            }
        }
        // Neither can fail, unless the network was shut down before.
        try? await promise.futureResult.get()
        await uses.end()
        try? await group.shutdownGracefully()
    }
}
