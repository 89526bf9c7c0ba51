package import Inventory
package import Records

/// Records for hosts that Foreman provisions, by name and type. A set is published as long as
/// neither the operator nor a guest has one of its type at the name.
package struct ProvisionedRecords: Sendable {
    /// The records' data in wire form; no set is empty.
    package private(set) var data: [RecordSetKey: [[UInt8]]] = [:]
    /// The types at each name, sorted.
    private var types: [DomainName: [RecordType]] = [:]
    /// The record sets that refer to each IP address.
    package var addresses: AddressIndex<RecordSetKey> { references.index }
    var references = RecordAddresses()
    /// The sets made by dynamic updates; Foreman's sets take precedence over them.
    package var keyed = KeyedRecords()

    /// The types that provisioned sets may have.
    package static let types: [RecordType] = [.a, .cname, .ptr, .aaaa, .srv]

    package init() {}

    package var isEmpty: Bool { data.isEmpty }

    /// How many sets Foreman has.
    package var count: Int { data.count }

    /// The names that have records from Foreman or from dynamic updates; one may appear twice.
    package var owners: [DomainName] { Array(types.keys) + keyed.byName.keys }

    /// The data of one set; `nil` if there is none.
    package subscript(key: RecordSetKey) -> [[UInt8]]? { data[key] }

    /// Whether Foreman or a key has records at a name.
    func holds(_ name: DomainName) -> Bool { types[name] != nil || keyed.byName[name] != nil }

    func types(at name: DomainName) -> [RecordType] { types[name] ?? [] }

    /// Adds or replaces a set; `nil` removes it.
    package mutating func replace(_ key: RecordSetKey, with records: [[UInt8]]?) {
        references.replace(key, data[key], with: records)
        data[key] = records
        var present = types(at: key.owner).filter { $0 != key.type }
        if records != nil { present = (present + [key.type]).sorted() }
        types[key.owner] = present.isEmpty ? nil : present
    }
}
