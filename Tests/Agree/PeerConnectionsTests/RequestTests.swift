import Glibc
import OpenSSL
import Synchronization
import Testing

@testable import Consensus
@testable import PeerConnections

@Suite struct RequestTests {
    /// A question to a peer that never answers ends with the network at the latest.
    @Test func aRequestEndsWithTheNetwork() async throws {
        let ca = try TestCA()
        let silent = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(silent) }
        try #require(listen(silent, 1) == 0)
        var address = sockaddr_in()
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let status = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                getsockname(silent, $0, &length)
            }
        }
        try #require(status == 0)
        let port = UInt16(bigEndian: address.sin_port)
        try await withNode(1, ca.credentials(1)) { node in
            let network = node.network
            async let answer = network.request(
                address: "127.0.0.1:\(port)", identity: TestCA.identity(2), [1],
                within: .seconds(600))
            network.stop()
            do {
                _ = try await answer
                Issue.record("somebody answered")
            } catch {
                #expect(error as? PeerError == .stopped)
            }
        }
    }

    /// The caller gets an error although the event loop, which would report it, has ended.
    @Test(.timeLimit(.minutes(5))) func whoeverAsksAfterTheEndGetsAnAnswer() async throws {
        let ca = try TestCA()
        let ended = Mutex<PeerNetwork?>(nil)
        try await withNode(1, ca.credentials(1)) { node in
            ended.withLock { $0 = node.network }
        }
        let network = try #require(ended.withLock { $0 })
        await #expect(throws: PeerError.stopped) {
            try await network.request(to: testReplica(2), [1], within: .seconds(600))
        }
        #expect(await network.reachable().isEmpty)
        let descriptor = SnapshotDescriptor(
            index: 1, term: 1, file: 1, sizeOctets: 0, sha256: [UInt8](repeating: 0, count: 32),
            configuration: ReplicaConfiguration(voters: [testReplica(1)], learners: []))
        #expect(
            await !network.sendSnapshot(
                to: testReplica(2), message: [], descriptor: descriptor, path: "/dev/null"))
    }

    @Test func aMemberAnswersOnTheConnectionThereIs() async throws {
        try await withCluster(of: 2) { _, nodes in
            for count in [0, 1, 70_000, Exchange.maximumOctets] {
                let octets = [UInt8](repeating: 3, count: count)
                let answer = try await nodes[0].network.request(
                    to: nodes[1].replica, octets, within: .seconds(10))
                #expect(answer == octets)
            }
            #expect(
                nodes[1].handler.seen.read { $0.callers.first }
                    == .member(nodes[0].replica, identity: nodes[0].peer.identity))
            await #expect(throws: PeerError.tooLarge(octets: Exchange.maximumOctets + 1)) {
                try await nodes[0].network.request(
                    to: nodes[1].replica,
                    [UInt8](repeating: 3, count: Exchange.maximumOctets + 1),
                    within: .seconds(1))
            }
            await #expect(throws: PeerError.unknownPeer(testReplica(9))) {
                try await nodes[0].network.request(to: testReplica(9), [], within: .seconds(1))
            }
        }
    }

    @Test func anAnswerThatTakesTooLongIsNotWaitedFor() async throws {
        let ca = try TestCA()
        let slow = RecordingHandler { octets, _ in
            try? await Task.sleep(for: .seconds(600))
            return octets
        }
        try await withNode(1, ca.credentials(1)) { node in
            try await withNode(2, ca.credentials(2), handler: slow) { other in
                other.network.update(peers: [node.peer])
                node.network.update(peers: [other.peer])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
                await #expect(throws: PeerError.self) {
                    try await node.network.request(
                        to: other.replica, [1], within: .milliseconds(100))
                }
            }
        }
    }

    @Test func soManyRequestsAtOnceAndNoMore() async throws {
        let ca = try TestCA()
        let gate = WaitableState(false)
        let waiting = RecordingHandler { octets, _ in
            try? await gate.wait { $0 }
            return octets
        }
        try await withNode(1, ca.credentials(1)) { node in
            try await withNode(2, ca.credentials(2), handler: waiting) { other in
                other.network.update(peers: [node.peer])
                node.network.update(peers: [other.peer])
                try await node.handler.seen.wait { !$0.reached.isEmpty }
                let network = node.network
                let replica = other.replica
                try await withThrowingTaskGroup(of: [UInt8].self) { group in
                    for number in 0..<16 as Range<UInt8> {
                        group.addTask {
                            try await network.request(to: replica, [number], within: .seconds(20))
                        }
                    }
                    try await waiting.seen.wait { $0.callers.count == 16 }
                    await #expect(throws: PeerError.overloaded(peer: other.address)) {
                        try await network.request(to: replica, [99], within: .seconds(20))
                    }
                    gate.change { $0 = true }
                    var answers: Set<[UInt8]> = []
                    for try await answer in group { answers.insert(answer) }
                    #expect(answers.count == 16)
                }
            }
        }
    }

    /// Node 3 has a certificate of the authority but is no member.
    @Test func aNonMemberWithCertificateMayAsk() async throws {
        try await withCluster(of: 1) { ca, nodes in
            try await withNode(3, ca.credentials(3)) { nonMember in
                let answer = try await nonMember.network.request(
                    address: nodes[0].address, identity: nodes[0].peer.identity, [1, 2],
                    within: .seconds(10))
                #expect(answer == [1, 2])
                #expect(
                    nodes[0].handler.seen.read { $0.callers }
                        == [.certified(identity: TestCA.identity(3))])
                await #expect(throws: PeerError.self) {
                    try await nonMember.network.request(
                        address: nodes[0].address, identity: TestCA.identity(2), [1],
                        within: .seconds(10))
                }
            }
        }
    }

    @Test func aNonMemberMayNotSendMessagesOrSnapshots() async throws {
        try await withCluster(of: 1) { ca, nodes in
            for kind in [FrameKind.message, .snapshot] {
                let client = try await RawClient.connect(
                    nodes[0].address, tls: .client(ca.credentials(3), trusting: ca))
                try await client.shakeHands()
                await client.greet(as: 3, purpose: .request)
                await client.write(kind, [1])
                _ = try await client.closed()
            }
            #expect(await nodes[0].refusals(atLeast: 2) == [.frame: 2])
            #expect(nodes[0].handler.seen.read { $0.messages.isEmpty && $0.snapshots.isEmpty })
        }
    }
}

