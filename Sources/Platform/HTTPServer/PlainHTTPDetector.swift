import NIOCore
import Synchronization

/// Adds TLS to a connection unless its first octet is a letter, with which HTTP methods begin and
/// no TLS record does.
final class PlainHTTPDetector: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// The handlers to add if the client speaks TLS; `nil` once the first octet was seen.
    private var tls: [any ChannelHandler]?
    private let client: TLSClient

    init(tls: [any ChannelHandler], client: TLSClient) {
        self.tls = tls
        self.client = client
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if let handlers = tls, let first = unwrapInboundIn(data).readableBytesView.first {
            tls = nil
            if (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(first) {
                client.isPlain.store(true, ordering: .releasing)
            } else {
                do {
                    try context.pipeline.syncOperations.addHandlers(
                        handlers, position: .after(self))
                } catch {
                    return context.close(promise: nil)
                }
            }
        }
        context.fireChannelRead(data)
    }
}

extension ServedResponse {
    /// Sends a client on to the same URL with HTTPS, with the statuses that Proxmox uses.
    init(redirecting request: ServedRequest) {
        guard let host = request.authority, !host.isEmpty, request.target.hasPrefix("/"),
            host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-._:[]".contains($0)) })
        else {
            self.init(Array("This port needs HTTPS.\n".utf8), type: "text/plain", status: 400)
            return
        }
        self.init([], type: nil, status: ["GET", "HEAD"].contains(request.method) ? 301 : 308)
        headers = [("Location", "https://\(host)\(request.target)"), ("Connection", "close")]
    }
}
