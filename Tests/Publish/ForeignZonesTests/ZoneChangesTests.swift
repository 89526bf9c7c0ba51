import ForeignZones
import Inventory
import TestSupport
import Testing

/// Zones of a server that were added, removed or restored.
@Suite struct ZoneChangesTests {
    private static func zones(_ zones: [String: UInt32]) throws -> [DomainName: UInt32] {
        Dictionary(uniqueKeysWithValues: try zones.map { (try Sample.name($0.key), $0.value) })
    }

    private static func names(_ names: Set<DomainName>) -> [String] {
        names.map { "\($0)" }.sorted()
    }

    @Test func whatIsThereFirstIsNoChange() throws {
        var changes = ZoneChanges()
        #expect(changes.recordSerials(try Self.zones(["a.": 7])).isEmpty)
        #expect(changes.recordSerials(try Self.zones(["a.": 8])).isEmpty)
        #expect(changes.drain().isEmpty)
    }

    @Test func eachChangeIsReportedOnce() throws {
        var changes = ZoneChanges()
        changes.recordSerials(try Self.zones(["a.": 7, "b.": 7]))
        #expect(
            Self.names(changes.recordSerials(try Self.zones(["a.": 7, "c.": 1]))) == ["b.", "c."])
        #expect(Self.names(changes.recordSerials(try Self.zones(["a.": 6, "c.": 1]))) == ["a."])
        #expect(changes.recordSerials(try Self.zones(["a.": 6, "c.": 1])).isEmpty)
        #expect(Self.names(changes.drain()) == ["a.", "b.", "c."])
        #expect(changes.drain().isEmpty)
    }

    /// A restored zone may have the serial of our last look, and lack our last change.
    @Test func aZoneThatLostOurLastChangeIsNoticed() throws {
        var changes = ZoneChanges()
        changes.recordSerials(try Self.zones(["a.": 7]))
        changes.recordSerial(try Sample.name("a."), serial: 8)
        #expect(changes.drain().isEmpty)
        #expect(Self.names(changes.recordSerials(try Self.zones(["a.": 7]))) == ["a."])
        changes.recordSerial(try Sample.name("a."), serial: 5)
        #expect(Self.names(changes.drain()) == ["a."])
    }

    @Test(
        arguments: [
            (7, 7, false), (8, 7, false), (6, 7, true), (0, UInt32.max, false), (.max, 0, true),
        ] as [(UInt32, UInt32, Bool)])
    func serialsGoRound(serial: UInt32, other: UInt32, isEarlier: Bool) {
        #expect(ZoneChanges.isEarlier(serial, than: other) == isEarlier)
    }
}
