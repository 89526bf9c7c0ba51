package import Inventory
package import Records

/// Identifies a static record set. Where one zone lies inside another one, the outer one has the
/// delegation: NS and DS records at the inner one's name, and glue below (RFC 1034 section 4.2.1,
/// RFC 4035 section 2.4). So both zones may have a set of the same name and type, with other data.
package struct StaticKey: Hashable, Sendable {
    package let key: RecordSetKey
    /// The outer zone that has the set as part of a delegation; `nil` for a set in the innermost
    /// zone. The owner itself for NS records that wait until a removed zone returns.
    package let outer: DomainName?

    package init(_ key: RecordSetKey, outer: DomainName? = nil) {
        self.key = key
        self.outer = outer
    }

    /// What dictionaries and sets call for a key. Few keys differ only in `outer`.
    package func _rawHashValue(seed: Int) -> Int { key._rawHashValue(seed: seed) }
}

extension StaticKey: Comparable {
    /// By name and type; sets of outer zones come last.
    package static func < (left: Self, right: Self) -> Bool {
        guard left.key == right.key else { return left.key < right.key }
        guard let other = right.outer else { return false }
        return left.outer.map { $0 < other } ?? true
    }
}

extension StaticKey: CustomStringConvertible {
    /// "vm1.example.com. A", with the zone for a set of an outer one.
    package var description: String { "\(key)" + (outer.map { " in \($0)" } ?? "") }
}
