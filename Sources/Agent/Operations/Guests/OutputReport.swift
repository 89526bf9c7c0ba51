package import ClusterState
import Control
import Inventory
package import Problems
import Records
import Zones

/// What `pipam output` shows: every guest, the records that would be published for it, and what
/// would not, with the reason. The field names become the JSON keys.
package struct OutputReport: Encodable, Sendable {
    /// A guest in the report, with its interfaces, its records and what is not published.
    package struct GuestLine: Encodable, Sendable {
        let vmid: UInt32
        let type: String
        let node: String
        let status: String
        let name: String?
        let hostName: String?
        let isTemplate: Bool
        let pool: String?
        let tags: [String]
        /// The number of virtual CPUs. Spelled so that its JSON key is not `virtual_cp_us`.
        let virtualCpus: Int
        let memoryBytes: UInt64
        let diskBytes: UInt64
        let interfaces: [InterfaceLine]
        let records: [RecordLine]
        let unpublished: [FindingLine]
    }

    /// One interface of a guest.
    package struct InterfaceLine: Encodable, Sendable {
        let key: String
        let name: String?
        let mac: String?
        let bridge: String?
        let vlan: Int?
        let routingDomain: String
        let addresses: [AddressLine]
    }

    /// One address of an interface, and how it became known.
    package struct AddressLine: Encodable, Sendable {
        let address: String
        let origin: String
        let device: String?
    }

    /// A DNS record in the report, in presentation format.
    package struct RecordLine: Encodable, Sendable, Hashable {
        let name: String
        let type: String
        let ttl: UInt32
        let data: String
        /// The record set that it belongs to. Not part of the JSON.
        let key: RecordSetKey

        private enum CodingKeys: CodingKey {
            case name, type, ttl, data
        }
    }

    /// A name or address that is not published, with the reason.
    package struct FindingLine: Encodable, Sendable {
        let subject: String
        let reason: String
        /// Whether the text output lists the finding; link-local addresses are usually left out.
        /// Not part of the JSON.
        let isOfInterest: Bool

        private enum CodingKeys: CodingKey {
            case subject, reason
        }
    }

    /// One zone with all its records.
    package struct ZoneLine: Encodable, Sendable {
        let name: String
        let records: [RecordLine]
    }

    /// All guests, sorted by VMID.
    let guests: [GuestLine]
    /// All zones, sorted by name.
    let zones: [ZoneLine]
    /// What could not be read; if empty, the report is complete.
    let problems: [ReportedProblem]

    /// Reports the whole state. `problems` were found while reading it.
    package init(_ state: ReplicatedState, problems: [Problem]) {
        let zones = state.zones
        guests = state.guests.keys.sorted().compactMap { id in
            guard let entry = state.guests[id], let publication = state.publicationStatus(of: id)
            else {
                return nil
            }
            return GuestLine(entry.guest, publication, in: zones)
        }
        self.zones = zones.zones.values.sorted { $0.apex < $1.apex }.map { zone in
            ZoneLine(
                name: zone.apex.description, records: zone.allSets.flatMap(RecordLine.lines))
        }
        self.problems = problems.map {
            ReportedProblem(about: "\($0.subject)", message: $0.message, remedy: $0.remedy)
        }
    }
}

extension OutputReport.GuestLine {
    fileprivate init(
        _ guest: Guest, _ publication: ReplicatedState.PublicationStatus, in zones: ZoneSet
    ) {
        vmid = guest.id.vmid.number
        type = guest.kind.rawValue
        node = guest.node
        status = guest.runState.rawValue
        name = guest.name
        hostName = guest.hostName
        isTemplate = guest.isTemplate
        pool = guest.pool
        tags = guest.tags
        virtualCpus = guest.virtualCPUs
        memoryBytes = guest.memoryBytes
        diskBytes = guest.diskBytes
        interfaces = guest.interfaces.map(OutputReport.InterfaceLine.init)
        records = Self.records(publication.published, in: zones)
        // Every guest has a loopback address, shown only if it alone explains missing records.
        let saysNothing =
            publication.published.isEmpty
            && publication.findings.allSatisfy { $0.reason == .notRoutable }
        unpublished = publication.findings.map {
            .init(
                subject: $0.subject, reason: "\($0.reason)",
                isOfInterest: saysNothing || $0.reason != .notRoutable)
        }
    }

    /// The DNS records for one guest's published names, without other guests' data in the same
    /// sets.
    static func records(
        _ claims: [Publication.Claim], in zones: ZoneSet
    ) -> [OutputReport.RecordLine] {
        var lines: [OutputReport.RecordLine] = []
        for claim in claims {
            switch claim {
            case .alias(let name, let target):
                lines += zones.lines(name, .cname, data: "\(target)")
            case .service(let name, let address):
                lines += zones.lines(name, address.address.recordType, data: "\(address.address)")
            case .host(let name, let address, let hasReverse, _):
                lines += zones.lines(name, address.address.recordType, data: "\(address.address)")
                if hasReverse, let owner = zones.pointerOwner(of: address.address) {
                    lines += zones.lines(owner, .ptr, data: "\(name)")
                }
            }
        }
        return lines
    }
}

extension ZoneSet {
    /// The record with this data; empty if it is in no zone.
    fileprivate func lines(
        _ owner: DomainName, _ type: RecordType, data: String
    ) -> [OutputReport.RecordLine] {
        guard let set = set(RecordSetKey(owner: owner, type: type)) else { return [] }
        return OutputReport.RecordLine.lines(set).filter { $0.data == data }
    }
}

extension OutputReport.RecordLine {
    fileprivate static func lines(_ set: RecordSet) -> [Self] {
        set.presentations.map {
            Self(
                name: set.key.owner.description, type: set.key.type.description,
                ttl: set.ttlSeconds, data: $0, key: set.key)
        }
    }
}

extension OutputReport.InterfaceLine {
    fileprivate init(_ interface: GuestInterface) {
        key = interface.key
        name = interface.guestName
        mac = interface.mac?.description
        bridge = interface.bridge
        vlan = interface.vlan.map { Int($0.number) }
        routingDomain = interface.routingDomain.name
        addresses = interface.addresses.map { address in
            OutputReport.AddressLine(
                address: address.address.description, origin: address.origin.word,
                device: address.device.isEmpty ? nil : address.device)
        }
    }
}

extension GuestAddress.Origin {
    /// The origin's name in the JSON output.
    fileprivate var word: String {
        switch self {
        case .cloudInit: "cloud_init"
        case .configured: "configured"
        case .agent: "agent"
        case .host: "host"
        case .neighbour: "neighbour"
        case .heard: "heard"
        case .assigned: "operator"
        }
    }
}
