import DNSWire
import ForeignZones
import Inventory
import Planning
import Records

/// The prerequisites and changes of an UPDATE that carry out one group of a plan.
struct UpdateGroup: Hashable, Sendable, SentGroup {
    /// One record in the prerequisite or update section of an UPDATE.
    struct Element: Hashable, Sendable {
        let owner: DomainName
        let type: UInt16
        let recordClass: RequestWriter.RecordClass
        var ttlSeconds: UInt32 = 0
        var data: [UInt8] = []

        /// The length on the wire.
        var octets: Int { RequestWriter.octets(owner: owner.wire, data: data) }
    }

    /// The record sets of its steps; none for a repair.
    let keys: [RecordSetKey]
    /// What has to be there, or missing (RFC 2136 section 2.4).
    var prerequisites: [Element] = []
    /// What is removed and added, in order (RFC 2136 section 2.5).
    var changes: [Element] = []

    /// Updates that are sent after it, one by one, for servers that omitted a part of it. When such
    /// an update's conditions fail, there is nothing to repair.
    var repairs: [UpdateGroup] = []

    /// The length of its records in a message.
    var octets: Int { (prerequisites + changes).reduce(0) { $0 + $1.octets } }

    /// The record count of the largest set that the group adds.
    var largestSet: Int {
        let added = changes.filter { $0.recordClass == .internet }
        return Dictionary(grouping: added, by: \.type).values.map(\.count).max() ?? 0
    }

    // MARK: Comparisons

    /// Adds the prerequisite that the set has exactly these records (RFC 2136 section 2.4.2).
    mutating func demand(_ key: RecordSetKey, _ data: [[UInt8]]) {
        prerequisites += data.map {
            Element(owner: key.owner, type: key.type.rawValue, recordClass: .internet, data: $0)
        }
    }

    /// Adds the prerequisite that the set does not exist (RFC 2136 section 2.4.3).
    mutating func demandNone(_ key: RecordSetKey) {
        prerequisites.append(
            Element(owner: key.owner, type: key.type.rawValue, recordClass: .none))
    }

    /// Adds the prerequisite that the name is not in use (RFC 2136 section 2.4.5).
    mutating func demandNothing(at owner: DomainName) {
        prerequisites.append(
            Element(owner: owner, type: RecordTypeNumber.any, recordClass: .none))
    }

    // MARK: Changes

    /// Puts a set in place of what was there (sections 2.5.2 and 2.5.1).
    mutating func replace(_ key: RecordSetKey, ttlSeconds: UInt32, _ data: [[UInt8]]) {
        remove(key)
        add(key, ttlSeconds: ttlSeconds, data)
    }

    /// Adds the records of a set (section 2.5.1).
    mutating func add(_ key: RecordSetKey, ttlSeconds: UInt32, _ data: [[UInt8]]) {
        changes += data.map {
            Element(
                owner: key.owner, type: key.type.rawValue, recordClass: .internet,
                ttlSeconds: ttlSeconds, data: $0)
        }
    }

    /// Removes a set (section 2.5.2).
    mutating func remove(_ key: RecordSetKey) {
        changes.append(Element(owner: key.owner, type: key.type.rawValue, recordClass: .any))
    }
}

extension RequestWriter {
    /// One update of a zone that carries out all of the groups, or none.
    init(of groups: [UpdateGroup], to apex: DomainName, id: UInt16) {
        self.init(id: id, opcode: .update, name: apex.wire, type: RecordType.soa.rawValue)
        for element in groups.flatMap(\.prerequisites) { add(element, to: .prerequisites) }
        for element in groups.flatMap(\.changes) { add(element, to: .changes) }
    }

    private mutating func add(_ element: UpdateGroup.Element, to section: Section) {
        add(
            to: section, owner: element.owner.wire, type: element.type, element.recordClass,
            ttlSeconds: element.ttlSeconds, data: element.data)
    }
}
