package import Consensus
package import Inventory
import NIOCore

/// This node's identity and addresses on the network between nodes.
package struct PeerSettings: Sendable {
    /// The cluster's identifier; others are refused. Plain ASCII, at most 512 octets.
    package var cluster: String
    /// The SAN URI of this node's certificate.
    package var identity: String
    /// This node's Raft ID.
    package var replica: ReplicaID
    /// The number of this start of the agent.
    package var incarnation: UInt64
    /// Those of its recent starts, by which peers detect a disk that was restored from an old copy.
    package var recentIncarnations: [UInt64] = []
    /// Where to listen for other nodes.
    package var listen: [Endpoint]
    /// Timeouts, queue sizes and connection limits.
    package var limits: PeerLimits

    package init(
        cluster: String, identity: String, replica: ReplicaID, incarnation: UInt64,
        listen: [Endpoint], limits: PeerLimits = PeerLimits()
    ) {
        self.cluster = cluster
        self.identity = identity
        self.replica = replica
        self.incarnation = incarnation
        self.listen = listen
        self.limits = limits
    }
}

/// The limits for connections between agents.
package struct PeerLimits: Sendable {
    /// The timeout for establishing a TCP connection.
    package var connectTimeout = Duration.seconds(2)
    /// How long TLS handshake and hello may take together.
    package var handshakeTimeout = Duration.seconds(5)
    /// The time between two pings.
    package var pingInterval = Duration.seconds(3)
    /// A connection ends when nothing was received for so long.
    package var idleTimeout = Duration.seconds(10)
    /// The pause after the first failure to connect; it doubles with each further one.
    package var shortestBackoff = Duration.milliseconds(100)
    /// The longest pause between attempts.
    package var longestBackoff = Duration.seconds(5)
    /// How long a connection stays open after a newer one replaced it.
    package var replacedGrace = Duration.seconds(5)
    /// This node replaces its own connections at this age, so that certificates are checked again.
    package var redialAge = Duration.seconds(12 * 3600)
    /// Connections that a peer dialled are closed at this age.
    package var acceptedAge = Duration.seconds(24 * 3600)
    /// How many octets may wait for one peer.
    package var queueOctets = 16 * 1024 * 1024
    /// How many messages may wait for one peer.
    package var queueMessages = 4096
    /// The most incoming handshakes in progress at once.
    package var handshakes = 64
    /// The most incoming handshakes in progress at once from one address.
    package var handshakesPerAddress = 16
    /// The most incoming connections open at once.
    package var connections = 512
    /// The most unanswered requests on one connection.
    package var requests = 16
    /// The most open connections from nodes that are not members.
    package var nonMembers = 8
    /// The most unauthenticated join requests per minute from one address.
    package var joinsPerMinute = 20
    /// The most snapshots being sent at once; as many may be received.
    package var snapshots = 2
    package var snapshotOctetsPerSecond = 50_000_000
    /// How long one part of a snapshot, or the confirmation at its end, may take.
    package var snapshotStall = Duration.seconds(30)

    package init() {}
}

extension Duration {
    /// The duration as SwiftNIO's type.
    var amount: TimeAmount { TimeAmount(self) }
}
