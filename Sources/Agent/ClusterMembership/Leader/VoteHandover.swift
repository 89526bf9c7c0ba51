/// Keeps a majority when a voter's host is shut down: demotes absent voters to learners first, then
/// the leaving one. Each step is an ordinary change of members, which the voters of that moment
/// commit; so the voters that stay have everything, and the others can decide nothing without them.
package enum VoteHandover {
    /// The voter that has to become a learner next; `nil` if a majority stays as it is, or if no
    /// change could be committed.
    ///
    /// - Parameter staying: the members that answer and are not being shut down, with the leader.
    package static func next(voters: [UInt64], staying: Set<UInt64>, leaving: UInt64) -> UInt64? {
        let remaining = voters.count(where: staying.contains)
        guard voters.contains(leaving), remaining > 0, remaining <= voters.count / 2,
            remaining + 1 > voters.count / 2
        else { return nil }
        return voters.first { $0 != leaving && !staying.contains($0) } ?? leaving
    }
}

/// What a member reports to the leader when its host is shut down, and when its agent has started.
package enum Presence: String, Codable, Hashable, Sendable {
    /// The member is shutting down and must not be made a voter, although it still answers.
    case leaving
    /// The member is shutting down, and gives up its vote if the quorum would be lost otherwise.
    case leavingWithoutVote
    case back
}
