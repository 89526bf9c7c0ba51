import ClusterMembership
import Testing

/// Which voters give up their votes when a host is shut down.
@Suite struct VoteHandoverTests {
    /// The voters that are left. Every step has to be committed by those of its moment.
    private func left(of voters: [UInt64], staying: Set<UInt64>, leaving: UInt64) -> [UInt64] {
        var voters = voters
        while let next = VoteHandover.next(voters: voters, staying: staying, leaving: leaving) {
            #expect(voters.count { staying.contains($0) || $0 == leaving } > voters.count / 2)
            #expect(!staying.contains(next))
            voters.removeAll { $0 == next }
        }
        return voters
    }

    @Test func oneOfTwoLeavesItsVote() {
        #expect(left(of: [1, 2], staying: [1], leaving: 2) == [1])
    }

    @Test func nothingChangesWhileAMajorityStays() {
        #expect(left(of: [1, 2, 3], staying: [1, 3], leaving: 2) == [1, 2, 3])
        #expect(left(of: [1], staying: [1], leaving: 2) == [1])
    }

    @Test func thoseThatAreAwayGoFirst() {
        #expect(left(of: [1, 2, 3], staying: [3], leaving: 2) == [3])
        #expect(left(of: [1, 2, 3, 4, 5], staying: [4, 5], leaving: 3) == [3, 4, 5])
    }

    @Test func nothingIsBegunWithoutAMajority() {
        #expect(left(of: [1, 2, 3, 4, 5], staying: [5], leaving: 4) == [1, 2, 3, 4, 5])
    }
}
