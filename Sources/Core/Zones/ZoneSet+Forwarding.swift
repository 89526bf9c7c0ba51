package import Inventory
package import Records

/// What the recipes and the check of resolvers need to know of a zone.
extension ZoneSet {
    /// How many record sets of a large zone are considered as samples.
    private static let candidateLimit = 1_000

    /// Up to three A or AAAA sets of the zone, for testing a resolver. Private IPv4 addresses go
    /// first, since rebinding protection removes them. The name server's is among them, since no
    /// DHCP server has it from a lease.
    package func samples(of zone: Zone) -> [RecordSet] {
        let isAnswered = { (set: RecordSet) in
            let name = set.key.owner
            return [.a, .aaaa].contains(set.key.type) && !name.isWildcard
                && apex(of: name) == zone.apex && addresses(behind: name) != nil
        }
        let rank = { (set: RecordSet) in
            let addresses = set.data.compactMap { IPAddress(octets: $0) }
            return addresses.contains { $0.isIPv4 && AddressClass.isPrivate($0) } ? 0 : 1
        }
        let server = zone.set(RecordSetKey(owner: zone.authority.primary, type: .a))
        let ranked = zone.sets.prefix(Self.candidateLimit).filter { $0 != server }
            .map { (rank: rank($0), set: $0) }
            .sorted { ($0.rank, $0.set.key) < ($1.rank, $1.set.key) }
        return Array(ranked.lazy.map(\.set).filter(isAnswered).prefix(2))
            + [server].compactMap(\.self).filter(isAnswered)
    }

    /// Whether a CNAME or DNAME record of the zone leads to a name that other servers have.
    package func hasOutsideAlias(in zone: Zone) -> Bool {
        zone.sets.contains { set in
            guard set.key.type == .cname || set.key.type == .dname,
                let target = set.data.first.flatMap({ DomainName(wire: $0) })
            else { return false }
            return !holds(target)
        }
    }

    /// Whether a wildcard gives addresses to the names directly below a zone's apex.
    package func hasWildcard(below apex: DomainName) -> Bool {
        guard let name = DomainName(label: "*".utf8, in: apex) else { return false }
        return [RecordType.a, .aaaa, .cname].contains {
            set(RecordSetKey(owner: name, type: $0)) != nil
        }
    }
}
