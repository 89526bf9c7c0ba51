import Logging
import NIOCore
package import OpenSSL
import Synchronization

/// TLS for a listener. The certificate may change while it runs: each new connection asks for it.
package struct ListenerTLS: Sendable {
    /// The ALPN name of HTTP/1.1 (RFC 7301 section 6).
    package static let httpProtocol = TLSProtocol("http/1.1")

    let context: @Sendable () -> TLSContext?
    let handshakeTimeout: Duration
    private let redirectsPlainHTTP: Bool
    private let failures = HandshakeFailures()

    /// Configures TLS for a listener's connections.
    ///
    /// - Parameter context: the context for a new connection; `nil` closes the connection.
    /// - Parameter handshakeTimeout: how long a handshake may take before the connection is closed.
    /// - Parameter redirectsPlainHTTP: requests without TLS are sent on to HTTPS at the same port.
    package init(
        handshakeTimeout: Duration, redirectsPlainHTTP: Bool = false,
        context: @escaping @Sendable () -> TLSContext?
    ) {
        self.redirectsPlainHTTP = redirectsPlainHTTP
        self.context = context
        self.handshakeTimeout = handshakeTimeout
    }

    /// Thrown when a client connects before the listener has a certificate.
    struct Missing: Error {}

    /// Adds TLS to a new connection, in front of all other handlers.
    ///
    /// The result receives the client's certificate after the handshake.
    func begin(on channel: any Channel, logger: Logger) throws -> TLSClient {
        guard let context = context() else { throw Missing() }
        let client = TLSClient()
        let address = channel.remoteAddress?.ipAddress ?? "-"
        let handlers: [any ChannelHandler] = [
            try TLSHandler(context, handshakeTimeout: TimeAmount(handshakeTimeout)),
            TLSClientHandler(client) { [failures] in failures.log($0, by: address, logger) },
        ]
        try channel.pipeline.syncOperations.addHandlers(
            redirectsPlainHTTP ? [PlainHTTPDetector(tls: handlers, client: client)] : handlers)
        return client
    }
}

/// The certificate of a client, known after the handshake and so before the first request.
final class TLSClient: Sendable {
    /// The fields needed from the client's certificate, read once for the whole connection.
    struct Shown {
        let commonName: String?
    }

    private let state = Mutex<Shown?>(nil)
    /// The client speaks plain HTTP instead.
    let isPlain = Atomic(false)

    /// The details of the client's certificate; `nil` if it presented none.
    var shown: Shown? { state.withLock { $0 } }

    func record(_ certificate: Certificate?) {
        let shown = certificate.map { Shown(commonName: $0.commonName) }
        state.withLock { $0 = shown }
    }
}

/// Logs that one side refuses the other's certificate, since the client's own messages often say
/// little about it.
private final class HandshakeFailures: Sendable {
    /// The minimum time between log entries, so that failing clients cannot flood the log.
    private static let interval = Duration.seconds(10)
    private let reportedAt = Mutex<ContinuousClock.Instant?>(nil)

    func log(_ error: TLSError, by address: String, _ logger: Logger) {
        guard case .handshakeFailed(let reason) = error,
            ["certificate", "unknown ca"].contains(where: { reason.contains($0) })
        else { return }
        let isDue = reportedAt.withLock { reportedAt in
            let now = ContinuousClock.now
            guard reportedAt.map({ now - $0 >= Self.interval }) ?? true else { return false }
            reportedAt = now
            return true
        }
        guard isDue else { return }
        logger.warning(
            "a client did not get beyond its TLS handshake",
            metadata: ["client": "\(address)", "reason": "\(reason)"])
    }
}

/// Notes the client's certificate after the handshake.
private final class TLSClientHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let client: TLSClient
    private let whenFailed: (TLSError) -> Void

    init(_ client: TLSClient, whenFailed: @escaping (TLSError) -> Void) {
        self.client = client
        self.whenFailed = whenFailed
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let peer = event as? TLSPeer { client.record(peer.certificate) }
        context.fireUserInboundEventTriggered(event)
    }

    /// The client was already notified by a TLS alert, so the connection is only logged and closed.
    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard let error = error as? TLSError else { return context.fireErrorCaught(error) }
        whenFailed(error)
        context.close(promise: nil)
    }
}
