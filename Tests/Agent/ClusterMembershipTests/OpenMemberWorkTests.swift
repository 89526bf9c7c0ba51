import ClusterState
import Problems
import StateStorage
import Testing

@testable import ClusterMembership

/// Which of the leader's unfinished work about members becomes a problem.
@Suite struct OpenMemberWorkTests {
    private let failures = OngoingFailures()
    private var state = ReplicatedState()

    init() throws {
        for number: UInt64 in 1...3 { try join(number, as: "pve\(number)") }
    }

    private mutating func join(_ number: UInt64, as name: String, replacing: NodeID? = nil) throws {
        let member = Member(
            node: NodeID(high: 1, low: number), replica: number, name: name,
            addresses: ["192.0.2.\(number):8553"])
        let context = MembershipContext(timeSeconds: 1, member: member, replaced: replacing)
        try state.apply(
            MembershipChange(context: context.encoded(), voters: Array(1...number), learners: []),
            index: number)
    }

    /// The messages after one round of the leader.
    private func round(
        at seconds: UInt64, step: MembershipPlan.Step? = nil, lagging: [UInt64: UInt64] = [:]
    ) -> [String] {
        let open = OpenMemberWork(members: state.members, step: step, lagging: lagging)
        failures.set(open.problems, of: .changingMembers, atSeconds: seconds)
        return failures.lasting(atSeconds: seconds).map(\.message)
    }

    @Test func aMemberThatKeepsCatchingUpIsNoProblem() {
        #expect(round(at: 0, lagging: [2: 10]).isEmpty)
        // The clock steps before the leader's next round.
        #expect(failures.lasting(atSeconds: 500).isEmpty)
        #expect(round(at: 500, lagging: [2: 11]).isEmpty)
        let stalled = round(at: 620, lagging: [2: 11])
        #expect(stalled == ["host pve2 answers, but takes no changes after entry 11 of the log"])
        #expect(round(at: 621).isEmpty)
    }

    @Test func onlyTheSameStepAgainAndAgainIsAProblem() {
        #expect(round(at: 0, step: .promote(3)).isEmpty)
        #expect(round(at: 500, step: .demote(3)).isEmpty)
        #expect(
            round(at: 620, step: .demote(3)) == [
                "the leader keeps failing to take the vote from pve3"
            ])
    }

    @Test mutating func aReplacementThatDoesNotEndIsOneProblem() throws {
        try join(4, as: "pve3", replacing: NodeID(high: 1, low: 3))
        #expect(round(at: 0, lagging: [4: 0]).isEmpty)
        let stalled = round(at: 120, lagging: [4: 0])
        #expect(stalled == ["the replacement of pve3 does not end: its former member still votes"])
    }
}
