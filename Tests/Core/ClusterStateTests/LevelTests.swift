import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Which level's rules apply, and when the level rises.
@Suite struct LevelTests {
    private func report(_ number: Int, _ level: UInt32) -> Command.Body {
        .reportMember(
            MemberReport(
                node: ClusterUnderTest.node(number), version: "2", level: level, addresses: []))
    }

    @Test func theLevelRisesOnlyWhenEverybodyCanFollow() throws {
        var cluster = try ClusterUnderTest(level: 8)
        #expect(cluster.state.level == 8)
        try cluster.apply(report(1, 9), by: 1)
        try cluster.apply(report(2, 9), by: 2)
        let early = try cluster.apply(.raiseLevel(9), by: 1, term: 1)
        #expect(early.refusal == .levelUnsupported(.member("pve3")))
        #expect(cluster.state.level == 8 && cluster.state.zones.rules.level == 8)
        try cluster.apply(report(3, 9), by: 3)
        #expect(try cluster.apply(.raiseLevel(9), by: 1, term: 1) == .done)
        #expect(cluster.state.level == 9 && cluster.state.zones.rules.level == 9)
        try cluster.restart()
        #expect(cluster.state.level == 9 && cluster.state.zones.rules.level == 9)
        let again = try cluster.apply(.raiseLevel(9), by: 1, term: 1)
        #expect(again.refusal == .levelNotHigher(current: 9))
    }

    @Test func onlyMembersAreNameServers() throws {
        var cluster = try ClusterUnderTest(["pve1", "pve2"])
        let apex = try StateUnderTest.name("example.com")
        func servers(among names: [String]) throws -> Int? {
            try cluster.apply(.reportHosts(names.map { Host(name: $0, addresses: []) }), by: 1)
            try cluster.restart()
            return cluster.state.zones.zones[apex]?.allSets.first { $0.key.type == .ns }?.data.count
        }
        let hosts = ["pve1", "pve2", "pve3"]
        #expect(try servers(among: hosts) == 2)
        var leaving = MemberReport(
            node: ClusterUnderTest.node(2), version: "2", level: 9, addresses: [])
        leaving.isUninstalled = true
        try cluster.apply(.reportMember(leaving), by: 2)
        try cluster.restart()
        #expect(try servers(among: hosts) == 1)
        #expect(try servers(among: ["other1", "other2", "other3"]) == 3)
    }

    @Test func aProgramThatCannotFollowStops() throws {
        var cluster = try ClusterUnderTest(level: 8, knownLevels: 8...8)
        for number in 1...3 { try cluster.apply(report(number, 9), by: number) }
        let digest = cluster.state.digest
        #expect(throws: ClusterStateError.levelTooHigh(9, supported: 8)) {
            try cluster.apply(.raiseLevel(9), by: 1, term: 1)
        }
        #expect(cluster.state.digest == digest)
        let snapshot = try ClusterUnderTest(level: 9).state.snapshot()
        #expect(throws: ClusterStateError.levelTooHigh(9, supported: 8)) {
            try ReplicatedState(snapshot: snapshot, knownLevels: 8...8)
        }
        #expect(throws: ClusterStateError.levelTooHigh(9, supported: 8)) {
            try ClusterUnderTest(level: 9, knownLevels: 8...8)
        }
    }
}

/// Which clock counts for what, and which leader is heard.
@Suite struct ClockTests {
    private let lead = ReplicatedState.clockLeadSeconds

    @Test func oneClockFarAheadPutsSerialsForwardByLittleAndLetsNothingExpire() throws {
        var cluster = try ClusterUnderTest()
        let guest = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.1")
        try cluster.apply(.reportGuests([guest]), by: 1)
        try cluster.apply(.reportGone([guest.guest.id]), by: 1)
        let start = cluster.time
        cluster.time = start + 10 * 365 * 86_400
        let late = try ClusterUnderTest.report(102, on: "pve2", "10.0.0.2")
        try cluster.apply(.reportGuests([late]), by: 2)
        #expect(cluster.state.clockSeconds == start + lead)
        #expect(cluster.state.guests.count == 2)
        for zone in cluster.state.zones.zones.values {
            #expect(UInt64(zone.serial.number) <= start + lead)
        }
        // Nor if this member leads, however often it announces its time.
        for _ in 0..<100 { try cluster.apply(.advance, by: 2, term: 1) }
        #expect(cluster.state.leaderClockSeconds <= start + lead)
        #expect(cluster.state.guests[guest.guest.id] != nil)
    }

