import Inventory

/// The operations on networks.
/// - Group: addresses
package enum NetworkAPI {
    /// List the networks, and how full each is.
    /// - ID: listNetworks
    package static let list = ControlOperation<Void, NetworkListAnswer>(
        .get("/v1/networks", reading: .stale, remote: .readOnly))

    /// Get the addresses of a network with their holders, and its gaps.
    /// - ID: getNetwork
    /// - Example: {network: 10.0.0.0/24, routing_domain: global, from: 10.0.0.1}
    package static let show = ControlOperation<NetworkQuery, NetworkAnswer>(
        .get("/v1/networks/addresses", reading: .stale, remote: .readOnly),
        defaults: .init(network: ""),
        fields: [
            Field("network", \.network, .network).required(),
            Field("routing_domain", \.routingDomain, .routingDomain),
            Field("from", \.from, .address).checked { request throws(ControlError) in
                try check("from", request.from, isIn: request.network)
            },
            Field("limit", \.limit, .number(1...NetworkQuery.maximumLimit)),
        ])

    /// Declare a network, and say which names its guests get.
    /// - ID: addNetwork
    /// - Example: {network: lan, prefix: 10.0.5.0/24, domain: lab.example}
    package static let add = ControlOperation<NetworkRequest, NetworkChangeAnswer>(
        .post("/v1/networks/add", remote: .changing), defaults: .init(network: ""),
        fields: subject + [prefix.required()] + properties)

    /// Change some values of any network. What its section in the settings file says stays.
    /// - ID: setNetwork
    /// - Example: {network: lan, dhcp: [10.0.5.100-10.0.5.254]}
    package static let set = ControlOperation<NetworkRequest, NetworkChangeAnswer>(
        .post("/v1/networks/set", remote: .changing), defaults: .init(network: ""),
        fields: subject + [prefix] + properties)

    /// Remove a network that was added by command, or the values that were set for another.
    /// - ID: removeNetwork
    /// - Request: NetworkRemoveRequest
    /// - Example: {network: lan}
    package static let remove = ControlOperation<NetworkRequest, NetworkChangeAnswer>(
        .post("/v1/networks/remove", remote: .changing), defaults: .init(network: ""),
        fields: subject)

    /// Ask for the next 128 addresses of a network by ARP, and record the devices.
    ///
    /// A host that has an address in the network asks from that address. The network may be up to a
    /// /22 of IPv4. Repeat the request with `from` until the answer has no `next`.
    /// - ID: scanNetwork
    /// - Example: {network: lan}
    package static let scan = ControlOperation<NetworkScanRequest, NetworkScanAnswer>(
        .post("/v1/networks/scan", remote: .changing, membersMayAsk: true),
        defaults: .init(network: ""),
        fields: [
            Field("network", \.network, .network).required(),
            Field("routing_domain", \.routingDomain, .routingDomain),
            Field("from", \.from, .address).checked { request throws(ControlError) in
                try check("from", request.from, isIn: request.network)
            },
        ])

    private static let subject: [Field<NetworkRequest>] = [
        Field("network", \.network, .network).required(),
        Field("routing_domain", \.routingDomain, .routingDomain),
        Field("dry_run", \.dryRun, .flag),
        Field("seen", \.seen, .number),
    ]
    private static let prefix = Field<NetworkRequest>(
        "prefix", \.prefix, .text(FieldRule.maximumNetworkOctets))
    private static let items = FieldFormat.texts(
        NetworkRequest.maximumItems, length: NetworkRequest.maximumItemLength)
    private static let properties: [Field<NetworkRequest>] = [
        Field("gateways", \.gateways, items),
        Field("name_servers", \.nameServers, items),
        Field("ranges", \.ranges, items),
        Field("dhcp", \.dhcp, items),
        Field("bridges", \.bridges, items),
        Field("vlan", \.vlan, .number(0...4_094)),
        Field("domain", \.domain, .phrase(FieldRule.maximumNameOctets)),
        Field("no_names", \.noNames, .flag),
        Field("name", \.name, .network),
        Field("allow_unknown", \.allowUnknown, .flag),
        Field("reserved", \.reserved, items),
        Field("probe", \.probe, .flag),
        Field("search_domain", \.searchDomain, .phrase(FieldRule.maximumNameOctets)),
        Field("sdn_zone", \.sdnZone, .phrase(FieldRule.maximumNetworkOctets)),
        Field("description", \.description, .phrase(NetworkRequest.maximumTextOctets)),
        Field("group", \.group, .phrase(NetworkRequest.maximumTextOctets)),
    ]

    /// Throws if a field's address is outside a prefix. Only the agent can look a name up.
    static func check(_ field: String, _ address: String?, isIn network: String)
        throws(ControlError)
    {
        guard let address = address.flatMap({ IPAddress($0) }), let prefix = CIDR(network),
            !prefix.contains(address)
        else { return }
        throw .invalid("\(field) is not in \(network)", remedy: "correct that value and try again")
    }
}

