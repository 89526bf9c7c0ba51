import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// A site is removed, or leaves. Both sites have a guest 100 with an alias, and a claim.
@Suite struct SiteEndTests {
    private var sites: TwoSites
    private let lab = TwoSites.Site.lab.id
    private let printer: ManualEntry

    init() throws {
        sites = try TwoSites()
        for site in [TwoSites.Site.office, .lab] {
            try sites.see(100, at: site, "web")
            try sites.claim("of \(site)", at: site)
            var overrides = GuestOverrides()
            overrides.aliases = ["www\(site.rawValue).example.com"]
            let id = try #require(sites.guest(100, at: site)).guest.id
            #expect(
                try sites.apply(
                    .edit(.guest(GuestEdit(id, from: .init(), to: overrides))), by: site
                ).refusal == nil)
        }
        printer = ManualEntry(
            ScopedAddress(try #require(IPAddress("10.0.2.9"))),
            name: try StateUnderTest.name("printer.example.com"),
            mac: nil, note: "in the attic")
        let edit = EntryEdit([.init(from: nil, to: printer)]).expecting(sites.state)
        #expect(try sites.apply(.edit(.entries(edit)), by: .office).refusal == nil)
    }

    /// Lab's state after it has left. Its own file has the domain lab.example.
    private func departed() throws -> TwoSites {
        var file = sites.cluster.settings
        file.naming.zones = [try StateUnderTest.name("lab.example")]
        file.naming.mappings[0].domain = file.naming.zones[0]
        var alone = sites
        alone.cluster.state = SiteDeparture(of: lab, from: sites.state, under: file)
            .state(as: ClusterID(high: 7, low: 7))
        try alone.cluster.restart()
        return alone
    }

    @Test mutating func aSiteWithMembersIsNotRemoved() throws {
        #expect(
            try sites.apply(.changeSite(.remove(lab)), by: .office).refusal
                == .unusableSite(.siteWithMembers(lab)))
    }

    @Test mutating func homeKeepsItsOwnAndIsAloneAgain() throws {
        try sites.removeLab()
        try sites.cluster.restart()
        #expect(sites.state.sites.all == [.lone] && sites.state.guests.keys.map(\.vmid) == [100])
        #expect(sites.state.claims.map(\.key) == [.token("of office")])
        let found = try ["web", "web-lab", "printer"].map { try sites.addresses($0) }
        #expect(found == [["10.0.1.100"], [], ["10.0.2.9"]])
    }

    @Test(arguments: ["next", "of lab"])
    mutating func theAddressOfARemovedSitesClaimIsNotTheNextOne(key: String) throws {
        let former = try #require(sites.state.claims(at: lab).first).scopedAddress
        try sites.removeLab()
        var request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/8"))), key: .token(key),
            strategy: .sequential)
        request.site = .lone
        #expect(try sites.apply(.claim(request), by: .office).refusal == nil)
        #expect(!sites.state.claims.map(\.scopedAddress).contains(former))
    }

    @Test func whoLeavesKeepsItsEditsItsClaimsAndTheEntries() throws {
        let alone = try departed()
        #expect(alone.state.sites.all == [.lone] && alone.state.guests.keys.map(\.vmid) == [100])
        #expect(alone.state.claims.map(\.key) == [.token("of lab")])
        #expect(try alone.addresses("web", in: "lab.example") == ["10.0.2.100"])
        #expect(alone.state.guest(numbered: 100)?.guest.overrides.aliases == ["www2.lab.example"])
        #expect(try alone.addresses("printer", in: "lab.example") == ["10.0.2.9"])
        #expect(alone.state.manualEntries.map(\.note) == [printer.note])
        #expect(alone.state.zones.zones[try StateUnderTest.name("example.com")] == nil)
    }

    @Test func whoLeavesGivesNoAddressOfASharedNetwork() throws {
        var state = try departed().state
        let request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/8"))), key: .token("next"),
            strategy: .sequential)
        let step = state.execute(Command(.claim(request), atSeconds: state.clockSeconds), by: nil)
        #expect(step.outcome.refusal == .subnetFull(.sharedPool(request.pool)))
        #expect(request.withChosenAddresses(in: state, limit: 8).chosen == nil)
    }

    @Test mutating func anInstallationThatIsJoiningStoresNothingOfPeoples() throws {
        let request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/8"))), key: .token("late"),
            strategy: .sequential)
        try sites.apply(.changeSite(.close(untilSeconds: sites.cluster.time + 300)), by: .office)
        #expect(try sites.apply(.claim(request), by: .office).refusal != nil)
        try sites.see(101, at: .office, "db")
        try sites.cluster.advance(by: 400)
        #expect(try sites.apply(.claim(request), by: .office).refusal == nil)
    }

    @Test func whatPeopleMadeIsCountedBeforeAJoin() throws {
        #expect(try ClusterUnderTest().state.ownData.isEmpty)
        #expect(
            sites.state.ownData.map { "\($0.kind) \($0.count)" } == [
                "entry 1", "claim 2", "guestEdit 2",
            ])
    }
}
