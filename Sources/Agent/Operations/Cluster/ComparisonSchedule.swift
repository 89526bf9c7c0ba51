import ClusterState

/// Decides when the members' states are compared, and at which index. Times are seconds since 1970.
struct ComparisonSchedule {
    /// What a member's state depends on. While it stays the same, so does the last result.
    struct Mark: Hashable {
        /// The last entry that did more than move the time.
        let changedIndex: UInt64
        /// Counts the member's starts, at each of which it reads its state from its disk.
        let incarnation: UInt64?
    }

    /// The pause after a comparison is this multiple of its duration, within `pauseSeconds`.
    private static let thrift = 200
    private static let pauseSeconds: ClosedRange<UInt64> = 30...480
    /// The index is ahead of the log by this fraction of the entries since the last check, so that
    /// the members of a busy cluster hear of it before they get there.
    private static let headStartDivisor: UInt64 = 20

    /// The marks at which members were last compared.
    private var compared: [NodeID: Mark] = [:]
    private var pause: Range<UInt64>?
    private var lastIndex: UInt64?

    /// The index to compare the members at; `nil` if nothing is due. Call it every ten seconds.
    ///
    /// - Parameter marks: those of the members that can be compared now, this node among them.
    /// - Parameter index: the last entry that this node has applied.
    mutating func dueIndex(for marks: [NodeID: Mark], at index: UInt64, atSeconds now: UInt64)
        -> UInt64?
    {
        defer { lastIndex = index }
        guard !pauses(for: marks, atSeconds: now),
            marks.contains(where: { compared[$0.key] != $0.value })
        else { return nil }
        return index + (index - min(index, lastIndex ?? index)) / Self.headStartDivisor
    }

    /// Whether it is too early to compare again. The pause is the shortest after a member has
    /// started or joined, since that is when states begin or cease to differ.
    private func pauses(for marks: [NodeID: Mark], atSeconds now: UInt64) -> Bool {
        guard let pause, pause.contains(now) else { return false }
        let hasStarted = marks.contains { compared[$0.key]?.incarnation != $0.value.incarnation }
        return !hasStarted || now - pause.lowerBound < Self.pauseSeconds.lowerBound
    }

    /// Records a comparison, with the marks of the members that took part.
    mutating func record(_ marks: [NodeID: Mark], took: Duration, atSeconds now: UInt64) {
        compared = marks
        let seconds = UInt64(clamping: (took * Self.thrift).components.seconds)
        let bounds = Self.pauseSeconds
        pause = now..<now + min(max(seconds, bounds.lowerBound), bounds.upperBound)
    }
}
