import DNSWire
import Inventory
import NIOCore

/// Passes on the datagrams that other name servers answer with, each with its sender.
final class DatagramReader: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>

    private let receive: ([UInt8], Endpoint) -> Void

    init(_ receive: @escaping ([UInt8], Endpoint) -> Void) {
        self.receive = receive
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let envelope = unwrapInboundIn(data)
        guard let address = ClientAddress(envelope.remoteAddress).flatMap({ IPAddress($0) }),
            let port = envelope.remoteAddress.port.flatMap({ UInt16(exactly: $0) })
        else { return }
        receive(Array(buffer: envelope.data), Endpoint(address: address, port: port))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // Such as a port that nobody listens on: what was sent there counts as lost.
    }
}

extension Channel {
    /// Sends a datagram, which may be lost.
    func send(_ octets: [UInt8], to endpoint: Endpoint) {
        guard let target = try? SocketAddress(endpoint) else { return }
        let envelope = AddressedEnvelope(remoteAddress: target, data: ByteBuffer(bytes: octets))
        writeAndFlush(envelope, promise: nil)
    }
}

extension SocketAddress {
    init(_ endpoint: Endpoint) throws {
        try self.init(ipAddress: endpoint.address.description, port: Int(endpoint.port))
    }
}
