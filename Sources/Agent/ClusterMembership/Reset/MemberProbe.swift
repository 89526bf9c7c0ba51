import ClusterState
import ConfigurationFiles
import Consensus
import Inventory
import Logging
import NodeEnrolment
import PeerConnections

/// Asks other nodes how they stand, with this node's certificate but without its agent.
struct MemberProbe: Sendable {
    private static let timeout = Duration.seconds(5)

    private let cluster: ClusterID
    private let network: PeerNetwork

    /// `nil` if the node has no valid certificate.
    init?(
        _ identity: NodeIdentity, _ configuration: Configuration, sites: KnownSites?,
        nowSeconds: Int64
    ) {
        let directory = configuration.dataDirectory
        guard let cluster = identity.cluster, let replica = ReplicaID(identity.replica.number),
            (CredentialFiles.readable(inDirectory: directory)?.expirySeconds ?? 0) > nowSeconds,
            let network = try? PeerNetwork(
                settings: PeerSettings(
                    cluster: "\(cluster)", identity: identity.uri(in: cluster), replica: replica,
                    incarnation: identity.incarnation, listen: []),
                credentials: CredentialsReader(
                    credentials: NodeCredentials(dataDirectory: directory), sites: { sites }),
                handler: NoCallers(),
                logger: Logger(label: "pipam") { _ in SwiftLogNoOpLogHandler() })
        else { return nil }
        self.cluster = cluster
        self.network = network
    }

    /// The reports of the nodes that answer. Call it once.
    func ask(_ nodes: [MemberRoster.Entry], as name: String) async -> [NodeID: MembershipReport] {
        // Cancelled when this scope is left.
        async let _ = network.run()
        var question = MembershipReport(name: name)
        question.isProbe = true
        let request = PeerRequest.membership(question).octets
        return await withTaskGroup(of: [NodeID: MembershipReport].self) { group in
            for node in nodes {
                for address in node.addresses {
                    group.addTask { await send(request, to: node, at: address) }
                }
            }
            return await group.reduce([:]) { $0.merging($1) { $1 } }
        }
    }

    private func send(_ request: [UInt8], to node: MemberRoster.Entry, at address: String) async
        -> [NodeID: MembershipReport]
    {
        let uri = MemberURI(cluster: cluster, node: node.node).text
        guard
            let octets = try? await network.request(
                address: address, identity: uri, request, within: Self.timeout)
        else { return [:] }
        // A node that is starting, or of an early version, shows only that it runs.
        return [node.node: PeerJSON.decode(MembershipReport.self, octets) ?? .init(name: node.name)]
    }
}

/// The handler of a network that does not listen.
private struct NoCallers: PeerHandler {
    func received(message: [UInt8], from replica: ReplicaID) {}
    func request(_ octets: [UInt8], from caller: PeerCaller) async -> [UInt8] { [] }
    func reached(_ replica: ReplicaID) {}
    func lost(_ replica: ReplicaID) {}
    func accepts(incarnation: UInt64, recent: [UInt64], of replica: ReplicaID) -> Bool { false }

    func beginSnapshot(
        from replica: ReplicaID, descriptor: SnapshotDescriptor
    ) async throws(ConsensusError) -> any SnapshotSink { throw .stopped }
}
