import Inventory
import NIOCore
import NIOPosix
import OpenSSL
import Synchronization

@testable import Consensus
@testable import PeerConnections

/// A client that sends whatever a test wants, valid or not.
final class RawClient: Sendable {
    struct State: Sendable {
        var peer: TLSPeer?
        var frames: [Frame] = []
        var isClosed = false
        var error = ""
    }

    let seen: WaitableState<State>
    private let channel: any Channel

    private init(seen: WaitableState<State>, channel: any Channel) {
        self.seen = seen
        self.channel = channel
    }

    /// Connects, with TLS if there is a context.
    static func connect(_ address: String, tls: TLSContext?) async throws -> RawClient {
        guard let address = MemberAddress(address) else { throw PeerError.stopped }
        let seen = WaitableState(State())
        let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelInitializer { channel in
                do {
                    if let tls {
                        try channel.pipeline.syncOperations.addHandler(
                            TLSHandler(tls, handshakeTimeout: .seconds(60)))
                    }
                    try channel.pipeline.syncOperations.addHandler(RawHandler(seen))
                    return channel.eventLoop.makeSucceededVoidFuture()
                } catch {
                    return channel.eventLoop.makeFailedFuture(error)
                }
            }
            .connect(host: address.host, port: Int(address.port)).get()
        return RawClient(seen: seen, channel: channel)
    }

    func write(_ octets: [UInt8]) async {
        // The other side may have closed already; the test looks at that.
        try? await channel.writeAndFlush(ByteBuffer(bytes: octets)).get()
    }

    func write(_ kind: FrameKind, _ content: [UInt8] = []) async {
        var buffer = ByteBuffer()
        buffer.writeFrame(kind, content)
        await write(Array(buffer.readableBytesView))
    }

    func shakeHands() async throws {
        try await seen.wait { $0.peer != nil }
    }

    /// Greets as node `number`.
    func greet(
        as number: UInt64, identity: String? = nil, cluster: String = "test",
        purpose: Hello.Purpose = .messages, incarnation: UInt64 = 1,
        versions: ClosedRange<UInt32> = Hello.versions
    ) async {
        let hello = Hello(
            versions: versions, purpose: purpose, cluster: cluster,
            identity: identity ?? TestCA.identity(number), replica: ReplicaID(number),
            incarnation: incarnation)
        await write(.hello, hello.encoded())
    }

    /// Waits until the other side closes; returns what came before.
    func closed() async throws -> State {
        try await seen.wait { $0.isClosed }
        return seen.read { $0 }
    }

    func stopReading() async throws {
        try await channel.setOption(.autoRead, value: false).get()
    }

    func close() async {
        try? await channel.close()
    }
}

private final class RawHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let seen: WaitableState<RawClient.State>
    private var reader = FrameReader()

    init(_ seen: WaitableState<RawClient.State>) {
        self.seen = seen
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let peer = event as? TLSPeer else { return }
        seen.change { $0.peer = peer }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        unwrapInboundIn(data).withUnsafeReadableBytes { reader.append($0) }
        while let frame = try? reader.next() { seen.change { $0.frames.append(frame) } }
    }

    func channelInactive(context: ChannelHandlerContext) {
        seen.change { $0.isClosed = true }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        seen.change { $0.error = "\(error)" }
        context.close(promise: nil)
    }
}

extension TLSContext {
    /// A client with these credentials, or with none.
    static func client(
        _ credentials: PeerCredentials?, trusting ca: TestCA,
        protocols: [String] = [PeerProtocol.raft]
    ) throws -> TLSContext {
        try TLSContext(
            role: .client,
            chain: try credentials.map { try Certificate.chain(pem: $0.chain) } ?? [],
            key: try credentials.map { try PrivateKey(pem: $0.key) },
            trust: .caCertificates([ca.ca.certificate]),
            protocols: protocols.map { TLSProtocol($0) })
    }
}
