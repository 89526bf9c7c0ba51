/// Selects guests, addresses or records; a missing field selects all. An address or a record has
/// the site, host, tags, pool and state of its guest.
package struct ListFilter: Hashable, Sendable {
    /// The states of a guest, and those of an address.
    package enum State: String, Hashable, Sendable, CaseIterable {
        case running, stopped, paused, unknown, destroyed, hidden
        /// The guest is not back yet after a restore.
        case missing
        /// The address is claimed until some time, or for good.
        case held, confirmed
        case conflict
    }

    /// Only what belongs to the hosts or guests of this site.
    package var site: String?
    /// Only what belongs to this host of Proxmox, or to its guests. Without a site, as in
    /// "lab:pve", it means the hosts of that name at all sites.
    package var host: String?
    /// Only what has an address in this network.
    package var network: String?
    /// Only what is in this VLAN.
    package var vlan: Int?
    /// Only guests with this tag in Proxmox.
    package var tag: String?
    /// Only guests in this pool, or in one below it.
    package var pool: String?
    /// Only what belongs to a guest in this state, or has an address that is claimed (held,
    /// confirmed) or in conflict.
    package var state: State?

    /// The longest host, tag or pool, in bytes.
    package static let maximumOctets = 255

    package init() {}

    /// Whether the filter has no conditions, and so selects everything.
    package var isEmpty: Bool { self == ListFilter() }
}

/// A query for guests, addresses or records that a `ListFilter` narrows.
package protocol FilteredQuery: Hashable, Sendable {
    var filter: ListFilter { get set }
}

extension FilteredQuery {
    static var filterFields: [Field<Self>] {
        [
            Field("site", \.filter.site, .site),
            Field("host", \.filter.host, .text(ListFilter.maximumOctets)),
            Field("network", \.filter.network, .network),
            Field("vlan", \.filter.vlan, .number(1...4_094)),
            Field("tag", \.filter.tag, .text(ListFilter.maximumOctets)),
            Field("pool", \.filter.pool, .text(ListFilter.maximumOctets)),
            Field("state", \.filter.state, .word),
        ]
    }
}
