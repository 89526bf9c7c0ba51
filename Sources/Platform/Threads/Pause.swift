extension Task where Success == Never, Failure == Never {
    /// Sleeps, and returns early when the task is cancelled: for loops that check
    /// `Task.isCancelled` themselves.
    package static func pause(for duration: Duration) async {
        try? await Task.sleep(for: duration)
    }

    /// Sleeps until `Beat.next`, and returns early when the task is cancelled.
    package static func pause(untilBeat interval: Duration) async {
        await Signal().wait(untilBeat: interval)
    }
}