    @Test func afterALongSilenceMostOfTheVotersSayHowLateItIs() throws {
        var cluster = try ClusterUnderTest()
        let start = cluster.time
        cluster.time += 90 * 86_400
        try cluster.apply(.advance, by: 1, term: 1)
        #expect(cluster.state.leaderClockSeconds == start + lead)
        try cluster.restart()
        try cluster.apply(.pausePublishing(false), by: 3)
        try cluster.apply(.advance, by: 1, term: 1)
        #expect(cluster.state.leaderClockSeconds == cluster.time)
        #expect(cluster.state.clockSeconds == cluster.time)
        #expect(
            cluster.state.nextAdvanceSeconds
                == cluster.time + ReplicatedState.advanceIntervalSeconds)
    }

    @Test func aClockThatStaysBehindHoldsNothingUp() throws {
        var cluster = try ClusterUnderTest()
        try cluster.advance(by: 500)
        let advanced = cluster.state.leaderClockSeconds
        cluster.time = 5
        try cluster.apply(.advance, by: 2, term: 1)
        #expect(cluster.state.leaderClockSeconds == advanced)
        #expect(cluster.state.clockSeconds >= advanced)
    }

    @Test func whoseClockIsOffIsReportedByMostOfTheVoters() throws {
        var cluster = try ClusterUnderTest()
        try cluster.advance(by: 500)
        let right = cluster.time
        let offset = { (state: ReplicatedState, number: Int, seconds: UInt64) in
            state.clockOffset(
                of: ClusterUnderTest.node(number), atSeconds: seconds, isCurrent: true)
        }
        // One of three clocks is an hour ahead: the common time follows it only a little.
        cluster.time = right + 3_600
        try cluster.apply(.pausePublishing(false), by: 3)
        #expect(cluster.state.clockSeconds == right + lead)
        #expect(offset(cluster.state, 1, right + 1) == 0)
        #expect(offset(cluster.state, 3, right + 3_600) == 3_600)
        #expect(offset(cluster.state, 1, right - 3_600) == -3_600)
        // A member that was silent for a while is not blamed for it.
        #expect(offset(cluster.state, 1, right + 150) == 0)
        let stale = cluster.state.clockOffset(of: nil, atSeconds: right + 9_000, isCurrent: false)
        #expect(stale == 0)
    }

    @Test func ofTwoClocksThatDifferBothAreReported() throws {
        var cluster = try ClusterUnderTest(["pve1", "pve2"])
        let right = cluster.time
        cluster.time = right + 3_600
        try cluster.apply(.pausePublishing(false), by: 2)
        let offsets = [(1, right), (2, right + 3_600)].map { number, seconds in
            cluster.state.clockOffset(
                of: ClusterUnderTest.node(number), atSeconds: seconds, isCurrent: true)
        }
        #expect(offsets == [-3_600, 3_600])
    }

    @Test func theLargestTimeIsNoCrash() throws {
        var cluster = try ClusterUnderTest(["pve1"])
        let guest = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.1")
        try cluster.apply(.reportGuests([guest]), by: 1)
        cluster.time = .max
        try cluster.apply(.advance, by: 1, term: 1)
        try cluster.apply(.reportGone([guest.guest.id]), by: 1)
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        let claim = ClaimRequest(pool: pool, key: .token("a"), strategy: .sequential)
        try cluster.apply(.claim(claim), by: 1)
        try cluster.restart()
        // The end of the year 9999.
        #expect(cluster.state.leaderClockSeconds == 253_402_300_799)
    }

    @Test func aDeposedLeaderIsNotHeard() throws {
        var cluster = try ClusterUnderTest()
        cluster.settings.providers["powerdns"] = ProviderSettings()
        try cluster.apply(
            .configure(cluster.settings, ConfigureConditions(isApproved: true)), by: 1)
        let guest = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.1")
        try cluster.apply(.reportGuests([guest]), by: 1)
        let key = try StateUnderTest.key("web101.example.com")
        let report = WriteReport(
            provider: "powerdns", zone: "example.com.", plannedAtIndex: cluster.state.index,
            done: [key], counted: 1)
        let done = Command.Body.recordWrites(report)
        try cluster.apply(.advance, by: 2, term: 8)
        for body in [done, .markPending(provider: "powerdns", keys: [key]), .advance] {
            #expect(try cluster.apply(body, by: 1, term: 7).refusal == .deposed(term: 8))
            #expect(try cluster.apply(body, by: 1).refusal?.reason == .notLeader)
        }
        try cluster.restart()
        #expect(cluster.state.providers["powerdns"]?.pending[key] != nil)
        #expect(try cluster.apply(done, by: 2, term: 8) == .done)
        #expect(cluster.state.providers["powerdns"]?.pending[key] == nil)
        #expect(cluster.state.leaderTerm == 8)
    }
}
