import Planning
import Records
import TestServers
import Testing

@testable import Webhook

/// A record that a person sets back to its former address was edited, like any other.
@Suite struct SetBackTests {
    private static let hosts = ["{}", "{\"no_txt\": true}"]

    private func web(_ last: Int) throws -> [RecordSet] {
        [try WebhookRig.set("web", .a, "192.0.2.\(last)")]
    }

    private func setBack(_ rig: WebhookRig) async throws {
        try await rig.server.command(
            """
            {"put": [{"dnsName": "web.example.com", "recordType": "A", "targets": ["192.0.2.1"]}]}
            """)
    }

    private func expectKept(_ rig: WebhookRig, by provider: WebhookProvider) async throws {
        for desired in [try web(2), try web(3), []] {
            let cycle = try await rig.cycle(desired, with: provider)
            #expect(cycle.plan.conflicts.map(\.reason) == [.edited(isWanted: !desired.isEmpty)])
            #expect(try await rig.records().contains("web.example.com A 192.0.2.1"))
        }
    }

    @Test(arguments: hosts) func anotherLeaderKeepsIt(options: String) async throws {
        let rig = try await WebhookRig(options)
        try await rig.cycle(try web(1))
        try await rig.cycle(try web(2))
        try await setBack(rig)
        try await expectKept(rig, by: try WebhookRig.provider(rig.server, rig.marks))
    }

    @Test(arguments: hosts) func anOlderMarkCountsOnceTheWriteWasSeen(options: String) async throws
    {
        let rig = try await WebhookRig(options)
        try await rig.cycle(try web(1))
        try await rig.cycle(try web(2), settles: false)
        let upgraded = try WebhookRig.provider(rig.server, rig.marks)
        #expect(try await rig.cycle(try web(2), with: upgraded, settles: false).isSettled)
        try await setBack(rig)
        try await expectKept(rig, by: upgraded)
        try await expectKept(rig, by: try WebhookRig.provider(rig.server, rig.marks))
    }

    @Test func marksThatTheHostRefusesAreNoFailureAndWait() async throws {
        let rig = try await WebhookRig()
        func sets(_ last: Int) throws -> [RecordSet] {
            try (1...4).map { try WebhookRig.set("web\($0)", .a, "192.0.\($0).\(last)") }
        }
        try await rig.cycle(try sets(1))
        try await rig.cycle(try sets(2), settles: false)
        try await rig.server.command("{\"fault\": {\"kind\": \"fail\"}}")
        #expect(try await rig.cycle(try sets(2)).isSettled)
        try await rig.server.command("{\"fault\": {\"kind\": \"pass\"}}")
        _ = try await rig.writes()
        try await rig.cycle(try sets(2))
        #expect(try await rig.writes() == 0)
        rig.clock.advance(WebhookProvider.settlingPauseSeconds)
        try await rig.cycle(try sets(2))
        #expect(try await !rig.lines().contains { $0.contains("was=") })
    }

    @Test func aChangeThatBrokeOffAfterItsMarkGoesOn() async throws {
        let rig = try await WebhookRig()
        try await rig.cycle(try web(1))
        try await rig.server.command("{\"fault\": {\"kind\": \"fail\", \"after\": 1}}")
        await #expect(throws: ProviderError.self) { try await rig.cycle(try web(2)) }
        #expect(try await rig.lines().contains { $0.contains("was=") })
        try await rig.server.command("{\"fault\": {\"kind\": \"pass\"}}")
        #expect(try await rig.cycle(try web(2)).done.count == 1)
        #expect(try await !rig.lines().contains { $0.contains("was=") })
    }
}
