import ClusterState
import Inventory
import Planning
import Testing

/// Allocations that an IPAM server makes for claims, from the request to the removal.
@Suite struct AllocationTests {
    private var lab: StateUnderTest
    private let pool: ClaimPool
    private let key = ClaimKey.token("web")

    init() throws {
        lab = try StateUnderTest()
        pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
    }

    private func made(_ text: String) throws -> AllocatedAddress {
        AllocatedAddress(object: "17", address: try #require(IPAddress(text)))
    }

    private mutating func begin(_ number: UInt64) throws {
        let allocation = Allocation(
            number: number, server: "netbox", pool: pool, key: key, sinceSeconds: lab.time)
        try lab.apply(.allocate(.begin(allocation)))
    }

    private mutating func keep(_ number: UInt64, _ text: String) throws {
        let made = try made(text)
        let request = ClaimRequest(pool: pool, key: key, strategy: .outside([made.address]))
        try lab.apply(.allocate(.keep(number, made, request)))
    }

    private func idle(after seconds: UInt64 = 0) -> [UInt64] {
        lab.state.unclaimedAllocations(atSeconds: lab.time + seconds, limit: 10).map(\.number)
    }

    @Test mutating func whatWasMadeStaysAsLongAsTheClaim() throws {
        try begin(1)
        #expect(lab.state.pendingAllocations(of: key, in: pool).map(\.number) == [1])
        try keep(1, "10.0.5.7")
        let address = ScopedAddress(try made("10.0.5.7").address)
        #expect(lab.state.claim(on: address)?.key == key)
        #expect(lab.state.isAllocated(address))
        try lab.restart()
        #expect(lab.state.isAllocated(address) && idle(after: 10_000).isEmpty)
        // An allocation is neither ended nor forgotten while its claim stands.
        try lab.apply(.allocate(.end([1])))
        try lab.apply(.allocate(.forget([1])))
        #expect(lab.state.isAllocated(address))
        try lab.apply(.settleClaim(ClaimAction(.release, pool: pool, key: key)))
        #expect(idle() == [1])
        try lab.apply(.allocate(.end([1])))
        #expect(!lab.state.isAllocated(address) && idle() == [1])
        try lab.apply(.allocate(.forget([1])))
        #expect(idle().isEmpty)
    }

    @Test mutating func whoeverDiedLeavesItToOthers() throws {
        try begin(1)
        #expect(idle(after: 60).isEmpty)
        #expect(idle(after: 3_600) == [1])
        try lab.apply(.allocate(.end([1])))
        // The server's answer comes too late.
        #expect(throws: ClusterStateError.refused(.allocationLost)) {
            try keep(1, "10.0.5.7")
        }
        #expect(lab.state.claims.isEmpty)
    }

    @Test mutating func anExpiredClaimLeavesWhatWasMade() throws {
        try begin(1)
        try keep(1, "10.0.5.7")
        try lab.apply(.advance, after: 3_600)
        #expect(lab.state.claims.isEmpty && idle() == [1])
    }

    /// Two requests for one key at once get one address; the other allocation is given back.
    @Test mutating func aKeyGetsOneAddress() throws {
        try begin(1)
        try begin(2)
        try keep(2, "10.0.5.8")
        try keep(1, "10.0.5.7")
        #expect(lab.state.claims.map(\.address) == [try made("10.0.5.8").address])
        #expect(idle() == [1])
    }

    // MARK: Leaving out what others hold

    private func ranges(_ hosts: [Int]) throws -> [AddressRange] {
        try hosts.map { AddressRange(try #require(IPAddress("10.0.\($0 >> 8).\($0 & 255)"))) }
    }

    @Test func manyAddressesAreLeftOutInParts() throws {
        let large = ClaimPool(try #require(CIDR("10.0.0.0/20")))
        let request = ClaimRequest(pool: large, key: key, strategy: .sequential)
        #expect(request.excluding([]) == [request])
        // Every other address is held.
        let held = try ranges(Array(stride(from: 1, to: 2_000, by: 2)))
        let parts = request.excluding(held)
        #expect(parts.count == 4)
        #expect(parts.allSatisfy { $0.excluded.count <= ClaimRequest.excludedLimit })
        #expect(parts.flatMap(\.excluded) == held)
        for (former, next) in zip(parts, parts.dropFirst()) {
            let last = try #require(former.range?.last)
            let first = try #require(next.range?.first)
            #expect(last < first && !AddressRange(last).contains(first))
        }
        #expect(parts.first?.range?.first == large.subnet.network)
        #expect(parts.last?.range?.last == IPAddress("10.0.15.255"))
        // Adjacent addresses are one range.
        #expect(request.excluding(try ranges(Array(1...900))).first?.excluded.count == 1)
    }

    @Test mutating func nothingThatIsHeldIsGiven() throws {
        let held = try ranges((0..<256).map { 5 * 256 + $0 }.filter { $0 % 16 != 9 })
        let request = ClaimRequest(pool: pool, key: key, strategy: .sequential)
        for part in request.excluding(held) { try lab.apply(.claim(part)) }
        #expect(lab.state.claims.map { "\($0.address)" } == ["10.0.5.9"])
    }
}
