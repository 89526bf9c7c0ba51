import AgentStatus
import ClusterState
import Inventory
import Planning
import StateStorage
import Testing
import Threads
import ZonePublishing

@testable import AgentTestSupport

/// The reconciler, with a real state and an IPAM server in memory.
@Suite struct GuestReconcilerTests {
    private final class Bench: Sendable {
        let alone: AloneKeeper
        let stateStore: StateStore
        let server = ModelIPAMServer()
        let reconciler: GuestReconciler<ModelIPAMServer>
        let cluster = SampleCluster()

        init(isApproved: Bool = true, guests: Int = 3) async throws {
            alone = try await StateStore.alone(nowSeconds: cluster.seconds)
            stateStore = alone.stateStore
            reconciler = GuestReconciler(provider: server, stateStore: stateStore)
            var settings = try cluster.settings()
            settings.graceSeconds = 0
            settings.ipamServers["netbox"] = ProviderSettings(isAutomaticallyApproved: isApproved)
            try await propose(.configure(settings))
            for number in 1...guests { try await add(number) }
        }

        func propose(_ body: Command.Body) async throws {
            try await stateStore.propose([body], atSeconds: WallClock.nowSeconds())
        }

        func add(_ number: Int, name: String? = nil) async throws {
            let report = try cluster.report(
                UInt32(100 + number), name ?? "web\(number)", ["10.0.0.\(number)/24"])
            try await propose(.reportGuests([report]))
        }

        func perform(
            _ intent: PublishingRequest.Intent, _ depth: PublishingRequest.Depth = .everything
        ) async -> PublishingReport {
            await reconciler.perform(PublishingRequest(intent, depth))
        }

        func pending() async -> Int {
            await stateStore.read { $0.ipamLedgers["netbox"]?.pending.count ?? -1 }
        }

        func isInStep() async -> Bool {
            let wanted = await stateStore.read(\.ipamGuests)
            return await server.vms == wanted
        }
    }

    @Test func firstContactWritesNothing() async throws {
        let bench = try await Bench(isApproved: false)
        let report = await bench.perform(.write)
        #expect(report.zones.first?.objects?.steps.count == 3 && report.written == 0)
        #expect(await bench.perform(.releaseBrake).zones.first?.isApproved == false)
        #expect(await bench.server.vms.isEmpty)
        // Guests that may not be written are not even read.
        _ = await bench.perform(.write, .pending)
        #expect(await bench.server.requests.last?.only == [])
        _ = await bench.perform(.approve(isForced: false))
        #expect(await bench.isInStep())
        #expect(await bench.pending() == 0)
    }

    @Test func onlyWhoeverChangedIsChecked() async throws {
        let bench = try await Bench()
        _ = await bench.perform(.write)
        try await bench.add(2, name: "shop")
        #expect(await bench.reconciler.hasWork())
        let report = await bench.perform(.write, .pending)
        #expect(report.written == 1)
        #expect(await bench.server.requests.last?.only?.map(\.vmid) == [102])
        #expect(await bench.isInStep())
        #expect(await !bench.reconciler.hasWork())
    }

    @Test func whatFailsInTheMiddleIsPendingStill() async throws {
        let bench = try await Bench()
        await bench.server.set { $0.stepsLeft = 1 }
        let report = await bench.perform(.write, .pending)
        #expect(report.failure?.isTransient == true && report.written == 1)
        #expect(await bench.pending() == 2)
        await bench.server.set { $0.stepsLeft = nil }
        await bench.reconciler.retryEverything()
        _ = await bench.perform(.write, .pending)
        #expect(await bench.isInStep())
        #expect(await bench.pending() == 0)
    }

    @Test func whoeverIsRefusedKeepsNobodyUp() async throws {
        let bench = try await Bench()
        let id = try #require(await bench.stateStore.read(\.ipamGuests).keys.min())
        await bench.server.set { $0.poison = [id] }
        let report = await bench.perform(.write, .pending)
        #expect(report.zones.first?.objects?.conflicts.map(\.guest) == [id])
        #expect(await bench.pending() == 1)
        #expect(await !bench.reconciler.hasWork())
    }

    /// Many guests that vanish at once are probably not gone, but only not seen.
    @Test func theBrakeHoldsMassRemoval() async throws {
        let bench = try await Bench(guests: 20)
        _ = await bench.perform(.write)
        let ids = await bench.stateStore.read(\.ipamGuests).keys.sorted().prefix(12)
        try await bench.propose(.reportGone(Array(ids)))
        try await bench.propose(.advance)
        let report = await bench.perform(.write, .pending)
        #expect(report.zones.first?.objects?.held.count == 12 && report.written == 0)
        _ = await bench.perform(.approve(isForced: true))
        #expect(await bench.isInStep())
    }

    /// A restored backup lacks claims that were made after it.
    @Test func addressesOfForgottenClaimsAreReported() async throws {
        let bench = try await Bench()
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        try await bench.propose(
            .allocate(
                .begin(
                    Allocation(
                        number: 8, server: "netbox", pool: pool, key: .token("web"),
                        sinceSeconds: bench.cluster.seconds))))
        await bench.server.set { $0.claims = [7, 8] }
        let report = await bench.perform(.write)
        #expect(report.zones.first?.objects?.conflicts.map(\.object.name) == ["10.0.0.7"])
        #expect(await bench.isInStep())
    }

    @Test func whatSomebodyRemovedIsWrittenAgain() async throws {
        let bench = try await Bench()
        _ = await bench.perform(.write)
        let id = try #require(await bench.server.vms.keys.min())
        await bench.server.remove(id)
        let report = await bench.perform(.show)
        #expect(report.zones.first?.objects?.drifted.isEmpty == true)
        #expect(await bench.pending() == 1)
        _ = await bench.perform(.write, .pending)
        #expect(await bench.isInStep())
    }
}
