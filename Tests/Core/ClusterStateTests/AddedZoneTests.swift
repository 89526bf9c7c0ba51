import ClusterState
import Inventory
import Records
import Testing

/// What a DNS provider gets of a zone that exists only for a network which a command added.
@Suite struct AddedZoneTests {
    private let name = "powerdns"
    private let zone = "dmz.example."

    private func network() throws -> AddedNetwork {
        var network = Network(try #require(CIDR("192.168.7.0/24")))
        network.name = "dmz"
        return AddedNetwork(network, names: .inDomain(try StateUnderTest.name(zone)))
    }

    private func test(getsAddedZones: Bool?) throws -> StateUnderTest {
        var test = try StateUnderTest {
            $0.providers[name] = ProviderSettings(
                isAutomaticallyApproved: true, getsAddedZones: getsAddedZones)
        }
        try test.apply(.changeNetwork(NetworkChange(from: nil, to: try network())))
        try test.apply(.reportGuests([try test.report(1, "proxy", "192.168.7.10")]))
        return test
    }

    private func pending(_ test: StateUnderTest) -> [RecordSetKey] {
        test.state.providers[name]?.pending.keys.sorted() ?? []
    }

    private func write(_ test: inout StateUnderTest) throws {
        let report = WriteReport(
            provider: name, zone: zone, plannedAtIndex: test.state.index, done: pending(test),
            counted: 0)
        try test.apply(.recordWrites(report))
    }

    @Test(arguments: [nil, false]) func onlyAZoneThatTheUpgradeBringsWaits(former: Bool?) throws {
        var test = try test(getsAddedZones: former)
        #expect(test.state.addedZones(at: name).isEmpty)
        try test.configure { $0.providers[name]?.getsAddedZones = true }
        try test.restart()
        #expect(test.state.addedZones(at: name).map(\.description) == [zone])
        #expect(test.state.isApproved(provider: name, zone: zone) == (former != nil))
        try test.apply(.approve(provider: name, zone: zone))
        #expect(test.state.isApproved(provider: name, zone: zone))
    }

    @Test func recordsGoWithTheNetwork() throws {
        var test = try test(getsAddedZones: true)
        let written = pending(test)
        #expect(written.count == 2)
        try write(&test)
        try test.apply(.changeNetwork(NetworkChange(from: try network(), to: nil)))
        let version = try #require(test.state.pendingSettings?.version)
        try test.apply(.settleSettings(version: version, isApproved: true))
        try test.restart()
        #expect(pending(test) == written)
        #expect(test.state.addedZones(at: name).count == 1)
        try write(&test)
        try test.restart()
        #expect(test.state.addedZones(at: name).isEmpty)
        #expect(test.state.abandonedZones(at: name) == [])
    }
}
