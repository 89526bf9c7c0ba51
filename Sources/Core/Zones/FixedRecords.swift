import Inventory
import Records

/// Records that follow from the settings and the hosts: NS sets, and the addresses of name servers
/// and hosts with their PTR records. No guest can have their names.
struct FixedRecords: Sendable {
    /// The record sets, keyed by name and type.
    private(set) var sets: [RecordSetKey: RecordSet] = [:]
    /// Names that no guest can have: the owners of the sets, and other names of hosts and servers.
    private(set) var names: Set<DomainName> = []
    /// The sets of hosts that providers do not get.
    private(set) var hostSets: Set<RecordSetKey> = []

    /// The types that `sets` may have.
    static let types: [RecordType] = [.a, .ns, .ptr, .aaaa]

    init() {}

    init(
        servers: [ZoneSettings.NameServer], hosts: [ZoneSettings.NameServer],
        settings: ZoneSettings, reverse: ReverseIndex, apexes: Set<DomainName>
    ) {
        for apex in apexes {
            let targets = servers.isEmpty ? [.serverPlaceholder(in: apex)] : servers.map(\.name)
            add(apex, .ns, ttlSeconds: settings.times.nameServer, data: targets.map(\.wire))
            // A guest with such a name would get all queries about the zone.
            names.formUnion(targets)
        }
        let isOurs = { (name: DomainName) in
            settings.forward.contains { name.isAtOrBelow($0) } && !apexes.contains(name)
        }
        let published = settings.publishesHosts ? servers + hosts : servers
        var addresses: [DomainName: Set<IPAddress>] = [:]
        for host in published where isOurs(host.name) {
            addresses[host.name, default: []].formUnion(host.addresses)
        }
        for (name, addresses) in addresses {
            addAddresses(of: name, addresses.sorted(), settings: settings)
        }
        addPointers(to: published, settings: settings, reverse: reverse)
        if settings.isForProviders, settings.publishesHosts {
            // Either all of these are hosts, or no provider gets records of name servers.
            hostSets = Set(sets.keys.filter { $0.type != .ns })
        }
        reserveNames(of: hosts, reverse: reverse, where: isOurs)
    }

    /// Keeps the hosts' names from guests, whether they are published or not.
    private mutating func reserveNames(
        of hosts: [ZoneSettings.NameServer], reverse: ReverseIndex,
        where isOurs: (DomainName) -> Bool
    ) {
        names.formUnion(hosts.map(\.name).filter(isOurs))
        for address in hosts.flatMap(\.addresses) {
            if let owner = reverse.zone(of: address)?.owner(of: address) { names.insert(owner) }
        }
    }

    private mutating func addAddresses(
        of name: DomainName, _ addresses: [IPAddress], settings: ZoneSettings
    ) {
        // The name of a server is reserved even if no address of it is known.
        names.insert(name)
        for type in [RecordType.a, .aaaa] {
            let data = addresses.filter { $0.recordType == type }.map(\.octets)
            if !data.isEmpty {
                add(name, type, ttlSeconds: settings.times.nameServer, data: data)
            }
        }
    }

    /// Adds PTR records for the hosts' addresses. A shared address points to its first host.
    private mutating func addPointers(
        to hosts: [ZoneSettings.NameServer], settings: ZoneSettings, reverse: ReverseIndex
    ) {
        for host in hosts {
            for address in host.addresses {
                guard let owner = reverse.zone(of: address)?.owner(of: address),
                    !names.contains(owner)
                else { continue }
                add(
                    owner, .ptr, ttlSeconds: settings.times.nameServer, data: [host.name.wire])
            }
        }
    }

    private mutating func add(
        _ owner: DomainName, _ type: RecordType, ttlSeconds: UInt32, data: [[UInt8]]
    ) {
        let set = RecordSet(owner: owner, type: type, ttlSeconds: ttlSeconds, data: data)
        sets[set.key] = set
        names.insert(owner)
    }
}

extension DomainName {
    /// The server that NS and SOA records name as long as none is known: a zone must name one.
    static func serverPlaceholder(in apex: DomainName) -> DomainName {
        DomainName(label: "ns".utf8, in: apex) ?? apex
    }
}
