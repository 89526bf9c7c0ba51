import Testing

@testable import ClusterState

/// Who reports for a site, and when it is away.
@Suite struct SiteAttendanceTests {
    private let now = ClusterUnderTest.start

    /// Seats on the hosts pve1 and so on, which have been silent for so long.
    private func seats(_ silences: UInt64?...) -> [SiteAttendance.Seat] {
        silences.enumerated().map {
            .init(ClusterUnderTest.node($0 + 1), on: "pve\($0 + 1)", silentSeconds: $1)
        }
    }

    @Test func theReporterStaysUntilItIsSilent() {
        var attendance = SiteAttendance()
        var reporters: [UInt64?] = []
        for found in [
            seats(nil, nil), seats(29, nil), seats(30, nil), seats(nil, nil), seats(40, 40),
        ] {
            attendance = attendance.updated(by: found, atSeconds: now)
            reporters.append(attendance.reporter?.low)
        }
        #expect(reporters == [1, 1, 2, 2, nil])
    }

    @Test func aNewLeaderGoesOnCounting() {
        let silent = SiteAttendance().updated(by: seats(60, 40), atSeconds: now)
        #expect(silent.silentSinceSeconds == now - 40 && !silent.isAway)
        #expect(silent.updated(by: seats(1, 1), atSeconds: now + 1_759) == silent)
        let away = silent.updated(by: seats(1, 1), atSeconds: now + 1_760)
        #expect(away.isAway && away.silentHosts == ["pve1", "pve2"])
        let back = away.updated(by: seats(2, nil), atSeconds: now + 1_800)
        #expect(!back.isAway && back.silentSinceSeconds == nil && back.silentHosts == ["pve1"])
    }

    @Test func theGuestsOfASiteThatIsAwayKeepTheirNames() throws {
        var sites = try TwoSites()
        try sites.see(100, at: .lab, "web")
        let away = SiteAttendance().updated(by: seats(2_000), atSeconds: now)
        try sites.apply(.changeSite(.attendance(TwoSites.Site.lab.id, away)), by: .office)
        try sites.cluster.advance(by: 40 * 86_400)
        try sites.see(101, at: .office, "web")
        try sites.cluster.restart()
        #expect(
            try ["web", "web-office"].map { try sites.addresses($0) } == [
                ["10.0.2.100"], ["10.0.1.101"],
            ])
    }
}
