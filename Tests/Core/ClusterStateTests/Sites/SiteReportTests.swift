import Inventory
import Records
import TestSupport
import Testing

@testable import ClusterState

/// What a member reports changes its own site, and no other.
@Suite struct SiteReportTests {
    @Test func bothSitesHaveAGuest100() throws {
        var sites = try TwoSites()
        try sites.see(100, at: .office, "web")
        try sites.see(100, at: .lab, "test") { $0.id = GuestID(vmid: $0.id.vmid, incarnation: "b") }
        try sites.cluster.restart()
        #expect(try sites.addresses("web") == ["10.0.1.100"])
        #expect(try sites.addresses("test") == ["10.0.2.100"])
        #expect(sites.state.guests.keys.sorted().map(\.description) == ["lab:100", "office:100"])
    }

    @Test func aGuestOfAnotherSiteIsNeitherChangedNorDestroyed() throws {
        var sites = try TwoSites()
        try sites.see(100, at: .office, "web")
        let before = try #require(sites.guest(100, at: .office))
        let reports = try [100, 101].map { try TwoSites.report($0, at: .office, "other") }
        let own = try TwoSites.report(102, at: .lab, "own")
        #expect(try sites.apply(.reportGuests(reports + [own]), by: .lab) == .dropped(reports: 2))
        #expect(try sites.apply(.reportGone([before.guest.id]), by: .lab) == .dropped(reports: 1))
        #expect(sites.guest(100, at: .office) == before && sites.guest(101, at: .office) == nil)
        // The leader covers for no host of another site either.
        #expect(try sites.apply(.reportGone([own.guest.id]), by: .office) == .dropped(reports: 1))
        #expect(try sites.addresses("own") == ["10.0.2.102"])
    }

    @Test func aReportFromBeforeTheSiteHadItsNameMakesNoSecondGuest() throws {
        let report = try ClusterUnderTest.report(100, on: "pve", "10.0.1.100")
        var sites = try TwoSites { try $0.apply(.reportGuests([report]), by: 1) }
        #expect(try sites.apply(.reportGuests([report]), by: .office) == .dropped(reports: 1))
        #expect(sites.state.guests.keys.map(\.description) == ["office:100"])
    }

