import ClusterState
import Inventory
import Records
import TestSupport
import Testing
import Zones

/// Undoing what an import, addition or removal of a zone did.
@Suite struct ZoneReversalTests {
    private var test: StateUnderTest
    private let apex: DomainName

    init() throws {
        test = try StateUnderTest()
        apex = try StateUnderTest.name("example.org")
    }

    private func address(_ label: String, _ last: UInt8) throws -> RecordSet {
        RecordSet(
            owner: try StateUnderTest.name("\(label).example.org"), type: .a, ttlSeconds: 300,
            data: [[192, 0, 2, last]])
    }

    private mutating func load(_ sets: [RecordSet], zone: StaticZone? = StaticZone()) throws {
        try test.apply(.importZone(ZoneImport(apex, sets: sets, zone: zone)))
    }

    private mutating func undo(takesNames: Bool = false) throws {
        try test.apply(.reverseZone(ZoneUndo(apex, takesNames: takesNames)))
    }

    private var given: Set<RecordSet> { Set(test.state.staticSets(in: apex)) }

    @Test mutating func anImportIsUndoneAndDoneAgain() throws {
        let former = [try address("a", 1), try address("b", 2)]
        let latter = [try address("b", 3), try address("c", 4)]
        try load(former)
        try load(latter)
        try test.restart()
        try undo()
        #expect(given == Set(former))
        try undo()
        #expect(given == Set(latter))
        #expect(test.state.undoableVersion(of: apex) == test.state.index)
    }

    /// The revision of an import has the same undo data as the zone, until the next import. Members
    /// of 0.8.0 expect both copies.
    @Test(arguments: [(Level.v080, 2), (Level.v090, 1)])
    mutating func aSnapshotHasTheLastImportOnce(level: UInt32, copies: Int) throws {
        test = try StateUnderTest(level: level)
        func mentions(_ label: String) -> Int {
            test.state.snapshot().ranges(of: Array("\(label).example.org".utf8)).count
        }
        let first = try address("first", 1)
        try load([first])
        #expect(mentions("first") == 1 + copies)
        try load([first, try address("second", 2)])
        try test.restart()
        for revision in test.state.revisions.suffix(2).reversed() {
            #expect(!given.isEmpty)
            try test.apply(.edit(.undo(order: revision.order)))
        }
        #expect(given.isEmpty)
    }

    /// Swift's strings are equal if only their Unicode normalisation differs.
    @Test mutating func commentsKeepTheirBytes() throws {
        try load([])
        let comments = [try address("a", 1): "caf\u{E9}", try address("b", 2): "cafe\u{301}"]
        try test.apply(.editRecords(RecordEdit(comments.map { .init($0.key, $0, comment: $1) })))
        for (set, comment) in comments {
            #expect(test.state.staticNote(of: set.key)?.comment.utf8.count == comment.utf8.count)
        }
    }

    /// A small file is imported as an edit of records.
    @Test mutating func anImportOfFewChangesIsUndoneToo() throws {
        let former = try address("a", 1)
        try load([former])
        let other = try address("a", 9)
        try test.apply(
            .editRecords(
                RecordEdit([.init(other.key, other, comment: "new")], in: apex, isImport: true)))
        #expect(given == [other])
        try undo()
        #expect(given == [former])
        #expect(test.state.staticNote(of: former.key)?.comment == "")
    }

    @Test mutating func whatWasChangedSinceStaysAndIsReported() throws {
        try load([try address("a", 1), try address("b", 2), try address("d", 5)])
        try load([try address("a", 7), try address("b", 8), try address("c", 4)])
        let edited = try address("a", 99)
        let again = try address("d", 98)
        let added = try address("e", 97)
        try test.apply(
            .editRecords(RecordEdit([edited, again, added].map { .init($0.key, $0) })))
        let plan = try #require(test.state.zoneUndoPlan(of: apex, takesNames: false))
        #expect(plan.kept.map(\.key) == [edited.key, again.key])
        #expect(plan.kept.allSatisfy { $0.reason == .edited })
        try undo()
        #expect(try given == [edited, again, added, address("b", 2)])
    }

    @Test mutating func whatCannotStandBesideLaterRecordsIsLeftOut() throws {
        let alias = RecordSet(
            owner: try StateUnderTest.name("a.example.org"), type: .cname, ttlSeconds: 300,
            data: [apex.wire])
        try load([alias, try address("b", 1)])
        try load([])
        let later = try address("a", 5)
        try test.apply(.editRecords(RecordEdit([.init(later.key, later)])))
        try undo()
        #expect(try given == [later, address("b", 1)])
    }

    @Test mutating func aZoneThatWasRemovedComesBackAsItWas() throws {
        let zone = StaticZone(primary: try StateUnderTest.name("ns.example.org"))
        try load([try address("a", 1)], zone: zone)
        let former = try #require(test.state.zones.zones[apex])
        try test.apply(.removeZone(ZoneRemoval(apex, withRecords: true)))
        #expect(test.state.zones.zones[apex] == nil)
        try test.restart()
        try undo()
        let present = try #require(test.state.zones.zones[apex])
        #expect(present.digest == former.digest && present.serial.isLater(than: former.serial))
        try undo()
        #expect(test.state.zones.zones[apex] == nil)
    }

    @Test mutating func aNewZoneGoesUnlessItHasOtherRecordsByNow() throws {
        try load([try address("a", 1)])
        try undo()
        #expect(test.state.zones.zones[apex] == nil && test.state.zones.statics.sets.isEmpty)
        try undo()
        let added = try address("b", 2)
        try test.apply(.editRecords(RecordEdit([.init(added.key, added)])))
        let plan = try #require(test.state.zoneUndoPlan(of: apex, takesNames: false))
        #expect(plan.kept.map(\.reason) == [.zoneInUse])
        try undo()
        #expect(given == [added])
    }

    @Test mutating func aNameThatAGuestHasByNowStaysTheGuests() throws {
        let home = try StateUnderTest.name("example.com")
        let printer = RecordSet(
            owner: try StateUnderTest.name("web1.example.com"), type: .a, ttlSeconds: 300,
            data: [[192, 0, 2, 1]])
        try test.apply(.editRecords(RecordEdit([.init(printer.key, printer)])))
        try test.apply(.removeZone(ZoneRemoval(home, withRecords: true)))
        try test.add(1..<2)
        let plan = try #require(test.state.zoneUndoPlan(of: home, takesNames: false))
        #expect(plan.kept.map(\.reason) == [.ofGuest(1)])
        try test.apply(.reverseZone(ZoneUndo(home)))
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
    }

    @Test mutating func whatIsNotKeptIsRefused() throws {
        let zone = try StateUnderTest.name("example.org")
        #expect(throws: ClusterStateError.refused(.nothingToUndo(zone))) {
            try undo()
        }
    }

    /// Only a limited number of the latest changes is kept.
    @Test mutating func theOldestChangesAreForgotten() throws {
        let apexes = try (0..<20).map { try StateUnderTest.name("z\($0).test") }
        for apex in apexes {
            try test.apply(.importZone(ZoneImport(apex, zone: StaticZone())))
        }
        let kept = apexes.filter { test.state.undoableVersion(of: $0) != nil }
        #expect(kept == Array(apexes.suffix(16)))
    }
}
