import Glibc
import Inventory
import NIOCore
import NIOPosix
import NameserverOptions
import OpenSSL

/// Answers TCP and TLS with SwiftNIO on a thread of its own. One thread is enough: clients use TCP
/// for answers too long for UDP, and TLS for private ones.
final class StreamService: Sendable {
    private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    /// Admits connections of DNS over TCP.
    private let plain: Gate
    /// Admits connections of DNS over TLS; `nil` if that is off.
    private let secure: Gate?

    init(
        settings: NameserverSettings, store: ZoneStore, streams: StreamCounters,
        admission: TransferAdmission, identity: ServedIdentity, dnstap: DnstapService?
    ) async throws(NameserverError) {
        let loop = group.next()
        do {
            (plain, secure) = try await loop.submit {
                let gate = { (transport: Transport, counted: StreamCounters.Counted) in
                    let responder = StreamResponder(
                        transport, settings: settings, store: store, counters: counted.counters,
                        admission: admission, tap: dnstap.map { DnstapRecorder($0) })
                    return Gate(
                        transport: transport, settings: settings, identity: identity,
                        limits: counted.limits,
                        responder: NIOLoopBound(responder, eventLoop: loop),
                        queue: NIOLoopBound(HandshakeQueue(), eventLoop: loop))
                }
                return (gate(.tcp, streams.plain), streams.secure.map { gate(.tls, $0) })
            }.get()
        } catch {
            throw .workerFailed(reason: "the TCP thread does not start: \(error)")
        }
    }

    /// Binds an endpoint. Connections are accepted only after `accept`.
    func bind(
        _ endpoint: Endpoint, over transport: Transport
    ) async throws(NameserverError) -> Listener {
        guard let gate = transport == .tls ? secure : plain else {
            preconditionFailure("an endpoint for TLS without its settings")
        }
        do {
            let address = try SocketAddress(endpoint)
            let channel = try await bootstrap(gate, for: address).bind(to: address).get()
            let port = channel.localAddress?.port ?? Int(endpoint.port)
            return Listener(
                channel: channel, transport: transport,
                endpoint: Endpoint(address: endpoint.address, port: UInt16(port)))
        } catch let error as IOError {
            throw NameserverError(errno: error.errnoCode, endpoint: endpoint, transport: transport)
        } catch {
            throw .endpointFailed(endpoint, transport: transport, reason: "\(error)")
        }
    }

    /// The thread's event loop, for other light work.
    var eventLoop: any EventLoop { group.next() }

    /// Closes all listeners and connections, and ends the thread.
    func stop() async {
        // It fails only if it was called before; then there is nothing left to do.
        try? await group.shutdownGracefully()
    }

    private func bootstrap(_ gate: Gate, for address: SocketAddress) -> ServerBootstrap {
        let bootstrap = ServerBootstrap(group: group)
            .serverChannelOption(.backlog, value: Int32(clamping: gate.settings.tcp.backlog))
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(.autoRead, value: false)
            // Connections inherit this, which saves each a system call.
            .serverChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            // A second `accept` mostly finds nothing.
            .serverChannelOption(.maxMessagesPerRead, value: 1)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(RefusalSink(gate.limits))
                }
            }
            .childChannelOption(.autoRead, value: false)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try gate.admit(channel) }
            }
        guard case .v6 = address else { return bootstrap }
        // As over UDP. Else `::` would take the port from `0.0.0.0`, and clients of IPv4 would come
        // as `::ffff:192.0.2.1`, which no network of the settings holds.
        return bootstrap.serverChannelOption(
            ChannelOptions.Types.SocketOption(level: .ipv6, name: .ipv6_v6only), value: 1)
    }
}

/// Admits and sets up new connections of one transport, on the thread that serves them.
private struct Gate: Sendable {
    /// There are too many connections, or no certificate: the new one is closed.
    private struct NotAdmitted: Error {}

    let transport: Transport
    let settings: NameserverSettings
    let identity: ServedIdentity
    let limits: ConnectionLimits
    let responder: NIOLoopBound<StreamResponder>
    let queue: NIOLoopBound<HandshakeQueue>

