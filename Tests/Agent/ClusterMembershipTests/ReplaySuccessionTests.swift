import Inventory
import Testing

@testable import ClusterMembership
@testable import ClusterState

/// Who leads while members have replayed an old log.
@Suite struct ReplaySuccessionTests {
    private let now = ContinuousClock.now

    private func voters(_ levels: UInt32...) -> [Member] {
        zip(UInt64(1)..., levels).map { number, level in
            var member = Member(
                node: NodeID(high: 1, low: number), replica: number, name: "pve\(number)",
                addresses: [], version: "", level: level)
            member.isVoter = true
            return member
        }
    }

    /// The members that lead in turn, from the second one on.
    private func leaders(
        of members: [Member], replayed: Set<UInt64>, down: Set<UInt64> = []
    ) -> [UInt64] {
        var successions: [UInt64: ReplaySuccession] = [:]
        var leaders: [UInt64] = [2]
        while let own = leaders.last, replayed.contains(own), leaders.count < 10,
            let heir = successions[own, default: ReplaySuccession()].heir(
                of: own, among: members, at: now, isReady: { !down.contains($0) })
        {
            leaders.append(heir.replica)
        }
        return leaders
    }

    @Test func aMemberOfTheFormerReleaseLeads() {
        #expect(leaders(of: voters(8, 9, 9), replayed: [2, 3]) == [2, 1])
    }

    @Test func theLeadStaysWithTheFirstThatNeededNoReplay() {
        #expect(leaders(of: voters(9, 9, 9), replayed: [2, 3]) == [2, 3, 1])
        #expect(leaders(of: voters(8, 9, 9), replayed: [2], down: [1]) == [2, 3])
    }

    @Test func aLeadThatComesBackIsHandedOverAgain() {
        var succession = ReplaySuccession()
        let heirs = [0, 1, 31].map { seconds in
            succession.heir(of: 2, among: voters(8, 9, 9), at: now + .seconds(seconds)) { $0 != 1 }
        }
        #expect(heirs.map { $0?.replica } == [3, nil, 3])
    }

    @Test func theLeadGoesRoundOnceIfAllHaveReplayed() {
        #expect(leaders(of: voters(9, 9, 9), replayed: [1, 2, 3]) == [2, 3, 1, 2])
        #expect(leaders(of: voters(9, 9, 9), replayed: [2], down: [1, 3]) == [2])
    }
}
