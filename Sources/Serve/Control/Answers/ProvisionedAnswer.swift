/// The answer of `GET /v1/provisioned`: the records and addresses of hosts that are provisioned
/// through the Smart Proxies.
package struct ProvisionedAnswer: Codable, Hashable, Sendable {
    /// A record, or a reserved address.
    package struct Entry: Codable, Hashable, Sendable {
        /// The host's name; for a PTR record, the name that stands for the address.
        package let name: String
        /// The record's type, `DHCP` for a reservation, or `IPAM` for an address that is only
        /// noted.
        package let type: String
        /// The record's data, or an address.
        package let data: String
        /// The MAC address, if it is known.
        package let mac: String?
        /// The name in the client certificate of the request.
        package let requester: String
        /// In seconds since 1970.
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
    package struct Requests: Codable, Hashable, Sendable {
        /// A module's name, or "root".
        package let module: String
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
    package let index: UInt64
    /// The agent's clock, in seconds since 1970.
    package let time: UInt64
    /// Sorted by name, type and data.
    package let entries: [Entry]
    /// The requests to this host's Smart Proxy, sorted by module and status.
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
