package import Control
package import Inventory

/// What a recipe needs: our zones and the agents' addresses, as configurations write them.
package struct ForwardingPlan: Hashable, Sendable {
    /// The most agents in a recipe: more would make the configuration longer, but no safer.
    package static let maximumServers = 6
    /// The most domains in a search list, which is the limit of older clients.
    private static let maximumDomains = 6

    /// A zone, as configurations write it.
    struct Zone: Hashable {
        /// Without the dot at the end.
        let name: String
        let isReverse: Bool
        /// Resolvers can validate the zone.
        let isSecure: Bool
        /// pipam has a wildcard for the names directly below it.
        let hasWildcard: Bool

        /// The domains above it, the nearest first, without the root.
        var parents: [String] {
            let labels = name.split(separator: ".")
            return labels.indices.dropFirst().map { labels[$0...].joined(separator: ".") }
        }
    }

    /// The zones that the resolver is to forward to pipam, with reverse zones last.
    let zones: [Zone]
    /// Reverse zones that are left out, since others than guests may have names in them.
    let sharedZones: [String]
    /// Zones whose names cannot safely be pasted into a configuration.
    let oddZones: [String]
    /// The addresses of all agents in the recipe.
    let endpoints: [NameServerEndpoint]
    /// The agents in the recipe, those that answer first.
    let servers: [ForwardingServer]
    /// How many agents are left out.
    let furtherServers: Int
    /// The domains that clients should search for short names.
    let searchDomains: [String]
    /// Whether a CNAME or DNAME in pipam's zones points to a name outside them.
    let hasOutsideAlias: Bool
    /// Other people's names at providers that lie in `zones`.
    let foreignNames: [ForeignNameList]
    /// The networks whose reverse zones were asked for.
    let guestsOnly: [CIDR]

    /// Selects the zones and agents for a recipe. Throws `unavailable` if there are no zones or no
    /// agents.
    ///
    /// - Parameter guestsOnly: networks in which nobody but guests has a name. A resolver that
    ///   forwards another reverse zone would lose the names that the router has for phones and
    ///   laptops.
    package init(_ answer: ForwardingAnswer, guestsOnly: [CIDR]) throws(ControlError) {
        self.guestsOnly = guestsOnly
        let named = answer.zones.map { zone in
            Zone(
                name: zone.name.undotted, isReverse: zone.isReverse, isSecure: zone.isSecure,
                hasWildcard: zone.hasWildcard ?? false)
        }
        let usable = named.filter { Self.isPlain($0.name) }
        let isOurs = { (zone: Zone) in
            CIDR(reverseZone: zone.name).map { block in
                guestsOnly.contains { $0.contains(block) }
            } ?? false
        }
        let reverse = usable.filter(\.isReverse)
        zones = usable.filter { !$0.isReverse } + reverse.filter(isOurs)
        sharedZones = reverse.filter { !isOurs($0) }.map(\.name)
        oddZones = named.filter { !Self.isPlain($0.name) }.map(\.name)
        let domains = answer.domains?.map(\.undotted).filter(Self.isPlain) ?? []
        let forward = usable.filter { !$0.isReverse }.map(\.name)
        searchDomains = Array((domains.isEmpty ? forward : domains).prefix(Self.maximumDomains))
        hasOutsideAlias = answer.zones.contains { $0.hasOutsideAlias == true }
        let forwarded = Set(zones.map(\.name))
        foreignNames = answer.foreignNames?.filter { forwarded.contains($0.zone.undotted) } ?? []
        let reachable = answer.servers.filter { !$0.endpoints.isEmpty }
        let ordered = reachable.filter(\.isAnswering) + reachable.filter { !$0.isAnswering }
        servers = Array(ordered.prefix(Self.maximumServers))
        furtherServers = ordered.count - servers.count
        endpoints = servers.flatMap(\.endpoints).compactMap { NameServerEndpoint($0) }
        guard !zones.isEmpty || sharedZones.isEmpty else {
            throw .unavailable("there are only reverse zones", remedy: "add --guests-only NETWORK")
        }
        guard !zones.isEmpty else {
            throw .unavailable("there are no zones yet", remedy: "pipamctl status says why")
        }
        guard !endpoints.isEmpty else {
            throw .unavailable(
                "no agent answers DNS queries",
                remedy: """
                    pipamctl status says why; check nameserver.listen in /etc/pipam/config.toml
                    """)
        }
    }

    /// Zones that fail DNSSEC validation, since their parents have no DS record of them.
    var insecureZones: [Zone] { zones.filter { !$0.isSecure } }
    /// Zones that hold addresses of names.
    var forwardZones: [Zone] { zones.filter { !$0.isReverse } }
    /// The guests' main domain, for examples.
    var mainDomain: String { searchDomains.first ?? "DOMAIN" }
    /// `searchDomains` with blanks between them.
    var searchList: String { searchDomains.joined(separator: " ") }

    /// Whether a name has only characters that need no quotes. Zones of networks smaller than a /24
    /// have a slash in their names (RFC 2317).
    static func isPlain(_ name: String) -> Bool {
        !name.isEmpty
            && name.utf8.allSatisfy { $0.isLetterOrDigit || "-._/".utf8.contains($0) }
    }
}
