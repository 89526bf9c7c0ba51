import Inventory
import Records

/// The record sets that refer to each IP address. Only A, AAAA and PTR sets name addresses.
struct RecordAddresses: Sendable {
    /// The labels of a name such as 5.0-31.2.0.192.in-addr.arpa.
    private static let classlessLabelCount = 7

    private(set) var index = AddressIndex<RecordSetKey>()
    /// The PTR sets that name an address only with `DerivationRules.namesClasslessZones`.
    private var classless: Set<RecordSetKey> = []
    private var indexesClassless = false

    /// Records that a set has other data than before.
    mutating func replace(_ key: RecordSetKey, _ former: [[UInt8]]?, with data: [[UInt8]]?) {
        guard key.type == .a || key.type == .aaaa || key.type == .ptr else { return }
        let after = Self.addresses(key, data)
        if key.type == .ptr, key.owner.labelCount == Self.classlessLabelCount,
            IPAddress(reverseName: key.owner, by: DerivationRules(level: Level.v080)) == nil
        {
            if after.isEmpty { classless.remove(key) } else { classless.insert(key) }
            guard indexesClassless else { return }
        }
        move(key, from: Self.addresses(key, former), to: after)
    }

    /// Makes the index what it is under these rules.
    mutating func follow(_ rules: DerivationRules) {
        guard indexesClassless != rules.namesClasslessZones else { return }
        indexesClassless.toggle()
        for key in classless {
            let addresses = Self.addresses(key, [])
            move(
                key, from: indexesClassless ? [] : addresses, to: indexesClassless ? addresses : [])
        }
    }

    private mutating func move(_ key: RecordSetKey, from before: [IPAddress], to after: [IPAddress])
    {
        for address in before { index.remove(key, at: ScopedAddress(address)) }
        for address in after { index.insert(key, at: ScopedAddress(address)) }
    }

    private static func addresses(_ key: RecordSetKey, _ data: [[UInt8]]?) -> [IPAddress] {
        guard let data else { return [] }
        guard key.type == .ptr else { return data.compactMap { IPAddress(recordData: $0) } }
        return IPAddress(reverseName: key.owner).map { [$0] } ?? []
    }
}

extension ZoneSet {
    /// Lets the indexes of addresses follow the rules, after either was replaced.
    mutating func reindexAddresses() {
        let rules = rules
        statics.references.follow(rules)
        provisioned.references.follow(rules)
        provisioned.keyed.references.follow(rules)
    }
}
