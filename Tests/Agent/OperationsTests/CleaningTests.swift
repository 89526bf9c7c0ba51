import AgentStatus
import Control
import Inventory
import Planning
import Records
import StateStorage
import Testing
import Threads
import ZonePublishing

@testable import Operations

@testable import AgentTestSupport

@Suite struct CleaningTests {
    @Test func whatAServerRefusedToRemoveIsReported() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        var zone = PublishingReport.ZoneReport("example.com.")
        let key = RecordSetKey(owner: try #require(DomainName("web1.example.com")), type: .a)
        zone.refused = [key: "it is locked"]
        var report = PublishingReport(provider: "powerdns")
        report.zones = [zone]
        control.reconcilers.replace(with: [ModelReconciler.running(report)])
        let answer = try await control.providers.clean(CleanRequest(provider: "powerdns"))
        #expect(answer.problems.map(\.message) == ["it is locked"])
    }

    @Test(arguments: 0...3) func anEntryThatChangedMeanwhileIsRemoved(skips: Int) async throws {
        let server = BusyServer(skips: skips)
        let answer = try await ask(server) { try await $0.providers.clean(CleanRequest()) }
        #expect(await server.names.isEmpty)
        #expect(answer.removed.count == 2 && answer.problems.isEmpty)
    }

    @Test func anEntryThatArrivesLateIsRemoved() async throws {
        let server = BusyServer(late: ["web3.example.com"])
        let answer = try await ask(server) { try await $0.providers.clean(CleanRequest()) }
        #expect(await server.names.isEmpty)
        #expect(answer.removed.count == 3 && answer.problems.isEmpty)
    }

    @Test func whatStaysIsNamed() async throws {
        let answer = try await ask(BusyServer(skips: .max)) {
            try await $0.providers.clean(CleanRequest())
        }
        #expect(answer.removed.count == 1)
        #expect(answer.problems.map(\.message) == ["1 entry not removed: web1.example.com. A"])
    }

    @Test func aDryRunListsEachEntryOnce() async throws {
        let server = BusyServer()
        let answer = try await ask(server) {
            try await $0.providers.clean(CleanRequest(dryRun: true))
        }
        #expect(await server.names.count == 2)
        #expect(answer.removed.count == 2 && answer.problems.isEmpty)
    }

    @Test func reconcileNamesWhatWasSkipped() async throws {
        let answer = try await ask(BusyServer(skips: 1)) {
            try await $0.providers.reconcile(.init())
        }
        #expect(answer.problems.map(\.message) == ["1 entry not written: web1.example.com. A"])
    }

    private func ask<Answer>(
        _ server: BusyServer, _ command: (Subjects) async throws -> Answer
    ) async throws -> Answer {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        control.reconcilers.replace(with: [(server, Signal())])
        return try await command(control)
    }
}

/// A server with two unwanted entries of ours, to which somebody else writes too.
private actor BusyServer: Reconciler {
    nonisolated let name = "rfc2136"
    private(set) var names = ["web1.example.com", "web2.example.com"]
    private var skips: Int
    private var late: [String]

    /// - Parameter skips: how many writes leave the first entry.
    /// - Parameter late: entries that arrive after the first reading.
    init(skips: Int = 0, late: [String] = []) {
        self.skips = skips
        self.late = late
    }

    func perform(_ request: PublishingRequest) -> PublishingReport {
        let sets = names.compactMap { DomainName($0) }.map {
            RecordSet(owner: $0, type: .a, ttlSeconds: 60, data: [[10, 0, 0, 1]])
        }
        let found = sets.map { ($0.key, FoundEntry($0, .ours(isIntact: true))) }
        var context = Planner<RecordSetKey, RecordSet>.ZoneContext()
        context.isForced = true
        var zone = PublishingReport.ZoneReport("example.com.")
        zone.isApproved = true
        zone.plan = Planner(
            zone: zone.zone, desired: [:], found: Dictionary(uniqueKeysWithValues: found),
            impossible: [:]
        ).plan(context)
        if request.mayWrite {
            let staying = min(skips, 1)
            zone.done = Set(sets.dropFirst(staying).map(\.key))
            zone.written = zone.done.count
            names = names.prefix(staying) + late
            late = []
            skips = skips - staying
        }
        var report = PublishingReport(provider: name)
        report.zones = [zone]
        return report
    }

    func probe() -> PublishingReport? { nil }

    func hasWork() -> Bool { false }

    func retryEverything() {}
}
