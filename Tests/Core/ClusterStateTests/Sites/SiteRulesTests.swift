import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// A site's filters and trust apply to its own guests, and to no others.
@Suite struct SiteRulesTests {
    /// The rules of a lab that had the domain lab.example.
    private static func rules(_ change: (inout NamingPolicy.Mapping) -> Void = { _ in }) throws
        -> SiteRules
    {
        var mapping = NamingPolicy.Mapping(
            domain: try StateUnderTest.name("lab.example"),
            networks: [try #require(CIDR("10.0.2.0/24"))])
        change(&mapping)
        var rules = SiteRules()
        rules.mappings = [mapping]
        return rules
    }

    /// The labels that are answered, of a guest at each site that has chosen one.
    private func chosenNames(in sites: inout TwoSites, _ change: (inout Guest) -> Void) throws
        -> [String]
    {
        for site in [TwoSites.Site.office, .lab] {
            try sites.see(100, at: site, "vm-\(site)") {
                $0.settings.name = "chosen-\(site)"
                change(&$0)
            }
        }
        try sites.cluster.restart()
        return try ["chosen-office", "chosen-lab", "vm-office", "vm-lab"].filter {
            try sites.addresses($0) != []
        }
    }

    @Test func homesTrustInAllIsNoneInAnotherSite() throws {
        var sites = try TwoSites(rules: Self.rules())
        #expect(try chosenNames(in: &sites) { _ in } == ["chosen-office", "vm-lab"])
    }

    @Test(arguments: [TwoSites.Site.office, .lab])
    func aTrustedPoolOrTagCountsAtItsOwnSite(trusting: TwoSites.Site) throws {
        let trust = { (mapping: inout NamingPolicy.Mapping, site: TwoSites.Site) in
            mapping.trustsAll = false
            mapping.trustedPools = site == trusting ? ["infra"] : []
            mapping.trustedTags = site == trusting ? ["infra"] : []
        }
        var sites = try TwoSites(rules: Self.rules { trust(&$0, .lab) }) {
            trust(&$0.settings.naming.mappings[0], .office)
            try $0.apply(.configure($0.settings), by: 1)
        }
        let found = try chosenNames(in: &sites) {
            $0.pool = "infra"
            $0.tags = ["infra"]
        }
        #expect(
            found
                == (trusting == .lab ? ["chosen-lab", "vm-office"] : ["chosen-office", "vm-lab"]))
    }

    @Test(arguments: [true, false])
    func aGuestThatItsSiteLeftOutStaysOut(isOfMapping: Bool) throws {
        let filter = GuestFilter(skippedTags: ["private"])
        var rules = try Self.rules { if isOfMapping { $0.filter = filter } }
        if !isOfMapping { rules.filter = filter }
        var sites = try TwoSites(rules: rules)
        #expect(try chosenNames(in: &sites) { $0.tags = ["private"] } == ["chosen-office"])
    }

    @Test func homesFilterLeavesOutNoGuestOfAnotherSite() throws {
        var sites = try TwoSites(rules: Self.rules()) {
            $0.settings.naming.filter = GuestFilter(onlyTags: ["dns"])
            try $0.apply(.configure($0.settings), by: 1)
        }
        #expect(try chosenNames(in: &sites) { _ in } == ["vm-lab"])
    }

    @Test func aNameThatWasChosenInTheFormerDomainMoves() throws {
        var sites = try TwoSites(rules: Self.rules { $0.trustsAll = true })
        try sites.see(100, at: .lab, "vm") { $0.settings.name = "wiki.lab.example" }
        #expect(try sites.addresses("wiki") == ["10.0.2.100"])
    }

    @Test func trustEndsWithTheSitesOwnNetworks() throws {
        let infra = NamingPolicy.Mapping(
            domain: try StateUnderTest.name("infra.example.com"),
            networks: [try #require(CIDR("10.0.2.128/25"))])
        var sites = try TwoSites(rules: Self.rules { $0.trustsAll = true }) {
            $0.settings.naming.mappings.append(infra)
            try $0.apply(.configure($0.settings), by: 1)
        }
        try sites.see(100, at: .lab, "vm") {
            $0.settings.aliases = ["wiki.example.com", "ldap.infra.example.com"]
        }
        let names = sites.state.publishedNames(
            of: try #require(sites.guest(100, at: .lab)).guest.id)
        #expect(names.map(\.undotted) == ["vm.example.com", "wiki.example.com"])
    }

    @Test func aNameForAllGuestsOfANetworkIsForHomesAlone() throws {
        var sites = try TwoSites {
            let network = $0.settings.naming.mappings[0].networks[0]
            $0.settings.naming.mappings[0].serviceRecords = [
                network: try StateUnderTest.name("workers.example.com")
            ]
            try $0.apply(.configure($0.settings), by: 1)
        }
        try sites.see(100, at: .office, "one")
        try sites.see(100, at: .lab, "two")
        #expect(try sites.addresses("workers") == ["10.0.1.100"])
    }

    @Test func homesNewSettingsKeepTheSitesRules() throws {
        let rules = try Self.rules { $0.trustedPools = ["infra"] }
        var sites = try TwoSites(rules: rules)
        sites.cluster.settings.naming.usesHostNames = true
        try sites.apply(.configure(sites.cluster.settings), by: .office)
        #expect(sites.state.settings.naming.usesHostNames)
        #expect(sites.state.settings.naming.sites == [TwoSites.Site.lab.id: rules])
    }

    @Test func homeSetsNoRulesForItselfOrForNoSite() throws {
        var sites = try TwoSites()
        for site in [TwoSites.Site.office.id, try #require(SiteID("none"))] {
            #expect(
                try sites.apply(.changeSite(.rules(site, SiteRules())), by: .office).refusal != nil)
        }
    }
}
