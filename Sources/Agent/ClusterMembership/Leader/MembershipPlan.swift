/// Decides the leader's next change of the members, from their present state alone.
///
/// Three members vote, or five from five members up; the others are learners. A voter that answers
/// loses its vote only after another member has got one. The leader asks again after each step.
struct MembershipPlan: Sendable {
    /// One member, as the leader sees it.
    struct Seat: Hashable, Sendable {
        /// The member's Raft replica ID.
        var replica: UInt64
        var isVoter = false
        var isWitness = false
        /// Whether it is at another site than home, and so only has a vote left to give up.
        var isElsewhere = false
        /// How long it has not answered, or been shutting down; `nil` if it takes part.
        var silence: Duration?
        /// Whether it has the leader's log, except entries in flight, and its program can apply it.
        var isCaughtUp = true
        /// The replica of the member that has taken its place.
        var successor: UInt64?
        /// When it joined, in seconds since 1970. Earlier members are preferred as voters.
        var joinedAtSeconds: UInt64 = 0

        /// Whether it could vote at once, and is going to stay.
        var isReady: Bool { silence == nil && isCaughtUp && successor == nil }

        fileprivate var isLost: Bool { (silence ?? .zero) >= MembershipPlan.timeout }
    }

    /// One change, with the replica that it is about.
    enum Step: Hashable, Sendable {
        case promote(UInt64)
        case demote(UInt64)
        case remove(UInt64)
        case transferLead(UInt64)
    }

    /// How long a voter may be silent before another member gets its vote. A host that is being
    /// repaired should stay a voter.
    static let timeout = Duration.seconds(30 * 60)

    /// The members, in the order of preference as voters.
    private let seats: [Seat]
    private let leader: UInt64
    /// How many members should vote.
    private let target: Int

    /// The next change; `nil` if none is needed or possible.
    ///
    /// - Parameter foreign: the replicas in the log's configuration that belong to no member.
    /// - Parameter wanted: the setting `cluster.voters`.
    static func next(
        _ seats: [Seat], foreign: [UInt64] = [], leader: UInt64, wanted: Int? = nil
    ) -> Step? {
        let leaving = seats.filter(\.isElsewhere)
        let seats = seats.filter { !$0.isElsewhere }
        let staying = seats.count { $0.successor == nil }
        let plan = MembershipPlan(
            seats: seats.sorted {
                ($0.joinedAtSeconds, $0.replica) < ($1.joinedAtSeconds, $1.replica)
            },
            leader: leader,
            // Of two members both vote, although neither can then be missing. With one voter, the
            // other could decide nothing when left alone, and might lack the last commands.
            target: min(staying, wanted ?? (staying < 5 ? 3 : 5)))
        let steps = [
            plan.succession, foreign.first.map(Step.remove), plan.promotion,
            plan.handover(from: leaving), plan.removal, plan.demotion,
        ]
        return steps.compactMap(\.self).first
    }

    /// The voters that were not replaced.
    private var voters: [Seat] { seats.filter { $0.isVoter && $0.successor == nil } }

    /// A witness neither reads guests nor writes to providers, and a replaced member may propose
    /// nothing. So either passes the lead on, if need be to a member that first gets a vote.
    private var succession: Step? {
        guard let own = seats.first(where: { $0.replica == leader }),
            own.isWitness || own.successor != nil
        else { return nil }
        let heirs = seats.filter { $0.isReady && !$0.isWitness }
        if let heir = heirs.first(where: \.isVoter) { return .transferLead(heir.replica) }
        // A voter that is only restarting keeps its place.
        guard voters.allSatisfy({ $0.isWitness || $0.isLost }) else { return nil }
        return heirs.first.map { .promote($0.replica) }
    }

    /// After home has moved, the former home's votes go once the new one has a voter and the lead.
    private func handover(from former: [Seat]) -> Step? {
        guard let heir = voters.first(where: { $0.isReady && !$0.isWitness }) else { return nil }
        if former.contains(where: { $0.replica == leader }) { return .transferLead(heir.replica) }
        let voting = former.filter(\.isVoter)
        return (voting.first { $0.silence != nil } ?? voting.first).map { .demote($0.replica) }
    }

    private var promotion: Step? {
        guard voters.count(where: { !$0.isLost }) < target else { return nil }
        return seats.first { !$0.isVoter && $0.isReady }.map { .promote($0.replica) }
    }

    /// A replaced member goes once its vote is of no use; a silent one first.
    private var removal: Step? {
        let isSpare =
            voters.count { $0.silence == nil } > voters.count / 2 && voters.count >= target
        let replaced = seats.filter { $0.successor != nil && $0.replica != leader }
        let useless = replaced.filter { !$0.isVoter || $0.silence != nil }
        for seat in useless + (isSpare ? replaced : []) {
            // If a host was replaced twice, its first member would count again without the second.
            guard seats.contains(where: { $0.successor == seat.replica }) else {
                return .remove(seat.replica)
            }
            if seat.isVoter { return .demote(seat.replica) }
        }
        return nil
    }

    /// Of too many voters, a lost one goes first, then a silent one, then the last to join.
    private var demotion: Step? {
        guard voters.count > target else { return nil }
        let others = voters.filter { $0.replica != leader }
        let surplus =
            others.last(where: \.isLost) ?? others.last { $0.silence != nil } ?? others.last
        return surplus.map { .demote($0.replica) }
    }
}
