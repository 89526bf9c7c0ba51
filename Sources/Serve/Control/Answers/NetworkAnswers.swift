/// One use of an address, such as by a guest, a claim or a DHCP range, with its evidence.
package struct AddressHolder: Codable, Hashable, Sendable {
    /// The kinds of uses.
    package enum Kind: String, Codable, Hashable, Sendable, CaseIterable {
        case host, gateway, guest, record, claim
        /// An address entry that the operator made.
        case entry
        /// A reservation that Foreman made.
        case reservation
        case nameServer = "name_server"
        /// An entry in the IPAM of Proxmox's SDN.
        case sdn
        /// A range that is declared as reserved.
        case reserved
        /// A range that a DHCP server gives out.
        case dhcp
        /// A device that is no guest was seen there; its name is its MAC address.
        case device
        /// An address, range or subnet that somebody else holds at NetBox or phpIPAM, as this host
        /// last read it; its name is what that server says about it.
        case ipam
    }

    /// The kind of use.
    package let kind: Kind
    /// The name of the host, guest or record, the key of the claim, or the range.
    package let name: String
    /// How it is known, as a phrase.
    package let evidence: String
    /// Since when, in seconds since 1970; missing if that is not kept.
    package var since: UInt64?
    /// Of a device: a time on the day on which it was last seen, in seconds since 1970.
    package var lastSeen: UInt64?
    /// Of a record: the key whose dynamic update made it.
    package var key: String?
    /// When its key last wrote the record, even unchanged, in seconds since 1970.
    package var lastWritten: UInt64?
    /// Of the kind `ipam`: the provider, "netbox" or "phpipam".
    package var provider: String?
    /// The guest's number.
    package var vmid: UInt32?
    /// The guest's site; missing while there is only one.
    package var site: String?
    /// The guest's state, "destroyed", or after a restore "not back yet".
    package var status: String?
    /// The guest's interface: "net0".
    package var interface: String?
    /// The MAC address.
    package var mac: String?
    /// The maker that has registered the MAC address of a device or entry, or "private address";
    /// missing if that is not known.
    package var vendor: String?
    /// The router's name for it at the last scan, which anybody may have chosen; missing if
    /// this host knows none.
    package var reportedName: String?
    /// The name that a guest has for the address in DNS; missing if it has none.
    package var dnsName: String?
    /// The note of an entry; missing if it has none.
    package var note: String?
    /// The URL or port that the page opens; missing if none is set.
    package var link: String?
    /// The aliases of an entry; missing if it has none.
    package var aliases: [String]?
    /// For `seen` of an edit, if `address set` would change this entry or record.
    package var fingerprint: Fingerprint?
    /// The fence of a claim.
    package var fence: LogIndex?

    package init(_ kind: Kind, name: String, evidence: String) {
        self.kind = kind
        self.name = name
        self.evidence = evidence
    }
}

/// One address with its uses, or a gap: addresses that are in one range, or in none.
package struct AddressRow: Codable, Hashable, Sendable {
    /// The address, or the first one of a gap.
    package let address: String
    /// Its routing domain.
    package let routingDomain: String
    /// The last address of a gap; missing in other rows.
    package var last: String?
    /// How many addresses the row stands for, at most 2^53 - 1.
    package var count: UInt64 = 1
    /// The use that holds the address; missing in a gap outside all ranges, and if several guests
    /// have an equal right.
    package var holder: AddressHolder?
    /// Its other uses, at most `maximumOthers`.
    package var others: [AddressHolder] = []
    /// Whether two uses of the address exclude each other.
    package var isConflict = false

    /// The most uses that `others` lists.
    package static let maximumOthers = 32

    package init(address: String, routingDomain: String = "global") {
        self.address = address
        self.routingDomain = routingDomain
    }
}

