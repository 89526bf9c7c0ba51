/// The answer of `GET /v1/forwarding`: what a resolver needs to forward queries for our zones to
/// the agents.
package struct ForwardingAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: UInt64
    /// Sorted by name, without the catalog zone, which resolvers do not need.
    package let zones: [ForwardedZone]
    /// Members that answer DNS, sorted by name.
    package let servers: [ForwardingServer]

    package init(index: UInt64, zones: [ForwardedZone] = [], servers: [ForwardingServer] = []) {
        self.index = index
        self.zones = zones
        self.servers = servers
    }
}

/// A zone whose queries resolvers forward to the agents.
package struct ForwardedZone: Codable, Hashable, Sendable {
    /// The apex, with the dot at the end.
    package let name: String
    /// The zone is below in-addr.arpa or ip6.arpa.
    package let isReverse: Bool
    /// The zone is signed, and somebody confirmed its DS record at the parent: resolvers can
    /// validate it.
    package let isSecure: Bool

    package init(name: String, isReverse: Bool, isSecure: Bool = false) {
        self.name = name
        self.isReverse = isReverse
        self.isSecure = isSecure
    }
}

/// A member whose name server resolvers can ask.
package struct ForwardingServer: Codable, Hashable, Sendable {
    package let node: String
    /// Where it answers DNS queries: "10.0.0.1:53", "[2001:db8::1]:53". For a member that is not
    /// answering, the addresses at which other members reach it, with the port of the agent that
    /// was asked.
    package let endpoints: [String]
    /// The member itself just reported where it answers.
    package let isAnswering: Bool

    package init(node: String, endpoints: [String], isAnswering: Bool) {
        self.node = node
        self.endpoints = endpoints
        self.isAnswering = isAnswering
    }
}
