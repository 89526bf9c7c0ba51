import ClusterState
import Inventory
import Testing

/// The voters' clocks were ahead for a moment, and are right again.
@Suite struct WrongClockTests {
    private static let year: UInt64 = 365 * 86_400

    private func report(by number: Int, in cluster: inout ClusterUnderTest) throws {
        let node = ClusterUnderTest.node(number)
        #expect(cluster.state.isReportDue(from: node, atSeconds: cluster.time))
        try cluster.apply(
            .reportMember(MemberReport(node: node, version: "1", level: 3, addresses: [])),
            by: number)
    }

    @Test(arguments: [7_200, year]) func whatBeganMeanwhileEndsInTime(lead: UInt64) throws {
        var cluster = try ClusterUnderTest()
        try cluster.advance(by: lead)
        let pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
        try cluster.apply(
            .claim(ClaimRequest(pool: pool, key: .token("a"), strategy: .sequential)), by: 1)
        let guest = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.1")
        try cluster.apply(.reportGuests([guest]), by: 1)
        try cluster.apply(.reportGone([guest.guest.id]), by: 1)
        try cluster.restart()

        cluster.time = ClusterUnderTest.start + 60
        try report(by: 1, in: &cluster)
        try cluster.apply(.turnClockBack, by: 1, term: 1)
        #expect(
            cluster.state.leaderClockSeconds == ClusterUnderTest.start + lead,
            "one clock is not most")
        try report(by: 2, in: &cluster)
        #expect(cluster.state.hasClockJumped(over: cluster.time))
        try cluster.apply(.turnClockBack, by: 1, term: 1)
        try cluster.restart()
        #expect(
            cluster.state.clockOffset(
                of: ClusterUnderTest.node(1), atSeconds: cluster.time, isCurrent: false) == 0)
        try cluster.advance(by: 599)
        #expect(cluster.state.guests.count == 1 && cluster.state.claims.count == 1)
        try cluster.advance(by: 1_201)
        #expect(cluster.state.guests.isEmpty && cluster.state.claims.isEmpty)
    }

    /// The leader then waits before it believes them.
    @Test func clocksThatAreBehindExplainNoLeap() throws {
        var cluster = try ClusterUnderTest()
        try cluster.advance(by: 36_000)
        #expect(!cluster.state.hasClockJumped(over: ClusterUnderTest.start - Self.year))
    }
}
