import ClusterState
import Problems

/// What the leader has yet to finish about its members. Each piece is the problem that it becomes
/// if it stays the same for minutes; progress changes its `variant`.
struct OpenMemberWork {
    let members: [NodeID: Member]
    /// The next step of the `MembershipPlan`.
    let step: MembershipPlan.Step?
    /// The last entry of each member that answers but lacks committed ones, keyed by its replica.
    let lagging: [UInt64: UInt64]

    /// At most one problem for each host.
    var problems: [Problem] {
        let sorted = members.values.sorted { $0.replica < $1.replica }
        let all = sorted.map(replacement) + sorted.map(lag) + [change]
        var seen: Set<Problem.Subject> = []
        return all.compactMap(\.self).filter { seen.insert($0.subject).inserted }
    }

    private func replacement(of member: Member) -> Problem? {
        guard let successor = member.successor.flatMap({ members[$0] }) else { return nil }
        return .replacementStalled(
            member.name, former: "\(member.node)", addresses: successor.addresses)
    }

    private func lag(of member: Member) -> Problem? {
        lagging[member.replica].map { .memberBehind(member.name, lastIndex: $0) }
    }

    private var change: Problem? {
        guard let step else { return nil }
        let (replica, action): (UInt64, String) =
            switch step {
            case .promote(let replica): (replica, "give a vote to")
            case .demote(let replica): (replica, "take the vote from")
            case .remove(let replica): (replica, "remove")
            case .transferLead(let replica): (replica, "hand the lead to")
            }
        let name = members.values.first { $0.replica == replica }?.name ?? "replica \(replica)"
        return .memberChangeStalled(action, name)
    }
}

extension Problem {
    /// A member stays beside the one that has taken its place.
    ///
    /// - Parameter former: the node id of the member that was replaced.
    /// - Parameter addresses: those of the new member.
    static func replacementStalled(_ name: String, former: String, addresses: [String]) -> Problem {
        stalled(
            name, variant: former,
            "the replacement of \(name) does not end: its former member still votes",
            remedies: [
                """
                check that pipam runs on the new \(name), and that the other hosts reach it at \
                \(addresses.joined(separator: ", "))
                """, "to go on without the former one, run `pipamctl cluster remove \(former)`",
            ])
    }

    /// A member answers the leader, but stores no further entry.
    static func memberBehind(_ name: String, lastIndex: UInt64) -> Problem {
        stalled(
            name, variant: "\(lastIndex)",
            "host \(name) answers, but takes no changes after entry \(lastIndex) of the log",
            remedies: [
                Remedy(
                    "run `pipamctl status` on \(name)",
                    """
                    if that names no cause, check that large packets pass: the hosts and every \
                    switch port between them need the same MTU
                    """, "if they do, run `systemctl restart pipam` on \(name)")
            ])
    }

    /// The leader proposes the same change of its members again and again.
    ///
    /// - Parameter action: the words before the member's name, such as "remove".
    static func memberChangeStalled(_ action: String, _ name: String) -> Problem {
        stalled(
            name, variant: action, "the leader keeps failing to \(prose: action) \(name)",
            remedies: ["run `systemctl restart pipam` on the leader, so that another host leads"])
    }

    private static func stalled(
        _ name: String, variant: String, _ summary: Phrase, remedies: [Remedy]
    ) -> Problem {
        var problem = Problem(.memberStalled, .host(name), summary, remedies: remedies)
        problem.variant = variant
        return problem
    }
}
