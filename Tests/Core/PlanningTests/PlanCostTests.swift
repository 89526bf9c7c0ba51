import Planning
import Synchronization
import Testing

/// The cost of a plan in comparisons of keys, low enough to plan ten thousand guests in a second.
@Suite struct PlanCostTests {
    /// A key that counts how often it is compared.
    private struct CountedKey: EntryKey {
        static let comparisons = Mutex(0)

        let number: Int
        var place: Int { number }
        var description: String { "\(number)" }

        func excludes(_ other: CountedKey) -> Bool { false }

        static func < (left: Self, right: Self) -> Bool {
            comparisons.withLock { $0 += 1 }
            return left.number < right.number
        }
    }

    /// The comparisons of sorting, once for steps and once for settled entries: the number of
    /// elements times the levels of a tree that holds them.
    private func expected(_ count: Int) -> Int {
        2 * count * (Int.bitWidth - count.leadingZeroBitCount)
    }

    @Test func aLargePlanTakesNoMoreThanSorting() {
        let count = 4_096
        let desired = Dictionary(
            uniqueKeysWithValues: (0..<count).map { (CountedKey(number: $0), $0 % 2) })
        let found = desired.filter { $0.key.number % 3 > 0 }.mapValues { content in
            FoundEntry(content == 1 ? 1 : 7, .ours(isIntact: true))
        }
        var context = Planner<CountedKey, Int>.ZoneContext()
        context.isForced = true
        CountedKey.comparisons.withLock { $0 = 0 }
        let plan = Planner(zone: "all", desired: desired, found: found).plan(context)
        #expect(plan.groups.count + plan.settled.count == count)
        #expect(CountedKey.comparisons.withLock(\.self) <= expected(count))
    }

    @Test func keysAreRemovedOnce() {
        var lookups = 0
        let numbers = (0..<1_000).map { ($0 * 619) % 1_000 }
        let sorted = numbers.sorted(byKey: { number in
            lookups += 1
            return number
        })
        #expect(sorted == Array(0..<1_000) && lookups == 1_000)
    }
}