@Suite struct JoinTests {
    private let request = RandomOctets.make(32)

    /// Answers 1 to `request` from a caller without a certificate, else 0.
    private func answering() -> RecordingHandler {
        RecordingHandler { [request] octets, caller in
            guard case .anonymous = caller, octets == request else { return [0] }
            return [1]
        }
    }

    @Test func aTokenIsEnough() async throws {
        let ca = try TestCA()
        try await withNode(1, ca.credentials(1), handler: answering()) { node in
            let answer = try await PeerJoin.ask(
                addresses: ["127.0.0.1:1", node.address],
                ca: ca.ca.certificate.fingerprint, within: .seconds(10),
                request: request)
            #expect(answer == [1])
        }
    }

    @Test func aServerOfAnotherCAHearsNothing() async throws {
        let ca = try TestCA()
        let other = try TestCA()
        try await withNode(1, other.credentials(1), handler: answering()) { node in
            await #expect(throws: PeerError.self) {
                try await PeerJoin.ask(
                    addresses: [node.address],
                    ca: ca.ca.certificate.fingerprint,
                    within: .seconds(10), request: request)
            }
            #expect(node.handler.seen.read { $0.callers.isEmpty })
        }
    }

    private func withNonMember(
        limits: PeerLimits = testLimits(), protocols: [String] = [PeerProtocol.join],
        _ body: @escaping @Sendable (RawClient, TestNode) async throws -> Void
    ) async throws {
        let ca = try TestCA()
        try await withNode(
            1, ca.credentials(1), limits: limits, handler: answering()
        ) { node in
            let client = try await RawClient.connect(
                node.address, tls: .client(nil, trusting: ca, protocols: protocols))
            try await body(client, node)
        }
    }

    @Test(arguments: [FrameKind.hello, .message, .request, .snapshot, .ping])
    func withoutCertificateNothingElseIsAccepted(kind: FrameKind) async throws {
        try await withNonMember { client, node in
            try await client.shakeHands()
            await client.write(kind, kind == .ping ? [] : [1])
            _ = try await client.closed()
            #expect(await node.refusals() == [.frame: 1])
            #expect(node.handler.seen.read { $0.callers.isEmpty && $0.messages.isEmpty })
        }
    }

    /// A client that offers both protocols still needs a certificate: the server prefers the other
    /// one.
    @Test func offeringBothProtocolsNeedsACertificate() async throws {
        try await withNonMember(protocols: [PeerProtocol.join, PeerProtocol.raft]) { client, node in
            _ = try await client.closed()
            #expect(await node.refusals() == [.handshake: 1])
        }
    }

    @Test func aLargeRequestIsRefused() async throws {
        try await withNonMember { client, node in
            try await client.shakeHands()
            var word =
                FrameHeader.word(kind: .join, octets: 0) | UInt64(FrameHeader.maximumOctets + 1)
            await client.write(withUnsafeBytes(of: &word) { Array($0) })
            _ = try await client.closed()
            #expect(await node.refusals() == [.frame: 1])
        }
    }

    @Test func aSecondRequestIsRefused() async throws {
        try await withNonMember { client, node in
            try await client.shakeHands()
            await client.write(.join, [1])
            try await client.seen.wait { $0.frames.first?.kind == .joinAnswer }
            await client.write(.join, [1])
            _ = try await client.closed()
            #expect(node.handler.seen.read { $0.callers.count } == 1)
        }
    }

    @Test func oneAddressMayAskAFewTimesPerMinute() async throws {
        let ca = try TestCA()
        var limits = testLimits()
        limits.joinsPerMinute = 2
        try await withNode(
            1, ca.credentials(1), limits: limits, handler: answering()
        ) { node in
            let fingerprint = ca.ca.certificate.fingerprint
            for _ in 0..<2 {
                let answer = try await PeerJoin.ask(
                    addresses: [node.address], ca: fingerprint, within: .seconds(10),
                    request: request)
                #expect(answer == [1])
            }
            await #expect(throws: PeerError.self) {
                try await PeerJoin.ask(
                    addresses: [node.address], ca: fingerprint, within: .seconds(10),
                    request: request)
            }
            #expect(await node.refusals() == [.overload: 1])
            #expect(node.handler.seen.read { $0.callers.count } == 2)
        }
    }
}
