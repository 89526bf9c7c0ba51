import AgentStatus
import ClusterState
import Inventory
import Planning
import Records
import StateStorage
import Testing
import Threads
import ZonePublishing

@testable import AgentTestSupport

/// The reconciler, with a real state and a provider in memory.
@Suite struct RecordReconcilerTests {
    /// A state with guests, a provider, and the reconciler between them.
    private final class Bench: Sendable {
        let alone: AloneKeeper
        let stateStore: StateStore
        let provider: ModelProvider
        let reconciler: RecordReconciler<ModelProvider>
        let cluster = SampleCluster()

        init(
            isApproved: Bool = true, zones: [String] = ["example.com", "0.0.10.in-addr.arpa"],
            guests: Int = 3, chunkSteps: Int = 100
        ) async throws {
            alone = try await StateStore.alone(nowSeconds: cluster.seconds)
            let stateStore = alone.stateStore
            self.stateStore = stateStore
            provider = ModelProvider(
                try zones.map { try #require(DomainName($0)) }, chunkSteps: chunkSteps)
            reconciler = RecordReconciler(provider: provider, stateStore: stateStore)
            var settings = try cluster.settings()
            settings.providers["powerdns"] = ProviderSettings(isAutomaticallyApproved: isApproved)
            try await stateStore.propose([.configure(settings)], atSeconds: WallClock.nowSeconds())
            for number in 1...guests { try await add(number) }
        }

        func add(_ number: Int, name: String? = nil, address: String? = nil) async throws {
            let address = address ?? "10.0.0.\(number)"
            let report = try cluster.report(
                UInt32(100 + number), name ?? "web\(number)", ["\(address)/24"])
            try await stateStore.propose(
                [.reportGuests([report])], atSeconds: WallClock.nowSeconds())
        }

        func perform(
            _ intent: PublishingRequest.Intent, _ depth: PublishingRequest.Depth = .everything
        ) async -> PublishingReport {
            await reconciler.perform(PublishingRequest(intent, depth))
        }

        func pending() async -> Int {
            await stateStore.read { $0.providers["powerdns"]?.pending.count ?? -1 }
        }

        func propose(_ body: Command.Body) async throws {
            try await stateStore.propose([body], atSeconds: WallClock.nowSeconds())
        }

        /// Whether the provider has every wanted set with our mark, and no other set of ours.
        func isInStep() async -> Bool {
            let wanted = await stateStore.read { $0.wantedSets(for: "powerdns") }
            let ours = await provider.entries.filter { $0.value.ownership == .ours(isIntact: true) }
            return ours.compactMapValues(\.content) == wanted
        }
    }

    private static func key(_ name: String, _ type: RecordType = .a) throws -> RecordSetKey {
        RecordSetKey(owner: try #require(DomainName(name)), type: type)
    }

    private static func set(_ name: String, _ address: [UInt8]) throws -> RecordSet {
        RecordSet(
            owner: try #require(DomainName(name)), type: .a, ttlSeconds: 60, data: [address])
    }

    @Test(arguments: [PublishingRequest.Depth.pending, .everything])
    func firstContactWritesNothing(depth: PublishingRequest.Depth) async throws {
        let bench = try await Bench(isApproved: false)
        let first = await bench.perform(.write, depth)
        #expect(first.failure == nil && first.written == 0)
        #expect(first.zones.allSatisfy { !$0.isApproved })
        let released = await bench.perform(.releaseBrake, depth)
        #expect(released.zones.allSatisfy { !$0.isApproved })
        #expect(await bench.provider.writes == 0)
        let approved = await bench.perform(.approve(isForced: false))
        #expect(approved.written == 6)
        #expect(await bench.isInStep())
        #expect(await bench.pending() == 0)
        let later = await bench.perform(.write)
        #expect(later.written == 0 && later.zones.allSatisfy(\.isApproved))
    }

    @Test func whatIsPendingIsReadAndWrittenAloneAndOnlyOnce() async throws {
        let bench = try await Bench()
        #expect(await bench.perform(.write, .pending).written == 6)
        #expect(await bench.isInStep())
        let writes = await bench.provider.writes
        #expect(await !bench.reconciler.hasWork())
        #expect(await bench.perform(.write, .pending).written == 0)
        #expect(await bench.perform(.write).written == 0)
        #expect(await bench.provider.writes == writes)
        try await bench.add(4)
        #expect(await bench.reconciler.hasWork())
        let report = await bench.perform(.write, .pending)
        #expect(report.written == 2)
        #expect(report.checked.count == 2)
        #expect(await bench.isInStep())
    }

    @Test(arguments: [ModelProvider.Fault.before, .after], 0..<4)
    func aWriteThatFailedIsTriedAgain(fault: ModelProvider.Fault, after chunks: Int) async throws {
        let bench = try await Bench(guests: 4, chunkSteps: 2)
        // One write fails, after so many good ones.
        await bench.provider.set { $0.fault = (fault, after: chunks) }
        let failed = await bench.perform(.write, .pending)
        #expect(failed.failure?.isTransient == true)
        #expect(await bench.pending() == 8 - 2 * chunks)
        #expect(await bench.reconciler.hasWork())
        let again = await bench.perform(.write, .pending)
        #expect(again.failure == nil)
        #expect(await bench.isInStep())
        #expect(await bench.pending() == 0)
        // A write whose answer was lost is not repeated.
        #expect(again.written == (fault == .after ? 6 : 8) - 2 * chunks)
    }

    /// Some servers need a further step after a write, such as rectifying the zone.
    @Test func whatWasWrittenAndNotFinishedIsFinishedLater() async throws {
        let bench = try await Bench()
        let failure = ProviderError(.transient, reason: "no answer", remedy: "wait")
        await bench.provider.set { $0.finishFailure = failure }
        #expect(await bench.perform(.write, .pending).failure == failure)
        #expect(await bench.pending() == 6)
        await bench.provider.set { $0.finishFailure = nil }
        let report = await bench.perform(.write, .pending)
        #expect(report.failure == nil && report.written == 3)
        #expect(await bench.pending() == 0)
        #expect(await bench.provider.finished == 2, "both zones")
    }

    @Test func whatCannotBeFinishedIsReportedAndNotWrittenAgain() async throws {
        let bench = try await Bench()
        let failure = ProviderError(.permanent, reason: "no way", remedy: "make one")
        await bench.provider.set { $0.finishFailure = failure }
        let report = await bench.perform(.write, .pending)
        #expect(report.failure == nil && report.written == 6)
        #expect(report.zones.allSatisfy { $0.warnings.map(\.error) == [failure] })
        #expect(await bench.pending() == 0)
    }

    @Test func aZoneThatWasPutBackGetsWhatItLost() async throws {
        let bench = try await Bench()
        #expect(await bench.perform(.write).written == 6)
        try await bench.provider.remove(Self.key("web2.example.com"))
        #expect(await bench.perform(.write, .pending).written == 0)
        let zone = try #require(DomainName("example.com"))
        await bench.provider.set { $0.changed = [zone] }
        _ = await bench.perform(.write, .pending)
        #expect(await bench.pending() == 3)
        #expect(await bench.perform(.write, .pending).written == 1)
        #expect(await bench.isInStep())
        #expect(await bench.pending() == 0)
    }

    @Test func aForeignChangeCountsUntilEverythingWasComparedAfterIt() async throws {
        let bench = try await Bench()
        #expect(await bench.perform(.write).written == 6)
        let ours = try #require(DomainName("example.com"))
        let other = try #require(DomainName("example.org"))
        await bench.provider.set { $0.foreign = [other] }
        #expect(await !bench.reconciler.hasForeignChanges())
        await bench.provider.set { $0.foreign = [ours] }
        _ = await bench.perform(.write, .pending)
        #expect(await bench.reconciler.hasForeignChanges())
        await bench.provider.set { $0.failure = ProviderError(.transient, reason: "down") }
        _ = await bench.perform(.show)
        #expect(await bench.reconciler.hasForeignChanges())
        await bench.provider.set {
            $0.failure = nil
            $0.foreignWhileRead = [ours]
        }
        _ = await bench.perform(.show)
        #expect(await bench.reconciler.hasForeignChanges())
        _ = await bench.perform(.show)
        #expect(await !bench.reconciler.hasForeignChanges())
    }

    @Test func aHandMadeRecordIsAConflictAndSetAside() async throws {
        let bench = try await Bench()
        try await bench.provider.put(Self.set("web2.example.com", [192, 0, 2, 1]))
        let report = await bench.perform(.write, .pending)
        #expect(report.written == 4)
        let conflicts = report.zones.compactMap(\.plan).flatMap(\.conflicts)
        // Its PTR record waits too.
        #expect(conflicts.map(\.key.type) == [.ptr, .a])
        #expect(try conflicts.last?.key == Self.key("web2.example.com"))
        #expect(conflicts.last?.reason == .unmarked(isEqual: false))
        #expect(await !bench.reconciler.hasWork(), "it would be tried in a circle")
        #expect(await bench.pending() == 2)
        try await bench.provider.remove(Self.key("web2.example.com"))
        await bench.reconciler.retryEverything()
        #expect(await bench.perform(.write, .pending).written == 2)
        #expect(await bench.isInStep())
    }

    @Test func aRefusedCreationHoldsUpOnlyItself() async throws {
        let bench = try await Bench()
        #expect(await bench.perform(.write).failure == nil)
        let poison = try Self.key("web9.example.com")
        await bench.provider.set { $0.poison = [poison] }
        try await bench.add(9)
        // A guest is renamed: one name goes, one comes.
        try await bench.add(1, name: "other1")
        let first = await bench.perform(.write)
        #expect(first.zones.flatMap(\.refused).map(\.key) == [poison])
        #expect(first.failure == nil)
        #expect(try await bench.provider.entries[Self.key("web1.example.com")] == nil)
        #expect(try await bench.provider.entries[Self.key("other1.example.com")] != nil)
    }

    @Test func theBrakeHoldsAndForceLetsThrough() async throws {
        let bench = try await Bench(guests: 20)
        #expect(await bench.perform(.write).written == 40)
        // The brake on our own zones would keep unwanted sets, so some are added at the provider.
        let entries = await bench.provider.entries
        for number in 1...12 {
            try await bench.provider.put(
                Self.set("stray\(number).example.com", [10, 0, 0, 1]), .ours(isIntact: true))
        }
        let held = await bench.perform(.write)
        #expect(held.written == 0)
        #expect(held.zones.compactMap { $0.plan?.brake }.count == 1)
        try await bench.add(21)
        #expect(await bench.perform(.write).written == 2, "additions go on")
        let forced = await bench.perform(.releaseBrake)
        #expect(forced.written == 12)
        #expect(await bench.provider.entries.count == entries.count + 2)
        #expect(await bench.perform(.show).zones.allSatisfy { $0.plan?.isEmpty ?? false })
    }

    @Test(arguments: [UInt64(0), 600])
    func theBrakeHoldsNoNameThatLeadsToAnotherGuest(graceSeconds: UInt64) async throws {
        let bench = try await Bench(guests: 20)
        var settings = await bench.stateStore.read { $0.fileSettings }
        settings.graceSeconds = graceSeconds
        try await bench.propose(.configure(settings))
        #expect(await bench.perform(.write).written == 40)
        let gone = await bench.stateStore.read { $0.guests.keys.filter { $0.vmid <= 108 }.sorted() }
        try await bench.propose(.reportGone(gone))
        try await bench.propose(.advance)
        #expect(await bench.perform(.write, .pending).written == 0)
        for number in 1...2 { try await bench.add(50 + number, address: "10.0.0.\(number)") }
        _ = await bench.perform(.write, .pending)
        #expect(try await bench.provider.entries[Self.key("web1.example.com")] == nil)
        #expect(try await bench.provider.entries[Self.key("web3.example.com")] != nil)
        #expect(await !bench.reconciler.hasWork())
        for number in 3...8 { try await bench.add(50 + number, address: "10.0.0.\(number)") }
        _ = await bench.perform(.write, .pending)
        #expect(await bench.isInStep())
    }

    /// A clone that is still called as its original has no name.
    @Test(arguments: [UInt64(0), 600], [nil, "web20"])
    func theBrakeHoldsNoNameWhoseSuccessorCameFirst(graceSeconds: UInt64, clone: String?)
        async throws
    {
        let bench = try await Bench(guests: 20)
        var settings = await bench.stateStore.read { $0.fileSettings }
        settings.graceSeconds = graceSeconds
        try await bench.propose(.configure(settings))
        #expect(await bench.perform(.write).written == 40)
        for number in 1...8 {
            try await bench.add(50 + number, name: clone, address: "10.0.0.\(number)")
        }
        let gone = await bench.stateStore.read { $0.guests.keys.filter { $0.vmid <= 108 }.sorted() }
        try await bench.propose(.reportGone(gone))
        try await bench.propose(.advance)
        _ = await bench.perform(.write, .pending)
        #expect(await bench.isInStep())
    }

    @Test func theBrakeHoldsTheFormerNamesOfRenamedGuests() async throws {
        let bench = try await Bench(guests: 20)
        #expect(await bench.perform(.write).written == 40)
        for number in 1...8 { try await bench.add(number, name: "other\(number)") }
        #expect(await bench.perform(.write, .pending).written == 8)
        #expect(try await bench.provider.entries[Self.key("web1.example.com")] != nil)
        #expect(await !bench.reconciler.hasWork())
    }

    /// After a power cut many guests may have new addresses. The changes that our own zones let
    /// pass are not held at the provider either, whichever node leads when they can be written.
    @Test(arguments: [PublishingRequest.Depth.pending, .everything])
    func guestsWithNewAddressesAreWrittenAtOnce(depth: PublishingRequest.Depth) async throws {
        let bench = try await Bench(guests: 20)
        #expect(await bench.perform(.write).written == 40)
        for number in 1...20 { try await bench.add(number, address: "10.0.0.\(100 + number)") }
        let heir = RecordReconciler(provider: bench.provider, stateStore: bench.stateStore)
        let report = await heir.perform(PublishingRequest(.write, depth))
        #expect(report.written == 60 && report.isInStep)
        #expect(await bench.isInStep())
        let counted = await bench.stateStore.read { state in
            state.providers["powerdns"]?.zones.values.reduce(0) { $0 + $1.brakeWindow.events.count }
        }
        #expect(counted == 0)
    }

    @Test func nothingIsWrittenWhilePublishingIsPaused() async throws {
        let bench = try await Bench()
        try await bench.propose(.pausePublishing(true))
        let report = await bench.perform(.write)
        #expect(report.written == 0)
        #expect(await bench.provider.writes == 0)
        #expect(report.zones.contains { $0.obstacle?.description.contains("paused") ?? false })
        try await bench.propose(.pausePublishing(false))
        #expect(await bench.perform(.write).written == 6)
    }

    @Test func cleaningTakesAwayWhatIsOursAndNothingElse() async throws {
        let bench = try await Bench()
        _ = await bench.perform(.write)
        let hand = try Self.set("hand.example.com", [192, 0, 2, 7])
        await bench.provider.put(hand)
        try await bench.provider.put(
            Self.set("web2.example.com", [192, 0, 2, 8]), .ours(isIntact: false))
        let dry = await bench.perform(.clean(only: nil, writes: false))
        #expect(dry.zones.compactMap(\.plan).flatMap(\.groups).count == 5)
        #expect(await bench.provider.entries.count == 7)
        let report = await bench.perform(.clean(only: nil, writes: true))
        #expect(report.written == 5)
        #expect(
            try await Set(bench.provider.entries.keys) == [
                hand.key, Self.key("web2.example.com"),
            ])
    }

    @Test func whatSaysTheSameIsAdoptedWhenAsked() async throws {
        let bench = try await Bench(isApproved: false)
        try await bench.provider.put(Self.set("web1.example.com", [10, 0, 0, 1]))
        try await bench.provider.put(Self.set("web2.example.com", [192, 0, 2, 2]))
        #expect(await bench.perform(.adopt(writes: false)).written == 0)
        #expect(await bench.provider.writes == 0)
        #expect(await bench.perform(.adopt(writes: true)).written == 1)
        let entries = await bench.provider.entries
        #expect(try entries[Self.key("web1.example.com")]?.ownership == .ours(isIntact: true))
        #expect(try entries[Self.key("web2.example.com")]?.ownership == .unmarked)
        #expect(entries.count == 2)
    }

    @Test func zonesOfProxmoxsOwnPluginAreLeftAlone() async throws {
        let bench = try await Bench()
        let zone = try #require(DomainName("example.com"))
        try await bench.propose(.reportSDN(SDNPublishing(zones: [zone])))
        let report = await bench.perform(.write)
        #expect(report.written == 3, "the reverse zone is ours still")
        #expect(report.zones.last?.obstacle?.description.contains("SDN") == true)
        try await bench.propose(.reportSDN(SDNPublishing(zones: [], hasReverse: true)))
        #expect(await bench.perform(.write).written == 3)
        try await bench.propose(.reportSDN(SDNPublishing()))
        #expect(await bench.perform(.write).isInStep)
    }

    @Test func whatHasNoZoneIsReportedAndForgottenWhenItGoes() async throws {
        let bench = try await Bench(zones: ["example.com"])
        let report = await bench.perform(.write, .pending)
        #expect(report.written == 3 && report.withoutZone.count == 3)
        #expect(await bench.pending() == 3)
        #expect(await !bench.reconciler.hasWork())
    }

    /// Its records are missing among the wanted ones, and are still not removed from it.
    @Test func aZoneWithoutAnAnswerKeepsItsRecordsAndDelaysNoOther() async throws {
        let bench = try await Bench()
        #expect(await bench.perform(.write).written == 6)
        let zone = try #require(DomainName("example.com"))
        await bench.provider.set { $0.unclear = zone }
        try await bench.add(4)
        try await bench.add(1, name: "other1")
        let report = await bench.perform(.write)
        #expect(report.failure == nil && report.written == 2, "the reverse zone goes on")
        #expect(await bench.provider.entries.count == 7)
        #expect(await bench.pending() == 3, "what has to be removed is not forgotten")
        #expect(await !bench.reconciler.hasWork(), "it would be tried in a circle")
        await bench.provider.set { $0.unclear = nil }
        await bench.reconciler.retryEverything()
        #expect(await bench.perform(.write, .pending).written == 3)
        #expect(await bench.isInStep())
    }

    @Test func aProviderThatDoesNotAnswerIsLeftAlone() async throws {
        let bench = try await Bench()
        let failure = ProviderError(.permanent, reason: "wrong key", remedy: "give the right one")
        await bench.provider.set { $0.failure = failure }
        let report = await bench.perform(.write, .pending)
        #expect(report.failure == failure && report.zones.isEmpty)
        #expect(await bench.pending() == 6)
        #expect(await bench.reconciler.hasWork())
    }

    @Test func whatWasEditedComesBackOnceItIsRemoved() async throws {
        let bench = try await Bench()
        #expect(await bench.perform(.write).written == 6)
        try await bench.provider.put(
            Self.set("web2.example.com", [192, 0, 2, 9]), .ours(isIntact: false))
        #expect(await bench.perform(.show).written == 0)
        #expect(await bench.pending() == 1)
        #expect(await bench.perform(.write, .pending).written == 0)
        try await bench.provider.remove(Self.key("web2.example.com"))
        await bench.reconciler.retryEverything()
        #expect(await bench.perform(.write, .pending).written == 1)
        #expect(await bench.isInStep())
    }

    @Test func cleaningGoesOnAfterAZoneThatFailed() async throws {
        let bench = try await Bench()
        #expect(await bench.perform(.write).written == 6)
        await bench.provider.set { $0.fault = (.before, after: 0) }
        let report = await bench.perform(.clean(only: nil, writes: true))
        #expect(report.failure?.isTransient == true)
        // The forward zone was first and failed, so none of its changes is reported as done.
        #expect(report.zones.map(\.written) == [3, 0])
        #expect(report.zones.map(\.done.count) == [3, 0])
        #expect(await bench.provider.entries.count == 3)
    }
}
