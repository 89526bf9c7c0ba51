import Control
import ControlText
import Inventory
import Planning
import Testing

@testable import AddressAllocation
@testable import AgentTestSupport
@testable import Operations

/// Views show what others hold at an IPAM server.
@Suite struct HeldAddressViewTests {
    @Test func heldAddressesAreNeitherUnusedNorToGiveOut() async throws {
        let (sample, keeper) = try await Subjects.sample()
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        let held = try [(1, 1, "old"), (30, 30, "printer\u{1B}[2J"), (40, 49, "phones")].map {
            first, last, text in
            let ends = try [first, last].map { try #require(IPAddress("10.0.0.\($0)")) }
            return Holding(ends[0]...ends[1], by: [text])
        }
        let before = try await sample.networks.show(NetworkQuery(network: "10.0.0.0/24")).network
        let server = FixedServer(all: held)
        let entry = AddressServers.Entry(server)
        sample.addressServers.replace(with: [entry])
        await entry.copy.read([pool], at: server)
        let answer = try await sample.networks.show(NetworkQuery(network: "10.0.0.0/24"))
        #expect(answer.network.used == before.used + 1)
        #expect(answer.network.available == before.available - 11)
        #expect(answer.rows.map(\.holder?.kind) == [.guest, nil, .ipam, nil, .ipam, nil])
        #expect(answer.rows[0].others.map(\.name) == ["old"] && !answer.rows[0].isConflict)
        #expect(answer.text.contains("10 addresses, held as a range in NetBox: phones"))
        #expect(!answer.text.contains("\u{1B}"))
        for (text, kind) in [
            ("10.0.0.30", .ipam), ("printer", .ipam), ("10.0.0.45", .ipam), ("10.0.0.31", nil),
        ] as [(String, AddressHolder.Kind?)] {
            let found = try await sample.search.search(SearchQuery(text))
            #expect(found.addresses.map(\.holder?.kind) == [kind], "\(text)")
        }
        withExtendedLifetime(keeper) {}
    }
}

/// A server that only says what others hold.
private struct FixedServer: AddressServer {
    let name = "netbox"
    let all: [Holding]

    func holdings(in pools: [ClaimPool]) -> [ClaimPool: [Holding]] {
        pools.reduce(into: [:]) { $0[$1] = all }
    }

    func held(in pool: ClaimPool) -> [ClosedRange<IPAddress>] { all.map(\.addresses) }
    func allocate(_: IPAddress?, in: ClaimPool, as: AddressLabel) -> AllocatedAddress? { nil }
    func find(_ number: UInt64) -> AllocatedAddress? { nil }
    func rows(of claims: [ClaimedAddress]) -> [UInt64: [ClaimRow]] { [:] }
    func remove(_ number: UInt64) -> [KeptAddress] { [] }
    func kept(_ number: UInt64) -> [KeptAddress] { [] }
    func unmarkedRows(at claim: ClaimedAddress) -> [UnmarkedRow] { [] }
    func takeBack(_ row: UnmarkedRow, in pool: ClaimPool, as label: AddressLabel) -> Bool { false }
}
