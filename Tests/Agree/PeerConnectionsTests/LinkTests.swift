import Glibc
import NIOCore
import NIOPosix
import OpenSSL
import TestServers
import Testing

@testable import Consensus
@testable import PeerConnections

@Suite struct LinkTests {
    @Test func messagesGoBothWaysAndSayWhoSentThem() async throws {
        try await withCluster(of: 3) { _, nodes in
            for sender in nodes {
                sender.network.send(
                    nodes.filter { $0.number != sender.number }.map {
                        message([UInt8(sender.number), UInt8($0.number)], to: $0.replica)
                    })
            }
            for receiver in nodes {
                for sender in nodes where sender.number != receiver.number {
                    try await receiver.handler.wait(
                        for: [UInt8(sender.number), UInt8(receiver.number)],
                        from: sender.replica)
                }
            }
        }
    }

    @Test func messagesOfAllSizesArriveInOrder() async throws {
        try await withCluster(of: 2) { _, nodes in
            let sizes = [0, 1, 8, 16_383, 16_384, 16_385, 100_000, 1_048_576]
            let messages = sizes.map { [UInt8](repeating: UInt8($0 % 251), count: $0) }
            nodes[0].network.send(messages.map { message($0, to: nodes[1].replica) })
            try await nodes[1].handler.seen.wait { $0.messages.count == sizes.count }
            #expect(nodes[1].handler.seen.read { $0.messages.map(\.octets) } == messages)
        }
    }

    @Test func whatCannotBeSentIsCounted() async throws {
        try await withCluster(of: 2) { _, nodes in
            nodes[0].network.send([
                message([UInt8](repeating: 0, count: 1_048_577), to: nodes[1].replica),
                message([1], to: testReplica(99)),
            ])
            #expect(nodes[0].network.counters.droppedMessages == 2)
        }
    }

    @Test func aPeerThatStartsAgainIsReachedAgain() async throws {
        let ca = try TestCA()
        try await withNode(1, ca.credentials(1)) { node in
            let credentials = try ca.credentials(2)
            let address = try await withNode(2, credentials) { other in
                other.network.update(peers: [node.peer])
                node.network.update(peers: [other.peer])
                try await node.handler.seen.wait { $0.reached.count == 1 }
                return other.address
            }
            try await node.handler.seen.wait { !$0.lost.isEmpty }
            try await withNode(2, credentials, incarnation: 2, listen: address) { other in
                other.network.update(peers: [node.peer])
                try await node.handler.seen.wait { $0.reached.count == 2 }
                node.network.send([message([5], to: other.replica)])
                try await other.handler.wait(for: [5], from: node.replica)
            }
        }
    }

    /// At the first address another node answers, at the second nobody.
    @Test func severalAddressesAreTriedInTurn() async throws {
        try await withCluster(of: 2) { ca, nodes in
            try await withNode(3, ca.credentials(3)) { node in
                node.network.update(peers: [
                    Peer(
                        replica: nodes[1].replica, identity: nodes[1].peer.identity,
                        addresses: [
                            nodes[0].address, "127.0.0.1:1", "no address", nodes[1].address,
                        ])
                ])
                nodes[1].network.update(peers: [nodes[0].peer, node.peer])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
                #expect(await node.refusals()[.identity] == 1)
                #expect(nodes[0].handler.seen.read { $0.messages.isEmpty })
            }
        }
    }

    @Test(arguments: ["[::1]:0", "127.0.0.2:0"])
    func otherKindsOfAddressWork(listen: String) async throws {
        if listen.hasPrefix("[") { try Needs.listening(at: "::1") }
        let ca = try TestCA()
        try await withNode(1, ca.credentials(1)) { node in
            try await withNode(2, ca.credentials(2), listen: listen) { other in
                other.network.update(peers: [node.peer])
                node.network.update(peers: [other.peer])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
                node.network.send([message([5], to: other.replica)])
                try await other.handler.wait(for: [5], from: node.replica)
            }
        }
    }

    /// `localhost` also has an IPv6 address, at which nobody listens here.
    @Test func aNameIsReachedAtItsSecondAddress() async throws {
        let ca = try TestCA()
        try await withNode(1, ca.credentials(1)) { node in
            try await withNode(2, ca.credentials(2)) { other in
                other.network.update(peers: [node.peer])
                let port = try #require(other.address.split(separator: ":").last)
                node.network.update(peers: [
                    Peer(
                        replica: other.replica, identity: other.peer.identity,
                        addresses: ["localhost:\(port)"])
                ])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
                node.network.send([message([5], to: other.replica)])
                try await other.handler.wait(for: [5], from: node.replica)
            }
        }
    }

