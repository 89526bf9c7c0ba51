import Control

/// Keeps the renewals of leases out of the history, where they would soon displace all else. A
/// DHCP server renews by deleting records and adding them again, so a key's deletion waits here for
/// a moment. Later items wait behind it, since the files are in the order of the log.
struct RenewalFilter: Sendable {
    /// The longest time between the two halves of a renewal.
    static let gapSeconds: UInt64 = 5
    /// The most items that are delayed. A deletion further back in the queue is released at once.
    private static let limit = 2_000

    /// The delayed items, oldest first. Only a deletion by a dynamic update has a deadline.
    private var waiting: [(item: HistoryItem, deadline: ContinuousClock.Instant?)] = []

    var items: [HistoryItem] { waiting.map(\.item) }
    var firstIndex: UInt64? { waiting.first?.item.index }

    /// Adds the items of one command. One that reverses a waiting deletion goes away with it.
    mutating func add(_ items: [HistoryItem], isUpdate: Bool, at now: ContinuousClock.Instant) {
        guard isUpdate else { return waiting += items.map { ($0, nil) } }
        for item in items {
            if let place = waiting.lastIndex(where: { $0.item.subject == item.subject }),
                waiting[place].deadline != nil, item.reverses(waiting[place].item)
            {
                waiting.remove(at: place)
            } else {
                let isDeletion = item.to.allSatisfy(item.from.contains)
                waiting.append((item, isDeletion ? now + .seconds(Self.gapSeconds) : nil))
            }
        }
    }

    /// Removes the items of all log entries that need not wait; without a time, all items.
    mutating func takeDue(at now: ContinuousClock.Instant?) -> [HistoryItem] {
        let first = now.flatMap { now in
            waiting.suffix(Self.limit).first { ($0.deadline ?? now) > now }
        }
        let due = waiting.prefix { $0.item.index != first?.item.index }.map(\.item)
        waiting.removeFirst(due.count)
        return due
    }
}

extension HistoryItem {
    fileprivate func reverses(_ earlier: HistoryItem) -> Bool {
        (cause, from, to) == (earlier.cause, earlier.to, earlier.from)
            && time <= earlier.time + RenewalFilter.gapSeconds
    }
}
