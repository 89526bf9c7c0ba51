import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Guests move to a network that is mapped only afterwards.
@Suite struct NewRouterTests {
    private func network(_ name: String, _ prefix: String) throws -> AddedNetwork {
        var network = Network(try #require(CIDR(prefix)), in: .global)
        network.name = name
        return AddedNetwork(network, names: .inDomain(try StateUnderTest.name("example.com")))
    }

    /// Twenty guests in the added network `lan`, of which the first twelve leave it one by one.
    private func moved(level: UInt32 = 5, count: Int = 12) throws -> StateUnderTest {
        var test = try StateUnderTest(level: level) { $0.providers = ["dns": ProviderSettings()] }
        try add("lan", "192.168.1.0/24", to: &test)
        try test.apply(
            .reportGuests(try (0..<20).map { try test.report($0, nil, "192.168.1.\($0 + 1)") }))
        for vmid in 0..<count {
            try test.apply(.reportGuests([try test.report(vmid, nil, "192.168.178.\(vmid + 1)")]))
        }
        try test.restart()
        return test
    }

    private func add(_ name: String, _ prefix: String, to test: inout StateUnderTest) throws {
        try test.apply(.changeNetwork(NetworkChange(from: nil, to: try network(name, prefix))))
    }

    private func setPrefix(_ prefix: String, in test: inout StateUnderTest) throws {
        let former = try network("lan", "192.168.1.0/24")
        try test.apply(.changeNetwork(NetworkChange(from: former, to: try network("lan", prefix))))
    }

    private func approve(_ test: inout StateUnderTest) throws {
        let version = try #require(test.state.pendingSettings?.version)
        try test.apply(.settleSettings(version: version, isApproved: true))
    }

    private func expectNamed(_ test: StateUnderTest) throws {
        #expect(test.state.pendingSettings == nil && test.state.zones.held.isEmpty)
        for vmid in 0..<12 {
            #expect(try test.lookUp("web\(vmid).example.com") == ["192.168.178.\(vmid + 1)"])
            #expect(try test.lookUp("\(vmid + 1).1.168.192.in-addr.arpa", .ptr).isEmpty)
            #expect(try isSighting("web\(vmid).example.com", .a, test))
        }
    }

    private func isSighting(_ name: String, _ type: RecordType, _ test: StateUnderTest) throws
        -> Bool
    {
        let key = try StateUnderTest.key(name, type)
        return test.state.providers["dns"]?.sightings.contains(key) ?? false
    }

    @Test func addingTheNetworkIsEnoughEvenIfAGuestHasStopped() throws {
        var test = try moved()
        let stopped = try test.report(9, nil, "192.168.178.10") { $0.runState = .stopped }
        try test.apply(.reportGuests([stopped]))
        try add("new", "192.168.178.0/24", to: &test)
        try expectNamed(test)
        #expect(try isSighting("10.1.168.192.in-addr.arpa", .ptr, test))
    }

    @Test func aMappingInTheFileIsEnough() throws {
        var test = try moved()
        test.settings.naming.mappings[0].networks.append(try #require(CIDR("192.168.178.0/24")))
        test.settings.reverseNetworks = test.settings.naming.mappings[0].networks
        try test.apply(.configure(test.settings))
        try expectNamed(test)
    }

    @Test func anotherPrefixIsEnoughIfAllHaveMoved() throws {
        var test = try moved(count: 20)
        try setPrefix("192.168.178.0/24", in: &test)
        try expectNamed(test)
    }

    @Test func thoseLeftBehindNeedOneApproval() throws {
        var test = try moved()
        try setPrefix("192.168.178.0/24", in: &test)
        #expect(test.state.pendingSettings?.losses.map(\.count) == [8, 8])
        try approve(&test)
        try expectNamed(test)
        #expect(test.addressSets == 12)
        #expect(try isSighting("web19.example.com", .a, test))
    }

    @Test func theWrongNetworkReleasesNothing() throws {
        var test = try moved()
        try add("new", "192.168.187.0/24", to: &test)
        #expect(test.state.zones.held.map(\.sets.count) == [7, 7])
    }

    @Test func anApprovalDoesNotCoverWhatWasHeldBefore() throws {
        var test = try moved()
        test.settings.naming.selection.skipped = [try #require(CIDR("192.168.1.0/24"))]
        try test.apply(.configure(test.settings))
        try approve(&test)
        #expect(test.addressSets == 7 && test.state.zones.held.map(\.sets.count) == [7, 7])
    }

    @Test func heldNamesDoNotGoWithTheirZoneUnasked() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        try test.blank(0..<20)
        try test.apply(.configure(ClusterSettings()))
        #expect(test.state.pendingSettings?.count == 20)
    }
}
