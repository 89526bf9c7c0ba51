import DNSWire
import ForeignZones
import Inventory
import Planning
import Records
import TestSupport
import Testing

@testable import DynamicUpdate

/// Records of transfers of example.net.
extension Sample {
    static func record(
        _ owner: String, _ type: RecordType, _ data: String, ttl: UInt32 = 60
    ) throws -> WireRecord {
        WireRecord(
            owner: try name(owner).wire, type: type.rawValue, ttlSeconds: ttl,
            data: try Self.data(data, type))
    }

    static func soa(_ serial: UInt32, of apex: String = "example.net.") throws -> WireRecord {
        let numbers = [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: serial >> $0) }
        return WireRecord(
            owner: try name(apex).wire, type: RecordType.soa.rawValue, ttlSeconds: 300,
            data: [0, 0] + numbers + [UInt8](repeating: 1, count: 16))
    }

    /// The A records h0, h1, ... with these numbers.
    static func hostRecords(_ numbers: Range<Int>) throws -> [WireRecord] {
        try numbers.map { try record("h\($0).example.net.", .a, "10.0.0.\($0 % 250)") }
    }

    // MARK: Recorded answers

    /// A message that was recorded.
    static func message(_ octets: [UInt8]) throws -> ServerMessage {
        try ServerMessage(octets.span)
    }

    /// The records of all messages that answered.
    static func messages(_ exchange: RecordedExchange) throws -> [[WireRecord]] {
        try exchange.answers.map { try message($0).answers }
    }
}

extension ZoneCopy {
    /// All sets, with their data sorted.
    var summary: [RecordSetKey: Found] {
        var summary: [RecordSetKey: Found] = [:]
        for owner in owners {
            for (type, found) in sets(at: owner) {
                var found = found
                found.data.sort { $0.lexicographicallyPrecedes($1) }
                summary[RecordSetKey(owner: owner, type: type)] = found
            }
        }
        return summary
    }
}
