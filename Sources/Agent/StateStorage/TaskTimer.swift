import Threads

/// Paces a task that polls the state: once a second while it has work or the state changes, and
/// otherwise every `Beat.interval`.
package struct TaskTimer: Sendable {
    private let stateChanged = Signal()

    /// Creates a timer. Make one per task, not per round: the store keeps its signal for good.
    package init(_ stateStore: StateStore) async {
        await stateStore.sendAtEachChange(stateChanged)
    }

    /// Returns when the next check is due, or when the task is cancelled.
    ///
    /// - Parameter isIdle: the last check found nothing to do, and nothing to wait for.
    package func pause(isIdle: Bool) async {
        if isIdle {
            let beat = Beat.next()
            await stateChanged.wait(untilBeat: Beat.interval)
            guard .now < beat else { return }
        }
        await Task.pause(untilBeat: .seconds(1))
    }
}

extension StateStore {
    fileprivate func sendAtEachChange(_ signal: Signal) { changeSignals.append(signal) }
}
