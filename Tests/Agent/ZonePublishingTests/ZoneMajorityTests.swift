import ClusterState
import Inventory
import Records
import Testing
import Zones

@testable import ClusterMembership
@testable import StateStorage
@testable import ZonePublishing

/// Whose content of a zone is right, by the digests of the members.
@Suite struct ZoneMajorityTests {
    private let right = Digest128(hashing: [1])
    private let wrong = Digest128(hashing: [2])
    private let other = Digest128(hashing: [3])

    private func digest(_ serial: UInt32, _ sum: Digest128) -> ZoneDigest {
        ZoneDigest(serial: SerialNumber(serial), sum: sum)
    }

    /// The verdict of a node with the digests `own` about those that the others have.
    private func verdict(
        _ own: [ZoneDigest], _ others: [[ZoneDigest]], voters: Int, isVoter: Bool = true,
        learners: Int = 0
    ) -> ZoneMajority.Verdict {
        majority(own, others, voters: voters, isVoter: isVoter, learners: learners).verdict
    }

    private func majority(
        _ own: [ZoneDigest], _ others: [[ZoneDigest]], voters: Int, isVoter: Bool = true,
        learners: Int = 0
    ) -> ZoneMajority {
        ZoneMajority(
            own: own, isVoter: isVoter, voters: voters,
            voices: others.enumerated().map { index, digests in
                ZoneMajority.Voice(
                    node: NodeID(high: 1, low: UInt64(index)),
                    isVoter: index >= learners,
                    sums: digests.reduce(into: [:]) { $0[$1.serial] = $1.sum })
            })
    }

    @Test func theMajorityIsRight() {
        let mine = digest(7, wrong)
        let theirs = digest(7, right)
        #expect(verdict([mine], [[theirs], [theirs]], voters: 3) == .outvoted(SerialNumber(7)))
        #expect(verdict([theirs], [[theirs], [mine]], voters: 3) == .confirmed)
        #expect(verdict([theirs], [[theirs], []], voters: 3) == .confirmed)
        let divergentNodes = majority([theirs], [[theirs], [mine]], voters: 3).divergentNodes
        #expect(divergentNodes == [NodeID(high: 1, low: 1)])
        #expect(verdict([mine], [], voters: 1) == .confirmed)
    }

    /// Neither silent members nor a single one can outvote a node.
    @Test func silenceSaysNothing() {
        let mine = digest(7, wrong)
        let theirs = digest(7, right)
        #expect(verdict([mine], [[], []], voters: 3) == .unknown)
        #expect(verdict([mine], [[theirs], []], voters: 3) == .disputed(SerialNumber(7)))
        #expect(verdict([mine], [[theirs]], voters: 2) == .disputed(SerialNumber(7)))
        #expect(
            verdict([mine], [[theirs], [theirs], [], []], voters: 5)
                == .disputed(SerialNumber(7)))
        #expect(
            verdict([mine], [[theirs], [digest(7, other)]], voters: 3)
                == .disputed(SerialNumber(7)))
        // Members without a vote count neither for nor against.
        #expect(
            verdict([mine], [[theirs], [theirs], []], voters: 3, learners: 1)
                == .disputed(SerialNumber(7)))
        #expect(verdict([mine], [[mine], [mine], []], voters: 3, learners: 2) == .unknown)
        #expect(
            verdict([mine], [[theirs], [theirs]], voters: 3, isVoter: false)
                == .outvoted(SerialNumber(7)))
    }

    /// Only digests of equal serials are compared; of several common serials the latest counts.
    @Test func onlyEqualSerialsCompare() {
        let apart = [[digest(7, right)], [digest(9, right)]]
        #expect(verdict([digest(8, wrong)], apart, voters: 3) == .unknown)
        let own = [digest(8, wrong), digest(7, right)]
        let behind = [digest(7, right), digest(6, right)]
        #expect(verdict(own, [behind, behind], voters: 3) == .confirmed)
        let level = [digest(8, right), digest(7, right)]
        #expect(verdict(own, [level, level], voters: 3) == .outvoted(SerialNumber(8)))
        // Agreement at an earlier serial says nothing about the latest one.
        #expect(verdict(own, [level, []], voters: 3) == .disputed(SerialNumber(8)))
        #expect(verdict(own, [level, behind], voters: 3) == .disputed(SerialNumber(8)))
        // No other node has serial 9 yet; at 8 all agree, and only at 7 they did not.
        let healed = [digest(9, right), digest(8, right), digest(7, wrong)]
        #expect(verdict(healed, [level, level], voters: 3) == .confirmed)
    }

    @Test func aHistoryForgetsTheOldest() throws {
        let apex = try #require(DomainName("example.com"))
        var history = DigestHistory()
        #expect(history.latest(of: apex).isEmpty)
        for serial in 1...UInt32(DigestHistory.serialLimit + 2) {
            history.recordDigest(apex, digest(serial, wrong))
            history.recordDigest(apex, digest(serial, right))
        }
        #expect(history.latest(of: apex).count == DigestHistory.serialLimit)
        #expect(history.latest(of: apex).last == digest(3, right))
        let requests = history.requests
        #expect(requests.count == 1 && requests[0].count == 1)
        #expect(requests[0][0].serials.count == DigestRequest.serialLimit)
        let answer = try #require(history.answer(requests[0]).first)
        #expect(answer.sums.count == DigestRequest.serialLimit)
        #expect(answer.sums.values.allSatisfy { $0 == right })
        #expect(history.answer([DigestRequest(zone: "not..a.name", serials: [1])]).isEmpty)
        history.recordDigest(apex, nil)
        #expect(history.zones.isEmpty)
        #expect(history.answer(requests[0]).first?.digests.isEmpty == true)
    }

    @Test func requestsComeInPortions() throws {
        var history = DigestHistory()
        for number in 0..<1_200 {
            let apex = try #require(DomainName("z\(number).example.com"))
            history.recordDigest(apex, digest(1, right))
        }
        #expect(history.requests.map(\.count) == [500, 500, 200])
        let request = PeerRequest.digests(history.requests[2])
        #expect(PeerRequest(request.octets) == request)
    }

    @Test(arguments: ["", "+0000000000000000000000000000001", "g0000000000000000000000000000000"])
    func whatCannotBeReadIsNotThere(_ sum: String) {
        let answer = DigestAnswer(zone: "a.", digests: [.init(serial: 1, sum: sum)])
        #expect(answer.sums.isEmpty)
    }
}
