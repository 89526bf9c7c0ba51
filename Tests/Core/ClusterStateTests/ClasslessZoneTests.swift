import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// Classless reverse zones with the names that providers of addresses give them (RFC 2317).
@Suite struct ClasslessZoneTests {
    @Test(arguments: ["0-7", "0-29", "customer1"], [Level.v080, Level.v090])
    func aProviderGetsTranslatedAddressesInItsZone(label: String, level: UInt32) throws {
        let apex = try StateUnderTest.name("\(label).113.0.203.in-addr.arpa")
        var view = ProviderView(zones: [apex, try StateUnderTest.name("example.com")])
        let (seen, published) = (CIDR("10.0.0.0/24"), CIDR("203.0.113.0/24"))
        let translation = SelectionRules.Translation(
            seen: try #require(seen), published: try #require(published))
        view.selection.translations = [try #require(translation)]
        var test = try StateUnderTest(level: level) {
            $0.providers = ["outside": ProviderSettings(address: "http://[::1]:8888", view: view)]
        }
        try test.add(1..<20)
        let pointers = test.state.wantedSets(for: "outside").keys.filter { $0.type == .ptr }
        #expect(pointers.count == (level < Level.v090 ? 0 : label == "customer1" ? 19 : 6))
        #expect(pointers.allSatisfy { $0.owner.parent == apex })
        #expect(test.state.mayHoldOurRecords("\(apex)", at: "outside") == (level >= Level.v090))
    }

    @Test func ourOwnZoneHasTheGivenName() throws {
        let apex = try StateUnderTest.name("customer1.0.0.10.in-addr.arpa")
        let network = try #require(CIDR("10.0.0.0/27"))
        let zone = try #require(ReverseZone(classless: apex, of: network))
        var test = try StateUnderTest {
            $0.reverseNetworks = [network]
            $0.classlessZones = [zone]
        }
        try test.add(1..<2)
        try test.restart()
        let key = RecordSetKey(owner: try StateUnderTest.name("2.\(apex)"), type: .ptr)
        #expect(test.state.zones.set(key)?.presentations == ["web1.example.com."])
        #expect(test.state.settings.classlessZones == [zone])
        #expect(
            DerivationRules(level: Level.v080).compatibleSettings(test.settings).classlessZones
                == [])
    }
}
