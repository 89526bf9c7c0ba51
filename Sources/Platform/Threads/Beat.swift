/// The moments at which everything runs that has to look again and again. Each timer of its own
/// would wake several threads, and keep a small host's processor from sleeping.
package enum Beat {
    /// Longer intervals should be multiples of this one.
    package static let interval = Duration.seconds(5)

    private static let first = ContinuousClock.now

    /// The next multiple of an interval, counted from the same moment for the whole process.
    package static func next(every interval: Duration = interval) -> ContinuousClock.Instant {
        first + interval * (Int((.now - first) / interval) + 1)
    }
}
