import Inventory
import Problems
import TestSupport
import Testing

@testable import ClusterState

/// Sites come to be, and outlast restores and recoveries.
@Suite struct SiteTableTests {
    private let office = TwoSites.Site.office.id
    private let lab = TwoSites.Site.lab.id

    @Test func whatPeopleMadeFollowsItsSiteToItsName() throws {
        let report = try ClusterUnderTest.report(100, on: "pve", "10.0.1.100")
        let sites = try TwoSites { cluster in
            try cluster.apply(.reportGuests([report]), by: 1)
            try cluster.apply(.hideGuest(GuestHiding(report.guest.id, isHidden: true)), by: 1)
            let keys = [
                ProblemKey(.addressContested, "100 10.0.1.100"), ProblemKey(.voterDead, "pve"),
                ProblemKey(.updateRefused, "100"), ProblemKey(.twoHosts, ""),
            ]
            let mutings = keys.map { Muting($0, isMuted: true, in: cluster.state) }
            try cluster.apply(.edit(.mute(mutings)), by: 1)
        }
        #expect(sites.guest(100, at: .office)?.hiding != nil)
        #expect(
            sites.state.mutes.sorted.map(\.description) == [
                "address_contested office:100,10.0.1.100", "two_hosts", "update_refused 100",
                "voter_dead office:pve",
            ])
    }

    @Test func aSiteIsAddedOnce() throws {
        var sites = try TwoSites()
        let branch = try #require(SiteID("branch"))
        let refusals = try [(lab, office), (office, office), (branch, lab), (branch, office)].map {
            try sites.apply(.addSite(SiteAddition($0, beside: $1)), by: .office).refusal
        }
        #expect(
            refusals.map { $0?.description } == [
                "there is a site lab already", "there is a site office already",
                "there is no site lab", nil,
            ])
        #expect(sites.state.sites.all == [branch, lab, office])
    }

    @Test func aHostsNameIsTakenOnlyAtItsOwnSite() throws {
        var sites = try TwoSites()
        try sites.apply(.allowReplacement(name: "lab:pve"), by: .office)
        let outcomes = try [lab, office, .lone, #require(SiteID("none"))].map { site in
            let request = JoinRequest(node: ClusterUnderTest.node(3), name: "pve", site: site)
            return try sites.apply(.requestJoin(request), by: .office)
        }
        #expect(outcomes[0] == .admitted(replacing: ClusterUnderTest.node(2)))
        #expect(outcomes.map(\.refusal?.reason) == [nil, .nameHeld, .nameHeld, .unknownSite])
    }

    @Test func aRecoveryMakesItsSiteHome() throws {
        var sites = try TwoSites()
        let labs = [try TwoSites.host("pve", "10.0.0.2")]
        try sites.apply(.reportHosts([TwoSites.host("pve", "10.0.0.1")]), by: .office)
        try sites.apply(.reportHosts(labs), by: .lab)
        sites.cluster.state.becomeSoleMember(as: ClusterUnderTest.node(2), replica: 110)
        try sites.cluster.restart()
        #expect(sites.state.sites.home == lab && sites.state.sites.others == [office])
        #expect(sites.state.isChange(labs, at: lab))
        try sites.apply(.reportHosts(labs), by: .lab)
        #expect(sites.state.hosts.filter(\.isNameServer).map(\.id) == ["lab:pve"])
    }

    @Test func aBackupThatLacksASiteIsRefused() throws {
        let backup = try ClusterUnderTest(["pve"]).state
        let refusal = try TwoSites().state.refusal(ofRestoring: backup)
        #expect(refusal?.description == "the backup cannot be used: it lacks the site lab")
    }

    @Test func aNewClusterTakesThePlaceOfTheBackupsHome() throws {
        var lost = try TwoSites()
        try lost.see(100, at: .office, "web")
        try lost.see(100, at: .lab, "web")
        try lost.apply(.reportHosts([TwoSites.host("pve", "10.0.0.2")]), by: .lab)
        try lost.apply(.reportHosts([TwoSites.host("pve", "10.0.0.1")]), by: .office)
        var new = try ClusterUnderTest(["pve"])
        new.time = lost.cluster.time
        try new.apply(.reportHosts([TwoSites.host("pve", "10.0.0.9")]), by: 1)
        try new.apply(.reportGuests([ClusterUnderTest.report(101, on: "pve", "10.0.1.101")]), by: 1)
        #expect(new.state.restore(from: lost.state).outcome == .done)
        try new.restart()
        lost.cluster = new
        #expect(new.state.memberList.map(\.name) == ["office:pve"])
        let found = try ["web", "web-lab", "web101", "pve-office", "pve"].map {
            try lost.addresses($0)
        }
        #expect(
            found == [["10.0.1.100"], ["10.0.2.100"], ["10.0.1.101"], ["10.0.0.9"], ["10.0.0.2"]])
    }
}
