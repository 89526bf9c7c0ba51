/// A rate limiter for reports: allows an initial burst, then one every ten seconds.
package struct ReportBudget: Sendable {
    private static let pause = Duration.seconds(10)

    private let burst: Int
    /// When the next report is allowed.
    package private(set) var next: ContinuousClock.Instant

    package init(burst: Int, at now: ContinuousClock.Instant) {
        self.burst = burst
        next = now - Self.pause * burst
    }

    /// Counts a report.
    package mutating func spend(at now: ContinuousClock.Instant) {
        next = max(next, now - Self.pause * burst) + Self.pause
    }
}
