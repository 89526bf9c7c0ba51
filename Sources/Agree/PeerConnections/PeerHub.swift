import Consensus
import Inventory
import NIOCore
import NIOPosix
import OpenSSL

/// Work that takes longer than the event loop may wait. It runs in a task of its own.
typealias PeerJob = @Sendable () async -> Void

/// All connections of this node, with its peers and credentials. It runs on the event loop, on one
/// thread.
final class PeerHub {
    let settings: PeerSettings
    let handler: any PeerHandler
    let log: PeerLog
    let loop: any EventLoop
    private(set) var tls: PeerTLS
    private let jobs: AsyncStream<PeerJob>.Continuation
    private var peers: [ReplicaID: Peer] = [:]
    /// The members' Raft IDs, keyed by the SAN URI of their certificates.
    private var identities: [String: ReplicaID] = [:]
    private var links: [ReplicaID: PeerLink] = [:]
    private var listeners: [any Channel] = []
    private var accepted: [ObjectIdentifier: AcceptedConnection] = [:]
    private var gate: HandshakeLimit
    /// Rate-limits join requests by source address.
    private var joins: AddressLimiter
    private var isStopped = false
    /// Callbacks that abort pending operations if the network stops first; see `atEnd`.
    private var waits: [UInt64: @Sendable () -> Void] = [:]
    /// The key most recently used in `waits`.
    private var lastWait: UInt64 = 0

    init(
        settings: PeerSettings, handler: any PeerHandler, log: PeerLog, loop: any EventLoop,
        tls: PeerTLS, jobs: AsyncStream<PeerJob>.Continuation
    ) {
        self.settings = settings
        self.handler = handler
        self.log = log
        self.loop = loop
        self.tls = tls
        self.jobs = jobs
        gate = HandshakeLimit(settings.limits)
        joins = AddressLimiter(perMinute: settings.limits.joinsPerMinute)
    }

    // MARK: Membership

    /// From now on, connects to these peers only, and sends what is in their queues.
    func update(_ changed: [(peer: Peer, queue: SharedQueue)]) {
        guard !isStopped else { return }
        let wanted = Dictionary(changed.map { ($0.peer.replica, $0) }) { first, _ in first }
        for (replica, link) in links where wanted[replica]?.peer != link.peer {
            link.stop()
            links[replica] = nil
        }
        peers = wanted.mapValues(\.peer)
        identities = Dictionary(peers.values.map { ($0.identity, $0.replica) }) { first, _ in first
        }
        for connection in accepted.values {
            guard let identity = connection.identity, let member = connection.member,
                identities[identity] != member
            else { continue }
            connection.refuse(.membership, "it is no longer a member")
        }
        for (replica, entry) in wanted where links[replica] == nil {
            let link = PeerLink(entry.peer, hub: self, queue: entry.queue)
            links[replica] = link
            link.dial()
        }
    }

    /// The member whose certificate has this name; `nil` if it is none.
    func member(_ identity: String) -> ReplicaID? { identities[identity] }

    /// Whether a certificate may stand for a name: a peer's only if it is from that peer's own
    /// site, and none if its site was removed.
    func accepts(_ certificate: Certificate, as identity: String) -> Bool {
        guard let peer = identities[identity].flatMap({ peers[$0] }) else {
            return tls.issuer(of: certificate) != .removedSite
        }
        return tls.isFromOwnSite(certificate, of: peer)
    }

    /// The peer with this number; `nil` if it is none.
    func peer(_ replica: ReplicaID) -> Peer? { peers[replica] }

    /// The peers that messages can reach now, sorted.
    var reachable: [ReplicaID] { links.filter { $0.value.isOpen }.keys.sorted() }

    /// Whether a member may connect with the starts in its hello.
    func accepts(startsIn hello: Hello, of replica: ReplicaID) -> Bool {
        handler.accepts(
            incarnation: hello.incarnation, recent: hello.recentIncarnations ?? [], of: replica)
    }

    // MARK: Sending

    /// Sends what waits in the queues of these replicas.
    func pump(_ replicas: [ReplicaID]) {
        for replica in replicas { links[replica]?.pump() }
    }

    /// Sends a request to a member over the open connection.
    func ask(
        _ replica: ReplicaID, _ octets: [UInt8], within timeout: TimeAmount,
        promise: EventLoopPromise<[UInt8]>
    ) {
        guard let link = links[replica] else {
            return promise.fail(PeerError.unknownPeer(replica))
        }
        link.ask(octets, within: timeout, promise: promise)
    }

    /// Runs `end` if the network ends before the future completes, so that nobody waits for longer
    /// than that, even while a connection is being made.
    func atEnd(
        before future: EventLoopFuture<some Sendable>, _ end: @escaping @Sendable () -> Void
    ) {
        guard !isStopped else { return end() }
        lastWait += 1
        let number = lastWait
        waits[number] = end
        future.assumeIsolated().whenComplete { [self] _ in waits[number] = nil }
    }

    /// This node's hello for a connection with `purpose`.
    func hello(_ purpose: Hello.Purpose) -> Hello {
        Hello(
            purpose: purpose, cluster: settings.cluster, identity: settings.identity,
            replica: settings.replica, incarnation: settings.incarnation,
            recentIncarnations: settings.recentIncarnations)
    }

