import Glibc
import Inventory
import NIOCore
import NIOPosix
import OpenSSL

/// Opens the sockets between agents and sets their options.
enum PeerSockets {
    /// The kernel ends a connection after so long without an acknowledgement (TCP_USER_TIMEOUT).
    private static let userTimeoutMilliseconds = 5000
    /// TCP keepalive: seconds of silence before the first probe, between probes, and their number.
    private static let keepalive = (idle: 10, interval: 3, count: 3)
    /// How many octets a channel buffers before it reports that it is not writable.
    private static let waterMark = ChannelOptions.Types.WriteBufferWaterMark(
        low: 128 * 1024, high: 512 * 1024)

    /// Dials for `connection`, which is told whether it worked.
    static func connect(
        _ address: MemberAddress, with connection: DialledConnection, tls: TLSContext,
        limits: PeerLimits, on loop: any EventLoop
    ) {
        let bound = NIOLoopBound(connection, eventLoop: loop)
        let bootstrap = ClientBootstrap(group: loop)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(tcp(TCP_KEEPIDLE), value: .init(keepalive.idle))
            .channelOption(tcp(TCP_KEEPINTVL), value: .init(keepalive.interval))
            .channelOption(tcp(TCP_KEEPCNT), value: .init(keepalive.count))
            .channelOption(tcp(TCP_USER_TIMEOUT), value: .init(userTimeoutMilliseconds))
            .channelOption(.writeBufferWaterMark, value: waterMark)
            .connectTimeout(limits.connectTimeout.amount)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let handler = try TLSHandler(
                        tls, handshakeTimeout: limits.handshakeTimeout.amount)
                    try channel.pipeline.syncOperations.addHandlers(handler, bound.value)
                }
            }
        let opening: EventLoopFuture<any Channel>
        if let literal = try? SocketAddress(ipAddress: address.host, port: Int(address.port)) {
            opening = bootstrap.connect(to: literal)
        } else {
            opening = bootstrap.connect(host: address.host, port: Int(address.port))
        }
        opening.whenFailure { error in
            bound.value.fail("\(error)")
        }
    }

    /// Accepts connections for `hub`. A socket on `::` accepts IPv4 too, unless `all` has an IPv4
    /// address with the same port.
    static func listen(
        _ endpoint: Endpoint, among all: [Endpoint], for hub: NIOLoopBoundBox<PeerHub?>,
        on loop: any EventLoop
    ) async throws -> any Channel {
        let bootstrap = ServerBootstrap(group: loop)
            .serverChannelOption(.backlog, value: 128)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.socketOption(.so_keepalive), value: 1)
            .childChannelOption(tcp(TCP_KEEPIDLE), value: .init(keepalive.idle))
            .childChannelOption(tcp(TCP_KEEPINTVL), value: .init(keepalive.interval))
            .childChannelOption(tcp(TCP_KEEPCNT), value: .init(keepalive.count))
            .childChannelOption(tcp(TCP_USER_TIMEOUT), value: .init(userTimeoutMilliseconds))
            .childChannelOption(.writeBufferWaterMark, value: waterMark)
            .childChannelInitializer { channel in
                guard let hub = hub.value else { return channel.close() }
                return hub.accept(channel)
            }
        if endpoint.isIPv6, all.contains(where: { !$0.isIPv6 && $0.port == endpoint.port }) {
            _ = bootstrap.serverChannelOption(
                ChannelOptions.Types.SocketOption(level: .ipv6, name: .ipv6_v6only), value: 1)
        }
        return try await bootstrap.bind(host: "\(endpoint.address)", port: Int(endpoint.port)).get()
    }

    /// The remote address. On `::` the kernel writes an IPv4 address as an IPv6 one.
    static func origin(of channel: any Channel) -> String {
        guard let address = channel.remoteAddress?.ipAddress else { return "unknown" }
        let mapped = "::ffff:"
        return address.hasPrefix(mapped) && address.contains(".")
            ? String(address.dropFirst(mapped.count)) : address
    }

    private static func tcp(_ name: Int32) -> ChannelOptions.Types.SocketOption {
        .tcpOption(.init(rawValue: name))
    }
}
