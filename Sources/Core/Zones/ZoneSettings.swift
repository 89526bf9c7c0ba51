package import Inventory
package import Planning

/// The settings from which zones are built: their names, name servers, TTLs and SOA timers.
package struct ZoneSettings: Hashable, Sendable {
    /// A name server, or a host that may serve as one.
    package struct NameServer: Hashable, Sendable {
        /// The server's host name.
        package var name: DomainName
        /// The server's addresses; published when the name lies in one of our zones.
        package var addresses: [IPAddress]
        /// Whether the host answers DNS queries; if not, it only has its name and addresses.
        package var isAnswering: Bool

        package init(name: DomainName, addresses: [IPAddress], isAnswering: Bool = true) {
            self.isAnswering = isAnswering
            self.name = name
            self.addresses = addresses
        }
    }

    /// The mailbox of whoever is responsible, as the SOA names it (RFC 1035 section 3.3.13): the
    /// local part is the first label.
    package enum Mailbox: Hashable, Sendable {
        /// The local part of an address in each zone's own domain.
        case inEachZone(HostLabel)
        case name(DomainName)

        /// The label, or the whole name with its final dot. Stored settings have this form.
        package var text: String {
            switch self {
            case .inEachZone(let label): label.text
            case .name(let name): name.description
            }
        }

        /// The name that a zone's SOA carries.
        func name(in apex: DomainName) -> DomainName {
            switch self {
            case .inEachZone(let label): label.name(in: apex) ?? apex
            case .name(let name): name
            }
        }
    }

    /// Times in seconds. The defaults suit names that change by the minute: a negative answer
    /// must not outlive the wait for a new guest.
    package struct Times: Hashable, Sendable {
        /// TTL of guests' records.
        package var guest: UInt32 = 60
        /// TTL of records that the operator gives.
        package var fixed: UInt32 = 300
        /// TTL of NS records and name servers' addresses.
        package var nameServer: UInt32 = 3600
        /// SOA: how often secondaries check the serial.
        package var refresh: UInt32 = 300
        /// SOA: how soon secondaries retry after a failed refresh.
        package var retry: UInt32 = 60
        /// SOA: how long secondaries keep answering without a successful refresh.
        package var expire: UInt32 = 1_209_600
        /// SOA: how long a negative answer may be kept (RFC 2308 section 4); also the SOA's TTL.
        package var negative: UInt32 = 10

        package init() {}
    }

    /// The forward zones, sorted, no duplicates.
    package var forward: [DomainName] = []
    /// The reverse zones, sorted by name.
    package var reverse: [ReverseZone] = []
    /// The name servers of every zone; when empty, the hosts are, if they are published.
    package var nameServers: [NameServer] = []
    /// The mailbox in the SOA records; `nil` for "hostmaster" in each zone.
    package var contact: Mailbox?
    package var times = Times()
    /// The hosts have their names and addresses in the zones, and are the name servers where the
    /// settings name none. If not, their names are still refused to guests.
    package var publishesHosts = true
    /// The zones are also written to providers, which do not get the records of hosts.
    package var isForProviders = false
    /// The zone that lists the others for secondaries (RFC 9432); `nil` for none. It is left out if
    /// it lies within another zone or around one.
    package var catalog: DomainName?
    /// The names that no wildcard of a key or of a guest's notes answers for. Empty before level 9.
    package var reservedNames: Set<DomainName> = []
    /// How much of the guests' records may go or change within an hour.
    package var brake = Brake()
    /// The rules by which claims and the operator's records make the zones.
    package var rules = DerivationRules.latest

    package init() {}
}
