import Problems
import Testing

@testable import ZonePublishing

/// Notices of refused signatures are bounded, the same on all hosts, and end.
@Suite struct RefusalTableTests {
    private var table = RefusalTable()

    private mutating func refuse(_ key: String, from sender: String, at now: Int64 = 0) {
        let note = RefusalNote(
            topic: .init(key: key == "kea" ? key : nil, cause: "any"), key: key, sender: sender,
            text: "\(key)@\(sender)", remedy: "none", steps: [], rights: nil)
        _ = table.add(note, floor: 0, at: now)
    }

    @Test mutating func aFloodLeavesTheFirstSendersAndTheLatest() {
        var other = RefusalTable()
        refuse("kea", from: "router")
        for number in 1...100 {
            refuse("kea", from: "\(number)")
            refuse("x\(number)", from: "a")
            other.merge(table.shared(at: 0), at: 0)
        }
        let wanted = ["kea@router; kea@1; kea@2; kea@3; kea@100", "x1@a; x2@a; x3@a; x4@a; x100@a"]
        #expect([table, other].map { $0.problems(at: 0).map(\.message) } == [wanted, wanted])
    }

    @Test mutating func aNoticeEndsAnHourAfterTheLastRefusalOnAnyClock() {
        refuse("kea", from: "router")
        refuse("kea", from: "router", at: 100)
        var other = RefusalTable()
        other.merge(table.shared(at: 200), at: 5_200)
        for (now, count): (Int64, Int) in [(8_699, 1), (8_700, 0)] {
            other.prune(for: [:], at: now)
            #expect(other.problems(at: now).count == count)
        }
    }

    @Test mutating func aSuccessEndsItForThatSenderUntilItFailsAgain() {
        refuse("kea", from: "router")
        refuse("kea", from: "spare")
        let late = table.shared(at: 0)
        _ = table.mend(key: "kea", sender: "router")
        table.merge(late, at: 0)
        #expect(table.problems(at: 30).map(\.message) == ["kea@spare"])
        refuse("kea", from: "router", at: 30)
        #expect(table.problems(at: 90).map(\.message) == ["kea@router; kea@spare"])
    }
}
