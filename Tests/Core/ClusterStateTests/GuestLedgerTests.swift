import Inventory
import Planning
import Records
import Testing
import Zones

@testable import ClusterState

/// What is owed to IPAM servers.
@Suite struct GuestLedgerTests {
    private static let name = "netbox"

    private func test(level: UInt32 = 2) throws -> StateUnderTest {
        try StateUnderTest(level: level) {
            $0.ipamServers = [Self.name: ProviderSettings(address: "https://netbox")]
        }
    }

    private func id(_ vmid: UInt32) -> GuestID {
        GuestID(vmid: VMID(vmid, at: .lone), incarnation: "")
    }

    private func pending(_ test: StateUnderTest) -> Set<UInt32> {
        Set((test.state.ipamLedgers[Self.name]?.pending ?? [:]).keys.map(\.vmid.number))
    }

    private func done(
        _ vmids: Range<UInt32>, plannedAt index: UInt64, counted: Int = 0
    ) -> Command.Body {
        .recordGuests(
            IPAMWriteReport(
                server: Self.name, plannedAtIndex: index, done: vmids.map(id), counted: counted))
    }

    @Test func aMissingAddressIsAwaitedForTheGraceTime() throws {
        var test = try test(level: Level.v090)
        try test.configure { $0.graceSeconds = 600 }
        try test.apply(.reportGuests([try test.report(1, nil, "10.0.0.5")]))
        try test.apply(
            .reportGuests([try test.report(1, nil, "10.0.0.6") { $0.settings.tags = ["shop"] }]))
        try test.restart()
        try test.apply(done(1..<2, plannedAt: test.state.index))
        try test.apply(.advance, after: 598)
        #expect(test.state.ipamGuest(id(1))?.missingAddresses.map(\.description) == ["10.0.0.5"])
        #expect(test.state.ipamGuest(id(1))?.tags == ["shop"] && pending(test).isEmpty)
        try test.apply(.advance)
        #expect(test.state.ipamGuest(id(1))?.missingAddresses == [] && pending(test) == [1])
        try test.apply(.reportGuests([try test.report(1) { $0.isTemplate = true }]))
        #expect(test.state.ipamPlanRequest.leftOut == [id(1)])
    }

    @Test func whoeverChangesIsPendingUntilItIsShown() throws {
        var test = try test()
        try test.add(1..<4)
        #expect(pending(test) == [1, 2, 3])
        let planned = test.state.index
        // A change without effect on DNS is owed too.
        try test.apply(.reportGuests([try test.report(2) { $0.virtualCPUs = 8 }]))
        try test.apply(done(1..<4, plannedAt: planned))
        #expect(pending(test) == [2])
        try test.restart()
        #expect(pending(test) == [2])
        try test.apply(done(1..<4, plannedAt: test.state.index))
        #expect(pending(test).isEmpty)
        try test.apply(.markGuestsPending(server: Self.name, [id(3)]))
        #expect(pending(test) == [3])
    }

    @Test func whoeverIsGoneIsPendingToo() throws {
        var test = try test()
        try test.add(1..<4)
        try test.apply(done(1..<4, plannedAt: test.state.index))
        try test.destroy(1..<2)
        #expect(pending(test) == [1] && test.state.ipamGuest(id(1)) == nil)
    }

    @Test func aDestroyedGuestIsPendingWhenAHostGetsItsAddress() throws {
        var test = try test(level: Level.v090)
        try test.configure { $0.graceSeconds = 600 }
        try test.apply(.reportGuests([try test.report(1, nil, "10.0.0.5")]))
        try test.apply(.reportGone([id(1)]))
        try test.apply(done(1..<2, plannedAt: test.state.index))
        #expect(pending(test).isEmpty)
        let address = try #require(IPAddress("10.0.0.5"))
        try test.apply(.reportHosts([Host(name: "pve9", addresses: [address])]))
        let shown = test.state.ipamGuest(id(1))?.interfaces.first?.addresses.first
        #expect(shown?.rival == "host pve9" && pending(test) == [1])
    }

    @Test func aDestroyedGuestIsPendingWhenAnotherIsToGetItsAddress() throws {
        var test = try test(level: Level.v090)
        try test.configure { $0.graceSeconds = 600 }
        try test.apply(.reportGuests([try test.report(1, nil, "10.0.0.5"), try test.report(2)]))
        try test.apply(.reportGone([id(1)]))
        try test.apply(done(1..<3, plannedAt: test.state.index))
        let address = try #require(IPAddress("10.0.0.5"))
        let report = try test.report(2) { $0.interfaces[0].nextAddresses = [address] }
        try test.apply(.reportGuests([report]))
        #expect(pending(test) == [1, 2])
    }

