import Consensus
import Foundation
import Inventory
import Logging
import OpenSSL
import Synchronization
import Testing

@testable import PeerConnections

/// Credentials that a test changes.
final class ChangingCredentials: CredentialsSource {
    private let current: Mutex<PeerCredentials>

    init(_ credentials: PeerCredentials) {
        current = Mutex(credentials)
    }

    func read() throws(PeerError) -> PeerCredentials { current.withLock { $0 } }

    func change(to credentials: PeerCredentials) { current.withLock { $0 = credentials } }
}

/// A certificate authority, and the credentials that it issues to nodes.
struct TestCA {
    static let now = Int64(Date().timeIntervalSince1970)

    let ca: CertificateAuthority

    init() throws {
        ca = try CertificateAuthority.create(
            name: "test", validDays: 30, nowSeconds: Self.now)
    }

    static func identity(_ number: UInt64) -> String { "pipam://test/node/\(number)" }

    /// A certificate for node `number`, which also trusts `others`.
    func credentials(
        _ number: UInt64, validSeconds: Int64 = 86_400, others: [TestCA] = []
    ) throws -> PeerCredentials {
        let key = try PrivateKey.generate()
        let leaf = try ca.issue(
            key.publicKey, uri: Self.identity(number), name: "node \(number)",
            // An expired certificate has to begin before it ends.
            nowSeconds: Self.now + min(0, validSeconds), notAfterSeconds: Self.now + validSeconds)
        return PeerCredentials(
            chain: try leaf.pem, key: key.pem,
            caCertificates: try ([self] + others).map { try $0.ca.certificate.pem }.joined())
    }
}

struct TestNode {
    let number: UInt64
    let network: PeerNetwork
    let handler: RecordingHandler
    let credentials: ChangingCredentials
    let address: String

    var replica: ReplicaID { testReplica(number) }
    var peer: Peer {
        Peer(
            replica: replica, identity: TestCA.identity(number), addresses: [address])
    }

    /// The refusals, once there are so many: a client may know that it is refused before the server
    /// has counted it.
    func refusals(atLeast count: Int = 1) async -> [ConnectionRefusal: Int] {
        for _ in 0..<1_000_000 where network.counters.refusals.values.reduce(0, +) < count {
            await Task.yield()
        }
        return network.counters.refusals
    }
}

/// The replica with this number, which is not 0.
func testReplica(_ number: UInt64) -> ReplicaID {
    guard let replica = ReplicaID(number) else { preconditionFailure("0 is not a replica") }
    return replica
}

/// Short back-off, so that tests end soon, and long time-outs, since the machine may be busy.
func testLimits() -> PeerLimits {
    var limits = PeerLimits()
    limits.connectTimeout = .seconds(20)
    limits.handshakeTimeout = .seconds(30)
    limits.idleTimeout = .seconds(60)
    limits.shortestBackoff = .milliseconds(10)
    limits.longestBackoff = .milliseconds(100)
    limits.pingInterval = .milliseconds(200)
    limits.replacedGrace = .milliseconds(100)
    limits.joinsPerMinute = 100
    return limits
}

/// Starts one node, runs `body` beside it, and ends it.
func withNode<Value: Sendable>(
    _ number: UInt64, _ credentials: PeerCredentials, incarnation: UInt64 = 1,
    listen: String = "127.0.0.1:0", also others: [String] = [],
    limits: PeerLimits = testLimits(),
    handler: RecordingHandler = RecordingHandler(),
    _ body: sending (TestNode) async throws -> Value
) async throws -> Value {
    let source = ChangingCredentials(credentials)
    let network = try PeerNetwork(
        settings: PeerSettings(
            cluster: "test", identity: TestCA.identity(number),
            replica: testReplica(number), incarnation: incarnation,
            listen: try ([listen] + others).map(endpoint),
            limits: limits),
        credentials: source, handler: handler,
        logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    async let running: Void = network.run()
    do {
        let address = try await network.start().first ?? ""
        let value = try await body(
            TestNode(
                number: number, network: network, handler: handler, credentials: source,
                address: address))
        network.stop()
        await running
        return value
    } catch {
        network.stop()
        await running
        throw error
    }
}

/// Starts `count` nodes, lets each reach all others, and runs `body`.
func withCluster(
    of count: UInt64, limits: PeerLimits = testLimits(),
    _ body: @escaping @Sendable (TestCA, [TestNode]) async throws -> Void
) async throws {
    let ca = try TestCA()
    try await withNodes(1...count, ca, limits, []) { nodes in
        // All know the members before the first dials, which would otherwise be refused.
        let members = nodes.map(\.peer).map {
            Peer(replica: $0.replica, identity: $0.identity, addresses: [])
        }
        for node in nodes { node.network.update(peers: members) }
        for node in nodes { node.network.update(peers: nodes.map(\.peer)) }
        for node in nodes {
            let others = Set(nodes.map(\.replica)).subtracting([node.replica])
            try await node.handler.seen.wait { others.isSubset(of: $0.reached) }
        }
        try await body(ca, nodes)
    }
}

private func withNodes(
    _ numbers: ClosedRange<UInt64>, _ ca: TestCA, _ limits: PeerLimits,
    _ started: [TestNode], _ body: @escaping @Sendable ([TestNode]) async throws -> Void
) async throws {
    let number = numbers.lowerBound + UInt64(started.count)
    guard number <= numbers.upperBound else { return try await body(started) }
    try await withNode(number, ca.credentials(number), limits: limits) { node in
        try await withNodes(numbers, ca, limits, started + [node], body)
    }
}

func message(
    _ octets: [UInt8], to receiver: ReplicaID, _ kind: OutgoingMessage.Kind = .ordinary
) -> OutgoingMessage {
    OutgoingMessage(receiver: receiver, octets: octets, kind: kind)
}

extension RecordingHandler {
    /// Returns when a message with these octets has come from `replica`.
    func wait(for octets: [UInt8], from replica: ReplicaID) async throws {
        try await seen.wait { state in
            state.messages.contains { $0.from == replica && $0.octets == octets }
        }
    }
}

/// Reads `address:port`, where the port may be 0.
private func endpoint(_ text: String) throws -> Endpoint {
    let bare = text.hasSuffix(":0") ? String(text.dropLast(2)) : text
    return try #require(Endpoint(bare, defaultPort: 0))
}
