import ClusterState
import Control
import Imports
import Inventory
import Monitor
import Records
import Zones

/// What a list says that its names resolve to, for comparison with our zones after its import.
struct ListAnswers {
    private let zones: ZoneSet
    private var addresses: [DomainName: Set<IPAddress>] = [:]
    private var targets: [DomainName: DomainName] = [:]

    init(_ list: HostList, in state: ReplicatedState) {
        zones = state.zones
        var substitutes: [DomainName: Set<IPAddress>] = [:]
        for host in list.hosts {
            let domain = try? host.routingDomain.map(RoutingDomain.checked)
            for address in host.addresses {
                let scoped = state.scoped(address, in: domain)
                for text in host.names where !host.guessedNames.contains(text) {
                    let read = ImportedName(text, line: host.line, at: scoped, in: state)
                    // A phrase, such as "Living room TV", has never resolved.
                    guard let name = read.written ?? (read.isExact ? read.name : nil) else {
                        continue
                    }
                    if host.substituteNames.contains(text) {
                        substitutes[name, default: []].insert(address)
                    } else {
                        addresses[name, default: []].insert(address)
                    }
                }
            }
        }
        addresses.merge(substitutes) { written, _ in written }
        for alias in list.looseAliases {
            guard let name = DomainName(alias.name), name.labelCount > 1 else { continue }
            targets[name] = DomainName(alias.target)
        }
    }

    /// Adds the names that differ to an import's answer, those in our zones first.
    func report(to answer: inout EditAnswer) {
        let names = Set(addresses.keys).union(targets.keys).filter(differs).sorted()
        guard !names.isEmpty else { return }
        let ordered = names.filter(isOurs) + names.filter { !isOurs($0) }
        answer.differingNames = ordered.prefix(EditAnswer.listed).map(difference)
        let rest = names.count - EditAnswer.listed
        answer.furtherDifferingNames = rest > 0 ? rest : nil
    }

    private func isOurs(_ name: DomainName) -> Bool {
        zones.holds(name) && zones.division(above: name) == nil
    }

    private func differs(_ name: DomainName) -> Bool {
        if let listed = addresses[name] { return !leads(name, to: listed) }
        guard let target = targets[name], !zones.chain(from: name).contains(target) else {
            return false
        }
        let wanted = Set(zones.addresses(behind: target) ?? [])
        return wanted.isEmpty || !leads(name, to: wanted)
    }

    /// Whether the name resolves to exactly these addresses, ignoring IP versions not among them.
    private func leads(_ name: DomainName, to listed: Set<IPAddress>) -> Bool {
        let families = Set(listed.map(\.family))
        let found = zones.addresses(behind: name) ?? []
        return Set(found.filter { families.contains($0.family) }) == listed
    }

    private func difference(_ name: DomainName) -> DifferingName {
        let listed = addresses[name]?.sorted() ?? []
        let target = listed.isEmpty ? targets[name] : machine(at: listed, for: name)
        let plain = listed.map { address in
            DifferingName.Record(
                type: "\(address.recordType)", data: "\(address)",
                isFirst: listed.first { $0.family == address.family } == address)
        }
        let records = target.map { [.init(type: "CNAME", data: "\($0)", isFirst: true)] } ?? plain
        let answered =
            zones.addresses(behind: name)?.map(\.description)
            ?? zones.chain(from: name).dropFirst().suffix(1).map(\.description)
        return DifferingName(
            name: "\(name)", listed: (listed.isEmpty ? records : plain).map(\.data),
            answered: answered, records: isOurs(name) ? records : [])
    }

    /// The name in the first address's PTR record, if it resolves to these addresses and `name` can
    /// be a CNAME to it. Unlike an A record, a CNAME leaves no AAAA record of a guest beside it.
    private func machine(at listed: [IPAddress], for name: DomainName) -> DomainName? {
        guard zones.staticSets(at: name).isEmpty, zones.zones[name] == nil,
            let pointer = listed.first.flatMap(zones.pointerOwner),
            let data = zones.set(RecordSetKey(owner: pointer, type: .ptr))?.data.first,
            let machine = DomainName(wire: data), !differs(machine), leads(machine, to: Set(listed))
        else { return nil }
        return machine
    }
}
