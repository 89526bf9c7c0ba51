import ClusterState
import Inventory
import NodeEnrolment
import Testing

@testable import ClusterMembership

/// Whose word of its removal node 1 believes, and which removed hosts it names.
@Suite struct RemovalTests {
    private static func node(_ number: UInt64) -> NodeID { NodeID(high: 0, low: number) }

    /// - Parameter recoveredSeconds: when a recovery left node 9 behind.
    private func knowledge(members: [UInt64], recoveredSeconds: UInt64? = nil)
        -> MembershipKnowledge
    {
        let uri = MemberURI(cluster: ClusterID(high: 7, low: 7), node: Self.node(9)).text
        let lost = RecoveryRecord.Lost(
            name: "pve9", contact: .init(replica: 109, identity: uri, addresses: []))
        return MembershipKnowledge(
            own: Self.node(1),
            members: Dictionary(uniqueKeysWithValues: members.map { (Self.node($0), 100 + $0) }),
            recovery: recoveredSeconds.map {
                RecoveryRecord(from: 1, to: 101, losing: [lost], atSeconds: $0, after: nil)
            })
    }

    @Test func onlyAMemberIsBelieved() {
        let known = knowledge(members: [1, 2])
        let removal = MembershipReport(name: "pve2", hasRemovedReceiver: true, recoveredSeconds: 9)
        #expect(known.isRemoved(by: removal, of: Self.node(2)))
        #expect(!known.isRemoved(by: removal, of: Self.node(3)), "reinstalled")
        #expect(!known.isRemoved(by: removal, of: Self.node(1)), "a copy of itself")
        #expect(!known.isRemoved(by: MembershipReport(name: "pve2"), of: Self.node(2)))
    }

    @Test func aRecoveryCountsThatNeverKnewThisNode() {
        let known = knowledge(members: [1, 2])
        var report = MembershipReport(name: "pve2", formerReplicas: [55], recoveredSeconds: 9)
        #expect(!known.isRemoved(by: report, of: Self.node(2)), "before this node joined")
        report.formerReplicas.append(102)
        #expect(known.isRemoved(by: report, of: Self.node(2)))
    }

    @Test func anEarlierVersionShowsItsRecoveryByItsNumber() {
        let known = knowledge(members: [1, 2])
        #expect(known.isRemoved(byNumber: 55, of: Self.node(2)))
        #expect(!known.isRemoved(byNumber: 102, of: Self.node(2)))
        #expect(!known.isRemoved(byNumber: 55, of: Self.node(3)))
    }

    @Test func ofTwoRecoveriesTheLaterCounts() {
        let report = { (seconds: UInt64?) in
            MembershipReport(name: "pve9", hasRemovedReceiver: true, recoveredSeconds: seconds)
        }
        let alone = knowledge(members: [1], recoveredSeconds: 50)
        #expect(alone.isRemoved(by: report(51), of: Self.node(9)))
        #expect(!alone.isRemoved(by: report(49), of: Self.node(9)))
        #expect(!alone.isRemoved(by: report(nil), of: Self.node(9)))
        let grown = knowledge(members: [1, 2], recoveredSeconds: 50)
        #expect(!grown.isRemoved(by: report(51), of: Self.node(9)))
    }

    @Test func aHostThatIsJustLeavingIsNotBack() {
        let start = ContinuousClock.now
        let host = ReturnedHost(name: "pve2", isFenced: true)
        var returned = ReturnedHosts()
        returned.record(host, as: Self.node(2), isLost: false, at: start)
        #expect(returned.hosts(at: start + .seconds(9)).isEmpty)
        returned.record(host, as: Self.node(2), isLost: false, at: start + .seconds(10))
        #expect(returned.hosts(at: start + .seconds(11)) == [host])
        #expect(returned.hosts(at: start + .seconds(25)).isEmpty)
    }
}
