import Inventory
import Planning
import Testing

@testable import AddressAllocation

/// The copy from which views show what others hold at an IPAM server.
@Suite struct HeldAddressCopyTests {
    @Test func itOutlastsAnOutageAndANewConfiguration() async throws {
        let pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
        let address = try #require(IPAddress("10.0.5.7"))
        let server = ModelAddressServer()
        await server.enter(address)
        let servers = AddressServers()
        for _ in 1...2 {
            let entry = AddressServers.Entry(server)
            servers.replace(with: [entry])
            await entry.copy.read([pool], at: server)
            #expect(servers.held().ranges(in: pool) == [address...address])
            await server.set { $0.failure = ProviderError("down") }
        }
        servers.replace(with: [])
        #expect(servers.held().ranges(in: pool).isEmpty)
    }

    @Test func aLargeNetworkCrowdsOutNoOther() throws {
        let pools = try ["10.0.5.0/24", "10.0.6.0/24"].map { ClaimPool(try #require(CIDR($0))) }
        let held = zip(pools, [9, 2]).reduce(into: [ClaimPool: [Holding]]()) { held, part in
            let addresses = part.0.subnet.hostNumbers.prefix(part.1).map(part.0.space.address)
            held[part.0] = addresses.map { Holding($0...$0) }
        }
        let table = HeldAddressTable(held, limit: 5)
        #expect(pools.map { table.holdings(in: $0).count } == [3, 2])
    }
}