    @Test func eachSiteHasItsOwnHostsAndLinks() throws {
        var sites = try TwoSites()
        try sites.apply(.reportHosts([TwoSites.host("pve", "10.0.0.1")]), by: .office)
        let labs = try [TwoSites.host("old", "10.0.0.3"), TwoSites.host("pve", "10.0.0.2")]
        try sites.apply(.reportHosts(labs), by: .lab)
        for site in [TwoSites.Site.office, .lab] {
            let bridge = HostLink(name: "\(site)0", kind: .bridge(hasVLANs: false))
            let links = HostLinks(node: "pve", links: [bridge], hasPendingChanges: false)
            #expect(try sites.apply(.reportLinks(links), by: site) == .done)
        }
        #expect(!sites.state.isChange(labs, at: TwoSites.Site.lab.id))
        try sites.apply(.reportHosts([labs[1]]), by: .lab)
        try sites.cluster.restart()
        #expect(sites.state.hosts.map(\.id) == ["lab:pve", "office:pve"])
        #expect(
            sites.state.links.mapValues { $0.links.map(\.name) } == [
                "office:pve": ["office0"], "lab:pve": ["lab0"],
            ])
    }

    @Test func eachSiteHasItsOwnSDN() throws {
        var sites = try TwoSites()
        let address = try #require(IPAddress("10.0.9.5"))
        let subnet = SDNLayout.Subnet(
            vnet: "vnet1", prefix: try #require(CIDR("10.0.9.0/24")), gateway: nil, dhcpRanges: [])
        let layout = SDNLayout(vnets: ["vnet1": .init(zone: "zone1", vlan: nil)], subnets: [subnet])
        let entry = try #require(SDNEntry(address, zone: "zone1", vmid: 100))
        let zone = try StateUnderTest.name("sdn.example.com")
        try sites.apply(.changeSDN(SDNChange(layout: layout, entries: [entry])), by: .lab)
        try sites.apply(.reportSDN(SDNPublishing(zones: [zone])), by: .lab)
        try sites.apply(.changeSDN(SDNChange(layout: SDNLayout(), removed: [entry])), by: .office)
        try sites.apply(.reportSDN(SDNPublishing()), by: .office)
        try sites.cluster.restart()
        #expect(
            sites.state.sdn.entries(of: ScopedAddress(address)).map(\.owner) == ["guest lab:100"])
        #expect(sites.state.sdn.publishing.zones == [zone])
        let request = ClaimRequest(
            pool: ClaimPool(subnet.prefix), key: .token("new"), strategy: .exactly(address))
        #expect(try sites.apply(.claim(request), by: .office).refusal != nil)
    }

    @Test func onlyAGuestsOwnSiteSaysWhatIsBehindIt() throws {
        var sites = try TwoSites()
        try sites.see(100, at: .office, "web")
        let guest = try #require(sites.guest(100, at: .office)).guest
        let pool = ClaimPool(try #require(CIDR("10.0.1.0/24")))
        var device = Device(
            try #require(IPAddress("10.0.1.50")), mac: try #require(guest.interfaces[0].mac),
            isReply: false)
        device.port = Device.Port(vmid: guest.id.vmid, interface: "net0")
        let seen = Command.Body.reportDevices(DeviceReport([device], in: pool))
        let silent = Command.Body.reportDevices(DeviceReport([], in: pool, silent: [device.key]))
        var counts: [Int] = []
        for (body, site): (Command.Body, TwoSites.Site) in [
            (seen, .lab), (seen, .office), (silent, .lab), (silent, .office),
        ] {
            try sites.apply(body, by: site)
            counts.append(
                sites.state.deviceStore.behindGuests.at(ScopedAddress(device.address)).count)
        }
        #expect(counts == [0, 1, 1, 0])
    }

    @Test(arguments: [TwoSites.Site.office, .lab])
    func aHeardAddressIsJudgedByTheBridgesOfItsOwnSite(site: TwoSites.Site) throws {
        var sites = try TwoSites {
            var lan = Network(try #require(CIDR("10.0.1.0/24")))
            lan.name = "lan"
            lan.bridges = ["vmbr0"]
            $0.settings.networks = [lan]
            try $0.apply(.configure($0.settings), by: 1)
        }
        try sites.see(100, at: site, "quiet") { $0.interfaces[0].addresses = [] }
        let guest = try #require(sites.guest(100, at: site)).guest
        let heard = HeardAddress(
            try #require(IPAddress("10.0.2.7")), evidence: .announcement, sinceSeconds: 0)
        var validator = HeardAddressValidator(sites.state)
        #expect(
            validator.rejection(of: heard, on: guest.interfaces[0], of: guest)
                == (site == .office ? .otherNetwork : nil))
    }

    @Test func aClaimIsForTheGuestOfItsOwnSite() throws {
        var sites = try TwoSites()
        let address = try #require(IPAddress("10.0.2.100"))
        var request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/16"))), key: .token("web"),
            strategy: .exactly(address), followsGuest: true)
        // As in a request from before office had its name.
        request.guest = ClaimedGuest(number: 100, name: "web", at: .lone)
        try sites.apply(.claim(request), by: .office)
        try sites.see(100, at: .lab, "web")
        let claim = try #require(sites.state.claim(on: ScopedAddress(address)))
        #expect(claim.guest?.vmid?.description == "office:100")
        #expect(claim.expiresAtSeconds != nil)
        let squatter = VMID(100, at: TwoSites.Site.lab.id)
        #expect(try sites.apply(.claim(request), by: .office).refusal == .inUse(vmid: squatter))
    }

    @Test(arguments: ["web", "a key"])
    func aKeyIsTheSameAtEverySiteButANameIsNot(key: String) throws {
        var sites = try TwoSites()
        var request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/16"))), key: .token(key),
            strategy: .sequential)
        var reasons: [Refusal.Reason?] = []
        for site in [TwoSites.Site.office, .lab] {
            request.site = site.id
            request.guest = ClaimedGuest(name: "web", at: site.id)
            reasons.append(try sites.apply(.claim(request), by: site).refusal?.reason)
        }
        #expect(reasons == [nil, key == "web" ? .held : nil])
        #expect(sites.state.claims.map(\.guest?.site) == [TwoSites.Site.office.id])
    }

    @Test(arguments: seeds(1...6))
    func noReportReachesAnotherSite(seed: UInt64) throws {
        let log = try RandomLog.withSites(seed: seed)
        var compared = 0
        for (before, step) in zip(log.steps.map(\.state), log.steps.dropFirst()) {
            guard case .sightings = step.kind, case .proposal(let octets) = step.entry else {
                continue
            }
            let own = before.site(of: try Proposal(decoding: octets).node)
            for site in before.sites.all where site != own {
                compared += 1
                #expect(
                    Reported(at: site, in: before) == Reported(at: site, in: step.state),
                    "seed \(seed), index \(step.state.index), after \(step.kind)")
            }
        }
        #expect(compared > 10)
    }
}

/// All that the state has from one site's reports.
private struct Reported: Equatable {
    let guests: [GuestID: Guest]
    let gone: Set<GuestID>
    let hosts: [Host]
    let links: [HostID: HostLinks]
    let sdn: SDNChange?
    let publishing: SDNPublishing

    init(at site: SiteID, in state: ReplicatedState) {
        let entries = state.guests.filter { $0.key.site == site }
        guests = entries.mapValues(\.reported)
        gone = Set(entries.filter { $0.value.goneAtSeconds != nil }.keys)
        hosts = state.hosts(at: site)
        links = state.links.filter { $0.key.site == site }
        sdn = state.sdn.fullChange(at: site)
        publishing = state.sdn.publishing(at: site)
    }
}
