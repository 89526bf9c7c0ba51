import ConfigurationFiles
import GuardedFiles
import TestSupport
import Testing

@testable import NodeEnrolment

/// A restart is told from a rollback by the starts that a node remembers.
@Suite struct StartHistoryTests {
    private static func started(_ history: StartHistory, times: Int, _ random: inout SeededRandom)
        throws -> StartHistory
    {
        var history = history
        for _ in 0..<times {
            let number = UInt32.random(in: .min ... .max, using: &random)
            let next = try #require(history.next(drawing: number))
            #expect(next.latest > history.latest)
            history = next
        }
        return history
    }

    /// The snapshot is from version 0.7.0 if no start comes before it.
    @Test(arguments: [0, 1, 200], [0, 1, 2, 50])
    func aCopyIsRefusedHoweverOftenItStarts(before: Int, after: Int) throws {
        var random = SeededRandom(seed: UInt64(before + after))
        for lost in 1...4 {
            let snapshot = try Self.started(.init(latest: 7, recent: []), times: before, &random)
            let original = try Self.started(snapshot, times: lost, &random)
            var roster = MemberRoster()
            _ = roster.admit(original, of: 2)
            // The member that knows of it restarts.
            roster = try MemberRoster(octets: roster.octets, path: "", remedy: "")
            let copy = try Self.started(snapshot, times: after, &random)
            let admitted = [roster.admit(copy, of: 2), roster.admit(original, of: 2)]
            #expect(admitted == [false, true])
        }
    }

    @Test(arguments: [0, 1, 127, 128, 1_000]) func unseenStartsAreNoRollback(count: Int) throws {
        var random = SeededRandom(seed: 1)
        let seen = try Self.started(.init(latest: 7, recent: []), times: 1, &random)
        let later = try Self.started(seen, times: count, &random)
        #expect(!later.lacks(seen.latest) && !later.lacks(7))
    }

    /// An earlier version adds one to the number, and drops the list.
    @Test func aDowngradeIsNoRollback() throws {
        let new = try #require(StartHistory(latest: 7, recent: []).next(drawing: 9))
        let old = StartHistory(latest: new.latest + 1, recent: [])
        let again = try #require(old.next(drawing: 0))
        #expect(!old.lacks(new.latest) && !again.lacks(old.latest) && !again.lacks(new.latest))
    }
}
