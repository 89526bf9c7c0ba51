import Inventory
import JSON
import Planning
import Records
import TestServers
import Testing

@testable import Webhook

/// Providers deviate from the protocol in different ways. Whatever they do, others' records stay as
/// they are, and what was written is not written again, also by an agent that lost its state.
@Suite struct OddProviderTests {
    private static let oddities = [
        "{}", "{\"case\": true}", "{\"bare\": true}", "{\"ttl\": 0}", "{\"ttl\": 300}",
        "{\"split\": true}", "{\"null\": true}", "{\"no_txt\": true, \"ttl\": 0}",
        "{\"filter\": {\"include\": [\"example.com\"]}}",
        "{\"filter\": {\"filters\": [\"example.com\"]}}",
        "{\"case\": true, \"bare\": true, \"split\": true, \"ttl\": 1}",
        "{\"rules\": \"important\"}", "{\"proxy\": true}",
    ]

    private static func guests() throws -> [RecordSet] {
        [
            try WebhookRig.set("web", .a, "192.0.2.10", "192.0.2.11"),
            try WebhookRig.set("web", .aaaa, "2001:db8::10"),
            try WebhookRig.set("shop", .cname, "web.example.com."),
            try WebhookRig.set("*.apps", .a, "192.0.2.12"),
        ]
    }

    @Test(arguments: oddities) func setsComeChangeAndGo(options: String) async throws {
        let rig = try await WebhookRig(options)
        let others = try await rig.records()
        var desired = try Self.guests()
        #expect(try await Set(rig.cycle(desired).done) == Set(desired.map(\.key)))
        #expect(try await rig.records().count == others.count + 5)
        try await expectSettled(desired, rig)

        desired[0] = try WebhookRig.set("web", .a, "192.0.2.99")
        desired[2] = try WebhookRig.set("shop", .a, "192.0.2.5")
        #expect(try await rig.cycle(desired).refused.isEmpty)
        try await expectSettled(desired, rig)

        #expect(try await rig.cycle([]).done.count == 4)
        #expect(try await rig.lines() == others)
        #expect(await rig.marks.marks().isEmpty)
        try await expectSettled([], rig)
    }

    /// Expects that neither this provider nor a new one writes anything.
    private func expectSettled(
        _ desired: [RecordSet], _ rig: WebhookRig, location: SourceLocation = #_sourceLocation
    ) async throws {
        _ = try await rig.writes()
        #expect(try await rig.cycle(desired).isSettled, sourceLocation: location)
        let fresh = try WebhookRig.provider(rig.server, rig.marks)
        #expect(try await rig.cycle(desired, with: fresh).isSettled, sourceLocation: location)
        #expect(try await rig.writes() == 0, sourceLocation: location)
    }

    @Test func aLostStateIsReadFromTheMarks() async throws {
        let rig = try await WebhookRig()
        let desired = try Self.guests()
        try await rig.cycle(desired)
        let fresh = try WebhookRig.provider(rig.server, KeptMarks())
        _ = try await rig.writes()
        #expect(try await rig.cycle(desired, with: fresh).isSettled)
        #expect(try await rig.writes() == 0)
    }

    /// Without marks at the host and in our state, every record is somebody's until it is adopted.
    @Test func withoutTextsALostStateOwnsNothing() async throws {
        let rig = try await WebhookRig("{\"no_txt\": true, \"ttl\": 0}")
        let desired = try Self.guests()
        try await rig.cycle(desired)
        let former = try await rig.lines()
        let marks = KeptMarks()
        let fresh = try WebhookRig.provider(rig.server, marks)
        _ = try await rig.writes()
        let second = try await rig.cycle(desired, with: fresh)
        #expect(second.plan.groups.isEmpty)
        #expect(
            second.plan.conflicts.map(\.reason)
                == Array(repeating: .unmarked(isEqual: true), count: 4))
        #expect(try await rig.cycle([], with: fresh).isSettled)
        #expect(try await rig.writes() == 0)
        #expect(try await rig.lines() == former)

