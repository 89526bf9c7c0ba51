import Inventory
import Problems
import Records
import Testing
import Zones

@testable import ClusterState

/// Lab joins office with what it has. Both are in 10.0.0.0/8; office has example.com, and lab has
/// lab.example.
@Suite struct SiteMergeTests {
    private var office: ClusterUnderTest
    private var lab: ClusterUnderTest
    private let site = TwoSites.Site.lab.id

    init() throws {
        office = try ClusterUnderTest(["pve"])
        lab = try ClusterUnderTest(["pve"])
        try lab.useDomain("lab.example", for: "10.0.0.0/8")
        try office.see(100, "web", at: "10.0.1.100")
        try lab.see(101, "web", at: "10.0.2.101")
    }

    private var addition: SiteAddition {
        var addition = SiteAddition(site, beside: TwoSites.Site.office.id)
        addition.content.rules = SiteRules(lab.settings.naming)
        addition.formerNamesEndSeconds = office.time + 30 * 86_400
        return addition
    }

    private var merge: SiteMerge {
        get throws { try SiteMerge.trial(addition, bringing: lab.state, into: office.state) }
    }

    @discardableResult
    private mutating func join() throws -> Outcome {
        var outcome = Outcome.done
        for command in addition.commands(bringing: lab.state, as: 7) {
            outcome = try office.apply(command, by: 1)
        }
        try office.restart()
        return outcome
    }

    private func answer(_ name: String, _ type: RecordType = .a) throws -> [String] {
        office.state.zones.set(try StateUnderTest.key(name, type))?.presentations ?? []
    }

    @Test mutating func anEntryMovesToTheDomainAndItsFormerNameEnds() throws {
        try lab.addEntry("10.0.2.9", "printer.lab.example", alias: "print.lab.example")
        #expect(try join() == .done)
        #expect(try answer("printer.example.com") == ["10.0.2.9"])
        #expect(try answer("print.example.com", .cname) == ["printer.example.com."])
        #expect(try answer("9.2.0.10.in-addr.arpa", .ptr) == ["printer.example.com."])
        #expect(try answer("printer.lab.example", .cname) == ["printer.example.com."])
        #expect(try answer("web.lab.example", .cname) == ["web-lab.example.com."])
        #expect(office.state.manualEntries.map(\.aliases.count) == [1])
        for _ in 0..<2 { try office.advance(by: 31 * 86_400) }
        #expect(office.state.zones.zones[try StateUnderTest.name("lab.example")] == nil)
        #expect(try answer("printer.example.com") == ["10.0.2.9"])
    }

    @Test mutating func recordsKeepTheirNamesAndTheirZoneStays() throws {
        try lab.addAlias("wiki.lab.example", of: "web.lab.example")
        #expect(try join() == .done)
        for _ in 0..<2 { try office.advance(by: 31 * 86_400) }
        #expect(try answer("wiki.lab.example", .cname) == ["web.lab.example."])
        #expect(try answer("web.lab.example", .cname) == ["web-lab.example.com."])
    }

    @Test mutating func aFormerNameFollowsItsGuestOnceThePlainNameIsFree() throws {
        #expect(try join() == .done)
        try office.apply(.reportGuests([TwoSites.report(100, at: .office, "portal")]), by: 1)
        #expect(try answer("web.example.com") == ["10.0.2.101"])
        #expect(try answer("web.lab.example", .cname) == ["web.example.com."])
        let renamings: [(UInt32, TwoSites.Site, String)] = [
            (101, .lab, "till"), (100, .office, "web"), (101, .lab, "web"),
        ]
        for (number, site, name) in renamings {
            try office.advance(by: 1)
            office.state.store(try TwoSites.report(number, at: site, name))
            _ = office.state.commitZones()
        }
        #expect(try answer("web.lab.example", .cname) == ["web-lab.example.com."])
    }

    @Test(arguments: [[100], [100, 102]] as [[UInt32]])
    mutating func aFormerNameFollowsAGuestThatHasGivenWayTwice(renamed: [UInt32]) throws {
        try office.see(102, "web-lab", at: "10.0.1.102")
        #expect(try join() == .done)
        #expect(try answer("web.lab.example", .cname) == ["web-lab-lab.example.com."])
        let reports = try renamed.map { try TwoSites.report($0, at: .office, "other\($0)") }
        try office.apply(.reportGuests(reports), by: 1)
        #expect(try answer("web.example.com") == ["10.0.2.101"])
        #expect(try answer("web.lab.example", .cname) == ["web.example.com."])
    }

