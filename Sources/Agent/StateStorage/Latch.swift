import Synchronization
import Threads

/// Something that happens once, and that any number of tasks may wait for.
package final class Latch: Sendable {
    private struct State {
        /// `nil` while it may still open.
        var isOpen: Bool?
        var waiters: [ObjectIdentifier: Signal] = [:]
    }

    private let state = Mutex(State())

    /// Creates a closed latch.
    package init() {}

    package var isOpen: Bool { state.withLock { $0.isOpen == true } }

    /// Lets all present and later callers of `wait` go on.
    package func open() { settle(isOpen: true) }

    /// Ends all waits with `false`, unless it is open already.
    package func abandon() { settle(isOpen: false) }

    /// Waits until the latch opens. Returns `false` after the timeout, or if the task is cancelled.
    ///
    /// - Parameter timeout: `nil` for none.
    package func wait(within timeout: Duration? = nil) async -> Bool {
        if let isOpen = state.withLock({ $0.isOpen }) { return isOpen }
        let signal = Signal()
        let deadline = timeout.map { ContinuousClock.now + $0 }
        state.withLock { $0.waiters[ObjectIdentifier(signal)] = signal }
        defer { state.withLock { $0.waiters[ObjectIdentifier(signal)] = nil } }
        while state.withLock({ $0.isOpen == nil }), !Task.isCancelled,
            deadline.map({ .now < $0 }) ?? true
        {
            await signal.wait(until: deadline ?? .now + .seconds(3_600))
        }
        return isOpen
    }

    private func settle(isOpen: Bool) {
        let waiters = state.withLock { state in
            state.isOpen = state.isOpen ?? isOpen
            return state.waiters.values
        }
        for waiter in waiters { waiter.send() }
    }
}
