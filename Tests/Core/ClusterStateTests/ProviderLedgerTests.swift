import ClusterState
import Inventory
import Planning
import Records
import Testing
import Zones

/// What is owed to providers.
@Suite struct ProviderLedgerTests {
    private static let name = "powerdns"

    private func test() throws -> StateUnderTest {
        try StateUnderTest { $0.providers = [Self.name: ProviderSettings()] }
    }

    private func pending(_ test: StateUnderTest) -> [RecordSetKey: UInt64] {
        test.state.providers[Self.name]?.pending ?? [:]
    }

    private func write(
        _ keys: [RecordSetKey], plannedAt index: UInt64, counted: Int = 0,
        by provider: String = Self.name
    ) -> Command.Body {
        .recordWrites(
            WriteReport(
                provider: provider, zone: "example.com.", plannedAtIndex: index, done: keys,
                counted: counted))
    }

    /// Reports that everything owed was written.
    private func pay(_ test: inout StateUnderTest) throws {
        try test.apply(write(pending(test).keys.sorted(), plannedAt: test.state.index))
        #expect(pending(test).isEmpty)
    }

    @Test func whatChangesIsPendingAndWhatIsWrittenIsNot() throws {
        var test = try test()
        try test.add(1..<3)
        let keys = try [
            StateUnderTest.key("web1.example.com"), StateUnderTest.key("web2.example.com"),
            StateUnderTest.key("2.0.0.10.in-addr.arpa", .ptr),
            StateUnderTest.key("3.0.0.10.in-addr.arpa", .ptr),
        ]
        #expect(pending(test) == Dictionary(uniqueKeysWithValues: keys.map { ($0, 3) }))
        #expect(Set(test.state.wantedSets(for: Self.name).keys) == Set(keys))
        #expect(test.state.wantedSet(keys[0])?.data == [[10, 0, 0, 2]])
        // A failed write is not recorded, so its set is still owed, also after a restart.
        try test.apply(write([keys[0]], plannedAt: 3))
        try test.restart()
        #expect(Set(pending(test).keys) == Set(keys.dropFirst()))
        try test.apply(write(keys, plannedAt: 3))
        #expect(pending(test).isEmpty)
    }

    @Test func whatChangedSinceThePlanIsPendingStill() throws {
        var test = try test()
        try test.add(1..<2)
        let planned = test.state.index
        let key = try StateUnderTest.key("web1.example.com")
        try test.apply(.reportGuests([try test.report(1, nil, "10.0.0.99")]))
        try test.apply(write([key], plannedAt: planned))
        #expect(pending(test)[key] == planned + 1)
        try test.apply(write([key], plannedAt: planned + 1))
        #expect(pending(test)[key] == nil)
    }

    @Test func whatGoesIsPendingToo() throws {
        var test = try test()
        try test.add(1..<5)
        try pay(&test)
        try test.destroy(1..<2)
        let key = try StateUnderTest.key("web1.example.com")
        #expect(pending(test)[key] == test.state.index && test.state.wantedSet(key) == nil)
    }

    @Test func whatTheBrakeHoldsIsNotPending() throws {
        var test = try test()
        try test.add(0..<20)
        try pay(&test)
        try test.blank(0..<15)
        #expect(pending(test).isEmpty && test.state.wantedSets(for: Self.name).count == 40)
        try test.apply(.releaseBrake(.zones))
        #expect(pending(test).count == 30)
    }

    /// Sightings are kept until they are written, so that the brake at the provider knows them too.
    @Test func whatGuestsWereSeenToBringIsPendingAsSuch() throws {
        var test = try test()
        try test.add(0..<20)
        try pay(&test)
        try test.apply(
            .reportGuests(try (0..<20).map { try test.report($0, nil, "10.0.1.\($0 + 1)") }))
        func sightings() -> Set<RecordSetKey> {
            test.state.providers[Self.name]?.sightings ?? []
        }
        // The names, and the PTR records of their former addresses.
        #expect(sightings().count == 40 && pending(test).count == 60)
        // Writing everything anew changes no sighting.
        try test.apply(.markPending(provider: Self.name, keys: sightings().sorted()))
        try test.apply(.pausePublishing(true))
        try test.apply(.pausePublishing(false))
        try test.restart()
        #expect(sightings().count == 40)
        // A destroyed guest is no sighting.
        try test.destroy(0..<1)
        #expect(sightings().count == 39 && pending(test).count == 60)
        try pay(&test)
        #expect(sightings().isEmpty)
    }

