/// The request of `POST /v1/networks/add` and `POST /v1/networks/set`. `set` leaves what is missing
/// here as it is, and takes away what is empty or 0.
package struct NetworkRequest: Codable, Hashable, Sendable {
    /// The network's name; for `set` also its prefix.
    package let network: String
    /// Its addresses: "10.0.5.0/24".
    package var prefix: String?
    package var routingDomain: String?
    /// The first one is given to new guests.
    package var gateways: [String]?
    package var nameServers: [String]?
    /// The addresses to give out: "10.0.5.50-10.0.5.99".
    package var ranges: [String]?
    /// The pools of DHCP servers.
    package var dhcp: [String]?
    package var bridges: [String]?
    package var vlan: Int?
    /// The domain in which its guests get their names.
    package var domain: String?
    /// Its guests get no names, on purpose.
    package var noNames: Bool?

    /// The most items of each list.
    package static let maximumItems = 64
    /// The most characters of an item.
    package static let maximumItemLength = 100

    package init(network: String) {
        self.network = network
    }
}

/// The request of `POST /v1/networks/remove`.
package struct NetworkRemoveRequest: Codable, Hashable, Sendable {
    /// The network's name or prefix.
    package let network: String
    /// With a prefix: where several networks use the same addresses, the one that is meant.
    package let routingDomain: String?

    package init(network: String, routingDomain: String? = nil) {
        self.network = network
        self.routingDomain = routingDomain
    }
}

/// The answer to adding, changing or removing a network.
package struct NetworkChangeAnswer: Codable, Hashable, Sendable {
    /// What became of the network.
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        case added, changed, removed, unchanged
        /// Published names would go, so that the change waits for approval.
        case held
    }

    /// The log index of the state that this answer describes.
    package let index: UInt64
    package let outcome: Outcome
    package let name: String
    package let prefix: String
    /// The network as it is now; missing if it was removed, or if the change waits.
    package var network: NetworkSummary?
    /// How many guests have a name for an address in it.
    package var namedGuests = 0
    /// The names that would go; missing unless the change waits.
    package var held: HeldSettings?

    package init(index: UInt64, outcome: Outcome, name: String, prefix: String) {
        self.index = index
        self.outcome = outcome
        self.name = name
        self.prefix = prefix
    }
}