    /// Gives a new connection its handlers, or throws.
    func admit(_ channel: any Channel) throws {
        limits.setAcceptFailure(nil)
        do {
            let admission = try place(for: channel)
            channel.closeFuture.whenComplete { _ in admission.release() }
            switch transport {
            case .udp, .tcp:
                try channel.pipeline.syncOperations.addHandler(
                    StreamHandler(settings: settings.tcp, responder: responder.value))
            case .tls:
                try secure(channel, admission)
            }
        } catch {
            limits.countRefusal()
            throw error
        }
    }

    /// Reserves a slot within the connection limits, or throws. If all slots are taken, it closes
    /// the oldest connection that is still in its TLS handshake.
    private func place(for channel: any Channel) throws -> ConnectionLimits.Admission {
        guard
            let client = ConnectionLimits.Client(
                channel.remoteAddress, secondaries: settings.transfer.secondaries)
        else {
            throw NotAdmitted()
        }
        switch limits.admit(client) {
        case .admitted(let admission): return admission
        case .clientHasEnough: throw NotAdmitted()
        case .full:
            guard queue.value.closeFirst(), case .admitted(let admission) = limits.admit(client)
            else { throw NotAdmitted() }
            return admission
        }
    }

    /// Adds the TLS and DNS handlers to a new connection. Throws if there is no certificate yet.
    private func secure(
        _ channel: any Channel, _ admission: ConnectionLimits.Admission
    ) throws {
        guard let tls = settings.tls, let context = identity.context else {
            throw NotAdmitted()
        }
        let handler = try TLSHandler(
            context, handshakeTimeout: TimeAmount(tls.handshakeTimeout), allowsHalfClosure: true)
        let ticket = queue.value.add(channel, admission)
        // Also removes a connection that closes before its handlers are called.
        channel.closeFuture.whenComplete { [queue] _ in queue.value.remove(ticket) }
        let answers = StreamHandler(settings: settings.tcp, responder: responder.value) {
            [queue = queue.value, limits] isDone in
            queue.remove(ticket)
            if !isDone { limits.countFailedHandshake() }
        }
        try channel.pipeline.syncOperations.addHandlers([handler, answers])
    }
}

/// The counters of connections, which outlive the thread that serves these.
struct StreamCounters: Sendable {
    /// The counters of TCP, or of TLS.
    struct Counted: Sendable {
        let counters = AnswerCounters()
        let limits: ConnectionLimits
    }

    let plain: Counted
    let secure: Counted?

    init(_ settings: NameserverSettings) {
        let perClient = settings.tcp.connectionsPerClient
        plain = Counted(
            limits: ConnectionLimits(total: settings.tcp.connections, perClient: perClient))
        secure = settings.tls.map {
            Counted(limits: ConnectionLimits(total: $0.connections, perClient: perClient))
        }
    }
}

/// A bound TCP socket.
struct Listener: Sendable {
    fileprivate let channel: any Channel
    fileprivate let transport: Transport
    /// Where it is bound, with the port that the kernel chose if none was asked for.
    let endpoint: Endpoint

    /// SwiftNIO closes the socket after an error of `accept` that it does not expect.
    var isOpen: Bool { channel.isActive }

    /// Begins to accept connections; those that came meanwhile waited in the backlog.
    func accept() async throws(NameserverError) {
        do {
            try await channel.setOption(.autoRead, value: true).get()
        } catch {
            throw .endpointFailed(endpoint, transport: transport, reason: "\(error)")
        }
    }

    /// Closes the socket, so that the endpoint is free again.
    func close() async {
        // It may be closed already.
        try? await channel.close()
    }
}

/// Records errors of `accept` that can last. Discards those of refused connections, which are
/// already closed.
private final class RefusalSink: ChannelInboundHandler {
    typealias InboundIn = any Channel

    private let limits: ConnectionLimits

    init(_ limits: ConnectionLimits) {
        self.limits = limits
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard let code = (error as? IOError)?.errnoCode,
            [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(code)
        else { return }
        limits.setAcceptFailure(String(cString: strerror(code)))
    }
}
