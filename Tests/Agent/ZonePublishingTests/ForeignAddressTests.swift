import AgentStatus
import ClusterState
import Inventory
import Planning
import Problems
import Records
import StateStorage
import Testing
import Threads
import ZonePublishing

@testable import AgentTestSupport

/// A guest's address beside somebody else's of the other family.
@Suite struct ForeignAddressTests {
    private let cluster = SampleCluster()
    private let alone: AloneKeeper
    private let provider: ModelProvider
    private let reconciler: RecordReconciler<ModelProvider>
    private let name: DomainName

    init() async throws {
        alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        name = try #require(DomainName("mail.example.com"))
        provider = ModelProvider([try #require(DomainName("example.com"))])
        reconciler = RecordReconciler(provider: provider, stateStore: alone.stateStore)
        var settings = try cluster.settings()
        settings.naming.mappings = [
            NamingPolicy.Mapping(
                domain: try #require(DomainName("example.com")),
                networks: try ["10.0.0.0/8", "fd00::/64"].map { try #require(CIDR($0)) })
        ]
        settings.reverseNetworks = []
        settings.providers["powerdns"] = ProviderSettings(isAutomaticallyApproved: true)
        try await alone.stateStore.propose([.configure(settings)], atSeconds: cluster.seconds)
    }

    private func start(_ addresses: String...) async throws {
        let report = try cluster.report(101, "mail", addresses)
        try await alone.stateStore.propose(
            [.reportGuests([report])], atSeconds: WallClock.nowSeconds())
    }

    private func put(
        _ type: RecordType, _ addresses: String..., as ownership: Ownership = .unmarked
    ) async throws {
        let data = try addresses.map { try #require(IPAddress($0)).octets }
        await provider.put(RecordSet(owner: name, type: type, ttlSeconds: 5, data: data), ownership)
    }

    private func addresses(_ type: RecordType) async -> [String] {
        let data = await provider.entries[RecordSetKey(owner: name, type: type)]?.content?.data
        return (data ?? []).compactMap { IPAddress(octets: $0)?.description }
    }

    /// Writes what is due, and returns the codes of the provider's problems.
    private func write(_ status: inout ProviderStatus, _ depth: PublishingRequest.Depth) async
        -> [String]
    {
        let request = PublishingRequest(.write, depth)
        await reconciler.retryEverything()
        status.record(await reconciler.perform(request), for: request, atSeconds: 0)
        return status.problems.map(\.code.name)
    }

    @Test(arguments: [Ownership.unmarked, .ours(isIntact: false), .another("other")])
    func noAddressIsAddedBesideAnotherMachines(ownership: Ownership) async throws {
        var status = ProviderStatus(name: "powerdns")
        try await put(.a, "10.0.0.200", as: ownership)
        try await start("10.0.0.1/24", "fd00::1/64")
        #expect(await write(&status, .pending) == ["provider_conflict"])
        #expect(await addresses(.aaaa).isEmpty)
        let reason = status.open[RecordSetKey(owner: name, type: .aaaa)]?.reason
        #expect(reason?.contains("mail.example.com. A (10.0.0.200)") == true)
        await provider.remove(RecordSetKey(owner: name, type: .a))
        #expect(await write(&status, .pending).isEmpty)
        #expect(await addresses(.aaaa) == ["fd00::1"])
    }

    @Test func aDisabledRecordIsNoObstacle() async throws {
        var status = ProviderStatus(name: "powerdns")
        await provider.putDisabled(RecordSetKey(owner: name, type: .aaaa))
        try await start("10.0.0.1/24")
        #expect(await write(&status, .pending).isEmpty)
        #expect(await addresses(.a) == ["10.0.0.1"])
        #expect(await write(&status, .everything).isEmpty)
    }

    @Test func theSameHoldsForIPv4() async throws {
        var status = ProviderStatus(name: "powerdns")
        try await put(.aaaa, "fd00::1", "fd00::200")
        try await start("10.0.0.1/24", "fd00::1/64")
        #expect(await write(&status, .everything) == ["provider_conflict"])
        #expect(await addresses(.a).isEmpty)
    }

    @Test func anAddressOfTheGuestThatIsNotPublishedIsNoObstacle() async throws {
        var status = ProviderStatus(name: "powerdns")
        try await put(.a, "192.168.7.1")
        try await start("192.168.7.1/24", "fd00::1/64")
        #expect(await write(&status, .pending).isEmpty)
        #expect(await addresses(.aaaa) == ["fd00::1"])
    }

    @Test func oneThatWasWrittenBeforeFollowsItsGuestWithANotice() async throws {
        var status = ProviderStatus(name: "powerdns")
        try await start("fd00::1/64")
        #expect(await write(&status, .pending).isEmpty)
        try await put(.a, "10.0.0.200")
        #expect(await write(&status, .everything) == ["provider_name_shared"])
        #expect(await write(&status, .pending) == ["provider_name_shared"])
        try await start("fd00::2/64")
        #expect(await write(&status, .pending) == ["provider_name_shared"])
        #expect(await addresses(.aaaa) == ["fd00::2"])
        let renamed = try cluster.report(101, "post", ["fd00::2/64"])
        try await alone.stateStore.propose(
            [.reportGuests([renamed])], atSeconds: WallClock.nowSeconds())
        #expect(await write(&status, .pending).isEmpty)
        #expect(await addresses(.aaaa).isEmpty)
        #expect(await addresses(.a) == ["10.0.0.200"])
    }
}
