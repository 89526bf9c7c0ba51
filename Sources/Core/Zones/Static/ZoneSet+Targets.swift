package import Inventory
package import Records

/// One of the operator's CNAME, MX or SRV records, with the name that it leads to.
package struct RecordLink: Sendable {
    package let key: RecordSetKey
    package let target: DomainName
    /// The record's data, as in a zone file.
    package let text: String
}

extension ZoneSet {
    /// The operator's published CNAME, MX and SRV records that meet a condition, sorted.
    package func links(where isWanted: (RecordSetKey, _ target: DomainName) -> Bool) -> [RecordLink]
    {
        var links: [RecordLink] = []
        let types: [RecordType] = [.cname, .mx, .srv]
        for set in statics.setsBesidesAddresses where types.contains(set.key.type) {
            let key = set.key
            for (place, data) in set.data.enumerated() {
                guard let target = key.type.target(of: data), holds(key.owner),
                    isWanted(key, target)
                else { continue }
                links.append(RecordLink(key: key, target: target, text: set.presentations[place]))
            }
        }
        return links.sorted { ($0.key, $0.text) < ($1.key, $1.text) }
    }

    /// A name, and those that its CNAME records lead to one after the other.
    package func chain(from name: DomainName) -> [DomainName] {
        let audit = ZoneAudit([:], in: self)
        let names = sequence(first: name) { name in
            set(RecordSetKey(owner: audit.answering(for: name), type: .cname))?.data.first
                .flatMap { DomainName(wire: $0) }
        }
        return Array(names.prefix(ZoneAudit.aliasLimit))
    }

    /// The addresses that a name resolves to; `nil` if other servers answer for it.
    package func addresses(behind name: DomainName) -> [IPAddress]? {
        let audit = ZoneAudit([:], in: self)
        let end = chain(from: name).last ?? name
        guard holds(end), division(above: end) == nil, !audit.isDelegation(end) else { return nil }
        let owner = audit.answering(for: end)
        return [RecordType.a, .aaaa].flatMap {
            set(RecordSetKey(owner: owner, type: $0))?.data ?? []
        }
        .compactMap { IPAddress(octets: $0) }
    }

    /// Whether a name leads to one in our zones that has no records at all, or in a circle.
    package func leadsNowhere(_ name: DomainName) -> Bool {
        guard addresses(behind: name) == [] else { return false }
        let names = chain(from: name)
        guard let end = names.last, names.count < ZoneAudit.aliasLimit else { return true }
        return !ZoneAudit([:], in: self).exists(end) && keyedSets(at: end).isEmpty
    }
}
