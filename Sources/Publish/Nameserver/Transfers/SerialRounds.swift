/// When lagging secondaries are asked for their serials, and reminded. The rounds follow the wall
/// clock, so that all hosts remind a secondary together. A secondary that one host reminds asks all
/// its primaries, and the others could otherwise not tell it from a stranger who asks all the time.
enum SerialRounds {
    /// No round number, so that a monitor which asks on a schedule does not stay in step.
    private static let intervalMilliseconds: UInt64 = 5_500
    /// How far a timer may be early, or another host's clock ahead.
    private static let earlyMilliseconds: UInt64 = 500
    /// How long the reminders of a round may take to cause a request.
    private static let lateMilliseconds: UInt64 = 2_000

    /// How long it is from a time of the wall clock until the next round.
    static func pauseMilliseconds(from wallMilliseconds: UInt64) -> UInt64 {
        intervalMilliseconds + earlyMilliseconds - sinceEarliest(wallMilliseconds)
    }

    /// Whether any host's reminder may have caused a request that comes at this time.
    static func isUnderWay(at wallMilliseconds: UInt64) -> Bool {
        sinceEarliest(wallMilliseconds) <= earlyMilliseconds + lateMilliseconds
    }

    private static func sinceEarliest(_ wallMilliseconds: UInt64) -> UInt64 {
        (wallMilliseconds + earlyMilliseconds) % intervalMilliseconds
    }
}