        #expect(try await rig.cycle(desired, with: fresh, adopts: true).done.count == 4)
        #expect(try await rig.cycle(desired, with: fresh).isSettled)
        #expect(await marks.marks().count == 4)
        #expect(try await rig.lines() == former)
    }

    @Test(arguments: ["{}", "{\"no_txt\": true}"])
    func othersStayWhoeverMadeThem(options: String) async throws {
        let rig = try await WebhookRig(options)
        let before = try await rig.lines()
        let wanted = [
            try WebhookRig.set("hand", .a, "203.0.113.1"),
            try WebhookRig.set("kube", .a, "203.0.113.9"),
        ]
        for desired in [wanted, []] {
            let cycle = try await rig.cycle(desired)
            #expect(cycle.plan.groups.isEmpty)
            #expect(cycle.plan.conflicts.count == desired.count)
        }
        let reasons = try await rig.cycle(wanted).plan.conflicts.map(\.reason.description)
        #expect(reasons[1].contains("external-dns \"prod\""))
        #expect(try await rig.lines() == before)
    }

    @Test func whatWasEditedThereIsLeftAlone() async throws {
        let rig = try await WebhookRig()
        let desired = [try WebhookRig.set("web", .a, "192.0.2.10")]
        try await rig.cycle(desired)
        try await rig.server.command(
            """
            {"put": [{"dnsName": "web.example.com", "recordType": "A",
             "targets": ["198.51.100.1"]}]}
            """)
        let cycle = try await rig.cycle(desired)
        #expect(cycle.plan.groups.isEmpty)
        #expect(cycle.plan.conflicts.map(\.reason) == [.edited(isWanted: true)])
    }

    @Test func aTypeThatTheProviderLeavesOutIsReported() async throws {
        let rig = try await WebhookRig("{\"refused_type\": \"AAAA\"}")
        let cycle = try await rig.cycle(try Self.guests())
        #expect(cycle.done.count == 3)
        #expect(cycle.plan.conflicts.map(\.key.type) == [.aaaa])
        #expect(cycle.plan.conflicts[0].reason.description.contains("does not accept"))
        // Once the provider takes the type, the set is written.
        try await rig.server.command("{\"set\": {\"refused_type\": null}}")
        #expect(try await rig.cycle(try Self.guests()).done.map(\.type) == [.aaaa])
    }

    @Test func aFilterThatLeavesTheZoneOutIsReported() async throws {
        let rig = try await WebhookRig("{\"filter\": {\"include\": [\"example.org\"]}}")
        let survey = try await rig.provider.survey([try WebhookRig.set("a", .a, "192.0.2.1").key])
        #expect(
            survey.zones[WebhookRig.zone]?.obstacle?.description.contains("domain filter") == true)
    }

    /// A name belongs to the longest zone around it, and to no other.
    @Test func aZoneWithinAnotherIsKeptByItself() async throws {
        let rig = try await WebhookRig()
        let inner = try #require(DomainName("lab.example.com"))
        let fresh = try WebhookRig.provider(rig.server, rig.marks, zones: [inner])
        let set = try WebhookRig.set("web.lab", .a, "192.0.2.10")
        let survey = try await fresh.survey([set.key])
        #expect(survey.destinations[set.key] == "\(inner)")
        // Written through a provider that knows the outer zone only.
        try await rig.cycle([set])
        #expect(try await fresh.read("\(inner)", places: nil).entries[set.key] != nil)
        #expect(try await fresh.read(WebhookRig.zone, places: nil).entries[set.key] == nil)
    }

    /// We write nothing to a provider that lists no records, since ours could join existing ones.
    @Test(arguments: ["", ", \"no_txt\": true"]) func aBlindProviderIsLeftAlone(
        more: String
    ) async throws {
        let rig = try await WebhookRig("{\"blind\": true, \"joins\": true\(more)}")
        let before = try await rig.records()
        let wanted = [try WebhookRig.set("hand", .a, "192.0.2.10")]
        for _ in 1...2 {
            let error = await #expect(throws: ProviderError.self) { try await rig.cycle(wanted) }
            #expect(error?.reason.contains("not even one that was just written") == true)
        }
        #expect(try await rig.records() == before)
    }

    /// An empty zone can be written to, even at a host that keeps no TXT records.
    @Test func anEmptyHostIsWrittenTo() async throws {
        let rig = try await WebhookRig("{\"no_txt\": true}")
        try await rig.server.command(
            """
            {"remove": [["hand.example.com", "A"], ["kube.example.com", "A"],
             ["a-kube.example.com", "TXT"], ["example.com", "MX"]]}
            """)
        let wanted = [try WebhookRig.set("web", .a, "192.0.2.10")]
        #expect(try await rig.cycle(wanted).done.count == 1)
        #expect(try await rig.lines() == ["web.example.com A 192.0.2.10"])
        #expect(try await rig.cycle(wanted).isSettled)
    }

    /// Other settings that somebody made at the host stay when an address changes.
    @Test func choicesAtTheHostStay() async throws {
        let rig = try await WebhookRig("{\"proxy\": true}")
        try await rig.cycle([try WebhookRig.set("web", .a, "192.0.2.10")])
        try await rig.server.command(
            """
            {"put": [{"dnsName": "web.example.com", "recordType": "A", "targets": ["192.0.2.10"],
             "providerSpecific": [{"name": "proxied", "value": "true"}]}]}
            """)
        let desired = [try WebhookRig.set("web", .a, "192.0.2.99")]
        #expect(try await rig.cycle(desired).done.count == 1)
        #expect(try await rig.cycle(desired).isSettled)
        let web = try await rig.server.command("{}").elements?.first {
            $0["dnsName"]?.text == "web.example.com"
        }
        #expect(web?["targets"]?.elements?.first?.text == "192.0.2.99")
        #expect(web?["providerSpecific"]?.elements?.first?["value"]?.text == "true")
        #expect(web?["recordTTL"] == nil)
    }
}
