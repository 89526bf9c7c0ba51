import ClusterState
import Inventory
import Testing

/// A claim belongs to its guest, and keeps its place after its end.
@Suite struct ClaimedGuestTests {
    private var cluster: ClusterUnderTest
    private var pool: ClaimPool

    init() throws {
        cluster = try ClusterUnderTest(["pve1"])
        pool = ClaimPool(try #require(CIDR("10.0.5.0/29")))
    }

    private mutating func start(_ vmid: UInt32, _ name: String, _ address: String) throws {
        var report = try ClusterUnderTest.report(vmid, on: "pve1", address)
        report.guest.name = name
        try cluster.apply(.reportGuests([report]), by: 1)
    }

    private mutating func destroy(_ vmid: UInt32) throws {
        let id = try #require(cluster.state.guest(numbered: VMID(vmid, at: .lone))).guest.id
        try cluster.apply(.reportGone([id]), by: 1)
    }

    private mutating func claim(
        _ id: String, for name: String? = nil, at address: String? = nil, takingOver: UInt32? = nil
    ) throws -> String {
        var request = ClaimRequest(
            pool: pool, key: .id(id),
            strategy: address.flatMap { IPAddress($0) }.map(ClaimStrategy.exactly) ?? .sequential,
            followsGuest: true)
        request.guest = name.map { ClaimedGuest(name: $0, at: .lone) }
        request.takeoverVMID = takingOver.map { VMID($0, at: .lone) }
        let outcome = try cluster.apply(.claim(request), by: 1)
        try cluster.restart()
        guard case .claimed(let claim) = outcome else { return outcome.refusal?.description ?? "" }
        return "\(claim.address)"
    }

    private func isConfirmed(_ id: String) -> Bool {
        cluster.state.claim(of: .id(id), in: pool).map { $0.expiresAtSeconds == nil } ?? false
    }

    private mutating func declare(_ prefixes: String...) throws {
        cluster.settings.networks = try prefixes.map { Network(try #require(CIDR($0))) }
        try cluster.apply(.configure(cluster.settings), by: 1)
        pool = cluster.settings.networks[0].pool
    }

    @Test mutating func onlyItsGuestConfirmsAClaim() throws {
        #expect(try claim("a", for: "web") == "10.0.5.1")
        try start(100, "other", "10.0.5.1")
        #expect(!isConfirmed("a"))
        #expect(cluster.state.addressTable.conflicts.map(\.other?.claim?.key) == [.id("a")])
        #expect(try claim("a", for: "web", at: "10.0.5.1") == "in use by guest 100")
        try destroy(100)
        try start(101, "WEB.example.com", "10.0.5.1")
        #expect(isConfirmed("a") && cluster.state.addressTable.conflicts.isEmpty)
    }

    @Test mutating func aRenamedGuestStaysItsGuestButItsNumberDoesNot() throws {
        #expect(try claim("a", for: "web") == "10.0.5.1")
        try start(100, "web", "10.0.5.1")
        try start(100, "shop", "10.0.5.1")
        #expect(try claim("a", for: "web") == "10.0.5.1" && isConfirmed("a"))
        try destroy(100)
        try start(100, "mail", "10.0.5.1")
        #expect(!isConfirmed("a"))
    }

    @Test mutating func aNameAloneGetsNoGuestsAddress() throws {
        try start(100, "web", "10.0.5.1")
        #expect(try claim("a", for: "web", at: "10.0.5.1") == "in use by guest 100")
        #expect(try claim("a", for: "web") == "10.0.5.2")
        #expect(try claim("a", for: "web", at: "10.0.5.1", takingOver: 100) == "10.0.5.1")
        #expect(try claim("b", at: "10.0.5.1", takingOver: 100) == "held by web")
    }

    @Test mutating func anEndedClaimIsGivenLastAndTheOldestFirst() throws {
        #expect(try claim("a") == "10.0.5.1")
        try cluster.advance(by: 100)
        #expect(try claim("b") == "10.0.5.2")
        try cluster.advance(by: 100)
        #expect(try claim("a") == "10.0.5.1")
        for _ in 0..<8 { try cluster.advance(by: 290) }
        #expect(cluster.state.claims.isEmpty)
        let given = try ["c", "d", "e", "f", "g"].map { try claim($0) }
        #expect(given == ["10.0.5.3", "10.0.5.4", "10.0.5.5", "10.0.5.6", "10.0.5.2"])
        #expect(try claim("a") == "10.0.5.1")
        #expect(try claim("b") == "no address of 10.0.5.0/29 is free")
    }

    @Test(arguments: [("web", "10.0.5.1"), ("stranger", "10.0.5.2")])
    mutating func aLateGuestKeepsItsAddress(name: String, expected: String) throws {
        #expect(try claim("a", for: "web") == "10.0.5.1")
        for _ in 0..<8 { try cluster.advance(by: 290) }
        try start(100, name, "10.0.5.1")
        #expect(try claim("a", for: name) == expected)
    }

    @Test mutating func aClaimOutlastsAWiderPrefix() throws {
        try declare("10.0.5.0/24")
        #expect(try claim("a") == "10.0.5.1")
        try declare("10.0.4.0/23")
        #expect(try claim("b") == "10.0.4.1")
        #expect(try claim("a") == "10.0.5.1")
        #expect(cluster.state.claims.map(\.pool) == [pool, pool])
    }

    @Test mutating func aRangeInAnInnerNetworkMeansThatNetwork() throws {
        try declare("10.0.5.0/28", "10.0.5.4/30")
        let range = try #require(AddressRange(text: "10.0.5.4-10.0.5.7"))
        let request = ClaimRequest(pool: pool, key: .id("a"), strategy: .sequential)
        try cluster.apply(.claim(request.with(range: range)), by: 1)
        #expect(cluster.state.claims.map { "\($0.address)" } == ["10.0.5.5"])
    }

    @Test mutating func anAddressOfAnInnerNetworkIsGivenOnlyByNumber() throws {
        try declare("10.0.5.0/28", "10.0.5.4/30")
        let given = try ["a", "b", "c", "d", "e", "f"].map { try claim($0).dropFirst(7) }
        #expect(given == ["1", "2", "3", "8", "9", "10"])
        #expect(try claim("h", at: "10.0.5.5") == "10.0.5.5")
        #expect(try claim("g", at: "10.0.5.7").contains("the broadcast address of 10.0.5.4/30"))
    }
}
