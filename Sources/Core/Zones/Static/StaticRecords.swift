package import Inventory
package import Records

/// The records and zones that the operator has added by hand, rather than those derived from
/// guests.
package struct StaticRecords: Sendable {
    /// Every set in the innermost zone that holds its name, by owner and type. None is an SOA set.
    package private(set) var sets: [RecordSetKey: RecordSet] = [:]
    /// Delegations of inner zones, by the outer zone: NS and DS sets at the inner one's name, and
    /// glue. No outer zone is here without sets.
    package private(set) var cuts: [DomainName: [RecordSetKey: RecordSet]] = [:]
    /// Zones with static records only, unless the settings name them too.
    package var zones: [DomainName: StaticZone] = [:]
    /// The types at each owner, sorted.
    private var types: [DomainName: [RecordType]] = [:]
    /// Owners of NS and DNAME sets. Unless the owner is a zone's own name, the names below it are
    /// delegated or redirected.
    private(set) var divisions: Set<DomainName> = []
    /// The PTR records that follow from static service records.
    private(set) var services = ServiceNames()
    /// The static record sets that refer to each IP address.
    package var addresses: AddressIndex<RecordSetKey> { references.index }
    var references = RecordAddresses()

    package init() {}

    /// The owners of the sets.
    package var owners: some Collection<DomainName> { types.keys }

    /// Whether there are static records at this name.
    package func holds(_ name: DomainName) -> Bool { types[name] != nil }

    /// The sets at one name, sorted by type.
    package func sets(at name: DomainName) -> [RecordSet] {
        (types[name] ?? []).compactMap { sets[RecordSetKey(owner: name, type: $0)] }
    }

    /// The types at one name, sorted.
    func types(at name: DomainName) -> [RecordType] { types[name] ?? [] }

    /// How many sets there are.
    package var count: Int { sets.count + cuts.values.reduce(0) { $0 + $1.count } }

    /// One set; `nil` if there is none.
    package subscript(place: StaticKey) -> RecordSet? {
        guard let outer = place.outer else { return sets[place.key] }
        return cuts[outer]?[place.key]
    }

    /// Adds or replaces a set; `nil` removes it.
    package mutating func replace(_ place: StaticKey, with set: RecordSet?) {
        guard let outer = place.outer else { return replace(place.key, with: set) }
        cuts[outer, default: [:]][place.key] = set
        if cuts[outer]?.isEmpty ?? false { cuts[outer] = nil }
    }

    /// Adds or replaces a set in the innermost zone that holds its name; `nil` removes it.
    package mutating func replace(_ key: RecordSetKey, with set: RecordSet?) {
        precondition(key.type != .soa, "an SOA set among static records at \(key.owner)")
        references.replace(key, sets[key]?.data, with: set?.data)
        sets[key] = set
        var present = (types[key.owner] ?? []).filter { $0 != key.type }
        if set != nil {
            let place = present.firstIndex { $0 > key.type } ?? present.endIndex
            present.insert(key.type, at: place)
        }
        types[key.owner] = present.isEmpty ? nil : present
        if key.type == .ptr { services.record(key.owner, hasInstances: set != nil) }
        guard key.type.isDivision else { return }
        if present.contains(where: \.isDivision) {
            divisions.insert(key.owner)
        } else {
            divisions.remove(key.owner)
        }
    }

    /// The names above one at which a zone ends: owners of NS and DNAME sets, nearest last.
    func divisions(above name: DomainName) -> [DomainName] {
        divisions.isEmpty ? [] : name.ancestors.filter(divisions.contains).reversed()
    }
}
