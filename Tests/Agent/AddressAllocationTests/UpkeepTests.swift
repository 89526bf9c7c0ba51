import ClusterState
import Inventory
import Logging
import Planning
import Problems
import StateStorage
import Synchronization
import Testing
import Threads

@testable import AddressAllocation
@testable import AgentTestSupport

/// Rows that an IPAM server does not remove or restore keep no others, and are reported.
@Suite struct UpkeepTests {
    private final class Clock: Sendable {
        let seconds = Mutex(WallClock.nowSeconds())

        var now: UInt64 { seconds.withLock { $0 } }
    }

    private static let refusal = ProviderError("it is protected", remedy: "lift the protection")
    private static let away = ProviderError(.transient, reason: "no answer", remedy: "start it")

    private let netBox = ModelAddressServer()
    private let phpIPAM = ModelAddressServer(name: "phpipam")
    private let clock = Clock()
    private let alone: AloneKeeper
    private let claims: AddressClaims
    private let service: AllocationService

    init() async throws {
        let cluster = SampleCluster()
        alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        try await alone.stateStore.propose(
            [.configure(try cluster.settings())], atSeconds: cluster.seconds)
        let servers = AddressServers()
        servers.replace(with: [
            .init(netBox, givesIn: [try Self.pool(0).subnet]),
            .init(phpIPAM, givesIn: [try Self.pool(128).subnet]),
        ])
        claims = AddressClaims(stateStore: alone.stateStore, servers: servers)
        service = AllocationService(
            stateStore: alone.stateStore, servers: servers, changed: Signal(),
            logger: Logger(label: "") { _ in SwiftLogNoOpLogHandler() },
            clock: { [clock] in clock.now })
    }

    private static func pool(_ first: Int) throws -> ClaimPool {
        ClaimPool(try #require(CIDR("10.0.5.\(first)/25")))
    }

    /// Claims addresses, and releases or confirms them. Returns their allocations' numbers, sorted.
    @discardableResult
    private func claim(_ hosts: ClosedRange<Int>, lasting: Bool = false) async throws -> [UInt64] {
        let pool = try Self.pool(hosts.lowerBound & 128)
        for host in hosts {
            let address = try #require(IPAddress("10.0.5.\(host)"))
            let key = ClaimKey.token("k\(host)")
            _ = try await claims.claim(
                ClaimRequest(pool: pool, key: key, range: nil, strategy: .exactly(address)))
            _ = try await claims.submit(
                .settleClaim(ClaimAction(lasting ? .confirm : .release, pool: pool, key: key)))
        }
        return await (hosts.lowerBound < 128 ? netBox : phpIPAM).entries.compactMap(\.number)
            .sorted()
    }

    /// Lets time pass, and does a round of the service. Returns the problems that show then.
    @discardableResult
    private func round(after seconds: UInt64 = 0) async -> [Problem] {
        clock.seconds.withLock { $0 += seconds }
        while (try? await service.removeSome()) ?? true {}
        await service.restoreDeleted()
        return alone.stateStore.failures.lasting(atSeconds: clock.now)
    }

    @Test(arguments: [refusal, away])
    func aRefusedRowIsReportedAndKeepsNoOther(error: ProviderError) async throws {
        let first = try #require(try await claim(1...5).first)
        await netBox.set { $0.refusals = [first: error] }
        #expect(await round().isEmpty)
        #expect(await netBox.entries.map(\.number) == [first])
        let address = try #require(await netBox.entries.first?.address)
        let problems = await round(after: OngoingFailures.lastingSeconds)
        #expect(problems.map(\.code) == [.providerFailing])
        #expect(problems.first?.message.hasSuffix("(\(address)): \(error.reason)") == true)
        #expect(problems.first?.remedy.hasPrefix(error.remedy) == true)
        await netBox.set { $0.refusals = [:] }
        #expect(await round(after: RemovalBacklog.pauseSeconds).isEmpty)
        #expect(await alone.stateStore.state.allocations.isEmpty)
    }

    @Test func manyRefusedRowsTakeTurnsAndWriteNothingToTheLog() async throws {
        let refused = try await claim(1...115).prefix(110)
        await netBox.set { server in
            for number in refused { server.refusals[number] = Self.refusal }
        }
        await round()
        #expect(await netBox.entries.count == 110)
        let index = await alone.stateStore.state.index
        await netBox.set { $0.removals = [] }
        await round(after: 1)
        #expect(await netBox.removals.isEmpty)
        for turn in 1...11 {
            await round(after: RemovalBacklog.pauseSeconds)
            #expect(await netBox.removals.count == turn * RemovalBacklog.retriesPerPause)
        }
        #expect(await Set(netBox.removals) == Set(refused))
        #expect(await alone.stateStore.state.index == index)
        await netBox.set { $0.refusals = [:] }
        #expect(await round(after: RemovalBacklog.pauseSeconds).isEmpty)
        #expect(await netBox.entries.isEmpty)
    }

    @Test(arguments: [refusal, away])
    func aServerThatIsDownIsAskedOnceAndKeepsNoOther(error: ProviderError) async throws {
        try await claim(1...20)
        try await claim(130...132)
        await netBox.set { $0.failure = error }
        await round()
        await round(after: 1)
        #expect(await netBox.removals.count == 1)
        #expect(await phpIPAM.entries.isEmpty)
        let problems = await round(after: OngoingFailures.lastingSeconds)
        #expect(problems.map(\.subject) == [.provider("netbox")])
        await netBox.set { $0.failure = nil }
        #expect(await round(after: RemovalBacklog.pauseSeconds).isEmpty)
        #expect(await netBox.entries.isEmpty)
    }

    @Test func aServerThatCanOnlyBeReadIsNotAskedForEachRow() async throws {
        let numbers = try await claim(1...20)
        await netBox.set { server in
            for number in numbers { server.refusals[number] = Self.away }
        }
        await round()
        #expect(await netBox.removals.count == 3)
    }

    @Test func nothingIsReportedByANodeThatMayNotWrite() async throws {
        try await claim(1...1)
        await netBox.set { $0.failure = Self.away }
        await round()
        #expect(await round(after: OngoingFailures.lastingSeconds).count == 1)
        try await alone.stateStore.propose([.pausePublishing(true)], atSeconds: clock.now)
        #expect(await round().isEmpty)
    }

    @Test(arguments: [refusal, away])
    func aRowThatCannotBeRestoredIsReportedAndKeepsNoOther(error: ProviderError) async throws {
        let numbers = try await claim(1...3, lasting: true)
        let first = try #require(await netBox.entries.first?.number)
        for number in numbers { try await netBox.remove(number) }
        await netBox.set { $0.refusals = [first: error] }
        #expect(await round().isEmpty)
        #expect(await netBox.entries.count == 2)
        let problems = await round(after: OngoingFailures.lastingSeconds)
        #expect(problems.map(\.items) == [["netbox 10.0.5.1"]])
        await netBox.set { $0.refusals = [:] }
        #expect(await round(after: 60).isEmpty)
        #expect(await netBox.entries.count == 3)
    }

    @Test func aPassingFailureToRestoreRaisesNothing() async throws {
        try await claim(1...1, lasting: true)
        await netBox.set { $0.failure = Self.away }
        #expect(await round().isEmpty)
        await netBox.set { $0.failure = nil }
        #expect(await round(after: 60).isEmpty)
        #expect(await round(after: OngoingFailures.lastingSeconds).isEmpty)
    }
}