    @Test mutating func aMailRecordLeadsToNoAlias() throws {
        let target = try StateUnderTest.name("web.lab.example")
        let set = RecordSet(
            owner: try StateUnderTest.name("lab.example"), type: .mx, ttlSeconds: 60,
            data: [[0, 10] + target.wire])
        try lab.apply(.editRecords(RecordEdit([.init(set.key, set)])), by: 1)
        #expect(try join() == .done)
        #expect(try answer("lab.example", .mx) == ["10 web-lab.example.com."])
    }

    @Test mutating func theSitesMarksStayOursAfterItIsRemoved() throws {
        let id = ClusterID(high: 70, low: 71)
        var own = lab.state
        own.cluster = id
        for command in addition.commands(bringing: own, as: 7) { try office.apply(command, by: 1) }
        #expect(try office.apply(.changeSite(.remove(site)), by: 1) == .done)
        try office.restart()
        #expect(office.state.formerClusters.cluster(named: id.description)?.site == site)
    }

    @Test mutating func inOneDomainARecordFollowsItsRenamedTarget() throws {
        try lab.useDomain("example.com", for: "10.0.0.0/8")
        try lab.addAlias("wiki.example.com", of: "web.example.com")
        #expect(try join() == .done)
        #expect(try answer("wiki.example.com", .cname) == ["web-lab.example.com."])
    }

    @Test mutating func editsKeysMutesAndSerialsComeAlong() throws {
        try lab.edit(101) { $0.aliases = ["shop", "cart.lab.example"] }
        var key = UpdateKey(name: "router")
        key.subtrees = [try StateUnderTest.name("lab.example")]
        try lab.apply(.keyed(.add(key)), by: 1)
        let mute = Muting(ProblemKey(.networkDrift, "101"), isMuted: true, in: lab.state)
        try lab.apply(.edit(.mute([mute])), by: 1)
        let reverse = try StateUnderTest.name("10.in-addr.arpa")
        let ahead = SerialNumber(try #require(office.state.zones.serials[reverse]).number + 5_000)
        try lab.apply(.restoreState(Restoration(serials: [reverse: ahead])), by: 1)
        #expect(try join() == .done)
        for name in ["shop.example.com", "cart.example.com"] {
            #expect(try answer(name, .cname) == ["web-lab.example.com."])
        }
        #expect(office.state.updateKeys["router"] == key)
        #expect(office.state.zones.statics.zones[key.subtrees[0]] == StaticZone())
        #expect(office.state.mutes.sorted.map(\.subject) == ["lab:101"])
        #expect(office.state.zones.serials[reverse]?.isLater(than: ahead) == true)
    }

    @Test mutating func aKeyKeepsItsAddressAndAUserIsThatOfItsSite() throws {
        try lab.claim("10.0.2.20", for: .id("uuid"))
        try lab.claim("10.0.2.21", for: .owned("db", by: "tofu@pve"))
        try office.claim("10.0.2.22", for: .owned("db", by: "tofu@pve"))
        #expect(try join() == .done)
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/8")))
        let keys: [ClaimKey] = [
            .id("uuid"), .owned("db", by: "lab:tofu@pve"), .owned("db", by: "tofu@pve"),
        ]
        #expect(
            keys.map { office.state.claim(of: $0, in: pool)?.address.description } == [
                "10.0.2.20", "10.0.2.21", "10.0.2.22",
            ])
    }

    @Test mutating func equalThingsMergeAlsoWhenTheJoinIsRepeated() throws {
        try office.addEntry("10.0.2.9", "printer.example.com", note: "attic")
        try lab.addEntry("10.0.2.9", "printer.lab.example", note: "toner 12")
        try office.claim("10.0.2.20", for: .token("db"))
        try lab.claim("10.0.2.20", for: .token("db"))
        try lab.addAlias("wiki.lab.example", of: "web.lab.example")
        try lab.edit(101) { $0.aliases = ["shop"] }
        #expect(try [join(), join()] == [.done, .done])
        #expect(office.state.manualEntries.map(\.note) == ["attic; toner 12"])
        #expect(office.state.claims.count == 1)
    }

