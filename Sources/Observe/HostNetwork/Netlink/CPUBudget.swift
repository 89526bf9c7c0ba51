import Glibc

/// Limits the reading of links to a fifth of a processor over some seconds: each poll is charged
/// five times its time. Up to five seconds may be spent in advance, so that no single event waits.
struct CPUBudget {
    /// When the cost of earlier polls is paid off.
    private var paidUntil = ContinuousClock.now

    private static let costFactor = 5
    private static let allowance = Duration.seconds(5)

    /// When the next poll may begin.
    var nextPoll: ContinuousClock.Instant { paidUntil - Self.allowance }

    /// Runs `work` and charges its CPU time to the budget.
    mutating func charge<Value, Failure: Error>(
        for work: () throws(Failure) -> Value
    ) throws(Failure) -> Value {
        let before = Self.processorTime
        defer { paidUntil = max(paidUntil, .now) + (Self.processorTime - before) * Self.costFactor }
        return try work()
    }

    /// The processor time that this thread has used. Elapsed time would charge more on a busy host.
    private static var processorTime: Duration {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }
}
