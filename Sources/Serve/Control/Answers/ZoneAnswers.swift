package import Inventory

/// The answer of `GET /v1/zones`.
package struct ZoneListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// Sorted by name.
    package let zones: [ZoneSummary]

    package init(index: UInt64, zones: [ZoneSummary] = []) {
        self.index = index
        self.zones = zones
    }
}

extension ZoneListAnswer {
    /// One zone in a list.
    package struct ZoneSummary: Codable, Hashable, Sendable {
        /// The name of the zone, with the dot at the end.
        package let name: String
        /// The serial of the current version of the zone.
        package let serial: UInt32
        /// How many records the zone has, its SOA and NS records included.
        package let records: Int
        /// The zone is below in-addr.arpa or ip6.arpa.
        package let isReverse: Bool
        /// Whether it is a static zone: it holds the operator's records and none of guests.
        package let isStatic: Bool
        /// When the zone is removed by itself, in seconds since 1970; missing if it stays.
        package let until: UInt64?
        /// The state of its records as a whole at the providers.
        package let providers: [EntryState]

        package init(
            name: String, serial: UInt32, records: Int, isReverse: Bool,
            isStatic: Bool = false, until: UInt64? = nil, providers: [EntryState] = []
        ) {
            self.name = name
            self.serial = serial
            self.records = records
            self.isReverse = isReverse
            self.isStatic = isStatic
            self.until = until
            self.providers = providers
        }
    }
}

/// The answer of `GET /v1/zones/{zone}`.
package struct ZoneAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The name of the zone, with the dot at the end.
    package let name: String
    /// The serial of the current version of the zone.
    package let serial: UInt32
    /// All records of the zone, in the order of their names.
    package let records: [RecordItem]

    package init(index: UInt64, name: String, serial: UInt32, records: [RecordItem] = []) {
        self.index = index
        self.name = name
        self.serial = serial
        self.records = records
    }
}

/// The answer of `GET /v1/records`.
package struct RecordListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The records, sorted by zone and name.
    package let records: [RecordItem]

    package init(index: UInt64, records: [RecordItem] = []) {
        self.index = index
        self.records = records
    }
}

/// One record, with its origin and its state at the providers.
package struct RecordItem: Codable, Hashable, Sendable {
    /// The zone that the record is in.
    package let zone: String
    /// The record's name, with the dot at the end.
    package let name: String
    /// "A", "AAAA", "CNAME", "PTR" and so on.
    package let type: String
    /// The TTL in seconds.
    package let ttl: UInt32
    /// The record's data in presentation form.
    package let data: String
    /// The number of the guest that the record belongs to; missing if it belongs to none.
    package let guest: UInt32?
    /// The guest's site; missing while there is only one.
    package let site: String?
    /// Where the record comes from.
    package let origin: Origin
    /// The operator's comment on a static record; missing if there is none.
    package let comment: String?
    /// The version of a static record, for `version` in `POST /v1/records/add` and `POST
    /// /v1/records/remove`.
    package let version: UInt64?
    /// When a static record was last changed, or a provisioned record was made, in seconds since
    /// 1970.
    package let since: UInt64?
    /// For a provisioned host's record, the name in the client certificate of the request.
    package let requester: String?
    /// For a provisioned record, the MAC address of the host; missing if it is not known.
    package let mac: String?
    /// The key whose dynamic update made it; missing for all others.
    package var key: String?
    /// Whose records hide this one from a dynamic update, such as "guest 101".
    package var coveredBy: String?
    /// When its key last wrote the record, even unchanged, in seconds since 1970.
    package var lastWritten: UInt64?
    /// The record's state at the providers; empty if none of them gets it.
    package let providers: [EntryState]

    package init(
        zone: String, name: String, type: String, ttl: UInt32, data: String, guest: VMID? = nil,
        origin: Origin? = nil, comment: String? = nil, version: UInt64? = nil,
        since: UInt64? = nil, requester: String? = nil, mac: String? = nil,
        providers: [EntryState] = []
    ) {
        self.zone = zone
        self.name = name
        self.type = type
        self.ttl = ttl
        self.data = data
        self.guest = guest?.number
        site = guest?.site.key
        self.origin = origin ?? (guest == nil ? .zone : .guest)
        self.comment = comment
        self.version = version
        self.since = since
        self.requester = requester
        self.mac = mac
        self.providers = providers
    }
}

extension RecordItem {
    /// What a record was made for.
    /// - Name: RecordOrigin
    package enum Origin: String, Codable, Hashable, Sendable, CaseIterable {
        case guest
        /// A host that is provisioned, for example by Foreman, or the client of a key.
        case provisioned
        /// Given by the operator.
        case `static`
        /// The zone itself, or a host.
        case zone
    }
}
