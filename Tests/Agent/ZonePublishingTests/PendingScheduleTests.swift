import Inventory
import Records
import Testing

@testable import ZonePublishing

@Suite struct PendingScheduleTests {
    private var schedule = PendingSchedule()
    /// Two samples of domains with three sets each, which were all tried and have no zone.
    private var pending: [RecordSetKey: UInt64] = [:]

    init() throws {
        for number in 0..<6 * PendingSchedule.sampleLimit { pending[try Self.key(number)] = 1 }
        _ = attempt(at: 1)
    }

    private static func key(_ number: Int) throws -> RecordSetKey {
        RecordSetKey(
            owner: try #require(DomainName("h\(number).d\(number / 3).example.com")), type: .a)
    }

    /// Tries the sets that are due and returns them. Those that get a zone are written.
    private mutating func attempt(at index: UInt64, hasZone: Bool = false) -> Set<RecordSetKey> {
        let tried = Set(schedule.dueSets(among: pending).keys)
        let stuck = hasZone ? [] : tried
        schedule.recordAttempt(at: tried, index: index, stuck: stuck, unplaced: stuck) { _ in
            hasZone
        }
        for key in tried.subtracting(stuck) { pending[key] = nil }
        return tried
    }

    @Test mutating func onlyWhatHasChangedIsTried() throws {
        #expect(!schedule.hasDue(among: pending))
        let changed = try [Self.key(0), Self.key(9_999)]
        for key in changed { pending[key] = 2 }
        #expect(attempt(at: 2) == Set(changed))
    }

    @Test mutating func domainsWithoutAZoneTakeTurns() {
        var seen: Set<RecordSetKey> = []
        for _ in 1...2 {
            schedule.retry()
            let tried = attempt(at: 1)
            #expect(tried.count == PendingSchedule.sampleLimit)
            seen.formUnion(tried)
        }
        #expect(Set(seen.map(\.owner.parent)) == Set(pending.keys.map(\.owner.parent)))
    }

    @Test mutating func allFollowOnceOneHasAZone() {
        schedule.retry()
        for _ in 1...2 { _ = attempt(at: 1, hasZone: true) }
        #expect(pending.isEmpty && !schedule.knowsMissingZone)
    }
}