/// A network, and how full it is. Counts end at 2^53 - 1.
package struct NetworkSummary: Codable, Hashable, Sendable {
    /// Its addresses.
    package let prefix: String
    /// Its routing domain.
    package let routingDomain: String
    /// Its declared name.
    package var name: String?
    /// Its declared description.
    package var description: String?
    /// The operator declared it; otherwise mappings, hosts or guests show it.
    package var isDeclared = false
    /// `true` if a command declared it; otherwise missing.
    package var isAdded: Bool?
    /// For `seen` of an edit, if a command declared or changed it.
    package var fingerprint: Fingerprint?
    /// `true` if its guests get no names, on purpose; otherwise missing.
    package var noNames: Bool?
    /// The network's bridges, the most common one first.
    package var bridges: [String] = []
    /// The zone of these vnets in Proxmox's SDN; missing for plain bridges.
    package var sdnZone: String?
    /// Its VLAN.
    package var vlan: Int?
    /// The search domain that new guests get: `search_domain`, or else `guest_domain`.
    package var domain: String?
    /// The domain of its guests' names; missing if they get none.
    package var guestDomain: String?
    /// `true` if a command chose that domain, so that `setup` leaves it; otherwise missing.
    package var hasOwnDomain: Bool?
    /// The search domain that was set for new guests. It gives nobody a name.
    package var searchDomain: String?
    /// Its group in Foreman's External IPAM.
    package var group: String?
    /// Whether an address is checked for a device before it is given out; it is if this is missing.
    package var probe: Bool?
    /// Its gateway.
    package var gateway: String?
    /// Its declared resolvers.
    package var nameServers: [String] = []
    /// The addresses to give out; empty for all.
    package var ranges: [AddressBounds] = []
    /// The pools of DHCP servers; missing if it has none.
    package var dhcp: [AddressBounds]?
    /// Other ranges that are never given out; missing if it has none.
    package var reserved: [AddressBounds]?
    /// How many addresses hosts may have.
    package var size: UInt64 = 0
    /// How many addresses are known to be in use.
    package var used: UInt64 = 0
    /// How many of them guests have; missing if none.
    package var usedByGuests: UInt64?
    /// How many addresses can still be claimed.
    package var available: UInt64 = 0
    /// How many addresses are in conflict.
    package var conflicts = 0

    /// The cap on address counts: the largest integer that is safe in every JSON parser.
    package static let largestCount: UInt64 = (1 << 53) - 1

    package init(prefix: String, routingDomain: String = "global") {
        self.prefix = prefix
        self.routingDomain = routingDomain
    }
}

/// Where some values of a network come from.
package struct NetworkOrigin: Codable, Hashable, Sendable {
    /// The kinds of origins.
    package enum Kind: String, Codable, Hashable, Sendable, CaseIterable {
        case section, command, foreman, sdn, mapping, seen
    }

    /// `section` and `mapping` are in the settings file; `seen` is what hosts and guests use.
    package let kind: Kind
    /// The same as a phrase, with file and section.
    package let place: String
    /// The values, such as "prefix" and "dhcp". "domain" is that of the guests' names.
    package let fields: [String]

    package init(kind: Kind, place: String, fields: [String]) {
        self.kind = kind
        self.place = place
        self.fields = fields
    }
}

/// The answer of `GET /v1/networks`.
package struct NetworkListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// Sorted by routing domain and prefix.
    package let networks: [NetworkSummary]
    /// What a claim gives as its `subnet` to get its site's default network. It is there if this
    /// host's site had only one declared network before the sites were joined.
    package var defaultSubnet: String?

    package init(index: UInt64, networks: [NetworkSummary]) {
        self.index = index
        self.networks = networks
    }
}

