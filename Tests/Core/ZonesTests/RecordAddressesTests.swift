import Inventory
import Records
import Testing

@testable import Zones

/// Which record sets count as uses of an address.
@Suite struct RecordAddressesTests {
    @Test func aPointerInAFreelyNamedZoneCountsFromLevelNineOn() throws {
        let address = ScopedAddress(try #require(IPAddress("192.0.2.5")))
        let owner = try #require(DomainName("5.customer1.2.0.192.in-addr.arpa"))
        let key = RecordSetKey(owner: owner, type: .ptr)
        var addresses = RecordAddresses()
        addresses.follow(DerivationRules(level: Level.v080))
        addresses.replace(key, nil, with: [[0]])
        #expect(addresses.index[address] == [])
        addresses.follow(DerivationRules(level: Level.v090))
        #expect(addresses.index[address] == [key])
        addresses.replace(key, [[0]], with: nil)
        #expect(addresses.index[address] == [])
    }
}