    @Test func anAddressOfAnotherHostIsNamed() async throws {
        let ca = try TestCA()
        await #expect(throws: PeerError.addressNotHere("192.0.2.1:8553")) {
            try await withNode(1, ca.credentials(1), listen: "192.0.2.1:8553") { _ in }
        }
    }

    /// Many write `[::]:8553` and have members with addresses of IPv4.
    @Test func allAddressesOfIPv6ServeIPv4Too() async throws {
        try Needs.listening(at: "::")
        let ca = try TestCA()
        try await withNode(1, ca.credentials(1)) { node in
            try await withNode(2, ca.credentials(2), listen: "[::]:0") { other in
                let port = try #require(other.address.split(separator: ":").last)
                let peer = Peer(
                    replica: other.replica, identity: TestCA.identity(2),
                    addresses: ["127.0.0.1:\(port)"])
                other.network.update(peers: [node.peer])
                node.network.update(peers: [peer])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
            }
        }
    }

    @Test func allAddressesOfBothFamiliesShareAPort() async throws {
        try Needs.listening(at: "::")
        let ca = try TestCA()
        let port = try FreePort.choose()
        let addresses = ["[::]:\(port)", "0.0.0.0:\(port)"]
        let bound = try await withNode(
            1, ca.credentials(1), listen: addresses[0], also: [addresses[1]]
        ) { $0.address }
        #expect(bound == addresses[0])
    }

    /// The peer's kernel accepts what we send, but its process never answers.
    @Test func aHalfOpenPeerIsLost() async throws {
        let ca = try TestCA()
        var limits = testLimits()
        limits.idleTimeout = .milliseconds(400)
        try await withMutePeer(2, ca) { mute in
            try await withNode(1, ca.credentials(1), limits: limits) { node in
                node.network.update(peers: [mute])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
                try await node.handler.seen.wait { !$0.lost.isEmpty }
                #expect(node.network.counters.refusals[.silence, default: 0] >= 1)
            }
        }
    }

    @Test func aPeerThatNeverReadsDoesNotGrowMemory() async throws {
        let ca = try TestCA()
        var limits = testLimits()
        limits.queueOctets = 1_000_000
        limits.queueMessages = 100
        limits.idleTimeout = .seconds(60)
        try await withMutePeer(2, ca) { [limits] mute in
            try await withNode(1, ca.credentials(1), limits: limits) { node in
                node.network.update(peers: [mute])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
                // Far more than the sockets' buffers hold; each round waits until the network has
                // seen it.
                for _ in 0..<500 {
                    let octets = [UInt8](repeating: 1, count: 100_000)
                    node.network.send([
                        message(octets, to: mute.replica),
                        message([1], to: mute.replica, .heartbeat),
                    ])
                    _ = await node.network.reachable()
                }
                let waiting = node.network.waiting(for: mute.replica)
                #expect(waiting.octets <= 1_000_000 && waiting.messages <= 100)
                let counters = node.network.counters
                #expect(counters.droppedMessages > 300 && counters.droppedHeartbeats > 0)
                // What left the queue is in the sockets' buffers, not in ours.
                #expect(counters.sentMessages + counters.droppedMessages < 1000)
            }
        }
    }

    @Test func aLinkWithoutPeerTakesNothing() async throws {
        let ca = try TestCA()
        try await withNode(1, ca.credentials(1)) { node in
            node.network.update(peers: [
                Peer(
                    replica: testReplica(2), identity: TestCA.identity(2),
                    addresses: ["127.0.0.1:1"])
            ])
            try await node.handler.seen.wait { $0.lost.count >= 3 }
            #expect(await node.network.reachable().isEmpty)
        }
    }

    @Test func aPeerThatAcceptsAndSendsNothingHasNotRefused() async throws {
        var limits = testLimits()
        limits.handshakeTimeout = .milliseconds(300)
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .bind(host: "127.0.0.1", port: 0).get()
        let address = "127.0.0.1:\(listener.localAddress?.port ?? 0)"
        try await withNode(1, TestCA().credentials(1), limits: limits) { node in
            let error = await #expect(throws: PeerError.self) {
                try await node.network.request(
                    address: address, identity: TestCA.identity(2), [1], within: .seconds(60)
                )
            }
            #expect(error?.description.hasPrefix("\(address) cannot be reached") == true)
        }
        try await listener.close()
    }

    /// Plays node `number`: greets whoever connects, and then reads nothing more.
    private func withMutePeer(
        _ number: UInt64, _ ca: TestCA,
        _ body: (Peer) async throws -> Void
    ) async throws {
        let credentials = try ca.credentials(number)
        let tls = try TLSContext(
            role: .server, chain: Certificate.chain(pem: credentials.chain),
            key: PrivateKey(pem: credentials.key),
            trust: .caCertificates([ca.ca.certificate]),
            protocols: [TLSProtocol(PeerProtocol.raft)])
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                do {
                    try channel.pipeline.syncOperations.addHandlers(
                        TLSHandler(tls, handshakeTimeout: .seconds(5)), MuteHandler(number))
                    return channel.eventLoop.makeSucceededVoidFuture()
                } catch {
                    return channel.eventLoop.makeFailedFuture(error)
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let port = listener.localAddress?.port ?? 0
        try await body(
            Peer(
                replica: testReplica(number), identity: TestCA.identity(number),
                addresses: ["127.0.0.1:\(port)"]))
        try await listener.close()
    }
}

private final class MuteHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let number: UInt64

    init(_ number: UInt64) {
        self.number = number
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let welcome = Hello(
            purpose: .messages, cluster: "test", identity: TestCA.identity(number),
            replica: testReplica(number), incarnation: 1)
        var frame = ByteBuffer()
        frame.writeFrame(.welcome, welcome.encoded())
        context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
        context.channel.setOption(.autoRead, value: false).whenComplete { _ in }
    }
}
