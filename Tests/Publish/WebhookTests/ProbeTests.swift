import Inventory
import JSON
import Planning
import Records
import TestServers
import Testing

@testable import Webhook

/// A survey with nothing to write shows whether the provider can still read its DNS host.
@Suite struct ProbeTests {
    private static func web() throws -> RecordSet { try WebhookRig.set("web", .a, "192.0.2.1") }

    private func probe(_ rig: WebhookRig) async throws {
        _ = try await rig.provider.survey([RecordSetKey]())
    }

    /// How often the records were asked for since the last call.
    private func lists(_ rig: WebhookRig) async throws -> Int? {
        try await rig.server.command("{\"take_lists\": true}").integer
    }

    @Test func anExpiredTokenIsNoticedAtABoundedRate() async throws {
        let rig = try await WebhookRig()
        try await rig.cycle([try Self.web()])
        try await rig.server.command("{\"set\": {\"expired\": true}, \"take_lists\": true}")
        rig.clock.advance(WebhookProvider.probeSeconds - 1)
        try await probe(rig)
        #expect(try await lists(rig) == 0)
        // A rate limit may be over in a minute.
        rig.clock.advance(1)
        for _ in 1...5 { try await probe(rig) }
        #expect(try await lists(rig) == 1)
        for _ in 1...2 {
            rig.clock.advance(WebhookProvider.failingProbeSeconds)
            for _ in 1...5 {
                let error = await #expect(throws: ProviderError.self) { try await probe(rig) }
                #expect(error?.remedy.contains("token") == true)
            }
            #expect(try await lists(rig) == 1)
        }
        try await rig.server.command("{\"set\": {\"expired\": false}}")
        rig.clock.advance(WebhookProvider.failingProbeSeconds)
        for _ in 1...5 { try await probe(rig) }
        #expect(try await lists(rig) == 1)
    }

    @Test func oneFailedListIsNoAlarm() async throws {
        let rig = try await WebhookRig()
        try await rig.server.command("{\"fault\": {\"kind\": \"no_list\", \"count\": 1}}")
        try await probe(rig)
        #expect(try await lists(rig) == 2)
    }

    @Test func aSlowListCountsForALaterSurvey() async throws {
        let rig = try await WebhookRig("{\"expired\": true}")
        var settings = await rig.provider.settings
        settings.probeTimeout = .zero
        settings.retryDelays = [.seconds(1)]
        let provider = try WebhookProvider(settings, store: rig.marks)
        _ = try await provider.survey([RecordSetKey]())
        await provider.probing?.value
        await #expect(throws: ProviderError.self) { try await provider.survey([RecordSetKey]()) }
    }

    @Test func anOldFailureDoesNotCountWhileASlowProbeIsUnderWay() async throws {
        let rig = try await WebhookRig("{\"expired\": true}")
        var settings = await rig.provider.settings
        settings.probeTimeout = .zero
        let provider = try WebhookProvider(settings, store: rig.marks) { rig.clock.seconds }
        await provider.recordListing(failure: ProviderError("the token has expired"))
        await #expect(throws: ProviderError.self) { try await provider.survey([RecordSetKey]()) }
        try await rig.server.command("{\"set\": {\"expired\": false}}")
        rig.clock.advance(86_400)
        _ = try await provider.survey([RecordSetKey]())
        await provider.probing?.value
    }

    @Test func aProviderThatListsNothingAnyMoreIsCompared() async throws {
        let rig = try await WebhookRig()
        try await rig.cycle([try Self.web()])
        for isBlind in [false, true] {
            try await rig.server.command("{\"set\": {\"blind\": \(isBlind)}}")
            rig.clock.advance(WebhookProvider.probeSeconds)
            try await probe(rig)
            #expect(await rig.provider.drainForeignChanges().count == (isBlind ? 1 : 0))
        }
    }
}
