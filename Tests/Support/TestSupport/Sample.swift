package import Inventory
package import Records

/// Names and record sets for tests of providers that are DNS servers.
package enum Sample {
    /// The cluster whose marks are ours.
    package static let cluster = ClusterID(high: 0x1111_2222_3333_4444, low: 0x5555_6666_7777_8888)
    /// Another cluster.
    package static let foreignCluster = ClusterID(high: 0xAAAA_BBBB_CCCC_DDDD, low: 1)

    /// A text in a test that cannot be read.
    private struct Mistake: Error { let text: String }

    /// Throws if the text is no name.
    package static func name(_ text: String) throws -> DomainName {
        guard let name = DomainName(text) else { throw Mistake(text: text) }
        return name
    }

    /// Throws if the owner is no name.
    package static func key(_ owner: String, _ type: RecordType) throws -> RecordSetKey {
        RecordSetKey(owner: try name(owner), type: type)
    }

    /// The data of a record: an address, a text, or a name.
    package static func data(_ text: String, _ type: RecordType) throws -> [UInt8] {
        switch type {
        case .a, .aaaa:
            guard let address = IPAddress(text) else { throw Mistake(text: text) }
            return address.octets
        case .txt: return [UInt8(text.utf8.count)] + Array(text.utf8)
        default: return try name(text).wire
        }
    }

    /// "web1.example.net." A 192.0.2.1 and the like.
    package static func set(
        _ owner: String, _ type: RecordType, _ data: String..., ttl: UInt32 = 60
    ) throws -> RecordSet {
        RecordSet(
            owner: try name(owner), type: type, ttlSeconds: ttl,
            data: try data.map { try Self.data($0, type) })
    }

    /// A record sets h0, h1 and so on.
    package static func hosts(
        _ count: Int, in zone: String = "example.net."
    ) throws -> [RecordSet] {
        try (0..<count).map { number in
            try set(
                "h\(number).\(zone)", .a, "10.\(number >> 16).\(number >> 8 & 255).\(number & 255)")
        }
    }

    /// Record sets as `dig` prints them, sorted.
    package static func lines(_ sets: [RecordSet]) -> [String] {
        sets.flatMap { set in
            set.presentations.map { "\(set.key.owner) \(set.ttlSeconds) \(set.key.type) \($0)" }
        }.sorted()
    }
}