/// The answer of `GET /v1/networks/addresses`.
package struct NetworkAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The agent's clock, in seconds since 1970.
    package let time: UInt64
    /// The network.
    package let network: NetworkSummary
    /// The addresses in conflict, up to the limit, wherever they are in the network.
    package let conflicts: [AddressRow]
    /// In the order of the addresses.
    package let rows: [AddressRow]
    /// Where further rows begin; missing if there are none.
    package let next: String?
    /// Where pipam cannot hear the network's devices, and why; missing if it can everywhere.
    package let unheard: [String]?
    /// Where the values of the network come from.
    package var origins: [NetworkOrigin]?

    package init(
        index: UInt64, time: UInt64, network: NetworkSummary, conflicts: [AddressRow] = [],
        rows: [AddressRow], next: String? = nil, unheard: [String] = []
    ) {
        self.index = index
        self.time = time
        self.network = network
        self.conflicts = conflicts
        self.rows = rows
        self.next = next
        self.unheard = unheard.isEmpty ? nil : unheard
    }
}

/// The answer of `GET /v1/search`.
package struct SearchAnswer: Codable, Hashable, Sendable {
    /// A kind of result.
    package enum Section: String, Codable, Hashable, Sendable, CaseIterable {
        case guests, addresses, hosts, records, networks
    }

    /// One of the operator's record sets, or of Foreman's.
    /// - Name: FoundRecord
    package struct Record: Codable, Hashable, Sendable {
        /// Its name.
        package let name: String
        /// Its type.
        package let type: String
        /// In presentation form.
        package let data: [String]
        /// Whether Foreman or a dynamic update made the record set.
        package var isProvisioned = false
        /// The key whose dynamic update made it; missing for all others.
        package var key: String?
        /// Whose records hide this one from a dynamic update, such as "guest 101".
        package var coveredBy: String?
        /// When its key last wrote the record, even unchanged, in seconds since 1970.
        package var lastWritten: UInt64?
        /// The version of static records, which a request can give as its precondition.
        package var version: UInt64?
        /// The operator's comment; missing if there is none.
        package var comment: String?

        package init(name: String, type: String, data: [String]) {
            self.name = name
            self.type = type
            self.data = data
        }
    }

    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The agent's clock, in seconds since 1970.
    package let time: UInt64
    /// Exact matches first, then by number.
    package var guests: [GuestListAnswer.GuestSummary] = []
    /// An exact match first, then in order.
    package var addresses: [AddressRow] = []
    /// The networks that match.
    package var networks: [NetworkSummary] = []
    /// The records that match.
    package var records: [Record] = []
    /// The hosts that match; missing if none does.
    package var hosts: [HostListAnswer.Host]?
    /// Every kind of result, the one with the best match first. In each, the exact holder of the
    /// name or address comes first.
    package var order: [Section]?
    /// How many guests match in all.
    package var guestCount = 0
    /// There are more results than the limit.
    package var isCut = false

    package init(index: UInt64, time: UInt64) {
        self.index = index
        self.time = time
    }
}

/// What a new guest needs beside its address.
package struct GuestNetworkSettings: Codable, Hashable, Sendable {
    /// The address with its prefix length: "10.0.5.50/24".
    package let address: String
    /// The length of the network's prefix.
    package let prefixLength: Int
    /// The declared gateway, else the one that guests or hosts use.
    package var gateway: String?
    /// The declared resolvers.
    package var nameServers: [String] = []
    /// The domain for short names.
    package var domain: String?
    /// The bridge or vnet; missing if none is known, or the likely one would cut off a host.
    package var bridge: String?
    /// The tag for the guest's NIC; missing if the bridge or vnet adds the VLAN itself.
    package var vlan: Int?
    /// The value for `qm set --ipconfig0`.
    package var ipconfig = ""
    /// The value for `pct set --net0`.
    package var net = ""
    /// Why a guest would not reach the network, and the remedy; missing if nothing shows that.
    package var warning: String?
    /// True if a guest with the declared `bridge` and `vlan` would cut the answering host off the
    /// network; otherwise missing.
    package var cutsOffHost: Bool?

    package init(address: String, prefixLength: Int) {
        self.address = address
        self.prefixLength = prefixLength
    }
}
