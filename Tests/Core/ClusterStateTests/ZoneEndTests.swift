import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Static zones that are removed when their time is over.
@Suite struct ZoneEndTests {
    private var test: StateUnderTest
    private let apex: DomainName
    private let redirection: RecordSet

    init() throws {
        test = try StateUnderTest()
        apex = try StateUnderTest.name("former.test")
        redirection = RecordSet(
            owner: apex, type: .dname, ttlSeconds: 300,
            data: [try StateUnderTest.name("example.com").wire])
    }

    private mutating func add(endingAfter seconds: UInt64) throws {
        let zone = StaticZone(endsAtSeconds: test.time + seconds)
        try test.apply(.importZone(ZoneImport(apex, sets: [redirection], zone: zone)))
    }

    private var isThere: Bool { test.state.zones.zones[apex] != nil }

    @Test mutating func aZoneGoesWithItsRecordsOnceItsTimeIsOver() throws {
        try add(endingAfter: 3_600)
        try test.restart()
        try test.apply(.advance, after: 3_500)
        #expect(isThere)
        #expect(test.end(of: apex) != nil && test.state.nextDueSeconds == test.end(of: apex))
        try test.apply(.advance, after: 100)
        #expect(!isThere && test.state.staticSets(in: apex).isEmpty)
        #expect(test.state.nextDueSeconds == nil)
    }

    @Test mutating func oneThatIsBroughtBackStays() throws {
        try add(endingAfter: 60)
        try test.apply(.advance, after: 60)
        try test.apply(.reverseZone(ZoneUndo(apex, takesNames: false)))
        try test.apply(.advance, after: 60)
        #expect(isThere && test.state.staticSets(in: apex) == [redirection])
    }

    @Test mutating func anImportLeavesTheEndAsItIs() throws {
        try add(endingAfter: 60)
        try test.apply(.importZone(ZoneImport(apex, zone: StaticZone(contact: apex))))
        #expect(test.end(of: apex) != nil)
    }

    @Test mutating func aZoneThatTheSettingsNameStaysWithWhatIsGivenInIt() throws {
        try add(endingAfter: 600)
        let apex = apex
        try test.configure { $0.naming.zones.append(apex) }
        try test.apply(.advance, after: 600)
        #expect(isThere && test.state.staticSets(in: apex) == [redirection])
        #expect(test.end(of: apex) == nil)
    }
}

extension StateUnderTest {
    fileprivate func end(of apex: DomainName) -> UInt64? {
        state.zones.statics.zones[apex]?.endsAtSeconds
    }
}
