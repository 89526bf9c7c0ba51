import Inventory
import Records

/// The record sets that refer to each IP address. Only A, AAAA and PTR sets name addresses.
struct RecordAddresses: Sendable {
    private(set) var index = AddressIndex<RecordSetKey>()
    /// The PTR sets that name an address only with `DerivationRules.namesClasslessZones`.
    private var classless: Set<RecordSetKey> = []
    private var indexesClassless = false

    /// Records that a set has other data than before.
    mutating func replace(_ key: RecordSetKey, _ former: [[UInt8]]?, with data: [[UInt8]]?) {
        let after = Self.addresses(key, data)
        if key.type == .ptr,
            IPAddress(reverseName: key.owner, by: DerivationRules(level: Level.v080)) == nil
        {
            if after.isEmpty { classless.remove(key) } else { classless.insert(key) }
            guard indexesClassless else { return }
        }
        index.move(key, from: Self.addresses(key, former), to: after)
    }

    /// Makes the index what it is under these rules.
    mutating func follow(_ rules: DerivationRules) {
        guard indexesClassless != rules.namesClasslessZones else { return }
        indexesClassless.toggle()
        for key in classless {
            let addresses = Self.addresses(key, [])
            index.move(
                key, from: indexesClassless ? [] : addresses, to: indexesClassless ? addresses : [])
        }
    }

    private static func addresses(_ key: RecordSetKey, _ data: [[UInt8]]?) -> Set<ScopedAddress> {
        guard let data else { return [] }
        let addresses =
            switch key.type {
            case .a, .aaaa: data.map { IPAddress(octets: $0) }
            case .ptr: [IPAddress(reverseName: key.owner)]
            default: [IPAddress?]()
            }
        return Set(addresses.compactMap { $0.map { ScopedAddress($0) } })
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
