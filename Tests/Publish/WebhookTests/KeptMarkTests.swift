import Inventory
import Planning
import Records
import TestServers
import Testing

@testable import Webhook

/// Marks that the host did not take at first get there once it does.
@Suite struct KeptMarkTests {
    private static func hosts(_ count: Int) throws -> [RecordSet] {
        try (1...count).map { try WebhookRig.set("h\($0)", .a, "192.0.2.\($0)") }
    }

    private func marksAtHost(_ rig: WebhookRig) async throws -> Int {
        try await rig.lines().count { $0.contains("heritage=pipam") }
    }

    /// Lets every write fail until the marks are kept in the state.
    private func outage(_ kind: String, _ rig: WebhookRig, _ desired: [RecordSet]) async throws {
        try await rig.server.command("{\"fault\": {\"kind\": \"\(kind)\"}}")
        for _ in 1...4 { _ = try? await rig.cycle(desired) }
        #expect(await rig.marks.marks().count == desired.count)
        try await rig.server.command("{\"fault\": {\"kind\": \"pass\"}}")
    }

    @Test(arguments: ["fail", "nothing"])
    func firstWritesThatFailTurnNothingOff(kind: String) async throws {
        let rig = try await WebhookRig()
        let desired = try Self.hosts(3)
        try await outage(kind, rig, desired)
        #expect(try await rig.cycle(desired).done.count == 3)
        #expect(try await marksAtHost(rig) == 3)
        #expect(await rig.marks.marks().isEmpty)
        let fresh = try WebhookRig.provider(rig.server, KeptMarks())
        #expect(try await rig.cycle(desired, with: fresh).isSettled)
    }

    @Test func aPointerThatTheHostDoesNotListGetsItsMarkFirst() async throws {
        let rig = try await WebhookRig("{\"unlisted\": \"PTR\"}")
        let desired = [try WebhookRig.set("10", .ptr, "web.example.com.")]
        try await outage("fail", rig, desired)
        #expect(try await rig.cycle(desired).done == desired.map(\.key))
        #expect(try await rig.cycle(desired).isSettled)
    }

    @Test func aTestRecordThatStaysIsRemovedLater() async throws {
        let rig = try await WebhookRig("{\"no_txt\": true}")
        try await rig.server.command(
            """
            {"remove": [["hand.example.com", "A"], ["kube.example.com", "A"],
             ["a-kube.example.com", "TXT"], ["example.com", "MX"]],
             "fault": {"kind": "fail", "count": 1, "after": 2}}
            """)
        try await rig.cycle(try Self.hosts(1))
        #expect(try await rig.lines().count == 2)
        try await rig.cycle(try Self.hosts(1))
        #expect(try await rig.lines() == ["h1.example.com A 192.0.2.1"])
    }

    @Test func aZoneThatTakesMarksSaysNothingOfAnother() async throws {
        let rig = try await WebhookRig("{\"no_txt_in\": \"sub.example.com\"}")
        let inner = try #require(DomainName("sub.example.com"))
        let provider = try WebhookRig.provider(rig.server, rig.marks, zones: [inner])
        let sets = try (1...2).map { try WebhookRig.set("h\($0).sub", .a, "192.0.2.\($0)") }
        for _ in 1...4 { _ = try? await rig.cycle([sets[0]], with: provider, in: "\(inner)") }
        #expect(await rig.marks.marks().count == 1)
        #expect(try await rig.cycle(try Self.hosts(1), with: provider).done.count == 1)
        #expect(try await marksAtHost(rig) == 1)
        #expect(try await rig.cycle(sets, with: provider, in: "\(inner)").done == [sets[1].key])
    }

    @Test func aHostThatDropsTextsIsTriedAgainAfterAPause() async throws {
        let rig = try await WebhookRig("{\"no_txt\": true}")
        try await rig.cycle(try Self.hosts(60))
        try await rig.server.command("{\"set\": {\"no_txt\": false}, \"take_changes\": true}")
        try await rig.cycle(try Self.hosts(61))
        #expect(try await rig.writes() == 1)
        rig.clock.advance(WebhookProvider.textPauseSeconds)
        try await rig.cycle(try Self.hosts(62))
        #expect(try await marksAtHost(rig) == 62)
        #expect(await rig.marks.marks().isEmpty)
        #expect(try await rig.cycle(try Self.hosts(62)).isSettled)
    }
}