    @Test func aDestroyedGuestIsPendingWhenTheEntryAtItsAddressChanges() throws {
        var test = try test(level: Level.v090)
        try test.configure { $0.graceSeconds = 600 }
        let address = ScopedAddress(try #require(IPAddress("10.0.0.5")))
        let name = try StateUnderTest.name("web1.example.com")
        func put(_ entry: ManualEntry, from former: ScopedAddress?) throws {
            let edit = EntryEdit([.init(from: former, to: entry)], replaces: true)
            try test.apply(.edit(.entries(edit.expecting(test.state))))
        }
        try put(ManualEntry(address, name: name), from: nil)
        try test.apply(.reportGuests([try test.report(1, nil, "10.0.0.5"), try test.report(2)]))
        try test.apply(.reportGone([id(1)]))
        try test.apply(done(1..<3, plannedAt: test.state.index))
        let mac = MACAddress("02:00:00:00:00:77")
        try put(ManualEntry(address, name: name, mac: mac), from: address)
        #expect(pending(test) == [1])
    }

    /// The operator takes a guest's name for another record: the address needs another name there.
    @Test func whoeverLosesANameIsPending() throws {
        var test = try test()
        try test.add(1..<3)
        try test.apply(done(1..<3, plannedAt: test.state.index))
        let shown = test.state.ipamGuest(id(1))?.interfaces.first?.addresses.first
        #expect(shown?.name == DomainName("web1.example.com"))
        let name = try StateUnderTest.name("web1.example.com")
        try test.configure { $0.naming.reservedNames = [name] }
        #expect(pending(test).contains(1))
        #expect(test.state.ipamGuest(id(1))?.interfaces.first?.addresses.first?.name == nil)
    }

    /// A static record takes one guest's name, a static zone another's. The guests do not change.
    @Test func whoeverLosesANameToTheOperatorsRecordsIsPending() throws {
        var test = try test()
        try test.add(1..<5)
        try test.apply(done(1..<5, plannedAt: test.state.index))
        let key = try StateUnderTest.key("web1.example.com")
        let own = RecordSet(owner: key.owner, type: .a, ttlSeconds: 300, data: [[192, 0, 2, 1]])
        try test.apply(.editRecords(RecordEdit([.init(key, own)], takesNames: true)))
        #expect(pending(test) == [1])
        let apex = try StateUnderTest.name("web2.example.com")
        try test.apply(.importZone(ZoneImport(apex, zone: StaticZone(), takesNames: true)))
        #expect(pending(test) == [1, 2])
    }

    @Test func serversComeAndGoWithTheSettings() throws {
        var test = try test()
        try test.add(1..<3)
        try test.apply(done(1..<3, plannedAt: test.state.index, counted: 2))
        try test.apply(.approve(provider: Self.name, zone: "pve"))
        #expect(test.state.isApproved(ipamServer: Self.name))
        let servers = test.settings.ipamServers
        try test.configure { $0.ipamServers = [:] }
        try test.restart()
        #expect(test.state.ipamLedgers.isEmpty && !test.state.isApproved(ipamServer: Self.name))
        // The server is still known, and what changed meanwhile is owed.
        try test.configure { $0.ipamServers = servers }
        #expect(pending(test) == [1, 2] && test.state.isApproved(ipamServer: Self.name))
        let zone = test.state.ipamLedgers[Self.name]?.zone
        #expect(zone?.recentCount(atSeconds: test.time) == 2)
        // Another address means another server.
        try test.configure { $0.ipamServers[Self.name]?.address = "https://other" }
        #expect(pending(test) == [1, 2] && !test.state.isApproved(ipamServer: Self.name))
    }

    @Test func manyGuestsSurviveASnapshot() throws {
        var test = try test()
        try test.add(1..<2_500)
        try test.restart()
        #expect(pending(test).count == 2_499)
    }

    @Test func aGuestIsShownWithWhatCounts() throws {
        var test = try test()
        try test.apply(
            .reportGuests([
                try test.report(5, "db") { guest in
                    guest.virtualCPUs = 2
                    guest.tags = ["prod"]
                    var second = GuestInterface(key: "net1")
                    second.mac = MACAddress("bc:24:11:00:00:99")
                    second.bridge = "vmbr1"
                    guest.interfaces.append(second)
                }, try test.report(6, "base") { $0.isTemplate = true },
            ]))
        let shown = try #require(test.state.ipamGuest(id(5)))
        #expect(shown.name == "db" && shown.virtualCPUs == 2 && shown.tags == ["prod"])
        #expect(shown.interfaces.map(\.key) == ["net0", "net1"])
        #expect(shown.primary.map(\.description) == ["10.0.0.6"])
        #expect(Set(test.state.ipamGuests.keys) == [id(5)])
    }
}
