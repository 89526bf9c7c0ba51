import Synchronization

/// Wakes one waiting task. If none waits, the next `wait` returns at once; several calls count as
/// one.
package final class Signal: Sendable {
    private struct State {
        var isPending = false
        var waiter: CheckedContinuation<Void, Never>?
    }

    private let state = Mutex(State())

    /// A signal that was not sent yet.
    package init() {}

    /// Wakes the task that waits, or lets the next one go on at once.
    package func send() {
        let waiter = state.withLock { state in
            state.isPending = state.waiter == nil
            return state.waiter.take()
        }
        waiter?.resume()
    }

    /// Returns when the signal is sent, at `instant`, or when the task is cancelled. Only one task
    /// may wait at a time.
    package func wait(until instant: ContinuousClock.Instant) async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.wait() }
            // Cancelled when the signal comes first.
            group.addTask { try? await Task.sleep(until: instant) }
            await group.next()
            group.cancelAll()
        }
    }

    /// Returns when the signal is sent, at `Beat.next`, or when the task is cancelled. The beat
    /// sends the signal even if this wait has ended before.
    package func wait(untilBeat interval: Duration) async {
        Beat.schedule(self, every: interval)
        await wait()
    }

    func wait() async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isAwake = state.withLock { state in
                    if state.isPending || Task.isCancelled {
                        state.isPending = false
                        return true
                    }
                    precondition(state.waiter == nil, "two tasks wait for one signal")
                    state.waiter = continuation
                    return false
                }
                if isAwake { continuation.resume() }
            }
        } onCancel: {
            state.withLock { $0.waiter.take() }?.resume()
        }
    }
}
