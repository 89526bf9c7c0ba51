import Inventory
import Synchronization

/// The routers that this host uses, read from the kernel at most every few seconds: reading its
/// table takes longer than offering an address.
final class RecentRouters: Sendable {
    private struct State {
        var routers: [IPAddress] = []
        var readAt: ContinuousClock.Instant?
    }

    private static let timeout = Duration.seconds(5)

    private let read: @Sendable () -> [IPAddress]
    private let state = Mutex(State())

    init(_ read: @escaping @Sendable () -> [IPAddress]) {
        self.read = read
    }

    func current() -> [IPAddress] {
        state.withLock { state in
            if state.readAt.map({ .now - $0 > Self.timeout }) ?? true {
                state = State(routers: read(), readAt: .now)
            }
            return state.routers
        }
    }
}
