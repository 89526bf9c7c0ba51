package import Inventory
package import Zones

extension Configuration {
    /// The zones that are served, and the records that all of them have.
    package struct Zones: Equatable, Sendable {
        /// Forward zones, sorted. Those of `dns.zones`, else the topmost domains of the mappings.
        package var apexes: [DomainName] = []
        /// Whether `dns.zones` is set.
        package var areListed = false
        /// The zone that the file names first; `nil` if `apexes` begins with it.
        package var firstApex: DomainName?
        /// Networks whose reverse zones are served; `nil`: those of the mappings.
        package var reverseNetworks: [CIDR]?
        /// Networks longer than /24 get zones of their own (RFC 2317).
        package var usesRFC2317 = false
        /// Such zones whose names are given, sorted by name.
        package var classlessZones: [ReverseZone] = []
        /// The zone that lists the others for secondaries (RFC 9432).
        package var catalog: DomainName?
        /// TTLs, and the timers of the SOA.
        package var times = ZoneSettings.Times()
        /// The mailbox that the SOA names, as a domain name.
        package var contact = ZoneName.inEachZone("hostmaster")
        /// The name servers for the NS records, sorted by name; empty: the Proxmox hosts.
        package var nameServers: [NameServer] = []
        /// Names that no guest gets; sorted.
        package var reservedNames: [ZoneName] = []
    }

    /// A name server of all our zones.
    package struct NameServer: Equatable, Sendable {
        /// The target of the NS records.
        package var name: ZoneName
        /// The name server's addresses, sorted. Empty only for a name outside our zones.
        package var addresses: [IPAddress]
    }

    /// A name that may have been given without its domain.
    package enum ZoneName: Hashable, Sendable {
        /// One label, directly below each zone; for a name server, below the first zone only.
        case inEachZone(String)
        /// The whole name.
        case absolute(DomainName)

        /// The fully qualified name in `zone`; `nil` if it would be too long.
        package func name(in zone: DomainName) -> DomainName? {
            switch self {
            case .inEachZone(let label): DomainName(label: Array(label.utf8), in: zone)
            case .absolute(let name): name
            }
        }
    }
}

extension Configuration.ZoneName: CustomStringConvertible {
    package var description: String {
        switch self {
        case .inEachZone(let label): label
        case .absolute(let name): name.description
        }
    }
}
