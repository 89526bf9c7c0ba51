import Synchronization

/// Counts the tasks that use an event loop, so that its shutdown can wait for them. A loop that has
/// shut down delivers no results, not even of earlier work, so they would hang.
package final class LoopUses: Sendable {
    private struct State {
        var isOpen = true
        var count = 0
        /// Resumed when the last task has finished.
        var end: CheckedContinuation<Void, Never>?
    }

    private let state = Mutex(State())

    package init() {}

    /// Counts one more task, until `finish`. If `false`, the task must not use the loop.
    package func begin() -> Bool {
        state.withLock { state in
            if state.isOpen { state.count += 1 }
            return state.isOpen
        }
    }

    /// Ends one use that `begin` counted.
    package func finish() {
        let end = state.withLock { state in
            state.count -= 1
            return state.count == 0 ? state.end.take() : nil
        }
        end?.resume()
    }

    /// Refuses further uses, and returns when none is left. Call it once.
    package func end() async {
        await withCheckedContinuation { continuation in
            let isIdle = state.withLock { state in
                state.isOpen = false
                if state.count > 0 { state.end = continuation }
                return state.count == 0
            }
            if isIdle { continuation.resume() }
        }
    }
}
