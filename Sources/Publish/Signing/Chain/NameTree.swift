import Inventory
import Records

/// The names of a zone in canonical order, with the types of the zone's own sets, without those
/// that signing makes. It also determines which names are authoritative.
struct NameTree: Sendable {
    /// The record types at a name, and whether the name is in the NSEC or NSEC3 chain.
    struct Node: Sendable {
        /// In ascending order; empty only until the name is removed.
        var types: [RecordType]
        /// The name is in the NSEC or NSEC3 chain.
        var isChained: Bool
    }

    let apex: DomainName
    private(set) var names = SortedBlocks<NameKey, Node>()
    /// The names at which the zone ends: owners of NS sets but the zone's own, and of DNAME sets.
    private var divisions: Set<DomainName> = []
    /// Interned lists of record types, so that names with the same types share one array.
    private var typeLists: [[RecordType]: [RecordType]] = [:]
    /// The most type lists that are interned; no ordinary zone has so many combinations.
    private static let typeListLimit = 4_096

    /// Builds the tree from the keys of sets, without the types that signing makes.
    init(apex: DomainName, keys: some Sequence<RecordSetKey>) {
        self.apex = apex
        var types: [DomainName: [RecordType]] = [:]
        for key in keys where !key.type.isMadeBySigning {
            types[key.owner, default: []].append(key.type)
        }
        let sorted = types.keys.map { NameKey($0, in: apex) }.sorted()
        var entries: [SortedBlocks<NameKey, Node>.Entry] = []
        entries.reserveCapacity(sorted.count)
        for key in sorted {
            let types = types[key.name] ?? []
            entries.append(
                .init(
                    key: key, value: node(of: key.name, types.count > 1 ? types.sorted() : types)))
        }
        names = SortedBlocks(sorted: entries)
    }

    private func key(_ name: DomainName) -> NameKey { NameKey(name, in: apex) }

    /// Marks every name that is in the chain, and returns these names in order.
    mutating func chainAll() -> [DomainName] {
        var chained: [DomainName] = []
        chained.reserveCapacity(names.count)
        var place = names.first
        while let present = place {
            let entry = names[present]
            let isChained = !isOccluded(entry.key.name)
            if isChained { chained.append(entry.key.name) }
            names.update(Node(types: entry.value.types, isChained: isChained), at: present)
            place = names.place(after: present)
        }
        return chained
    }

    private mutating func node(of name: DomainName, _ types: [RecordType]) -> Node {
        if isDivision(name, types) { divisions.insert(name) }
        return Node(types: shared(types), isChained: false)
    }

    /// Returns the interned copy of a list of types, to save memory.
    private mutating func shared(_ types: [RecordType]) -> [RecordType] {
        if let known = typeLists[types] { return known }
        if typeLists.count < Self.typeListLimit { typeLists[types] = types }
        return types
    }

    /// The node of a name; `nil` if it has no sets.
    func node(at name: DomainName) -> Node? { names[key(name)] }

    /// The types at a name; none if nothing is there.
    func types(at name: DomainName) -> [RecordType] { names[key(name)]?.types ?? [] }

    /// Sets the types at a name. A name without types stays until `purge`.
    mutating func setTypes(_ types: [RecordType], at name: DomainName) {
        let types = shared(types)
        if let place = names.place(of: key(name)) {
            names.update(Node(types: types, isChained: names[place].value.isChained), at: place)
        } else if !types.isEmpty {
            names.insert(Node(types: types, isChained: false), for: key(name))
        }
        if isDivision(name, types) { divisions.insert(name) } else { divisions.remove(name) }
    }

    /// Sets whether a name is in the chain.
    mutating func setChained(_ isChained: Bool, at name: DomainName) {
        guard let place = names.place(of: key(name)) else { return }
        names.update(Node(types: names[place].value.types, isChained: isChained), at: place)
    }

    /// Removes a name without records.
    mutating func purge(_ name: DomainName) {
        precondition(names[key(name)]?.types.isEmpty != false, "something stands at \(name)")
        names.remove(key(name))
    }
}

// MARK: - Where the zone ends

extension NameTree {
    /// Whether a name with these types hides the names below it, by a delegation or a DNAME.
    func isDivision(_ name: DomainName, _ types: [RecordType]) -> Bool {
        types.contains { $0 == .dname || $0 == .ns && name != apex }
    }

    /// The name is delegated to another zone.
    func isCut(_ name: DomainName, _ types: [RecordType]) -> Bool {
        name != apex && types.contains(.ns)
    }

    /// The name lies below a delegation or redirection: its records are glue, or are hidden.
    func isOccluded(_ name: DomainName) -> Bool {
        guard !divisions.isEmpty, name != apex else { return false }
        return name.ancestors.contains(where: divisions.contains)
    }

    /// Whether the set is authoritative data, and so gets signatures (RFC 4035 section 2.2).
    func isSigned(_ key: RecordSetKey) -> Bool {
        guard !isOccluded(key.owner) else { return false }
        return key.type == .ds || !isCut(key.owner, types(at: key.owner))
    }

    /// Something is below a name.
    func hasNames(below name: DomainName) -> Bool {
        guard let next = names.place(above: key(name)) else { return false }
        return names[next].key.name.isAtOrBelow(name)
    }

    /// The names below one, in canonical order.
    func names(below name: DomainName) -> some Sequence<DomainName> {
        sequence(state: names.place(above: key(name))) { [names] place -> DomainName? in
            guard let present = place, names[present].key.name.isAtOrBelow(name) else { return nil }
            place = names.place(after: present)
            return names[present].key.name
        }
    }

    /// All names in the NSEC or NSEC3 chain that have records, in canonical order.
    var chainedNames: [DomainName] {
        names.entries.compactMap { $0.value.isChained ? $0.key.name : nil }
    }

    /// The chained name before another one; before the first comes the last.
    func chained(before name: DomainName) -> DomainName? {
        firstChained(from: names.place(below: key(name)), next: names.place(before:))
            ?? firstChained(from: names.last, next: names.place(before:))
    }

    /// The chained name after another one; after the last comes the apex.
    func chained(after name: DomainName) -> DomainName {
        firstChained(from: names.place(above: key(name)), next: names.place(after:)) ?? apex
    }

    private typealias Place = SortedBlocks<NameKey, Node>.Place

    private func firstChained(from start: Place?, next: (Place) -> Place?) -> DomainName? {
        var place = start
        while let present = place, !names[present].value.isChained { place = next(present) }
        return place.map { names[$0].key.name }
    }
}

extension RecordType {
    /// Signing makes such sets; the zone's own content has none.
    var isMadeBySigning: Bool {
        switch self {
        case .nsec, .nsec3, .nsec3param, .dnskey, .cds, .cdnskey: true
        default: false
        }
    }
}
