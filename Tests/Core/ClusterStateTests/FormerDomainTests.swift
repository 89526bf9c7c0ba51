import ClusterState
import Inventory
import Records
import Testing
import Zones

/// What providers keep of a domain that was changed, and which domains their lists leave out.
@Suite struct FormerDomainTests {
    private let name = "powerdns"

    private func test(level: UInt32 = Level.v090, zones: [String] = []) throws -> StateUnderTest {
        var view = ProviderView(zones: try zones.map(StateUnderTest.name))
        view.hasPrivateAddresses = true
        var test = try StateUnderTest(level: level) {
            $0.providers[name] = ProviderSettings(
                isAutomaticallyApproved: true, view: zones.isEmpty ? nil : view,
                getsAddedZones: zones.isEmpty)
        }
        try test.apply(.reportGuests([try test.report(1, "web", "10.0.0.10")]))
        return test
    }

    private func redirect(_ test: inout StateUnderTest) throws {
        let apex = try StateUnderTest.name("former.test")
        let redirection = RecordSet(
            owner: apex, type: .dname, ttlSeconds: 300,
            data: [try StateUnderTest.name("example.com").wire])
        let zone = StaticZone(endsAtSeconds: test.time + 3_600)
        try test.apply(.importZone(ZoneImport(apex, sets: [redirection], zone: zone)))
        try test.apply(.approve(provider: name, zone: "former.test."))
    }

    private func formerPending(_ test: StateUnderTest) -> [RecordSetKey] {
        (test.state.providers[name]?.pending ?? [:]).keys.filter {
            $0.owner.description.hasSuffix("former.test.")
        }
    }

    @Test(arguments: [Level.v080, Level.v090]) func theOldNamesGoWithTheirZone(level: UInt32) throws
    {
        var test = try test(level: level)
        try redirect(&test)
        #expect(formerPending(test).isEmpty)
        try test.apply(.advance, after: 3_600)
        try test.restart()
        let keys = formerPending(test)
        guard level == Level.v090 else {
            #expect(keys.isEmpty && test.state.abandonedZones(at: name) == ["former.test."])
            return
        }
        #expect(keys.contains { $0.description == "web.former.test. A" })
        #expect(test.state.providers[name]?.sightings.isSuperset(of: keys) == true)
        #expect(test.state.addedZones(at: name).map(\.description) == ["former.test."])
        let report = WriteReport(
            provider: name, zone: "former.test.", plannedAtIndex: test.state.index, done: keys,
            counted: 0)
        try test.apply(.recordWrites(report))
        #expect(test.state.abandonedZones(at: name).isEmpty)
    }

    @Test func aListThatLacksTheFormerDomainKeepsItsRecordsUntouched() throws {
        var test = try test(zones: ["example.com"])
        try redirect(&test)
        #expect(FormerDomains(at: name, in: test.state).domains.isEmpty)
        try test.apply(.advance, after: 3_600)
        #expect(formerPending(test).isEmpty)
    }

    @Test(
        arguments: [
            (["example.com"], []), (["com"], []), (["in-addr.arpa"], []), ([], []),
            (["example.net"], [true]), (["public.example.com"], [false]),
        ] as [([String], [Bool])])
    func aListLeavesOutADomain(zones: [String], losses: [Bool]) throws {
        #expect(
            UnlistedDomain.all(in: try test(zones: zones).state).map(\.isLikelyMistake) == losses)
    }

    @Test func theSuccessorOfAListedDomainIsALoss() throws {
        var test = try test(zones: ["former.test", "public.example.com"])
        try redirect(&test)
        #expect(UnlistedDomain.all(in: test.state).map(\.isLikelyMistake) == [true])
    }

    @Test func aProviderThatNamesItsMappingsOrTakesNoPrivateAddressLacksNothing() throws {
        var view = ProviderView(zones: [try StateUnderTest.name("example.net")])
        let domain = try StateUnderTest.name("example.com")
        let networks = [try #require(CIDR("10.0.0.0/24"))]
        #expect(!view.leavesOut(domain, with: networks))
        view.hasPrivateAddresses = true
        #expect(view.leavesOut(domain, with: networks))
        view.mappings = Set(view.zones)
        #expect(!view.leavesOut(domain, with: networks))
    }
}
