package import Inventory
package import Records

/// The records and zones that the operator has added by hand, rather than those derived from
/// guests.
package struct StaticRecords: Sendable {
    /// Every set in the innermost zone that holds its name, by owner and type. None is an SOA set.
    package private(set) var sets = RecordSetTable()
    /// Delegations of inner zones, by the outer zone: NS and DS sets at the inner one's name, and
    /// glue. No outer zone is here without sets.
    package private(set) var cuts: [DomainName: [RecordSetKey: RecordSet]] = [:]
    /// Zones with static records only, unless the settings name them too.
    package var zones: [DomainName: StaticZone] = [:]
    /// The owners of `sets`, counted by their parents.
    private(set) var parents = ParentCounts()
    /// Owners of NS and DNAME sets. Unless the owner is a zone's own name, the names below it are
    /// delegated or redirected.
    private(set) var divisions: Set<DomainName> = []
    /// The sets other than A, AAAA and PTR, which are few beside those.
    private var otherKeys: Set<RecordSetKey> = []
    /// The owners of PTR sets, except those whose only name plainly leads back to their address.
    private var doubtfulPointerOwners: Set<DomainName> = []
    private var pointerCount = 0
    /// The PTR records that follow from static service records.
    private(set) var services = ServiceNames()
    /// The static record sets that refer to each IP address.
    package var addresses: AddressIndex<RecordSetKey> { references.index }
    var references = RecordAddresses()

    package init() {}

    /// The owners of the sets.
    package var owners: [DomainName] { sets.owners }

    /// The sets other than A, AAAA and PTR, in no particular order.
    package var setsBesidesAddresses: [RecordSet] { otherKeys.compactMap { sets[$0] } }

    /// The PTR sets whose names may not lead back to their addresses, in no particular order.
    package var pointersInDoubt: [RecordSet] {
        doubtfulPointerOwners.compactMap { sets[RecordSetKey(owner: $0, type: .ptr)] }
    }

    /// The owners of the sets at and below some domains.
    package func owners(below domains: Set<DomainName>) -> [DomainName] {
        let used = domains.filter(parents.hasNames)
        guard !used.isEmpty else { return domains.filter(holds) }
        let tops = domains.filter { holds($0) && !used.contains(where: $0.isAtOrBelow) }
        return tops + sets.owners { name in used.contains(where: name.isAtOrBelow) }
    }

    /// Whether there are static records at this name.
    package func holds(_ name: DomainName) -> Bool { !sets(at: name).isEmpty }

    /// The sets at one name, sorted by type.
    package func sets(at name: DomainName) -> [RecordSet] { sets.sets(at: name) }

    /// The types at one name, sorted.
    func types(at name: DomainName) -> [RecordType] { sets(at: name).map(\.key.type) }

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
        let former = sets.replace(key, with: set)
        let present = sets(at: key.owner)
        references.replace(key, former?.data, with: set?.data)
        if former == nil, set != nil, present.count == 1 { parents.add(1, for: key.owner) }
        if former != nil, present.isEmpty { parents.add(-1, for: key.owner) }
        if key.type == .ptr { services.record(key.owner, hasInstances: set != nil) }
        if ![.a, .aaaa, .ptr].contains(key.type) {
            if set == nil { otherKeys.remove(key) } else { otherKeys.insert(key) }
        }
        if key.type == .ptr {
            pointerCount += (set == nil ? 0 : 1) - (former == nil ? 0 : 1)
            reviewPointer(at: key.owner)
        }
        if pointerCount > 0 {
            for address in (present + [former].compactMap(\.self)).compactMap(\.onlyAddress) {
                reviewPointer(at: DomainName(reverseOf: address))
            }
        }
        guard key.type.isDivision else { return }
        if present.contains(where: \.key.type.isDivision) {
            divisions.insert(key.owner)
        } else {
            divisions.remove(key.owner)
        }
    }

    private mutating func reviewPointer(at owner: DomainName) {
        if let set = sets[RecordSetKey(owner: owner, type: .ptr)], !leadsBack(set) {
            doubtfulPointerOwners.insert(owner)
        } else {
            doubtfulPointerOwners.remove(owner)
        }
    }

    /// Whether a PTR set has one name, which has nothing but the set's address.
    private func leadsBack(_ pointer: RecordSet) -> Bool {
        guard pointer.data.count == 1, let name = DomainName(wire: pointer.data[0]) else {
            return false
        }
        let own = sets(at: name)
        return own.count == 1
            && own[0].onlyAddress.map { DomainName(reverseOf: $0) } == pointer.key.owner
    }

    /// The names above one at which a zone ends: owners of NS and DNAME sets, nearest last.
    func divisions(above name: DomainName) -> [DomainName] {
        divisions.isEmpty ? [] : name.ancestors.filter(divisions.contains).reversed()
    }
}

extension RecordSet {
    /// The address of an A or AAAA set that has one.
    fileprivate var onlyAddress: IPAddress? {
        guard data.count == 1, let address = IPAddress(recordData: data[0]) else { return nil }
        return key.type == address.recordType ? address : nil
    }
}
