/// Bounds how often others' changes at a provider bring the comparison of everything forward.
struct EarlyChecks {
    /// The shortest time between two such comparisons.
    static let pauseSeconds: UInt64 = 240
    /// The pause is at least this multiple of a comparison's duration, which keeps them below 1% of
    /// the time.
    private static let thrift: UInt64 = 100

    /// The pause after the last such comparison, in seconds since 1970. A clock that is set back to
    /// before it ends it.
    private var pause: Range<UInt64> = 0..<0
    private var isUnderWay = false

    /// Brings a comparison forward. Returns `false` if it is too soon for that.
    mutating func begin(atSeconds now: UInt64) -> Bool {
        guard !pause.contains(now) else { return false }
        isUnderWay = true
        return true
    }

    /// Records that a comparison has succeeded. Only one that was brought forward starts a pause.
    mutating func end(took: Duration, atSeconds now: UInt64) {
        guard isUnderWay else { return }
        isUnderWay = false
        let thrifty = UInt64((took * Self.thrift).components.seconds)
        pause = now..<now + max(Self.pauseSeconds, thrifty)
    }
}
