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

    @Test func onlyAMemberThatHasNeverHeardOfThisNodeIsOfAnotherLog() {
        var known = knowledge(members: [1, 2])
        var report = MembershipReport(name: "pve3", standing: .init(isMember: true))
        #expect(known.isRival(Self.node(3), by: report))
        #expect(!known.isRival(Self.node(2), by: report), "it was away when this node joined")
        report.members = [.init(replica: 101, identity: "", addresses: [])]
        #expect(!known.isRival(Self.node(3), by: report), "this node was away")
        report = MembershipReport(name: "pve3", standing: .init(isMember: false))
        #expect(!known.isRival(Self.node(3), by: report), "it waits to join")
        report.standing?.isMember = true
        known.formerMembers = [Self.node(3)]
        #expect(!known.isRival(Self.node(3), by: report))
    }

    @Test func theTermsOfAMemberThatLacksAStartDoNotCount() {
        var known = knowledge(members: [1, 2])
        known.terms = TermHistory(
            beginnings: [.init(term: 4, index: 17, formerTerm: 3)],
            latest: .init(term: 4, index: 18))
        var report = MembershipReport(name: "pve2", standing: .init(isMember: true))
        report.standing?.terms = TermHistory(beginnings: [], latest: .init(term: 3, index: 40))
        report.standing?.starts = StartHistory(latest: 7, recent: [5, 7])
        let own = StartHistory(latest: 1, recent: [1])
        for (start, isLacking) in [(UInt64(7), false), (6, true)] {
            known.latestStarts = [Self.node(2): start]
            #expect(known.isOldCopy(own, by: report, of: Self.node(2)) == !isLacking)
            #expect(known.isOldCopy(Self.node(2), by: report) == isLacking)
        }
    }

    @Test func aRecoveryCountsThatNeverKnewThisNode() {
        let known = knowledge(members: [1, 2])
        var report = MembershipReport(name: "pve2", formerReplicas: [55], recoveredSeconds: 9)
        #expect(!known.isRemoved(by: report, of: Self.node(2)), "before this node joined")
        report.formerReplicas.append(102)
        #expect(known.isRemoved(by: report, of: Self.node(2)))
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