/// Selects rows of one network.
package struct NetworkQuery: Hashable, Sendable {
    /// The network's name or prefix.
    package var network: String
    /// Only addresses of this routing domain.
    package var routingDomain: String?
    /// The address to begin at; `nil` for the first.
    package var from: String?
    /// The most rows to return.
    package var limit: Int

    /// The default for `limit`, enough for every row of a /22.
    package static let defaultLimit = 1_024
    /// The highest limit.
    package static let maximumLimit = 65_536

    package init(
        network: String, routingDomain: String? = nil, from: String? = nil,
        limit: Int = defaultLimit
    ) {
        self.network = network
        self.routingDomain = routingDomain
        self.from = from
        self.limit = limit
    }
}

/// The request of `POST /v1/networks/add`, `.../set` and `.../remove`. `set` keeps properties that
/// are `nil` here and clears those that are empty or 0; `remove` sends no properties.
package struct NetworkRequest: ConditionalRequest, Hashable {
    /// The network's name; `set` and `remove` also accept its prefix.
    package var network: String
    /// The network in CIDR notation: "10.0.5.0/24".
    package var prefix: String?
    /// Its routing domain; by default "global".
    package var routingDomain: String?
    /// The network's gateways; new guests get the first one.
    package var gateways: [String]?
    /// The resolvers that new guests get.
    package var nameServers: [String]?
    /// The addresses to give out: "10.0.5.50-10.0.5.99".
    package var ranges: [String]?
    /// The pools of DHCP servers.
    package var dhcp: [String]?
    /// Its bridges or vnets.
    package var bridges: [String]?
    /// The tag that guests need on these bridges.
    package var vlan: Int?
    /// The domain in which its guests get their names.
    package var domain: String?
    /// Its guests get no names, on purpose.
    package var noNames: Bool?
    /// With `set`, a name for a network that has none.
    package var name: String?
    /// With `set`, accept a prefix that pipam does not know yet. That does not declare it.
    package var allowUnknown: Bool?
    /// Other ranges that are never given out.
    package var reserved: [String]?
    /// Whether an address is checked for a device before it is given out.
    package var probe: Bool?
    /// The search domain that new guests get; by default the domain of their names.
    package var searchDomain: String?
    /// The SDN zone of its vnet, for agents outside Proxmox.
    package var sdnZone: String?
    /// Free text.
    package var description: String?
    /// Its group in Foreman's External IPAM.
    package var group: String?
    package var dryRun = false
    package var seen: Fingerprint?

    /// The most items of each list.
    package static let maximumItems = 64
    /// The longest description or group.
    package static let maximumTextOctets = 255
    /// The most characters of an item.
    package static let maximumItemLength = 100

    package init(network: String) {
        self.network = network
    }
}

/// The request of `POST /v1/networks/scan`: one step of a scan.
package struct NetworkScanRequest: Hashable, Sendable {
    /// The network's name or prefix.
    package var network: String
    /// Only "global", the default, can be scanned.
    package var routingDomain: String?
    /// The address to continue at, from the previous answer's `next`; `nil` for the first step.
    package var from: String?

    /// How many addresses one step asks for.
    package static let step = 128
    /// The most addresses of a network that is scanned: a /22.
    package static let addressLimit = 1_024

    package init(network: String, routingDomain: String? = nil, from: String? = nil) {
        self.network = network
        self.routingDomain = routingDomain
        self.from = from
    }
}
