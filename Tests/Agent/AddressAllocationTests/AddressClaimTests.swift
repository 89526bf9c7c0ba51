import ClusterState
import Inventory
import Logging
import Planning
import StateStorage
import Testing
import Threads

@testable import AddressAllocation
@testable import AgentTestSupport

/// Claims of addresses where an IPAM server allocates them, or only lists those of others.
@Suite struct AddressClaimTests {
    private let cluster = SampleCluster()
    private let server = ModelAddressServer()
    private let alone: AloneKeeper
    private let claims: AddressClaims
    private let servers = AddressServers()
    private let pool: ClaimPool

    init() async throws {
        alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        try await alone.stateStore.propose(
            [.configure(try cluster.settings())], atSeconds: cluster.seconds)
        claims = AddressClaims(stateStore: alone.stateStore, servers: servers)
        let network = try #require(CIDR("10.0.5.0/24"))
        pool = ClaimPool(network)
        servers.replace(with: [.init(server, givesIn: [network])])
    }

    /// The server lists the addresses of others, and allocates none.
    private func giveNothing() { servers.replace(with: [.init(server)]) }

    private func address(_ host: Int) throws -> IPAddress {
        try #require(IPAddress("10.0.5.\(host)"))
    }

    private func request(
        _ key: String, _ strategy: ClaimStrategy = .sequential, from first: Int? = nil
    ) throws -> ClaimRequest {
        let range = try first.flatMap {
            AddressRange(first: try address($0), last: try address(250))
        }
        return ClaimRequest(pool: pool, key: .token(key), range: range, strategy: strategy)
    }

    /// The last number of the address that a key gets; `nil` for none.
    private func claim(
        _ key: String, _ strategy: ClaimStrategy = .sequential, from first: Int? = nil
    ) async throws -> String? {
        let receipt = try await claims.claim(try request(key, strategy, from: first))
        guard case .claimed(let claim) = receipt.outcomes.first else { return nil }
        return "\(claim.address)".split(separator: ".").last.map(String.init)
    }

    private func release(_ key: String) async throws {
        try await alone.stateStore.propose(
            [.settleClaim(ClaimAction(.release, pool: pool, key: .token(key)))],
            atSeconds: cluster.seconds)
    }

    /// The addresses of the entries that pipam made at the server.
    private var made: [String] {
        get async {
            await server.entries.filter { $0.number != nil }.map { "\($0.address)" }.sorted()
        }
    }

    @Test func othersAddressesAreNeverGiven() async throws {
        giveNothing()
        for host in [1, 2, 4] { await server.enter(try address(host)) }
        #expect(try await claim("a") == "3")
        #expect(try await claim("b") == "5")
        #expect(try await claim("c", .exactly(try address(4))) == nil)
        let tried = try await claims.trying(
            try request("c", .exactly(try address(4))), atSeconds: cluster.seconds)
        #expect(tried.refusal == .held(.othersAtServer))
        #expect(try await claims.admit(try address(4), for: .token("d"), in: pool) == false)
        #expect(try await claims.admit(try address(9), for: .token("d"), in: pool))
        #expect(await made.isEmpty)
        // An address that a key has already is returned without the server.
        await server.set { $0.failure = ProviderError(.transient, reason: "away", remedy: "") }
        #expect(try await claim("a") == "3")
        await #expect(throws: ClaimFailure.self) { try await claim("e") }
    }

    /// All choose from the same state, and only 64 of the gaps fit into a first attempt.
    @Test func concurrentClaimsChooseAgain() async throws {
        giveNothing()
        for host in stride(from: 1, to: 250, by: 2) { await server.enter(try address(host)) }
        let given = try await withThrowingTaskGroup { group in
            for key in 1...100 { group.addTask { try await claim("key\(key)") } }
            return try await group.reduce(into: Set<String?>()) { $0.insert($1) }
        }
        #expect(given == Set((1...100).map { "\($0 * 2)" }))
    }

