import OpenSSL
import Testing

@testable import Consensus
@testable import PeerConnections

/// Certificates and authorities change while messages go on.
@Suite struct RenewalTests {
    /// Sends a new message from each node to every other one, and waits for all of them.
    private func exchange(_ nodes: [TestNode], _ mark: UInt8) async throws {
        for sender in nodes {
            for receiver in nodes where receiver.number != sender.number {
                sender.network.send([
                    message([mark, UInt8(sender.number)], to: receiver.replica)
                ])
            }
        }
        for receiver in nodes {
            for sender in nodes where receiver.number != sender.number {
                try await receiver.handler.wait(
                    for: [mark, UInt8(sender.number)], from: sender.replica)
            }
        }
    }

    /// Gives each node other credentials, one after the other. No node loses its connections: the
    /// new ones open before the old ones close.
    private func renew(
        _ nodes: [TestNode], _ credentials: (UInt64) throws -> PeerCredentials
    ) async throws {
        for node in nodes {
            let before = node.handler.seen.read { $0.reached.count }
            node.credentials.change(to: try credentials(node.number))
            try node.network.reload()
            try await node.handler.seen.wait { $0.reached.count == before + nodes.count - 1 }
        }
    }

    @Test func aCertificateIsRenewedWithoutRestart() async throws {
        try await withCluster(of: 2) { ca, nodes in
            try await exchange(nodes, 1)
            try await renew(nodes) { try ca.credentials($0) }
            try await exchange(nodes, 2)
            for node in nodes {
                #expect(node.handler.seen.read { $0.lost.isEmpty })
                #expect(node.network.counters.openedLinks == 2)
            }
        }
    }

    @Test func theSameCredentialsChangeNothing() async throws {
        try await withCluster(of: 2) { _, nodes in
            try nodes[0].network.reload()
            try await exchange(nodes, 1)
            #expect(nodes[0].network.counters.openedLinks == 1)
        }
    }

    @Test func credentialsThatCannotBeUsedChangeNothing() async throws {
        try await withCluster(of: 2) { ca, nodes in
            let own = try nodes[0].credentials.read()
            let other = try ca.credentials(2)
            let foreign = try TestCA().credentials(1)
            let unusable = [
                PeerCredentials(chain: "", key: own.key, caCertificates: own.caCertificates),
                PeerCredentials(
                    chain: own.chain, key: other.key, caCertificates: own.caCertificates),
                PeerCredentials(chain: own.chain, key: own.key, caCertificates: ""),
                PeerCredentials(
                    chain: foreign.chain, key: foreign.key, caCertificates: own.caCertificates),
                other,
            ]
            for credentials in unusable {
                nodes[0].credentials.change(to: credentials)
                #expect(throws: PeerError.self) { try nodes[0].network.reload() }
            }
            try await exchange(nodes, 1)
            #expect(nodes[0].network.counters.openedLinks == 1)
        }
    }

    /// The steps: the old authority, both trusted, certificates of the new one, the new one alone.
    @Test(arguments: [2, 3] as [UInt64])
    func aCAIsReplacedWithoutLosingConnectivity(count: UInt64) async throws {
        try await withCluster(of: count) { old, nodes in
            let new = try TestCA()
            try await exchange(nodes, 1)
            try await renew(nodes) { try old.credentials($0, others: [new]) }
            try await exchange(nodes, 2)
            try await renew(nodes) { try new.credentials($0, others: [old]) }
            try await exchange(nodes, 3)
            try await renew(nodes) { try new.credentials($0) }
            try await exchange(nodes, 4)
            for node in nodes {
                #expect(node.handler.seen.read { $0.lost.isEmpty })
                #expect(node.network.counters.refusals[.authority] == nil)
                #expect(node.network.counters.refusals[.handshake] == nil)
            }
            // A node that missed the change is refused.
            let late = try old.credentials(2)
            let client = try await RawClient.connect(
                nodes[0].address,
                tls: TLSContext(
                    role: .client, chain: Certificate.chain(pem: late.chain),
                    key: PrivateKey(pem: late.key),
                    trust: .caCertificates([new.ca.certificate]),
                    protocols: [TLSProtocol(PeerProtocol.raft)])
            )
            _ = try await client.closed()
        }
    }

    @Test func aConnectionWhoseCAIsGoneIsCut() async throws {
        let old = try TestCA()
        let new = try TestCA()
        try await withNode(1, new.credentials(1, others: [old])) { node in
            node.network.update(peers: [
                Peer(replica: testReplica(2), identity: TestCA.identity(2), addresses: [])
            ])
            let client = try await RawClient.connect(
                node.address, tls: .client(old.credentials(2), trusting: new))
            try await client.shakeHands()
            await client.greet(as: 2)
            try await client.seen.wait { $0.frames.first?.kind == .welcome }
            node.credentials.change(to: try new.credentials(1))
            try node.network.reload()
            let state = try await client.closed()
            #expect(RefusalNote(state.frames.last?.content ?? [])?.refusal == .authority)
        }
    }
}
