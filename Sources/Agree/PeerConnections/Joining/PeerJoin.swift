import Inventory
import NIOCore
import NIOPosix
package import OpenSSL

/// Asks a cluster to let this host join, with nothing but a token.
package enum PeerJoin {
    /// Sends a join request to the addresses in turn until one answers. The server's certificate
    /// must come from the CA with this fingerprint. The request has at most 1 MiB, and the answer
    /// at most 64 KiB.
    package static func ask(
        addresses: [String], ca: CertificateFingerprint, within timeout: Duration,
        request: [UInt8]
    ) async throws(PeerError) -> [UInt8] {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        var last = PeerError.unreachable(peer: "the cluster", reason: "the token has no address")
        for address in addresses {
            do throws(PeerError) {
                let answer = try await ask(
                    address, ca, timeout, on: group.next(), request: request)
                try? await group.shutdownGracefully()
                return answer
            } catch {
                last = error
            }
        }
        try? await group.shutdownGracefully()
        throw last
    }

    private static func ask(
        _ text: String, _ ca: CertificateFingerprint, _ timeout: Duration,
        on loop: any EventLoop, request: [UInt8]
    ) async throws(PeerError) -> [UInt8] {
        guard let address = MemberAddress(text) else {
            throw .unreachable(peer: text, reason: "it is not an address")
        }
        let tls: TLSContext
        do {
            tls = try TLSContext(
                role: .client, chain: [], key: nil, trust: .pinnedCA(ca),
                protocols: [TLSProtocol(PeerProtocol.join)])
        } catch {
            throw .unusableCredentials(reason: "\(error)")
        }
        let promise = loop.makePromise(of: [UInt8].self)
        let limits = PeerLimits()
        let opening = ClientBootstrap(group: loop)
            .connectTimeout(limits.connectTimeout.amount)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers(
                        TLSHandler(tls, handshakeTimeout: limits.handshakeTimeout.amount),
                        JoinConnection(peer: text, promise: promise, request: request))
                }
            }
            .connect(host: address.host, port: Int(address.port))
        opening.whenFailure {
            promise.fail(PeerError.unreachable(peer: text, reason: "\($0)"))
        }
        let clock = loop.scheduleTask(in: timeout.amount) {
            promise.fail(PeerError.deadline(peer: text))
        }
        opening.whenSuccess { channel in
            promise.futureResult.whenComplete { _ in
                clock.cancel()
                channel.close(promise: nil)
            }
        }
        do {
            return try await promise.futureResult.get()
        } catch {
            throw error as? PeerError ?? .stopped
        }
    }
}

/// A connection for one request and its answer.
private final class JoinConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let peer: String
    private let promise: EventLoopPromise<[UInt8]>
    private let request: [UInt8]
    private var reader = FrameReader()
    private var hasAsked = false

    init(peer: String, promise: EventLoopPromise<[UInt8]>, request: [UInt8]) {
        self.peer = peer
        self.promise = promise
        self.request = request
        reader.maximumOctets = FrameKind.joinAnswer.maximumOctets
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let tls = event as? TLSPeer, !hasAsked else {
            return context.fireUserInboundEventTriggered(event)
        }
        hasAsked = true
        guard tls.protocolName == PeerProtocol.join else {
            return promise.fail(
                PeerError.refused(peer: peer, reason: "it does not accept join requests"))
        }
        guard request.count <= FrameKind.join.maximumOctets else {
            return promise.fail(PeerError.tooLarge(octets: request.count))
        }
        let frame = ByteBuffer(frame: .join, request)
        context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        unwrapInboundIn(data).withUnsafeReadableBytes { reader.append($0) }
        do throws(FrameError) {
            guard let frame = try reader.next() else { return }
            switch frame.kind {
            case .joinAnswer:
                promise.succeed(frame.content)
            case .refusal:
                let text = RefusalNote(frame.content)?.text ?? "no reason given"
                promise.fail(PeerError.refused(peer: peer, reason: text))
            default:
                promise.fail(PeerError.refused(peer: peer, reason: "it speaks another protocol"))
            }
        } catch {
            promise.fail(PeerError.refused(peer: peer, reason: "\(error)"))
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        promise.fail(PeerError.unreachable(peer: peer, reason: "the connection was closed"))
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        promise.fail(
            error as? TLSError == .handshakeTimeout
                ? PeerError.unreachable(peer: peer, reason: "\(error)")
                : PeerError.refused(peer: peer, reason: "\(error)"))
        context.close(promise: nil)
    }
}
