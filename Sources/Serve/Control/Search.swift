/// The search through everything that pipam knows.
/// - Group: guests
package enum SearchAPI {
    /// Find guests, addresses, networks and records, published or not.
    /// - ID: search
    /// - Example: {text: web}
    package static let search = ControlOperation<SearchQuery, SearchAnswer>(
        .get("/v1/search", reading: .stale, remote: .readOnly), defaults: .init(""),
        fields: [
            Field("text", \.text, .phrase(255)),
            Field("limit", \.limit, .number(1...SearchQuery.maximumLimit)),
            Field("records", \.isForRecords, .flag),
            Field("devices", \.isForDevices, .flag),
            Field("all", \.isUnlimited, .flag),
        ])
}

/// What to search for.
package struct SearchQuery: Hashable, Sendable {
    /// Part of a name or address, a network, a MAC address in any spelling, a VMID, a tag or a
    /// pool; at most 255 bytes. Without it, all guests.
    package var text: String
    /// The most results of each kind.
    package var limit: Int
    /// Only records are wanted, the reverse ones too.
    package var isForRecords: Bool
    /// Only the addresses of named devices are wanted: entries with a name that are no guests.
    package var isForDevices = false
    /// All results are wanted, whatever `limit` is.
    package var isUnlimited = false

    /// The limit unless another one is given.
    package static let defaultLimit = 100
    /// The highest limit.
    package static let maximumLimit = 10_000

    package init(_ text: String, limit: Int = defaultLimit, isForRecords: Bool = false) {
        self.isForRecords = isForRecords
        self.text = text
        self.limit = limit
    }
}