    @Test func authorityIsTheProvidersOwn() throws {
        var test = try test()
        let authority = try [
            StateUnderTest.key("example.com", .soa), StateUnderTest.key("example.com", .ns),
        ]
        try test.apply(.markPending(provider: Self.name, keys: authority))
        #expect(pending(test).isEmpty && test.state.wantedSets(for: Self.name).isEmpty)
        #expect(authority.allSatisfy { test.state.wantedSet($0) == nil })
        #expect(authority.allSatisfy { test.state.zones.set($0) != nil })
    }

    @Test func whatIsFoundMissingIsPendingAgain() throws {
        var test = try test()
        try test.add(1..<3)
        try pay(&test)
        let ours = try StateUnderTest.key("web1.example.com")
        let foreign = try StateUnderTest.key("web1.example.org")
        try test.apply(.markPending(provider: Self.name, keys: [ours, foreign]))
        #expect(pending(test) == [ours: test.state.index])
    }

    @Test func afterAPauseEverythingIsPending() throws {
        var test = try test()
        try test.add(1..<4)
        try pay(&test)
        try test.apply(.pausePublishing(true))
        try test.destroy(3..<4)
        try test.restart()
        #expect(test.state.isPublishingPaused && pending(test).count == 2)
        try test.apply(.pausePublishing(false))
        #expect(!test.state.isPublishingPaused && pending(test).count == 6)
    }

