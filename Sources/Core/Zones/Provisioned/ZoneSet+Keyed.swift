package import Inventory
package import Records

// The sets of keys lie below all others. One that has no room is kept, and is published when what
// covers it has gone.

/// The owner of the records that keep a dynamic update's set from being published.
package enum Cover: Hashable, Sendable, CustomStringConvertible {
    case own, host, foreman
    case guest(GuestID)
    case key(String)
    /// The name is `wpad` or `isatap`, which a key wrote while that was allowed.
    case discoveryName

    package var description: String {
        switch self {
        case .own: "the operator"
        case .host: "a host"
        case .foreman: "Foreman"
        case .guest(let id): "guest \(id.vmid)"
        case .key(let name): "key \(name)"
        case .discoveryName: "the ban on wpad and isatap"
        }
    }
}

extension ZoneSet {
    /// Adds or replaces a set that a TSIG key wrote by dynamic update; `nil` removes it. Takes
    /// effect at `commit`, where the brake lets it through.
    package mutating func setKeyed(_ set: KeyedSet?, at key: RecordSetKey, of keyName: String) {
        markOwnSetTouched(key)
        if self.set(key).map(isKeyed) ?? true { touched.keyedSets.insert(key) }
        provisioned.keyed.replace(key, of: keyName, with: set)
        touched.names.insert(key.owner)
        if let address = address(ofPointer: key.owner) { touched.addresses.insert(address) }
    }

    /// The dynamic updates' sets at a name, each with what overrides it; `nil` if it is published.
    package func keyedSets(at name: DomainName) -> [(set: KeyedSet, cover: Cover?)] {
        var found: [(set: KeyedSet, cover: Cover?)] = []
        for set in provisioned.keyed.byName[name] ?? [] {
            let key = set.records.key
            let published = found.filter { $0.cover == nil }.map(\.set)
            let isShared = joins(set, published)
            let clashes = { (other: RecordType) in
                key.type.clashes(with: other) && !(isShared && other == key.type)
            }
            let earlier = published.first { clashes($0.records.key.type) }
            found.append((set, cover(above: key, clashes) ?? earlier.map { .key($0.keyName) }))
        }
        return found
    }

    /// The dynamic update's set that is published with this name and type.
    func uncoveredSet(_ key: RecordSetKey) -> KeyedSet? {
        keyedSets(at: key.owner).first { $0.cover == nil && $0.set.records.key == key }?.set
    }

    /// Whether a record set is published at this very name.
    package func hasRecords(at name: DomainName, besides ignored: RecordType? = nil) -> Bool {
        let keyed = (provisioned.keyed.byName[name] ?? []).map(\.records.key.type)
        return (ProvisionedRecords.types + [.soa] + statics.types(at: name) + keyed).contains {
            $0 != ignored && set(RecordSetKey(owner: name, type: $0)) != nil
        }
    }

    /// The reverse zones of the settings.
    package var reverseNetworks: [(apex: DomainName, network: CIDR)] {
        settings.reverse.map { ($0.apex, $0.network) }
    }

    /// How many record sets from dynamic updates are published in a zone.
    func keyedCount(in apex: DomainName) -> Int {
        guard let zone = zones[apex] else { return 0 }
        let sets = provisioned.keyed.byName.values.joined().map(\.records)
        return Set(sets.map(\.key)).count { zone.sets[$0].map(isKeyed) == true && !isOwn($0) }
    }

    /// Whether a published set comes from a dynamic update, or is a TXT set that may include one's.
    package func isKeyed(_ set: RecordSet) -> Bool {
        provisioned.keyed[set.key].contains { $0.records == set || set.key.type == .txt }
    }

    /// Whose records override a dynamic update's set: the operator's, a host's, a guest's or
    /// Foreman's; `nil` if nobody's. `clashes` says which record types conflict with the set.
    private func cover(above key: RecordSetKey, _ clashes: (RecordType) -> Bool) -> Cover? {
        let name = key.owner
        // A name's addresses have one owner, whatever their family.
        func outranks(_ other: RecordType) -> Bool {
            clashes(other) || key.type.isAddress && other.isAddress
        }
        let isApex = zones[name] != nil
        let own = statics.types(at: name) + (statics.services.names.contains(name) ? [.ptr] : [])
        let endsHere = isApex ? key.type == .cname : own.contains(.ns)
        if endsHere || own.contains(where: outranks) || division(above: name) != nil { return .own }
        if !isApex, fixed.names.contains(name), RecordType.published.contains(key.type) {
            return .host
        }
        // A guest's alias leaves no room for any type.
        for type in key.type.isAddress ? [RecordType.a, .aaaa] : [key.type] {
            if let guest = occupants(of: name, losingTo: type).min() { return .guest(guest) }
        }
        let isForemans = provisioned.types(at: name).contains {
            outranks($0) && provisionedSet(RecordSetKey(owner: name, type: $0)) != nil
        }
        if isForemans { return .foreman }
        return rules.guardsDiscoveryNames && name.isDiscoveryName && !isApex ? .discoveryName : nil
    }
}

extension RecordType {
    fileprivate var isAddress: Bool { self == .a || self == .aaaa }

    /// Whether sets of the two types cannot both be at a name.
    package func clashes(with other: RecordType) -> Bool {
        self == other || self == .cname || other == .cname
    }
}
