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
import Zones

@testable import AgentTestSupport

/// What becomes of our records when people change the provider, or the domain.
@Suite struct ProviderUpkeepTests {
    private let cluster = SampleCluster()
    private let alone: AloneKeeper
    private let provider: ModelProvider
    private let reconciler: RecordReconciler<ModelProvider>
    private var status = ProviderStatus(name: "powerdns")
    private let pointer = "1.0.0.10.in-addr.arpa"

    init() async throws {
        alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        provider = ModelProvider(try ["example.com", "10.in-addr.arpa"].map(Self.name))
        reconciler = RecordReconciler(provider: provider, stateStore: alone.stateStore)
        try await use("old.example.com")
    }

    private static func name(_ text: String) throws -> DomainName { try #require(DomainName(text)) }

    private func propose(_ body: Command.Body) async throws {
        try await alone.stateStore.propose([body], atSeconds: WallClock.nowSeconds())
    }

    private func use(_ domain: String, listing zones: [String] = []) async throws {
        var settings = try cluster.settings()
        let network = try #require(CIDR("10.0.0.0/24"))
        settings.naming.zones = [try Self.name(domain)]
        settings.naming.mappings = [.init(domain: try Self.name(domain), networks: [network])]
        settings.reverseNetworks = [network]
        var view = ProviderView(zones: try zones.map(Self.name))
        view.hasPrivateAddresses = true
        settings.providers["powerdns"] = ProviderSettings(
            isAutomaticallyApproved: true, view: zones.isEmpty ? nil : view,
            getsAddedZones: zones.isEmpty)
        try await propose(.configure(settings))
        guard let held = await alone.stateStore.read({ $0.pendingSettings?.version }) else {
            return
        }
        try await propose(.settleSettings(version: held, isApproved: true))
    }

    private func start(_ name: String, _ address: String = "10.0.0.1") async throws {
        try await propose(.reportGuests([try cluster.report(101, name, ["\(address)/24"])]))
    }

    private func data(_ name: String, _ type: RecordType = .a) async throws -> [String] {
        let key = RecordSetKey(owner: try Self.name(name), type: type)
        return await provider.entries[key]?.content?.presentations ?? []
    }

    @discardableResult
    private func put(_ name: String, _ address: String) async throws -> RecordSetKey {
        let set = RecordSet(
            owner: try Self.name(name), type: .a, ttlSeconds: 5,
            data: [try #require(IPAddress(address)).octets])
        await provider.put(set)
        return set.key
    }

    /// Carries out a request, and returns the codes of the provider's problems.
    @discardableResult
    private mutating func run(
        _ intent: PublishingRequest.Intent, _ depth: PublishingRequest.Depth, zone: String? = nil
    ) async -> [String] {
        let request = PublishingRequest(intent, depth, zone: zone)
        await reconciler.retryEverything()
        status.record(await reconciler.perform(request), for: request, atSeconds: 0)
        return status.problems.map(\.code.name)
    }

    @Test mutating func aMissingRecordIsWrittenAgainAndAChangedOneIsNot() async throws {
        try await start("web")
        await run(.write, .pending)
        let key = RecordSetKey(owner: try Self.name("web.old.example.com"), type: .a)
        await provider.remove(key)
        #expect(await run(.show, .everything).isEmpty)
        #expect(await run(.write, .pending).isEmpty)
        #expect(try await data("web.old.example.com") == ["10.0.0.1"])
        let edited = RecordSet(owner: key.owner, type: .a, ttlSeconds: 5, data: [[10, 0, 0, 9]])
        await provider.put(edited, .ours(isIntact: false))
        await run(.show, .everything)
        #expect(await run(.write, .pending) == ["provider_conflict"])
        #expect(try await data("web.old.example.com") == ["10.0.0.9"])
        #expect(try await data(pointer, .ptr) == ["web.old.example.com."])
    }

    @Test mutating func aPointerWaitsWhileItsNameLeadsElsewhere() async throws {
        let key = try await put("mail.old.example.com", "10.0.0.200")
        try await start("mail")
        #expect(await run(.write, .pending) == ["provider_conflict"])
        #expect(try await data(pointer, .ptr).isEmpty)
        try await start("web")
        #expect(await run(.write, .pending).isEmpty)
        #expect(try await data(pointer, .ptr) == ["web.old.example.com."])
        try await start("mail")
        await run(.write, .pending)
        #expect(try await data(pointer, .ptr).isEmpty)
        await provider.remove(key)
        #expect(await run(.write, .pending).isEmpty)
        #expect(try await data(pointer, .ptr) == ["mail.old.example.com."])
    }

    @Test mutating func aPointerIsWrittenIfTheRecordMadeByHandHasItsAddress() async throws {
        try await put("mail.old.example.com", "10.0.0.1")
        try await start("mail")
        #expect(await run(.write, .pending) == ["provider_conflict"])
        #expect(try await data(pointer, .ptr) == ["mail.old.example.com."])
    }

    @Test mutating func redirectedNamesStayAndFollowTheirGuests() async throws {
        try await start("web")
        await run(.write, .pending)
        try await use("new.example.com")
        let former = try Self.name("old.example.com")
        let redirection = RecordSet(
            owner: former, type: .dname, ttlSeconds: 300,
            data: [try Self.name("new.example.com").wire])
        try await propose(
            .importZone(
                ZoneImport(former, sets: [redirection], zone: StaticZone(endsAtSeconds: .max / 2))))
        #expect(await run(.show, .everything).isEmpty && status.leftZones.isEmpty)
        await run(.write, .everything)
        #expect(try await data("web.old.example.com") == ["10.0.0.1"])
        try await start("web", "10.0.0.2")
        await run(.write, .pending)
        #expect(try await data("web.old.example.com") == ["10.0.0.2"])
        try await start("www", "10.0.0.2")
        await run(.write, .pending)
        #expect(try await data("web.old.example.com").isEmpty)
        try await start("web", "10.0.0.2")
        await run(.write, .pending)
        #expect(try await data("web.old.example.com") == ["10.0.0.2"])
        await provider.remove(RecordSetKey(owner: try Self.name("web.old.example.com"), type: .a))
        await run(.show, .everything)
        await run(.write, .pending)
        #expect(try await data("web.old.example.com") == ["10.0.0.2"])
    }

    @Test mutating func namesThatAreNotRedirectedAreLeftUntilTheirZoneIsNamed() async throws {
        try await start("web")
        await run(.write, .pending)
        try await use("new.example.com")
        await run(.write, .pending)
        #expect(await run(.show, .everything).isEmpty && status.leftZones == ["example.com."])
        await run(.approve(isForced: false), .everything, zone: "example.com.")
        #expect(try await data("web.old.example.com").isEmpty && status.leftZones.isEmpty)
    }

    @Test mutating func aProviderThatDoesNotGetTheNewDomainKeepsTheOldNames() async throws {
        try await start("web")
        await run(.write, .pending)
        try await use("example.net", listing: ["example.com"])
        await run(.approve(isForced: true), .everything)
        #expect(try await data("web.old.example.com") == ["10.0.0.1"])
        #expect(status.leftZones.contains("example.com."))
    }
}
