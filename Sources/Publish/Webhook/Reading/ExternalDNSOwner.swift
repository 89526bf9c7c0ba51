import Inventory
import Records

/// How external-dns marks what it wrote itself: TXT records with a heritage, at the set's own name
/// or, since 0.12, at one that begins with the type. Marks whose names have a configured prefix are
/// not recognised; their sets count as unmarked, and so are not ours either.
enum ExternalDNSOwner {
    private static let types: [RecordType] = RecordType.published

    /// The owner that external-dns names in a mark's text; `nil` if it is none of its marks.
    static func name(in text: String) -> String? {
        let fields = text.split { $0 == "\"" || $0 == "," }
        guard fields.contains("heritage=external-dns") else { return nil }
        let owner = "external-dns/owner="
        return fields.first { $0.hasPrefix(owner) }
            .map { "external-dns \"\($0.dropFirst(owner.count).prefix(100))\"" } ?? "external-dns"
    }

    /// The sets that a mark at a name may be about.
    static func keys(markedAt owner: DomainName) -> [RecordSetKey] {
        types.map { RecordSetKey(owner: owner, type: $0) } + [typedKey(owner)].compactMap(\.self)
    }

    /// Whether the set has a TXT mark with the type in its name, such as `a-web`. External-dns then
    /// owns the set, even if it is missing.
    static func isCertain(_ key: RecordSetKey, in records: ZoneRecords) -> Bool {
        guard let label = key.owner.labels.first, let parent = key.owner.parent,
            let mark = DomainName(
                label: "\(key.type)-".lowercased().utf8 + Array(label), in: parent)
        else { return false }
        return records.endpoints[RecordSetKey(owner: mark, type: .txt)] != nil
    }

    /// The set that a mark's name with a type prefix stands for: `web` A for `a-web`.
    private static func typedKey(_ owner: DomainName) -> RecordSetKey? {
        guard let label = owner.labels.first, let parent = owner.parent else { return nil }
        for type in types {
            let head = Array("\(type)-".lowercased().utf8)
            guard label.starts(with: head) else { continue }
            return DomainName(label: label.dropFirst(head.count), in: parent)
                .map { RecordSetKey(owner: $0, type: type) }
        }
        return nil
    }
}
