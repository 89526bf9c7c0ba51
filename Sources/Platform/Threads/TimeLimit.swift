/// The result of `work`; `nil` if that takes longer than `timeout`, after which it is cancelled.
package func firstOf<Value: Sendable>(
    within timeout: Duration, _ work: @escaping @Sendable () async -> Value
) async -> Value? {
    await withTaskGroup(of: Value?.self) { group in
        group.addTask { await work() }
        group.addTask {
            await pauseInSteps(for: timeout)
            return nil
        }
        let first = await group.next() ?? nil
        group.cancelAll()
        return first
    }
}

/// Sleeps for `duration` in steps that double. A cancelled sleep keeps its timer, of about 700
/// bytes, until it would have ended, so one long sleep would hold memory long after quick work is
/// done.
private func pauseInSteps(for duration: Duration) async {
    let end = ContinuousClock.now + duration
    var step = Duration.seconds(2)
    while !Task.isCancelled, .now < end {
        await Task.pause(for: min(step, end - .now))
        step *= 2
    }
}
