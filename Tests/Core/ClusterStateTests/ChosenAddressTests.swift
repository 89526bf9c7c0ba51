import ClusterState
import Inventory
import TestSupport
import Testing

/// Claims that carry their address, while the state changes between the choice and `apply`.
@Suite struct ChosenAddressTests {
    private var cluster: ClusterUnderTest
    private let pool: ClaimPool

    init() throws {
        cluster = try ClusterUnderTest(["pve1"], level: Level.v090)
        pool = ClaimPool(try #require(CIDR("10.0.5.0/26")))
    }

    private func chosen(_ key: String, _ strategy: ClaimStrategy = .sequential) -> ClaimRequest {
        let request = ClaimRequest(pool: pool, key: .token(key), strategy: strategy)
        return request.withChosenAddresses(in: cluster.state, limit: 64)
    }

    /// The last number of the address that the request gets; `nil` if it is refused.
    @discardableResult
    private mutating func grant(_ request: ClaimRequest) throws -> Int? {
        guard case .claimed(let claim) = try cluster.apply(.claim(request), by: 1) else {
            return nil
        }
        return Int(claim.address.number & 0xFF)
    }

    private mutating func release(_ key: String) throws {
        let settlement = ClaimAction(.release, pool: pool, key: .token(key))
        try cluster.apply(.settleClaim(settlement), by: 1)
    }

    @Test(arguments: seeds(1...6))
    mutating func claimsChosenAtOnceGetEveryFreeAddress(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let taken = (1...62).filter { _ in Bool.random(using: &random) }
        for host in taken {
            try grant(chosen("old\(host)", .exactly(try #require(IPAddress("10.0.5.\(host)")))))
        }
        let free: [Int?] = (1...62).filter { !taken.contains($0) }
        let isRandom = seed % 2 == 0
        let requests = (0...free.count).map {
            chosen("new\($0)", isRandom ? .random(seed: random.next()) : .sequential)
        }
        var given: [Int?] = []
        for request in requests { given.append(try grant(request)) }
        #expect(isRandom ? Set(given) == Set(free + [nil]) : given == free + [nil])
    }

    @Test mutating func releasedAddressesGoLastAndOldestFirst() throws {
        for host in 1...61 { try grant(chosen("old\(host)")) }
        for host in [40, 7, 23] {
            cluster.time += 10
            try release("old\(host)")
        }
        var given: [Int?] = []
        for request in ["a", "b", "c", "d"].map({ chosen($0) }) { given.append(try grant(request)) }
        #expect(given == [62, 40, 7, 23])
    }

    @Test mutating func applyChoosesNoOtherAddress() throws {
        let request = chosen("a")
        let report = try ClusterUnderTest.report(101, on: "pve1", "10.0.5.1")
        try cluster.apply(.reportGuests([report]), by: 1)
        #expect(try grant(request) == nil)
        #expect(try grant(chosen("a")) == 2)
    }

    @Test mutating func anAddressThatWasReleasedMeanwhileWaitsForItsKey() throws {
        let request = chosen("a")
        try grant(chosen("b"))
        try release("b")
        #expect(try grant(request) == 2)
        #expect(try grant(chosen("b")) == 1)
    }

    @Test mutating func aProposerThatWasBehindChoosesTheKeysFormerAddress() throws {
        let request = chosen("a")
        try grant(chosen("a", .exactly(try #require(IPAddress("10.0.5.9")))))
        try release("a")
        #expect(try grant(request) == nil)
        #expect(try grant(chosen("a")) == 9)
    }

    @Test mutating func theFormerLevelLeavesTheChoiceToApply() throws {
        #expect(Command.Body.claim(chosen("a")).level == Level.v090)
        cluster = try ClusterUnderTest(["pve1"], level: Level.v080)
        #expect(Command.Body.claim(chosen("a")).level == Level.v080)
        #expect(try grant(chosen("a")) == 1)
    }
}
