/// The answer of `GET /v1/forwarding`: what a resolver needs to forward queries for pipam's zones
/// to the agents.
package struct ForwardingAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// Sorted by name, without the catalog zone, which resolvers do not need.
    package let zones: [ForwardedZone]
    /// Members that answer DNS, sorted by name.
    package let servers: [ForwardingServer]
    /// The domains that guests have their names in, for a client's search list.
    package var domains: [String]?
    /// The addresses and ports of the watched resolvers; missing while the cluster's level does not
    /// allow watching.
    package var watched: [String]?
    /// Other people's names at providers that would be hidden by forwarding; missing if there are
    /// none.
    package var foreignNames: [ForeignNameList]?

    package init(index: UInt64, zones: [ForwardedZone] = [], servers: [ForwardingServer] = []) {
        self.index = index
        self.zones = zones
        self.servers = servers
    }
}

/// A zone whose queries resolvers forward to the agents.
package struct ForwardedZone: Codable, Hashable, Sendable {
    /// The name of the zone, with the dot at the end.
    package let name: String
    /// The zone is below in-addr.arpa or ip6.arpa.
    package let isReverse: Bool
    /// Whether resolvers can validate the zone: it is signed, and somebody confirmed that the
    /// parent zone has a DS record for one of its keys.
    package let isSecure: Bool
    /// The first name server in the SOA record. Reverse zones have none of the later fields.
    package var primary: String?
    /// Up to three names of the zone, with which to check a resolver.
    package var samples: [SampleName]?
    /// A wildcard record gives addresses to the names directly below the zone's own.
    package var hasWildcard: Bool?
    /// A CNAME or DNAME record of the zone leads out of pipam's zones.
    package var hasOutsideAlias: Bool?
    /// The zones at DNS providers that get its records.
    package var providerZones: [String]?
    /// A webhook provider gets its records, and may store them in the resolver itself.
    package var hasWebhook: Bool?

    package init(name: String, isReverse: Bool, isSecure: Bool = false) {
        self.name = name
        self.isReverse = isReverse
        self.isSecure = isSecure
    }
}

/// A name with its addresses of one family.
package struct SampleName: Codable, Hashable, Sendable {
    /// The name, with the dot at the end.
    package let name: String
    /// Its IPv4 or its IPv6 addresses.
    package let addresses: [String]

    package init(name: String, addresses: [String]) {
        self.name = name
        self.addresses = addresses
    }
}

/// A member whose name server resolvers can ask.
package struct ForwardingServer: Codable, Hashable, Sendable {
    /// The host's name.
    package let node: String
    /// The addresses and ports at which the name server answers. If the member does not answer,
    /// these are its addresses within the cluster, with the DNS port of the agent that was asked.
    package let endpoints: [String]
    /// Whether the member answered when it was asked for its endpoints just now.
    package let isAnswering: Bool

    package init(node: String, endpoints: [String], isAnswering: Bool) {
        self.node = node
        self.endpoints = endpoints
        self.isAnswering = isAnswering
    }
}
