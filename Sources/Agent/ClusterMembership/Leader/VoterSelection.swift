/// Decides which members vote: three, or five from five members up. The others are learners. A
/// voter that is silent for long is replaced. Each step adds a voter before it removes one, so that
/// the cluster never has fewer usable voters than before. The leader asks again after each step.
package struct VoterSelection: Sendable {
    /// One member, as the leader sees it.
    package struct MemberState: Hashable, Sendable {
        /// The member's Raft replica ID.
        package var replica: UInt64
        /// Whether the member votes; otherwise it is a learner.
        package var isVoter: Bool
        /// Whether the member answered within the last election timeout.
        package var isActive: Bool
        /// Whether the member has all of the leader's log entries, except those in flight.
        package var isCaughtUp: Bool
        /// When the member joined, in seconds since 1970. Earlier members are preferred as voters.
        package var joinedAtSeconds: UInt64
    }

    /// The promotion or demotion of one member.
    package enum Step: Hashable, Sendable {
        /// A learner becomes a voter.
        case promote(UInt64)
        /// A voter becomes a learner.
        case demote(UInt64)
    }

    /// How long a voter may be silent before another member replaces it. A host that is being
    /// repaired should stay a voter.
    package static let timeout = Duration.seconds(30 * 60)
    private let timeout: Duration
    private let wanted: Int?
    /// When each silent member fell silent, by replica number, on the leader's own clock.
    private var silentSince: [UInt64: Duration] = [:]

    /// Starts with no member known as silent: a new leader waits the whole `timeout` again.
    ///
    /// - `wanted`: how many members should vote; `nil` lets the number of members decide.
    package init(timeout: Duration = Self.timeout, wanted: Int? = nil) {
        self.timeout = timeout
        self.wanted = wanted
    }

    /// How many members should vote in a cluster of this size.
    ///
    /// Of two members both vote, although neither can then be missing. With one voter, the other
    /// member could decide nothing when left alone, and might lack the last commands.
    package static func target(members: Int) -> Int {
        switch members {
        case ..<3: members
        case 3, 4: 3
        default: 5
        }
    }

    /// The next promotion or demotion; `nil` if none is needed or possible.
    ///
    /// - `leader`: the replica number of the leader, which is never demoted here.
    /// - `now`: the time since any fixed moment, on a monotonic clock.
    package mutating func step(_ members: [MemberState], leader: UInt64, at now: Duration) -> Step?
    {
        listen(to: members, at: now)
        let voters = members.filter(\.isVoter)
        let candidates = members.filter { !$0.isVoter && $0.isActive && $0.isCaughtUp }
            .sorted(by: Self.goesFirst)
        let lost = voters.filter { isLost($0, at: now) && $0.replica != leader }
        let target = wanted.map { min($0, members.count) } ?? Self.target(members: members.count)
        let sound = voters.count - lost.count
        if sound < target, let next = candidates.first {
            return .promote(next.replica)
        }
        guard voters.count > target else { return nil }
        // Demote first a voter that was silent for too long, then one that is silent now, then the
        // one that joined last.
        let others = voters.filter { $0.replica != leader }.sorted(by: Self.goesFirst)
        let surplus =
            lost.sorted(by: Self.goesFirst).last ?? others.last { !$0.isActive } ?? others.last
        return surplus.map { .demote($0.replica) }
    }

    /// How long a member has been silent; `nil` if it is not.
    package func silence(of replica: UInt64, at now: Duration) -> Duration? {
        silentSince[replica].map { now - $0 }
    }

    /// Updates `silentSince` from the members' current activity.
    private mutating func listen(to members: [MemberState], at now: Duration) {
        let known = Set(members.map(\.replica))
        silentSince = silentSince.filter { known.contains($0.key) }
        for member in members {
            if member.isActive {
                silentSince[member.replica] = nil
            } else if silentSince[member.replica] == nil {
                silentSince[member.replica] = now
            }
        }
    }

    private func isLost(_ member: MemberState, at now: Duration) -> Bool {
        silence(of: member.replica, at: now).map { $0 >= timeout } ?? false
    }

    /// Orders members by preference as voters: the earliest to join comes first.
    private static func goesFirst(_ one: MemberState, _ other: MemberState) -> Bool {
        (one.joinedAtSeconds, one.replica) < (other.joinedAtSeconds, other.replica)
    }
}