    @Test func theServerGivesTheNextAddress() async throws {
        await server.enter(try address(1))
        #expect(try await claim("a") == "2")
        #expect(try await claim("a") == "2")
        #expect(try await claim("b") == "3")
        #expect(await made == ["10.0.5.2", "10.0.5.3"])
        #expect(await server.lookups == 0)
    }

    @Test func aNetworkThatOutgrewTheSettingIsReported() async throws {
        #expect(await claims.outgrownWarning(for: pool) == nil)
        servers.replace(with: [.init(server, givesIn: [try #require(CIDR("10.0.5.0/25"))])])
        #expect(await claims.outgrownWarning(for: pool)?.hasSuffix("/25 to 10.0.5.0/24") == true)
    }

    @Test func ourChoiceIsMadeThere() async throws {
        #expect(try await claim("a", from: 50) == "50")
        #expect(try await claim("b", .exactly(try address(77))) == "77")
        await server.enter(try address(78))
        #expect(try await claim("c", .exactly(try address(78))) == nil)
        #expect(await made == ["10.0.5.50", "10.0.5.77"])
    }

    /// NetBox does not know the guest, so it offers the address that the guest has.
    @Test func aGuestsAddressIsGivenToNobody() async throws {
        let guest = try cluster.report(101, "web1", ["10.0.5.1/24"])
        try await alone.stateStore.propose([.reportGuests([guest])], atSeconds: cluster.seconds)
        #expect(try await claim("a") == "2")
        try await tidy()
        #expect(await made == ["10.0.5.2"])
    }

    @Test func whatWasMadeAndNotReportedIsAcceptedByTheNext() async throws {
        await server.set { $0.losesAnswer = true }
        await #expect(throws: ClaimFailure.self) { try await claim("a") }
        #expect(await made == ["10.0.5.1"])
        #expect(try await claim("b") == "2")
        #expect(try await claim("a") == "1")
        #expect(await made == ["10.0.5.1", "10.0.5.2"])
        // The same where pipam chooses the address.
        await server.set { $0.losesAnswer = true }
        await #expect(throws: ClaimFailure.self) { try await claim("c", from: 50) }
        #expect(await alone.stateStore.state.claims.count == 2)
        #expect(try await claim("c", from: 50) == "50")
        #expect(await made == ["10.0.5.1", "10.0.5.2", "10.0.5.50"])
    }

    /// As after the death of a host with many requests under way.
    @Test func interruptedRequestsDoNotMakeANetworkLookFull() async throws {
        for number in 1...10 {
            await server.set { $0.losesAnswer = true }
            await #expect(throws: ClaimFailure.self) { try await claim("lost\(number)") }
        }
        let guest = try cluster.report(101, "web1", ["10.0.5.11/24"])
        try await alone.stateStore.propose([.reportGuests([guest])], atSeconds: cluster.seconds)
        #expect(try await claim("a") == "12")
        // With a range the server cannot choose, so the caller has to try again.
        await #expect(throws: ClaimFailure.self) { try await claim("b", from: 1) }
    }

    @Test func aFailureLeavesNothingHalfDone() async throws {
        let away = ProviderError(.transient, reason: "NetBox does not answer", remedy: "start it")
        await server.set { $0.failure = away }
        for first in [nil, 50] {
            do {
                _ = try await claim("a", from: first)
                Issue.record("an address came from nowhere")
            } catch ClaimFailure.server(let error) {
                #expect(error == away)
            }
        }
        #expect(await alone.stateStore.state.claims.isEmpty)
    }

    @Test func aFullNetworkIsReported() async throws {
        for host in 1...254 { await server.enter(try address(host)) }
        let receipt = try await claims.claim(try request("a"))
        #expect(receipt.outcomes.first?.refusal?.reason == .subnetFull)
        #expect(await alone.stateStore.state.pendingAllocations(of: .token("a"), in: pool).isEmpty)
    }

    @Test func manyAtOnceGetOneEach() async throws {
        for host in stride(from: 1, through: 60, by: 3) { await server.enter(try address(host)) }
        let found = try await withThrowingTaskGroup(of: String?.self) { group in
            for number in 0..<100 {
                group.addTask { try await claim("k\(number)", from: number % 2 == 0 ? nil : 20) }
            }
            return try await group.reduce(into: []) { $0.append($1) }
        }.compactMap(\.self)
        #expect(found.count == 100 && Set(found).count == 100)
        try await tidy()
        #expect(await made == found.map { "10.0.5.\($0)" }.sorted())
    }

    // MARK: Removing entries

    /// Removes the entries of claims that ended and restores deleted ones, as the leader does.
    private func tidy() async throws {
        let service = AllocationService(
            stateStore: alone.stateStore, servers: servers, changed: Signal(),
            logger: .init(label: ""))
        while try await service.removeSome() {}
        await service.restoreDeleted()
    }

    @Test func aLastingClaimsDeletedEntryIsRestored() async throws {
        for key in ["a", "b"] {
            _ = try await claim(key)
            _ = try await claims.submit(
                .settleClaim(ClaimAction(.confirm, pool: pool, key: .token(key))))
        }
        for number in await server.entries.compactMap(\.number) { try await server.remove(number) }
        await server.enter(try address(2))
        try await tidy()
        #expect(await made == ["10.0.5.1"])
        try await release("a")
        try await tidy()
        #expect(await made.isEmpty)
    }

    @Test func aClaimThatEndsAfterTheReviewIsNotRestored() async throws {
        _ = try await claim("a")
        _ = try await claims.submit(
            .settleClaim(ClaimAction(.confirm, pool: pool, key: .token("a"))))
        for number in await server.entries.compactMap(\.number) { try await server.remove(number) }
        let rows = ClaimedRows(
            at: try #require(servers.current?.first), stateStore: alone.stateStore)
        let missing = try #require(try await rows.review().missing.first)
        try await release("a")
        try await tidy()
        #expect(try await rows.restore(missing) == false)
        #expect(await made.isEmpty)
    }

    @Test func whatIsReleasedGoes() async throws {
        await server.enter(try address(9))
        _ = try await claim("a")
        _ = try await claim("b")
        try await release("a")
        // Until the entry is removed, its key may get the address again.
        #expect(try await claim("a", from: 1) == "1")
        try await tidy()
        #expect(await made == ["10.0.5.1", "10.0.5.2"])
        try await release("a")
        await server.set { $0.failure = ProviderError(.transient, reason: "away", remedy: "") }
        await #expect(throws: ProviderError.self) { try await tidy() }
        // The entry is being removed, so nobody gets its address.
        await server.set { $0.failure = nil }
        #expect(try await claim("d", from: 1) == "3")
        try await tidy()
        #expect(await made == ["10.0.5.2", "10.0.5.3"])
        #expect(await server.entries.contains { $0.number == nil })
        // The server would choose the address that is kept for the key that had it.
        #expect(try await claim("e") == "4")
        #expect(try await claim("a") == "1")
    }

    @Test func entriesAtAFormerServerDoNotKeepOthers() async throws {
        _ = try await claim("a")
        try await release("a")
        // Sorted by number, these come first.
        let former = (UInt64(0)..<200).map { number in
            Command.Body.allocate(
                .begin(
                    Allocation(
                        number: number, server: "former", pool: pool, key: .token("f\(number)"),
                        sinceSeconds: 0)))
        }
        try await alone.stateStore.propose(former, atSeconds: cluster.seconds)
        try await tidy()
        #expect(await made.isEmpty)
    }

    @Test func nothingIsAskedWhilePublishingIsPaused() async throws {
        try await alone.stateStore.propose([.pausePublishing(true)], atSeconds: cluster.seconds)
        await #expect(throws: ClaimFailure.self) { try await claim("a") }
        #expect(await server.entries.isEmpty)
    }
}
