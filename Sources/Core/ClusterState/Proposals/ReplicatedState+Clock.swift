import Inventory

extension ReplicatedState {
    /// How far a clock may be ahead of those of most voters; later times are cut to that. A node
    /// with a wrong clock can advance serials, and shorten waiting times, by no more than this.
    package static let clockLeadSeconds: UInt64 = 300
    /// How often every voter has to propose something, and the leader `advance`. Without that, the
    /// state's time falls behind, and correct times are cut.
    package static let advanceIntervalSeconds: UInt64 = 120
    /// Clocks that differ by no more than this count as equal.
    static let clockToleranceSeconds: UInt64 = 60
    /// The largest forward step of the leader's time that does not count as a clock jump.
    static let clockJumpSeconds = clockLeadSeconds + advanceIntervalSeconds
    /// The end of the year 9999; later times are cut to it.
    private static let maxSeconds: UInt64 = 253_402_300_799

    /// When the leader has to propose `advance`, in seconds since 1970.
    package var nextAdvanceSeconds: UInt64 {
        min(nextDueSeconds ?? .max, leaderClockSeconds.adding(Self.advanceIntervalSeconds))
    }

    /// When a voter has to propose something, if only `reportMember`, so that the others know its
    /// time; `nil` for one that does not vote.
    package func nextReportSeconds(of node: NodeID) -> UInt64? {
        guard let member = members[node], member.isVoter else { return nil }
        return member.lastProposalSeconds.adding(Self.advanceIntervalSeconds)
    }

    /// Whether a voter must report its time: the report is due, or its last time was far ahead.
    package func isReportDue(from node: NodeID, atSeconds now: UInt64) -> Bool {
        guard let due = nextReportSeconds(of: node) else { return false }
        return due <= now || due > now.adding(Self.clockJumpSeconds)
    }

    /// Records the time that a command carries. Serials and stamps are made from it; nothing
    /// expires by it.
    mutating func recordCommandTime(seconds: UInt64) {
        // Before the cluster was founded there is nothing to compare with.
        let limit = cluster == nil ? seconds : leaderClockSeconds.adding(Self.clockLeadSeconds)
        clockSeconds = max(clockSeconds, min(seconds, limit, Self.maxSeconds))
    }

    /// Records the leader's time. It is cut to `clockLeadSeconds` after the time that most of the
    /// voters have reported, so that it is checked even after all hosts were off for a long time.
    mutating func advanceLeaderClock(to seconds: UInt64) {
        let limit = majoritySeconds.map { $0.adding(Self.clockLeadSeconds) } ?? seconds
        if min(seconds, limit) > leaderClockSeconds.adding(Self.clockJumpSeconds) {
            beforeClockJumpSeconds = leaderClockSeconds
        }
        advanceClockUnchecked(min(seconds, limit))
    }

    /// Advances `leaderClockSeconds` and `clockSeconds` without checking against the voters'
    /// clocks.
    mutating func advanceClockUnchecked(_ seconds: UInt64) {
        leaderClockSeconds = max(leaderClockSeconds, min(seconds, Self.maxSeconds))
        clockSeconds = max(clockSeconds, leaderClockSeconds)
    }

    /// How many seconds a member's clock is ahead of those of most voters, negative if it is
    /// behind; 0 if the difference is small or not known. Of two voters that differ, both are
    /// reported.
    ///
    /// - Parameter node: the member whose clock says `seconds`; `nil` for a node that is no member.
    /// - Parameter isCurrent: the node has heard a majority for a while, so that the reported times
    ///   are recent.
    package func clockOffset(
        of node: NodeID?, atSeconds seconds: UInt64, isCurrent: Bool
    ) -> Int64 {
        let isAlone = voters.count < 2
        guard isCurrent, !isAlone, let agreed = referenceSeconds(for: node) else {
            // `clockSeconds` may itself be ahead, by as much as another clock was allowed to move
            // it.
            let tolerance = Self.clockToleranceSeconds + (isAlone ? 0 : Self.clockLeadSeconds)
            guard clockSeconds > seconds.adding(tolerance) else { return 0 }
            return Int64(clamping: seconds) - Int64(clamping: clockSeconds)
        }
        let latest = agreed.adding(Self.advanceIntervalSeconds + Self.clockToleranceSeconds)
        guard seconds > latest || seconds.adding(Self.clockToleranceSeconds) < agreed else {
            return 0
        }
        return Int64(clamping: seconds) - Int64(clamping: agreed)
    }

    /// The time to compare a clock with; of two voters, that of the other one.
    private func referenceSeconds(for node: NodeID?) -> UInt64? {
        guard voters.count == 2, let own = node.flatMap({ members[$0] }), own.isVoter else {
            return majoritySeconds
        }
        return members.values.first { $0.isVoter && $0.node != own.node }?.lastProposalSeconds
    }

    /// The time that most of the voters have reached, by their own clocks; `nil` without members.
    private var majoritySeconds: UInt64? {
        guard !members.isEmpty else { return nil }
        let reported = Dictionary(
            members.values.map { ($0.replica, $0.lastProposalSeconds) }, uniquingKeysWith: max)
        let times = voters.map { reported[$0] ?? 0 }.sorted(by: >)
        return times.isEmpty ? nil : times[times.count / 2]
    }
}

extension UInt64 {
    /// The sum, or the largest number if it would overflow: times come from other nodes.
    func adding(_ other: UInt64) -> UInt64 {
        let (sum, overflows) = addingReportingOverflow(other)
        return overflows ? .max : sum
    }
}
