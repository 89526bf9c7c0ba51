import ClusterState
import Testing

@testable import Operations

/// When the leader compares the members' states.
@Suite struct ComparisonScheduleTests {
    private var schedule = ComparisonSchedule()

    /// The marks of members whose agents have started so often.
    private func marks(changed: UInt64, starts: [UInt64] = [1, 1, 1])
        -> [NodeID: ComparisonSchedule.Mark]
    {
        Dictionary(
            uniqueKeysWithValues: starts.enumerated().map {
                (NodeID(high: 1, low: UInt64($0)), .init(changedIndex: changed, incarnation: $1))
            })
    }

    private mutating func due(
        _ marks: [NodeID: ComparisonSchedule.Mark], index: UInt64 = 10, at seconds: UInt64
    ) -> UInt64? {
        schedule.dueIndex(for: marks, at: index, atSeconds: seconds)
    }

    @Test mutating func aStateThatHasNotChangedIsNotComparedAgain() {
        #expect(due(marks(changed: 5), at: 1_000) == 10)
        schedule.record(marks(changed: 5), took: .milliseconds(1), atSeconds: 1_000)
        #expect(due(marks(changed: 5), index: 12, at: 900_000) == nil)
        #expect(due(marks(changed: 13), index: 13, at: 900_010) == 13)
    }

    @Test mutating func aMemberThatRestartsOrReturnsIsCompared() {
        schedule.record(marks(changed: 5, starts: [1, 1]), took: .zero, atSeconds: 1_000)
        #expect(due(marks(changed: 5, starts: [1, 1]), at: 2_000) == nil)
        #expect(due(marks(changed: 5, starts: [1, 2]), at: 2_000) == 10)
        #expect(due(marks(changed: 5, starts: [1, 1, 1]), at: 2_000) == 10)
    }

    @Test(arguments: [(1, 30), (1_500, 300), (60_000, 480)])
    mutating func thePauseGrowsWithTheCost(milliseconds: Int, pause: UInt64) {
        schedule.record(marks(changed: 5), took: .milliseconds(milliseconds), atSeconds: 1_000)
        #expect(due(marks(changed: 6), at: 999 + pause) == nil)
        #expect(due(marks(changed: 6), at: 1_000 + pause) == 10)
        // The clock was set back.
        #expect(due(marks(changed: 6), at: 500) == 10)
    }

    @Test(arguments: [[1, 2, 1], [1, 1, 1, 1]] as [[UInt64]])
    mutating func aStartOrAJoinShortensThePause(starts: [UInt64]) {
        schedule.record(marks(changed: 5), took: .seconds(60), atSeconds: 1_000)
        #expect(due(marks(changed: 6, starts: starts), at: 1_029) == nil)
        #expect(due(marks(changed: 6, starts: starts), at: 1_030) == 10)
    }

    @Test mutating func aBusyClusterIsAskedForAnIndexThatIsStillToCome() {
        #expect(due(marks(changed: 10), index: 10, at: 1_000) == 10)
        #expect(due(marks(changed: 2_010), index: 2_010, at: 1_010) == 2_110)
    }
}