    @Test func everythingIsPendingForANewProvider() throws {
        var test = try test()
        try test.add(1..<4)
        try pay(&test)
        try test.configure { $0.providers["netbox"] = ProviderSettings() }
        #expect(pending(test).isEmpty)
        #expect(test.state.providers["netbox"]?.pending.count == 6)
        #expect(
            test.state.providers["netbox"]?.pending.values.allSatisfy { $0 == test.state.index }
                == true)
    }

    @Test func aProviderThatComesBackHasEverythingPendingAndIsStillApproved() throws {
        var test = try test()
        try test.add(1..<4)
        try test.apply(.approve(provider: Self.name, zone: "example.com."))
        try test.apply(write([], plannedAt: 0, counted: 7))
        let approvedAt = test.time - 1
        try test.configure { $0.providers = [:] }
        #expect(test.state.providers.isEmpty)
        #expect(!test.state.isApproved(provider: Self.name, zone: "example.com."))
        #expect(test.state.wantedSets(for: Self.name).isEmpty)
        try test.restart()
        try test.configure { $0.providers = [Self.name: ProviderSettings()] }
        #expect(pending(test).count == 6)
        let zone = test.state.providers[Self.name]?.zones["example.com."]
        #expect(zone?.approvedAtSeconds == approvedAt)
        #expect(zone?.recentCount(atSeconds: test.time) == 7)
    }

    @Test func becauseAZoneLeavesNothingIsRemovedAtAProvider() throws {
        var test = try test()
        try test.add(1..<4)
        try test.configure { $0.reverseNetworks = [] }
        #expect(pending(test).keys.allSatisfy { $0.type == .a } && pending(test).count == 3)
        try pay(&test)
        try test.configure { $0.naming.zones = [] }
        #expect(pending(test).isEmpty)
    }

    @Test func approvalsAreKeptZoneByZone() throws {
        var test = try test()
        #expect(!test.state.isApproved(provider: Self.name, zone: "a."))
        try test.apply(.approve(provider: Self.name, zone: "a."))
        let first = test.time
        try test.apply(.approve(provider: Self.name, zone: "a."))
        try test.restart()
        #expect(test.state.isApproved(provider: Self.name, zone: "a."))
        #expect(!test.state.isApproved(provider: Self.name, zone: "b."))
        #expect(test.state.providers[Self.name]?.zones["a."]?.approvedAtSeconds == first)
        try test.configure {
            $0.providers[Self.name] = ProviderSettings(isAutomaticallyApproved: true)
        }
        #expect(test.state.isApproved(provider: Self.name, zone: "b."))
    }

    @Test func theWindowOfAZoneCountsAnHourAndCanBeCleared() throws {
        var test = try test()
        func recent() -> Int? {
            test.state.providers[Self.name]?.zones["example.com."]?
                .recentCount(atSeconds: test.state.clockSeconds)
        }
        try test.apply(write([], plannedAt: 0, counted: 3))
        try test.apply(write([], plannedAt: 0, counted: 4), after: 3_599)
        #expect(recent() == 7)
        try test.apply(.advance)
        #expect(recent() == 4)
        try test.restart()
        #expect(recent() == 4)
        try test.apply(.releaseBrake(.zones))
        #expect(recent() == 4)
        try test.apply(.releaseBrake(.provider(Self.name, zone: "example.com.")))
        #expect(recent() == 0)
    }

    @Test func ofAnUnknownProviderNothingIsKept() throws {
        var test = try test()
        let before = test.state.providers
        for body: Command.Body in [
            write([], plannedAt: 9, counted: 9, by: "else"), .approve(provider: "else", zone: "a."),
            .markPending(provider: "else", keys: [try StateUnderTest.key("web1.example.com")]),
            .releaseBrake(.provider("else", zone: "a.")),
        ] {
            try test.apply(body)
        }
        #expect(test.state.providers == before)
    }

    @Test func providersAreNotNotifiedOfHostsAndTheirNamesAreRefused() throws {
        var test = try StateUnderTest()
        let address = try #require(IPAddress("10.9.0.1"))
        try test.apply(.reportHosts([Host(name: "pve1", addresses: [address])]))
        #expect(try test.lookUp("pve1.example.com") == ["10.9.0.1"])
        try test.configure { $0.providers = [Self.name: ProviderSettings()] }
        try test.apply(.reportGuests([try test.report(5, "pve1")]))
        #expect(try test.lookUp("pve1.example.com") == ["10.9.0.1"])
        #expect(try test.lookUp("example.com", .ns) == ["pve1.example.com."])
        #expect(test.state.wantedSets(for: Self.name).isEmpty && pending(test).isEmpty)
        #expect(test.findings(5) == [.reserved(try StateUnderTest.name("pve1.example.com"))])
        let server = ZoneSettings.NameServer(
            name: try StateUnderTest.name("dns1.example.com"),
            addresses: [try #require(IPAddress("10.9.0.2"))])
        try test.configure { $0.zones.nameServers = [server] }
        #expect(try test.lookUp("example.com", .ns) == ["dns1.example.com."])
        #expect(try test.lookUp("dns1.example.com") == ["10.9.0.2"])
        #expect(try test.lookUp("pve1.example.com").isEmpty)
        #expect(try test.lookUp("2.0.9.10.in-addr.arpa", .ptr) == ["dns1.example.com."])
    }

    @Test func aProviderAtAnotherAddressIsAnotherProvider() throws {
        var test = try test()
        try test.add(1..<3)
        try test.apply(.approve(provider: Self.name, zone: "example.com."))
        try pay(&test)
        try test.configure { $0.providers[Self.name]?.address = "http://other:8081" }
        #expect(pending(test).count == 4)
        #expect(!test.state.isApproved(provider: Self.name, zone: "example.com."))
        try test.restart()
        #expect(pending(test).count == 4)
        try pay(&test)
        try test.configure { _ in }
        #expect(pending(test).isEmpty, "the same address is the same provider")
    }

    @Test func whatProxmoxPublishesItselfIsKept() throws {
        var test = try test()
        let publishing = SDNPublishing(
            zones: [try StateUnderTest.name("lab.example.com")], hasReverse: true)
        let command = Command(.reportSDN(publishing), atSeconds: 1)
        #expect(try Command(decoding: command.encoded()) == command)
        try test.apply(.reportSDN(publishing))
        try test.restart()
        #expect(test.state.sdn.publishing == publishing)
    }
}