    @Test mutating func anEntryForAGuestOfHomeLeavesThatItsName() throws {
        try lab.see(101, "shop", at: "10.0.2.101")
        try lab.addEntry("10.0.1.100", "web.lab.example", note: "at the office")
        #expect(try join() == .done)
        try office.apply(
            .reportGuests([
                TwoSites.report(100, at: .office, "web") {
                    $0.interfaces[0].addresses = [
                        GuestAddress(try #require(InterfaceAddress("10.0.1.7/8")), origin: .agent)
                    ]
                }
            ]), by: 1)
        #expect(try answer("web.example.com") == ["10.0.1.7"])
        #expect(office.state.manualEntries.map(\.note) == ["at the office"])
    }

    enum Clash: CaseIterable {
        case claimsOnOneAddress, claimsOfOneKey, claimAndEntry, entryAndClaim, claimAndGuest
        case entriesOnOneAddress, entriesOfOneName, entryAndGuestName, aliasAndGuestName
        case aliasAndEntry, records, keys, entriesOfTwoFamilies, claimsForTwoGuests
    }

    private mutating func prepare(_ clash: Clash) throws {
        try office.claim("10.0.1.20", for: .token("db"))
        try office.addEntry("10.0.1.9", "printer.example.com")
        try office.see(102, "mail", at: "10.0.1.102")
        if clash == .entriesOfTwoFamilies { try lab.useDomain("example.com", for: "10.0.0.0/8") }
        switch clash {
        case .claimsOnOneAddress: try lab.claim("10.0.1.20", for: .token("other"))
        case .claimsOfOneKey: try lab.claim("10.0.2.20", for: .token("db"))
        case .claimAndEntry: try lab.claim("10.0.1.9", for: .token("other"))
        case .entryAndClaim: try lab.addEntry("10.0.1.20", "tv.lab.example")
        case .claimAndGuest: try lab.claim("10.0.1.102", for: .token("other"))
        case .entriesOnOneAddress: try lab.addEntry("10.0.1.9", "tv.lab.example")
        case .entriesOfOneName: try lab.addEntry("10.0.2.9", "printer.lab.example")
        case .entriesOfTwoFamilies: try lab.addEntry("fd00:6::9", "printer.example.com")
        case .claimsForTwoGuests:
            try office.claim("10.0.1.21", for: .token("ci"), guest: "runner")
            try lab.claim("10.0.1.21", for: .token("ci"), guest: "builder")
        case .entryAndGuestName: try lab.addEntry("10.0.2.9", "mail.lab.example")
        case .aliasAndGuestName: try lab.edit(101) { $0.aliases = ["mail"] }
        case .aliasAndEntry: try lab.edit(101) { $0.aliases = ["printer"] }
        case .records:
            try lab.useDomain("example.com", for: "10.0.0.0/8")
            try office.addAlias("wiki.example.com", of: "mail.example.com")
            try lab.addAlias("wiki.example.com", of: "wiki.example.org")
        case .keys:
            var key = UpdateKey(name: "router")
            try lab.apply(.keyed(.add(key)), by: 1)
            key.sealedSecret = [1]
            try office.apply(.keyed(.add(key)), by: 1)
        }
    }

    @Test(arguments: Clash.allCases)
    mutating func differentOwnersStopTheJoinAndNothingChanges(clash: Clash) throws {
        try prepare(clash)
        #expect(Set(try merge.collisions.map(\.own)).count == 1)
        let before = office.state
        #expect(try join().refusal?.reason == .unusableSite)
        #expect(office.state.sites == before.sites && office.state.guests == before.guests)
        #expect(Set(office.state.zones.contents) == Set(before.zones.contents))
    }

    @Test mutating func aGuestThatHadNoNameGetsNone() throws {
        try lab.useDomain("lab.example", for: "10.0.2.0/24")
        try lab.see(102, "secret", at: "10.0.3.102")
        #expect(try merge.hiddenGuests.map(\.description) == ["lab:102"])
        #expect(try join() == .done)
        #expect(try answer("secret.example.com") == [])
        #expect(try answer("web-lab.example.com") == ["10.0.2.101"])
    }

    @Test mutating func aGuestWithoutAnAddressIsJudgedByItsBridge() throws {
        try lab.useDomain("lab.example", for: "10.0.2.0/24")
        try lab.see(101, "web", at: "10.0.2.101", on: "vmbr0")
        try lab.see(102, "secret", at: "10.0.3.102", on: "vmbr1")
        try lab.see(103, "stopped", at: nil, on: "vmbr1")
        try lab.see(104, "wanted", at: nil, on: "vmbr0")
        #expect(try merge.hiddenGuests.map(\.description) == ["lab:102", "lab:103"])
    }

    @Test mutating func theEarlierOfTwoNamesakesKeepsItsName() throws {
        try lab.see(105, "db", at: "10.0.2.105")
        try lab.see(102, "db", at: "10.0.2.102")
        #expect(try join() == .done)
        #expect(try answer("db.example.com") == ["10.0.2.105"])
        #expect(office.state.orderOffset == 0)
    }

    @Test mutating func twoSitesWithOneFormerDomainKeepTheirOwnNames() throws {
        try join()
        try lab.see(102, "till", at: "10.0.3.102")
        var second = SiteAddition(try #require(SiteID("shop")), beside: TwoSites.Site.office.id)
        second.formerNamesEndSeconds = addition.formerNamesEndSeconds
        try lab.see(101, "web", at: "10.0.3.101")
        let lost = try SiteMerge.trial(second, bringing: lab.state, into: office.state).lostNames
        #expect(lost.map(\.undotted) == ["web.lab.example"])
        for command in second.commands(bringing: lab.state, as: 8) {
            try office.apply(command, by: 1)
        }
        #expect(try answer("till.lab.example", .cname) == ["till.example.com."])
        try office.apply(.changeSite(.remove(second.site)), by: 1)
        #expect(try answer("till.lab.example", .cname) == [])
        #expect(try answer("web.lab.example", .cname) == ["web-lab.example.com."])
    }
}

extension ClusterUnderTest {
    fileprivate mutating func useDomain(_ name: String, for prefix: String) throws {
        let domain = try StateUnderTest.name(name)
        settings.naming.zones = [domain]
        settings.naming.mappings[0].domain = domain
        settings.naming.mappings[0].networks = [try #require(CIDR(prefix))]
        try apply(.configure(settings, ConfigureConditions(isApproved: true)), by: 1)
    }

    fileprivate mutating func see(_ number: UInt32, _ name: String, at address: String) throws {
        var report = try Self.report(number, on: "pve", address)
        report.guest.name = name
        try apply(.reportGuests([report]), by: 1)
    }

    fileprivate mutating func see(
        _ number: UInt32, _ name: String, at address: String?, on bridge: String
    ) throws {
        var report = try Self.report(number, on: "pve", "10.0.0.1")
        report.guest.name = name
        report.guest.interfaces[0].bridge = bridge
        report.guest.interfaces[0].addresses = try [address].compactMap(\.self).map {
            GuestAddress(try #require(InterfaceAddress("\($0)/24")), origin: .agent)
        }
        try apply(.reportGuests([report]), by: 1)
    }

    fileprivate mutating func edit(_ number: UInt32, _ change: (inout GuestOverrides) -> Void)
        throws
    {
        var new = GuestOverrides()
        change(&new)
        let id = GuestID(vmid: VMID(number, at: .lone), incarnation: "")
        #expect(try apply(.edit(.guest(GuestEdit(id, from: .init(), to: new))), by: 1) == .done)
    }

    fileprivate mutating func addEntry(
        _ address: String, _ name: String, alias: String? = nil, note: String = ""
    ) throws {
        var entry = ManualEntry(
            ScopedAddress(try #require(IPAddress(address))), name: try StateUnderTest.name(name),
            note: note)
        entry.aliases = try alias.map { [try StateUnderTest.name($0)] } ?? []
        #expect(
            try apply(.edit(.entries(EntryEdit([.init(from: nil, to: entry)]))), by: 1) == .done)
    }

    fileprivate mutating func addAlias(_ name: String, of target: String) throws {
        let set = RecordSet(
            owner: try StateUnderTest.name(name), type: .cname, ttlSeconds: 60,
            data: [try StateUnderTest.name(target).wire])
        #expect(try apply(.editRecords(RecordEdit([.init(set.key, set)])), by: 1) == .done)
    }

    fileprivate mutating func claim(_ address: String, for key: ClaimKey, guest: String? = nil)
        throws
    {
        var request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/8"))), key: key,
            strategy: .exactly(try #require(IPAddress(address))))
        request.guest = guest.map { ClaimedGuest(name: $0, at: .lone) }
        #expect(try apply(.claim(request), by: 1).refusal == nil)
    }
}
