import Inventory
import NIOCore
import NIOPosix

/// A UDP socket from one of our addresses to one secondary. Each pair has its own, because SwiftNIO
/// closes a channel when a send fails, for example without a route. Belongs to one event loop.
final class NotifySocket {
    /// The most addresses from which one secondary is notified.
    static let sourceLimit = 4

    private let source: IPAddress
    private let target: Endpoint
    private let eventLoop: any EventLoop
    private let receive: ([UInt8]) -> Void
    private var channel: (any Channel)?
    /// What is to be sent when the socket is bound; empty unless that is under way.
    private var waiting: [[UInt8]] = []

    /// The socket is bound when it is first needed. `receive` gets what the secondary sends to it.
    init(
        from source: IPAddress, to target: Endpoint, eventLoop: any EventLoop,
        receive: @escaping ([UInt8]) -> Void
    ) {
        self.source = source
        self.target = target
        self.eventLoop = eventLoop
        self.receive = receive
    }

    /// The addresses to notify a secondary from: `first`, and then those of the other endpoints
    /// that can reach it, the ones that are most like its own first.
    static func sources(
        for target: IPAddress, first: IPAddress, among endpoints: [Endpoint]
    ) -> [IPAddress] {
        let others = Set(endpoints.map(\.address)).filter {
            $0 != first && $0.isIPv4 == target.isIPv4 && (target.isLoopback || !$0.isLoopback)
        }
        let nearest = others.sorted { $0.number ^ target.number < $1.number ^ target.number }
        return [first] + nearest.prefix(sourceLimit - 1)
    }

    /// Sends a datagram, which may be lost.
    func send(_ octets: [UInt8]) {
        if let channel, channel.isActive { return channel.send(octets, to: target) }
        guard let address = try? SocketAddress(Endpoint(address: source, port: 0)) else { return }
        waiting.append(octets)
        guard waiting.count == 1 else { return }
        DatagramBootstrap(group: eventLoop).bind(to: address).assumeIsolated().whenComplete {
            [self] result in
            // It fails for an address that this host does not have now. The next send tries again.
            channel = try? listen(on: result.get())
            for octets in waiting { channel?.send(octets, to: target) }
            waiting = []
        }
    }

    private func listen(on channel: any Channel) throws -> any Channel {
        let reader = DatagramReader { [target, receive] octets, sender in
            if sender == target { receive(octets) }
        }
        try channel.pipeline.syncOperations.addHandler(reader)
        return channel
    }
}
