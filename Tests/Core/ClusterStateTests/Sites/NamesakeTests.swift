import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// A name stays with the site that had it first.
@Suite struct NamesakeTests {
    private var sites: TwoSites

    init() throws {
        sites = try TwoSites()
        try sites.see(100, at: .office, "web")
        try sites.see(101, at: .lab, "web")
    }

    private func expect(
        web: String?, lab: String?, sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
        let found = try ["web", "web-lab", "web-office"].map { try sites.addresses($0).first }
        #expect(found == [web, lab, nil], sourceLocation: sourceLocation)
    }

    private mutating func configure() throws {
        let approved = ConfigureConditions(isApproved: true)
        try sites.apply(.configure(sites.cluster.settings, approved), by: .office)
    }

    private mutating func moveToNewDomain() throws {
        let domain = try StateUnderTest.name("example.org")
        sites.cluster.settings.naming.zones = [domain]
        sites.cluster.settings.naming.mappings[0].domain = domain
        try configure()
    }

    private mutating func mapLabsNetwork() throws {
        let mapping = NamingPolicy.Mapping(
            domain: try StateUnderTest.name("lab.example.com"),
            networks: [try #require(CIDR("10.0.2.0/24"))])
        sites.cluster.settings.naming.mappings.append(mapping)
        try configure()
    }

    @Test mutating func theLaterGuestGetsItsSiteIntoItsName() throws {
        try sites.cluster.restart()
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
        let pointer = sites.state.zones.set(try StateUnderTest.key("101.2.0.10.in-addr.arpa", .ptr))
        #expect(pointer?.presentations == ["web-lab.example.com."])
    }

    @Test mutating func homeGivesWayToo() throws {
        try sites.see(102, at: .lab, "db")
        try sites.see(103, at: .office, "db")
        #expect(try sites.addresses("db") == ["10.0.2.102"])
        #expect(try sites.addresses("db-office") == ["10.0.1.103"])
    }

    @Test mutating func aStoppedGuestKeepsItsNameFromOtherSitesOnly() throws {
        try sites.see(100, at: .office, "web") { $0.runState = .stopped }
        try sites.cluster.advance(by: 4_000)
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
        try sites.see(102, at: .office, "web")
        try expect(web: "10.0.1.102", lab: "10.0.2.101")
    }

    @Test mutating func aWithdrawnGuestKeepsItsNameForAMonth() throws {
        sites.cluster.settings.naming.withdrawsStopped = true
        try configure()
        for seconds: UInt64 in [200, 30 * 86_400] {
            try sites.see(100, at: .office, "web") { $0.runState = .stopped }
            try sites.cluster.advance(by: seconds)
        }
        try sites.see(100, at: .office, "web") {
            $0.runState = .stopped
            $0.tags = ["idle"]
        }
        try sites.cluster.restart()
        try sites.see(101, at: .lab, "web") { $0.tags = ["again"] }
        try expect(web: nil, lab: "10.0.2.101")
        try sites.see(100, at: .office, "web")
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
    }

    @Test(arguments: [false, true])
    mutating func notesTakeNoNameFromAWithdrawnGuest(isService: Bool) throws {
        sites.cluster.settings.naming.withdrawsStopped = true
        try configure()
        try sites.see(100, at: .office, "web") { $0.runState = .stopped }
        try sites.see(102, at: .lab, "trial") {
            if isService { $0.settings.service = "web" } else { $0.settings.aliases = ["web"] }
        }
        try sites.cluster.restart()
        #expect(!sites.state.zones.hasRecords(at: try StateUnderTest.name("web.example.com")))
        try sites.see(100, at: .office, "web")
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
        #expect(try sites.addresses("trial") == ["10.0.2.102"])
    }

    @Test mutating func aGuestThatIsMadeAnewInTimeKeepsTheNameAtItsSite() throws {
        try sites.destroy(100, at: .office)
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
        try sites.see(102, at: .office, "web")
        try sites.cluster.advance(by: 4_000)
        try expect(web: "10.0.1.102", lab: "10.0.2.101")
    }

    @Test mutating func theNamePassesOnOnceItsGuestIsGone() throws {
        try sites.destroy(100, at: .office)
        try sites.cluster.advance(by: 4_000)
        try expect(web: "10.0.2.101", lab: nil)
    }

    @Test(arguments: [TwoSites.Site.office, .lab])
    mutating func aRenamedGuestEndsTheClash(site: TwoSites.Site) throws {
        try sites.see(site == .office ? 100 : 101, at: site, "shop")
        try expect(web: site == .office ? "10.0.2.101" : "10.0.1.100", lab: nil)
        #expect(try sites.addresses("shop").count == 1 && sites.addresses("shop-lab") == [])
    }

    @Test mutating func anEditOfTheNameCanBeUndoneAMonthLater() throws {
        let id = try #require(sites.guest(100, at: .office)).guest.id
        var edited = GuestOverrides()
        edited.name = "shop"
        try sites.apply(.edit(.guest(GuestEdit(id, from: .init(), to: edited))), by: .office)
        try sites.cluster.advance(by: 30 * 86_400)
        try sites.cluster.restart()
        try expect(web: nil, lab: "10.0.2.101")
        try sites.apply(.edit(.guest(GuestEdit(id, from: edited, to: .init()))), by: .office)
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
    }

    @Test mutating func bothKeepTheirLabelsInANewDomain() throws {
        try moveToNewDomain()
        #expect(try sites.addresses("web", in: "example.org") == ["10.0.1.100"])
        #expect(try sites.addresses("web-lab", in: "example.org") == ["10.0.2.101"])
    }

    @Test mutating func aNameInAnotherDomainIsNoClash() throws {
        try mapLabsNetwork()
        #expect(try sites.addresses("web", in: "lab.example.com") == ["10.0.2.101"])
    }

    @Test mutating func notesTakeNoNameFromAStoppedGuestOfAnotherSite() throws {
        try sites.see(100, at: .office, "web") { $0.runState = .stopped }
        try sites.cluster.advance(by: 4_000)
        try sites.see(102, at: .lab, "trial") { $0.settings.name = "web" }
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
        #expect(try sites.addresses("trial") == ["10.0.2.102"])
    }

    @Test mutating func notesTakeNoNameFromAGuestThatIsMadeAnew() throws {
        try sites.see(101, at: .lab, "web") { $0.settings.name = "web" }
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
        try sites.destroy(100, at: .office)
        try expect(web: "10.0.1.100", lab: "10.0.2.101")
        try sites.see(102, at: .office, "web")
        try sites.cluster.advance(by: 4_000)
        try expect(web: "10.0.1.102", lab: "10.0.2.101")
    }

    @Test mutating func aClashInOneDomainCostsNoNameInAnother() throws {
        try mapLabsNetwork()
        try sites.see(100, at: .office, "web") { try $0.addNIC(at: "10.0.2.50") }
        try sites.cluster.restart()
        try expect(web: "10.0.1.100", lab: nil)
        let found = try ["web", "web-office"].map { try sites.addresses($0, in: "lab.example.com") }
        #expect(found == [["10.0.2.101"], ["10.0.2.50"]])
    }

    @Test mutating func aWithdrawnGuestKeepsItsNameInANewDomainUntilItIsRenamed() throws {
        sites.cluster.settings.naming.withdrawsStopped = true
        try sites.see(100, at: .office, "web") { $0.runState = .stopped }
        try configure()
        try moveToNewDomain()
        #expect(try sites.addresses("web", in: "example.org") == [])
        try sites.see(100, at: .office, "shop") { $0.runState = .stopped }
        #expect(try sites.addresses("web", in: "example.org") == ["10.0.2.101"])
    }

    @Test mutating func aGuestThatRegainsOneOfItsNamesIsTheSameAfterARestart() throws {
        sites.cluster.settings.naming.withdrawsStopped = true
        try mapLabsNetwork()
        try sites.see(102, at: .office, "db") { try $0.addNIC(at: "10.0.2.50") }
        try sites.see(102, at: .office, "db") { $0.runState = .stopped }
        try sites.cluster.advance(by: 4_000)
        try sites.see(102, at: .office, "db")
        try sites.cluster.restart()
        #expect(try sites.addresses("db") == ["10.0.1.102"])
    }

    @Test mutating func aNameWithTheSiteInItCanBeTakenToo() throws {
        try sites.see(102, at: .office, "db")
        try sites.see(103, at: .office, "db-lab")
        try sites.see(104, at: .lab, "db")
        try sites.cluster.restart()
        let found = try ["db", "db-lab", "db-lab-lab"].map { try sites.addresses($0) }
        #expect(found == [["10.0.1.102"], ["10.0.1.103"], ["10.0.2.104"]])
    }

    @Test mutating func theSecondHostOfANameIsNoNameServer() throws {
        try sites.apply(.reportHosts([TwoSites.host("pve", "10.0.0.1")]), by: .office)
        try sites.apply(.reportHosts([TwoSites.host("pve", "10.0.0.2")]), by: .lab)
        try sites.cluster.restart()
        #expect(try sites.addresses("pve") == ["10.0.0.1"])
        #expect(try sites.addresses("pve-lab") == ["10.0.0.2"])
        let servers = sites.state.zones.set(try StateUnderTest.key("example.com", .ns))
        #expect(servers?.presentations == ["pve.example.com."])
    }

    @Test mutating func hostsAndGuestsOfTwoSitesLeaveEachOtherTheirNames() throws {
        try sites.see(102, at: .office, "nas")
        let hosts = try [TwoSites.host("nas", "10.0.0.2"), TwoSites.host("box", "10.0.0.3")]
        try sites.apply(.reportHosts(hosts), by: .lab)
        try sites.see(103, at: .office, "box")
        let found = try ["nas", "nas-lab", "box", "box-office"].map { try sites.addresses($0) }
        #expect(found == [["10.0.1.102"], ["10.0.0.2"], ["10.0.0.3"], ["10.0.1.103"]])
        try sites.apply(.reportHosts([hosts[0]]), by: .lab)
        #expect(try sites.addresses("box") == ["10.0.1.103"])
    }

    @Test mutating func aGuestThatIsNotPublishedKeepsNoHostFromItsName() throws {
        try sites.see(102, at: .office, "nas") { $0.isTemplate = true }
        try sites.apply(.reportHosts([TwoSites.host("nas", "10.0.0.2")]), by: .lab)
        #expect(try sites.addresses("nas") == ["10.0.0.2"])
    }
}

extension Guest {
    fileprivate mutating func addNIC(at address: String) throws {
        var nic = GuestInterface(key: "net1")
        nic.mac = ClusterUnderTest.mac(9_000)
        nic.bridge = "vmbr1"
        nic.addresses = [
            GuestAddress(try #require(InterfaceAddress(address + "/24")), origin: .agent)
        ]
        interfaces.append(nic)
    }
}