    /// Dials a connection. `started` gets it before it begins to connect.
    func dial(
        _ target: DialledConnection.Target, purpose: Hello.Purpose,
        events: DialledConnection.Events, started: (DialledConnection) -> Void = { _ in }
    ) {
        let connection = DialledConnection(
            target: target, hello: hello(purpose), limits: settings.limits, log: log,
            events: events
        ) { [weak self] in self?.accepts($0, as: target.identity) ?? false }
        started(connection)
        guard !isStopped, let address = MemberAddress(target.address) else {
            let bound = NIOLoopBound(connection, eventLoop: loop)
            return loop.execute { bound.value.fail("it is not an address") }
        }
        PeerSockets.connect(
            address, with: connection, tls: tls.client, limits: settings.limits, on: loop)
    }

    // MARK: Accepting

    /// Sets up a connection that another node opened, or closes it if there are too many.
    func accept(_ channel: any Channel) -> EventLoopFuture<Void> {
        let address = PeerSockets.origin(of: channel)
        guard !isStopped, accepted.count < settings.limits.connections, gate.enter(address) else {
            log.refused(.overload, peer: address, reason: "too many connections")
            return channel.close()
        }
        let connection = AcceptedConnection(hub: self, address: address)
        accepted[ObjectIdentifier(connection)] = connection
        do {
            let handler = try TLSHandler(
                tls.server, handshakeTimeout: settings.limits.handshakeTimeout.amount)
            try channel.pipeline.syncOperations.addHandlers(handler, connection)
            return channel.eventLoop.makeSucceededVoidFuture()
        } catch {
            connection.refuse(.overload, "\(error)")
            return channel.eventLoop.makeFailedFuture(error)
        }
    }

    /// Frees a connection's handshake slot, once the handshake or the connection has ended.
    func greeted(_ connection: AcceptedConnection) {
        gate.leave(connection.address)
    }

    /// Forgets an accepted connection that has closed.
    func ended(_ connection: AcceptedConnection) {
        accepted[ObjectIdentifier(connection)] = nil
    }

    /// Closes the member's older connections with the same purpose as this one. Those from before
    /// the member's restart close at once, others after a grace period for messages in flight.
    func replaceOthers(like connection: AcceptedConnection) {
        for other in accepted.values where other !== connection && other.isLike(connection) {
            if other.incarnation == connection.incarnation {
                other.retire(after: settings.limits.replacedGrace.amount)
            } else {
                other.refuse(.replaced, "its node has started again")
            }
        }
    }

    /// Whether one more connection of a node that is no member may stay open.
    var hasRoomForNonMember: Bool {
        accepted.values.count(where: \.isNonMember) <= settings.limits.nonMembers
    }

    /// Whether one more snapshot may be received.
    var hasRoomForSnapshot: Bool {
        accepted.values.count(where: \.isTakingSnapshot) < settings.limits.snapshots
    }

    /// Whether a node without a certificate may send a join request now.
    func allowsJoin(from address: String) -> Bool {
        joins.allows(address, nowNanoseconds: NIODeadline.now().uptimeNanoseconds)
    }

    /// Runs something in a task of its own.
    func run(_ job: @escaping PeerJob) { jobs.yield(job) }

    // MARK: Life

    /// Registers a listening socket, so that `stop` closes it.
    func listens(on channel: any Channel) { listeners.append(channel) }

    /// Uses other credentials, and cuts connections whose CA is not trusted any more.
    func renew(_ tls: PeerTLS) {
        guard tls.credentials != self.tls.credentials else { return }
        self.tls = tls
        for connection in accepted.values {
            guard let certificate = connection.certificate else { continue }
            let issuer = tls.issuer(of: certificate)
            if issuer == nil || issuer == .removedSite && connection.member != nil {
                connection.refuse(.authority, "its CA is no longer trusted")
            }
        }
        for link in links.values { link.renew() }
    }

    /// Closes all connections, and ends all waits.
    func stop() {
        isStopped = true
        for listener in listeners { listener.close(promise: nil) }
        for link in links.values { link.stop() }
        links = [:]
        for connection in accepted.values { connection.end() }
        for end in waits.values { end() }
        jobs.finish()
    }
}

/// Limits how many handshakes are under way, in total and from each address. Each costs a
/// signature, and slow clients must not keep others out.
struct HandshakeLimit {
    private let maximum: Int
    private let maximumPerAddress: Int
    private var count = 0
    private var addresses: [String: Int] = [:]

    init(_ limits: PeerLimits) {
        maximum = limits.handshakes
        maximumPerAddress = limits.handshakesPerAddress
    }

    /// Counts one more handshake. Returns `false` if there are too many.
    mutating func enter(_ address: String) -> Bool {
        let own = addresses[address, default: 0]
        guard count < maximum, own < maximumPerAddress else { return false }
        count += 1
        addresses[address] = own + 1
        return true
    }

    /// Ends one handshake that `enter` counted.
    mutating func leave(_ address: String) {
        guard let own = addresses[address] else { return }
        count -= 1
        addresses[address] = own == 1 ? nil : own - 1
    }
}
