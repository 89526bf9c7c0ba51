import Synchronization

/// Caches a list for a fixed time, since reading it takes longer than offering an address.
final class RecentList<Element: Sendable>: Sendable {
    private let age: Duration
    private let read: @Sendable () -> [Element]
    private let last = Mutex<(elements: [Element], readAt: ContinuousClock.Instant?)>(([], nil))

    init(keptFor age: Duration, read: @escaping @Sendable () -> [Element]) {
        self.age = age
        self.read = read
    }

    func current() -> [Element] {
        last.withLock { last in
            if last.readAt.map({ .now - $0 > age }) ?? true { last = (read(), .now) }
            return last.elements
        }
    }
}
