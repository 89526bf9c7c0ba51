import Inventory
import Records
import StateStorage
import Zones

extension ZoneSet {
    /// The most records with a lost target that an edit's warnings list one by one.
    private static let namedLinks = 100

    /// A warning for each CNAME, MX and SRV record that led to a name which an edit has removed.
    func brokenLinks(after removed: [RecordSetKey]) -> [String] {
        let types: [RecordType] = [.a, .aaaa, .cname]
        let gone = Set(removed.filter { types.contains($0.type) }.map(\.owner)).filter { name in
            types.allSatisfy { set(RecordSetKey(owner: name, type: $0)) == nil }
        }
        guard !gone.isEmpty else { return [] }
        let wildcards = Set(gone.filter(\.isWildcard).compactMap(\.parent))
        let broken = links { _, target in
            chain(from: target).contains { name in
                gone.contains(name)
                    || name.ancestors.contains(where: wildcards.contains) && leadsNowhere(name)
            }
        }
        let rest = broken.count - Self.namedLinks
        return broken.prefix(Self.namedLinks).map {
            "\($0.key) loses its target \($0.target)"
                + commandHint("; pipamctl record set changes it")
        } + (rest > 0 ? ["and \(rest) more records lose their targets"] : [])
    }
}
