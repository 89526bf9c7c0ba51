import Inventory
import Planning
import Records
import TestServers
import Testing

@testable import Webhook

/// Providers that do nothing, do one half, or hang up. The next run goes on from whatever was done,
/// and leaves no record without an owner.
@Suite struct FailingProviderTests {
    private static let faults = [
        "\"kind\": \"nothing\"", "\"kind\": \"half\"", "\"kind\": \"half\", \"status\": 204",
        "\"kind\": \"fail\"", "\"kind\": \"fail\", \"status\": 400", "\"kind\": \"drop\"",
        "\"kind\": \"drop_before\"", "\"kind\": \"late\", \"looks\": 2",
        "\"kind\": \"slow\", \"seconds\": 0.01",
    ]

    private static func hosts(_ last: Int) throws -> [RecordSet] {
        try (1...8).map { try WebhookRig.set("h\($0)", .a, "192.0.2.\($0 + last)") }
    }

    /// A fault hits the first, second, ... change, whatever that is: marks, sets, or their removal.
    @Test(arguments: faults, ["{}", "{\"no_txt\": true}", "{\"no_txt\": \"hidden\"}"])
    func theNextRunGoesOn(fault: String, options: String) async throws {
        let rig = try await WebhookRig(options)
        let others = try await rig.lines()
        for desired in [try Self.hosts(0), try Self.hosts(100), []] {
            for passing in 0...2 {
                try await fail(fault, after: passing, rig, desired)
            }
            for _ in 1...3 { try await rig.cycle(desired) }
            #expect(try await rig.cycle(desired).isSettled)
            #expect(try await rig.records().count == others.count + desired.count)
        }
        #expect(try await rig.lines() == others)
        #expect(await rig.marks.marks().isEmpty)
    }

    /// Runs one cycle that meets a fault; an error has to give a reason.
    private func fail(
        _ fault: String, after passing: Int, _ rig: WebhookRig, _ desired: [RecordSet]
    ) async throws {
        try await rig.server.command("{\"fault\": {\(fault), \"count\": 1, \"after\": \(passing)}}")
        do {
            try await rig.cycle(desired)
        } catch let error as ProviderError {
            #expect(!error.reason.isEmpty)
        }
        try await rig.server.command("{\"fault\": {\"kind\": \"pass\"}}")
    }

    @Test func oneSetThatTheHostDoesNotTakeKeepsNoOtherFromIt() async throws {
        let rig = try await WebhookRig()
        try await rig.server.command(
            "{\"fault\": {\"kind\": \"name\", \"name\": \"h3.example.com\"}}")
        let desired = try Self.hosts(0)
        let cycle = try await rig.cycle(desired)
        #expect(cycle.done.count == 7)
        #expect(cycle.refused.keys.map(\.owner.description) == ["h3.example.com."])
        #expect(try await rig.cycle(desired).plan.groups.count == 1)
    }

    @Test func nothingIsRefusedForAFailureInPassing() async throws {
        let rig = try await WebhookRig()
        try await rig.server.command("{\"fault\": {\"kind\": \"fail\"}}")
        let desired = [try WebhookRig.set("web", .a, "192.0.2.1")]
        for _ in 1...2 {
            await #expect(throws: ProviderError.self) { try await rig.cycle(desired) }
        }
        #expect(try await rig.cycle(desired).refused.count == 1)
    }

    @Test func aFullZoneTakesChangesAndRemovals() async throws {
        let rig = try await WebhookRig("{\"room\": 8}")
        let old = [
            try WebhookRig.set("a", .a, "192.0.2.1"), try WebhookRig.set("b", .a, "192.0.2.2"),
        ]
        try await rig.cycle(old)
        let new = try Self.hosts(0)
        for _ in 1...2 {
            await #expect(throws: ProviderError.self) { try await rig.cycle(old + new) }
        }
        let cycle = try await rig.cycle([try WebhookRig.set("a", .a, "192.0.2.9")] + new)
        #expect(cycle.refused.count == new.count && Set(cycle.done) == Set(old.map(\.key)))
    }

    @Test func aPointerThatTheHostDoesNotListIsChangedAndRemoved() async throws {
        let rig = try await WebhookRig("{\"unlisted\": \"PTR\"}")
        let others = try await rig.lines()
        for target in ["web.example.com.", "www.example.com."] {
            let desired = [try WebhookRig.set("10", .ptr, target)]
            #expect(try await rig.cycle(desired).done == desired.map(\.key))
            #expect(try await rig.cycle(desired).isSettled)
            #expect(try await rig.records().count { $0.contains("PTR \(target.dropLast())") } == 1)
        }
        try await rig.cycle([], with: try WebhookRig.provider(rig.server, rig.marks))
        #expect(try await rig.lines() == others)
    }

    @Test(arguments: ["{}", "{\"no_txt\": true}"])
    func whatWasWrittenBeforeARestoreStaysOurs(options: String) async throws {
        let rig = try await WebhookRig(options)
        let others = try await rig.lines()
        try await rig.cycle(try Self.hosts(0))
        let restored = try WebhookRig.provider(
            rig.server, rig.marks, cluster: ClusterID(high: 1, low: 2),
            former: FormerClusters(WebhookRig.cluster))
        #expect(try await rig.cycle(try Self.hosts(0), with: restored).isSettled)
        #expect(try await rig.cycle(try Self.hosts(100), with: restored).done.count == 8)
        try await rig.cycle([], with: restored)
        #expect(try await rig.lines() == others)
    }

    @Test func suddenSilenceIsNoAbsence() async throws {
        let rig = try await WebhookRig()
        let desired = try Self.hosts(0)
        try await rig.cycle(desired)
        try await rig.server.command("{\"fault\": {\"kind\": \"empty\", \"count\": 1}}")
        _ = try await rig.writes()
        await #expect(throws: ProviderError.self) { try await rig.cycle(desired) }
        #expect(try await rig.cycle(desired).isSettled)
        #expect(try await rig.writes() == 0)
    }

    @Test func aProviderThatIsTooSlowToWriteToIsReported() async throws {
        let rig = try await WebhookRig()
        let slow = try WebhookRig.provider(rig.server, rig.marks, deadline: .zero)
        let error = await #expect(throws: ProviderError.self) {
            try await rig.cycle(try Self.hosts(0), with: slow)
        }
        #expect(error?.isTransient == true)
        #expect(error?.reason.contains("no time to write") == true)
    }

    @Test func anotherServerIsNoProvider() async throws {
        let other = try await TestServer("http_server.py")
        let provider = try WebhookRig.provider(other, KeptMarks())
        await #expect(throws: ProviderError.self) { try await provider.survey([RecordSetKey]()) }
    }
}
