import Inventory
import Records
import TestSupport
import Testing

@testable import AgentStatus

/// What is kept up change by change equals what a walk through all entries finds.
@Suite struct OpenRecordSetsTests {
    /// Changes of more than 100 sets take another path than smaller ones.
    @Test(arguments: [3, 400]) func countsAndConflictsFollowTheEntries(batch: Int) throws {
        var random = SeededRandom(seed: UInt64(batch))
        let keys = try (0..<300).map { number in
            RecordSetKey(
                owner: try #require(DomainName("h\(number / 2).example")),
                type: number.isMultiple(of: 2) ? .a : .ptr)
        }
        let causes = OpenRecordSets.Entry.Cause.allCases
        var open = OpenRecordSets(at: "pdns")
        var truth: [RecordSetKey: OpenRecordSets.Entry] = [:]
        for _ in 0..<(1_200 / batch) {
            var changes: [RecordSetKey: OpenRecordSets.Entry?] = [:]
            for _ in 0..<batch {
                let entry = OpenRecordSets.Entry(
                    zone: random.pick(["a.", "b."]), cause: random.pick(causes), reason: "")
                changes.updateValue(random.oneIn(3) ? nil : entry, forKey: random.pick(keys))
            }
            _ = open.apply(changes)
            for (key, entry) in changes { truth[key] = entry }
            #expect(causes.map(open.count) == causes.map { c in truth.count { $1.cause == c } })
            let conflicts = [RecordType.a, .ptr].flatMap { type in
                ["a.", "b."].flatMap { zone in
                    truth.filter { $0.type == type && $1.zone == zone && $1.cause == .conflict }
                        .keys.sorted()
                }
            }
            #expect(open.conflictItems == conflicts.map { "pdns \($0)" })
        }
    }
}
