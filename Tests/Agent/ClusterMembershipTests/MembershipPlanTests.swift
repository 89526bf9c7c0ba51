import TestSupport
import Testing

@testable import ClusterMembership

/// The members are brought into order, one step at a time.
@Suite struct MembershipPlanTests {
    private typealias Seat = MembershipPlan.Seat

    /// The manual's table: how many of so many members vote.
    private static let table = [1: 1, 2: 2, 3: 3, 4: 3, 5: 5, 6: 5, 7: 5, 32: 5]

    private struct Cluster {
        var seats: [Seat]
        var leader: UInt64 = 1
        var wanted: Int?

        init(members: Int, voters: UInt64) {
            seats = (1...UInt64(members)).map { Seat(replica: $0, isVoter: $0 <= voters) }
        }

        var voters: [UInt64] { seats.filter(\.isVoter).map(\.replica) }
        var hasMajority: Bool { seats.count { $0.isVoter && $0.silence == nil } > voters.count / 2 }

        /// Takes steps until there is none left, and returns them. None may cost the majority.
        @discardableResult
        mutating func settle() throws -> [MembershipPlan.Step] {
            var steps: [MembershipPlan.Step] = []
            while let step = MembershipPlan.next(seats, leader: leader, wanted: wanted) {
                steps.append(step)
                if case .transferLead(let heir) = step { leader = heir }
                seats.removeAll { step == .remove($0.replica) }
                for (index, seat) in seats.enumerated() {
                    if step == .promote(seat.replica) { seats[index].isVoter = true }
                    if step == .demote(seat.replica) { seats[index].isVoter = false }
                    #expect(seat.successor.map { step != .remove($0) } ?? true)
                }
                try #require(hasMajority && voters.contains(leader) && steps.count < 30, "\(steps)")
            }
            return steps
        }
    }

    @Test(arguments: table.keys) func asManyAsTheSizeAsksFor(members: Int) throws {
        var cluster = Cluster(members: members, voters: 1)
        try cluster.settle()
        #expect(cluster.voters == Array(1...UInt64(try #require(Self.table[members]))))
    }

    @Test(arguments: [1, 3], [1, 2, 3])
    func theVotesAndTheLeadMoveToANewHome(former: Int, new: Int) throws {
        var cluster = Cluster(members: former + new, voters: UInt64(former))
        for place in 0..<former { cluster.seats[place].isElsewhere = true }
        for place in former..<former + new { cluster.seats[place].silence = .seconds(5) }
        #expect(try cluster.settle() == [])
        for place in former..<former + new { cluster.seats[place].silence = nil }
        try cluster.settle()
        #expect(cluster.voters == (former + 1...former + new).map(UInt64.init))
    }

    @Test func whoLagsOrIsSilentIsNotPromoted() throws {
        var cluster = Cluster(members: 4, voters: 1)
        cluster.seats[1].isCaughtUp = false
        cluster.seats[2].silence = .zero
        #expect(try cluster.settle() == [.promote(4)])
    }

    @Test func aSilentVoterIsReplacedAfterHalfAnHourTheNewOneFirst() throws {
        var cluster = Cluster(members: 4, voters: 3)
        cluster.seats[1].silence = .seconds(1_799)
        #expect(try cluster.settle() == [])
        cluster.seats[1].silence = .seconds(1_800)
        #expect(try cluster.settle() == [.promote(4), .demote(2)])
    }

    @Test func whoIsHeardAgainBeginsToBeMissedAnew() {
        var silences = Silences()
        let start = ContinuousClock.now
        #expect(silences.record([2], at: start) == [2: .zero])
        #expect(silences.record([], at: start + .seconds(1_000)).isEmpty)
        _ = silences.record([2], at: start + .seconds(1_001))
        #expect(silences.record([2], at: start + .seconds(2_000)) == [2: .seconds(999)])
    }

    @Test func withNobodyToTakeItsPlaceALostVoterStays() throws {
        var cluster = Cluster(members: 3, voters: 3)
        cluster.seats[1].silence = .seconds(9_999)
        #expect(try cluster.settle() == [])
    }

    @Test func ofSurplusVotersOneThatIsSilentGoesFirst() throws {
        var cluster = Cluster(members: 4, voters: 4)
        cluster.seats[1].silence = .zero
        #expect(try cluster.settle() == [.demote(2)])
    }

    @Test func surplusVotersGoButNeverTheLeader() throws {
        var cluster = Cluster(members: 4, voters: 4)
        cluster.leader = 4
        #expect(try cluster.settle() == [.demote(3)])
    }

    @Test func aReplicaWithoutAMemberGoes() {
        let seats = Cluster(members: 2, voters: 1).seats
        #expect(MembershipPlan.next(seats, foreign: [9], leader: 1) == .remove(9))
    }

    /// Version 0.7.0 gave the vote to the spare host, and then waited for the successor's.
    @Test(arguments: [4, 6]) func aReplacedMemberGoesThoughItsSuccessorHasNoVote(hosts: Int) throws
    {
        var cluster = Cluster(members: hosts + 1, voters: UInt64(hosts))
        cluster.seats[1].silence = .zero
        cluster.seats[1].successor = UInt64(hosts + 1)
        #expect(try cluster.settle() == [.remove(2)])
    }

    @Test(arguments: 1...7) func everyClusterWithAMajorityComesToRest(hosts: Int) throws {
        var random = SeededRandom(seed: UInt64(hosts))
        var count = 0
        while count < 300 {
            guard var cluster = Self.cluster(of: hosts, &random) else { continue }
            count += 1
            let start = "\(cluster)"
            try cluster.settle()
            let usual = try #require(Self.table[hosts])
            let target = min(hosts, cluster.wanted ?? usual)
            let living = cluster.seats.filter { $0.silence == nil && $0.successor == nil }
            #expect(living.count(where: \.isVoter) == min(target, living.count), "\(start)")

            // The lost hosts return.
            for index in 0..<hosts { cluster.seats[index].silence = nil }
            try cluster.settle()
            #expect(cluster.seats.map(\.replica) == Array(1...UInt64(hosts)), "\(start)")
            #expect(cluster.voters.count == target, "\(start)")
            #expect(!cluster.seats[Int(cluster.leader) - 1].isWitness, "\(start)")
        }
    }

    /// Hosts, of which the first is well and no witness, and up to two replaced members. `nil` if
    /// they have no majority.
    private static func cluster(of hosts: Int, _ random: inout SeededRandom) -> Cluster? {
        var cluster = Cluster(members: hosts + .random(in: 0...2, using: &random), voters: 0)
        cluster.wanted = [nil, nil, 1, 3, 5, 7][.random(in: 0..<6, using: &random)]
        for index in cluster.seats.indices {
            cluster.seats[index].isVoter = .random(using: &random)
            cluster.seats[index].joinedAtSeconds = .random(in: 0...5, using: &random)
            guard index > 0 else { continue }
            cluster.seats[index].isWitness = Int.random(in: 0..<4, using: &random) == 0
            if Int.random(in: 0..<3, using: &random) == 0 {
                cluster.seats[index].silence = .seconds(3_600)
            }
            if index >= hosts {
                cluster.seats[index].successor = .random(in: 1...UInt64(index), using: &random)
            }
        }
        let able = cluster.seats.filter { $0.isVoter && $0.silence == nil }
        guard cluster.hasMajority, let leader = able.randomElement(using: &random) else {
            return nil
        }
        cluster.leader = leader.replica
        return cluster
    }
}
