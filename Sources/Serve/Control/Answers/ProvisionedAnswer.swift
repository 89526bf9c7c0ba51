/// The answer of `GET /v1/provisioned`: the records and addresses of hosts that are provisioned
/// through the Smart Proxies.
package struct ProvisionedAnswer: Codable, Hashable, Sendable {
    /// A record or a reserved address of a provisioned host.
    /// - Name: ProvisionedEntry
    package struct Entry: Codable, Hashable, Sendable {
        /// The host's name, or "-" if it is not known. For a PTR record, the name that belongs to
        /// the address.
        package let name: String
        /// The record's type, `DHCP` for a reservation, or `IPAM` for an address that is only
        /// noted.
        package let type: String
        /// The record's data, or an address.
        package let data: String
        /// The host's MAC address; missing if it is not known.
        package let mac: String?
        /// The name in the client certificate of the program that asked for the entry.
        package let requester: String
        /// Since when the entry exists, in seconds since 1970.
        package let since: UInt64

        package init(
            name: String, type: String, data: String, mac: String?, requester: String,
            since: UInt64
        ) {
            self.name = name
            self.type = type
            self.data = data
            self.mac = mac
            self.requester = requester
            self.since = since
        }
    }

    /// How many requests a module answered with one status.
    /// - Name: ProxyRequests
    package struct Requests: Codable, Hashable, Sendable {
        /// A module's name, or "root".
        package let module: String
        /// The status code of the answers.
        /// - Schema: {minimum: 100, maximum: 599}
        package let status: Int
        /// The number since the agent started.
        package let count: UInt64

        package init(module: String, status: Int, count: UInt64) {
            self.module = module
            self.status = status
            self.count = count
        }
    }

    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The time on the agent's clock, in seconds since 1970.
    package let time: UInt64
    /// The records and reserved addresses, sorted by name, type and data.
    package let entries: [Entry]
    /// The requests to this host's Smart Proxy since the agent started, sorted by module and
    /// status.
    package let requests: [Requests]

    package init(
        index: UInt64, time: UInt64, entries: [Entry] = [], requests: [Requests] = []
    ) {
        self.index = index
        self.time = time
        self.entries = entries
        self.requests = requests
    }
}
