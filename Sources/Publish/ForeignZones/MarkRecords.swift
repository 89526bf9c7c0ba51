package import Inventory
package import Records

/// The registry: stores ownership marks as TXT record sets, where nothing else can hold them:
///
///     _pipam.<type>.<name> TXT "heritage=pipam,cluster=<cluster>,seal=<seal>"
///
/// The mark of `web1.example.com. A` is `_pipam.a.web1.example.com. TXT`. PowerDNS's API accepts
/// "*" as first label only, so the mark of `*.example.com. A` is `_pipam.a._wildcard.example.com.`
package enum MarkRecords {
    private static let prefix = Array("_pipam".utf8)
    private static let wildcard = Array("*".utf8)
    private static let wildcardStandIn = Array("_wildcard".utf8)

    /// The name of a record set's mark; `nil` if that would be too long.
    package static func owner(of key: RecordSetKey) -> DomainName? {
        var name = key.owner
        if let first = name.labels.first, Array(first) == wildcard, let parent = name.parent {
            guard let standIn = DomainName(label: wildcardStandIn, in: parent) else { return nil }
            name = standIn
        }
        let type = Array("\(key.type)".utf8)
        return DomainName(label: type, in: name).flatMap { DomainName(label: prefix, in: $0) }
    }

    /// The names of the marks that record sets at `name` can have, one for each published type.
    package static func owners(at name: DomainName) -> [DomainName] {
        RecordType.published.compactMap { owner(of: RecordSetKey(owner: name, type: $0)) }
    }

    /// The record set whose mark has this name; `nil` if it is not the name of a mark.
    package static func key(markedAt owner: DomainName) -> RecordSetKey? {
        let labels = owner.labels
        guard labels.count > 2, labels[0].elementsEqual(prefix),
            let type = RecordType.published.first(where: {
                "\($0)".lowercased().utf8.elementsEqual(labels[1])
            }), let name = owner.parent?.parent
        else { return nil }
        guard labels[2].elementsEqual(wildcardStandIn), let parent = name.parent else {
            return RecordSetKey(owner: name, type: type)
        }
        return DomainName(label: wildcard, in: parent).map { RecordSetKey(owner: $0, type: type) }
    }

    /// The presentation form of a mark's record.
    package static func text(_ set: RecordSet, of cluster: ClusterID) -> String {
        "\"heritage=pipam,cluster=\(cluster),seal=\(Seal(of: set, in: cluster))\""
    }

    /// Converts a mark's quoted `text` to TXT record data: one length-prefixed string.
    package static func data(_ text: String) -> [UInt8] {
        let octets = text.utf8.dropFirst().dropLast()
        return [UInt8(clamping: octets.count)] + octets
    }

    /// Reads the presentation form of a mark's record; `nil` if it is no mark.
    package static func mark(_ text: some StringProtocol) -> Mark? {
        guard text.hasPrefix("\"heritage=pipam,cluster="), text.hasSuffix("\"") else { return nil }
        let fields = text.dropFirst().dropLast().split(
            separator: ",", omittingEmptySubsequences: false)
        let cluster = fields[1].dropFirst("cluster=".count)
        guard Seal(cluster) != nil else { return nil }
        let hasSeal = fields.count == 3 && fields[2].hasPrefix("seal=")
        return Mark(
            cluster: String(cluster),
            seal: hasSeal ? Seal(fields[2].dropFirst("seal=".count)) : nil)
    }
}

extension RecordSetKey {
    /// The TXT set that holds this set's mark; `nil` if its name would be too long.
    package var markKey: RecordSetKey? {
        MarkRecords.owner(of: self).map { RecordSetKey(owner: $0, type: .txt) }
    }

    /// The set that this one would mark; `nil` if it lacks the name or type of a mark.
    package var markedKey: RecordSetKey? { type == .txt ? MarkRecords.key(markedAt: owner) : nil }
}
