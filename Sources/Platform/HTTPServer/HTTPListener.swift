import Glibc
import HTTPTypes
import HummingbirdCore
package import Logging
import NIOCore
import NIOPosix
import Synchronization

/// Accepts connections and has their requests answered. Hummingbird speaks HTTP on each connection.
/// We accept them ourselves, since a listening unix socket is handed to us with its mode set, and
/// each request needs what the kernel and TLS know of the client.
package struct HTTPListener: Sendable {
    /// Limits on clients.
    package struct Limits: Hashable, Sendable {
        /// The maximum number of connections served at a time; further ones wait.
        package let connections: Int
        /// The maximum total size of a request's headers; one with more gets 400 without a body.
        package let headerOctets: Int
        /// How long a connection may be silent before and between requests.
        package let idleTimeout: Duration
        /// How long the writing of an answer may take; streams have no limit.
        package let writeDeadline: Duration

        package init(
            connections: Int, headerOctets: Int, idleTimeout: Duration, writeDeadline: Duration
        ) {
            self.connections = connections
            self.headerOctets = headerOctets
            self.idleTimeout = idleTimeout
            self.writeDeadline = writeDeadline
        }
    }

    /// The client of a connection, and the certificate that TLS will get from it.
    typealias Peer = (client: ServedRequest.Client, tls: TLSClient?)
    /// An accepted connection.
    typealias Connection = (peer: Peer, channel: HTTP1Channel.Value)

    private let limits: Limits
    private let tls: ListenerTLS?
    private let logger: Logger
    private let identify: @Sendable (Int32) -> SocketPeer?
    private let respond: @Sendable (ServedRequest) async -> ServedResponse
    private let accepted = AcceptedConnections()
    /// Whether a client with this IP address is served. It is asked for each connection and each
    /// request, and the connection is closed if not.
    package var admits: @Sendable (String) -> Bool = { _ in true }

    /// Configures the listener; `run` starts to listen.
    ///
    /// - Parameter identify: finds the process at the other end of a unix socket, by the descriptor
    ///   of
    /// ours.
    package init(
        limits: Limits, tls: ListenerTLS? = nil, logger: Logger,
        identify: @escaping @Sendable (Int32) -> SocketPeer? = { SocketPeer(socket: $0) },
        respond: @escaping @Sendable (ServedRequest) async -> ServedResponse
    ) {
        self.limits = limits
        self.tls = tls
        self.logger = logger
        self.identify = identify
        self.respond = respond
    }

    /// Accepts connections at a listening socket until the task is cancelled; then closes the
    /// socket.
    package func run(socket: CInt) async throws {
        let server =
            try await bootstrap
            .bind(
                socket, serverBackPressureStrategy: .init(lowWatermark: 1, highWatermark: 2),
                childChannelInitializer: accept)
        try await serve(server)
    }

    /// Accepts connections at a TCP address until the task is cancelled. `whenListening` gets the
    /// port. Throws `ListeningError` if the address cannot be listened at.
    ///
    /// - Parameter isIPv6Only: for an address of IPv6. Otherwise `::` accepts IPv4 too, and takes
    ///   the port
    /// from every address of IPv4.
    package func run(
        host: String, port: Int, isIPv6Only: Bool = false, whenListening: @Sendable (Int) -> Void
    ) async throws {
        let server: NIOAsyncChannel<Connection, Never>
        do {
            server =
                try await tcpBootstrap(isIPv6Only: isIPv6Only)
                .bind(
                    host: host, port: port,
                    serverBackPressureStrategy: .init(lowWatermark: 1, highWatermark: 2),
                    childChannelInitializer: accept)
        } catch {
            let code = (error as? IOError)?.errnoCode
            let reason = code.map { String(cString: strerror($0)) } ?? "\(error)"
            throw ListeningError(host: host, port: port, code: code, reason: reason)
        }
        whenListening(server.channel.localAddress?.port ?? port)
        try await serve(server)
    }

    /// A server bootstrap that allows half-closure: a client may close its sending side after the
    /// request and still read the answer.
    private var bootstrap: ServerBootstrap {
        ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
    }

    private func tcpBootstrap(isIPv6Only: Bool) -> ServerBootstrap {
        let tcp = bootstrap.serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
        guard isIPv6Only else { return tcp }
        return tcp.serverChannelOption(
            ChannelOptions.Types.SocketOption(level: .ipv6, name: .ipv6_v6only), value: 1)
    }

    private func serve(_ server: NIOAsyncChannel<Connection, Never>) async throws {
        do {
            try await accept(from: server)
        } catch {
            await accepted.end()
            throw error
        }
        await accepted.end()
    }

    private func accept(from server: NIOAsyncChannel<Connection, Never>) async throws {
        try await server.executeThenClose { connections in
            try await withThrowingTaskGroup(of: Void.self) { group in
                var served = 0
                for try await (peer, channel) in connections {
                    if served == limits.connections {
                        try await group.next()
                        served -= 1
                    }
                    served += 1
                    group.addTask {
                        accepted.release(channel)
                        let http = httpChannel(peer)
                        await http.handle(value: channel, logger: logger)
                    }
                }
                group.cancelAll()
            }
        }
    }

    private func accept(_ channel: any Channel) -> EventLoopFuture<Connection> {
        let address = channel.remoteAddress?.ipAddress.map(Self.unmapped)
        guard address.map(admits) ?? true, accepted.admit() else {
            return refuse(channel, ChannelError.ioOnClosedChannel)
        }
        var peer: Peer = (ServedRequest.Client(), nil)
        do {
            peer.tls = try tls?.begin(on: channel, logger: logger)
        } catch {
            accepted.drop()
            return refuse(channel, error)
        }
        peer.client.isOverTLS = tls != nil
        peer.client.address = address
        if peer.client.address == nil {
            peer.client.process =
                (try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(
                    of: NIOBSDSocket.Handle.self
                ) { identify($0) }) ?? nil
        }
        let known = peer
        return httpChannel(known).setup(channel: channel, logger: logger).always { [accepted] in
            switch $0 {
            case .success(let connection): accepted.hold(connection)
            case .failure: accepted.drop()
            }
        }.map { (known, $0) }
    }

    /// Converts an IPv4-mapped IPv6 address, as a socket on `::` reports it, to plain IPv4. No host
    /// name resolves to the mapped form.
    private static func unmapped(_ address: String) -> String {
        let mapped = "::ffff:"
        return address.hasPrefix(mapped) && address.contains(".")
            ? String(address.dropFirst(mapped.count)) : address
    }

    /// Closes a connection and fails its set-up. SwiftNIO would not close it by itself.
    private func refuse(_ channel: any Channel, _ error: any Error) -> EventLoopFuture<Connection> {
        channel.close(promise: nil)
        return channel.eventLoop.makeFailedFuture(error)
    }

    private func httpChannel(_ peer: Peer) -> HTTP1Channel {
        HTTP1Channel(
            responder: { request, writer, channel in
                var client = peer.client
                guard client.address.map(admits) ?? true else { throw ChannelError.outputClosed }
                if let shown = peer.tls?.shown {
                    client.hasCertificate = true
                    client.commonName = shown.commonName
                }
                let served = ServedRequest(request: request, client: client)
                let isPlain = peer.tls.map { $0.isPlain.load(ordering: .acquiring) } ?? false
                let answer = isPlain ? ServedResponse(redirecting: served) : await respond(served)
                try await write(answer.response(to: served), to: writer, of: request, on: channel)
            },
            configuration: .init(
                idleTimeout: TimeAmount(limits.idleTimeout),
                httpDecoderConfiguration: .init(
                    maxHeaderFieldSize: limits.headerOctets,
                    maxHeaderListSize: limits.headerOctets)))
    }

    /// Writes an answer, and closes the connection if that takes too long. A stream has no
    /// deadline, since a slow reader of it costs no memory.
    @concurrent private func write(
        _ response: Response, to writer: consuming ResponseWriter, of request: Request,
        on channel: any Channel
    ) async throws {
        // The answer to HEAD has no body.
        let body = request.method == .head ? ResponseBody() : response.body
        guard body.contentLength != nil else {
            return try await writer.write(response: response.head, body: body)
        }
        let end = channel.eventLoop.scheduleTask(in: TimeAmount(limits.writeDeadline)) {
            channel.close(mode: .all, promise: nil)
        }
        defer { end.cancel() }
        try await writer.write(response: response.head, body: body)
        if response.status.code == 413 {
            // Otherwise the rest of the body would be read to its end.
            channel.eventLoop.scheduleTask(in: Self.lingering) {
                channel.close(mode: .all, promise: nil)
            }
        }
    }

    /// How long a connection stays open after a 413 response, so that the client can read it.
    private static let lingering: TimeAmount = .seconds(1)
}
