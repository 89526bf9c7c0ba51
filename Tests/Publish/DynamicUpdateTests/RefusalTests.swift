import Inventory
import Planning
import Records
import TSIG
import TestServers
import TestSupport
import Testing

@testable import DynamicUpdate

/// Servers that refuse updates: the error has a remedy, and the remaining updates go on.
@Suite(.serialized) struct RefusalTests {
    static let kinds = RoundTripTests.kinds

    private func error(
        _ kind: UpdateServer.Kind, _ options: UpdateServer.Options = .init(),
        hosts: Int = 20, adjust: (inout DynamicUpdateSettings) -> Void = { _ in }
    ) async throws -> (text: String, kind: ProviderError.Kind) {
        let rig = try await UpdateRig(kind, options, adjust: adjust)
        let error = await #expect(throws: ProviderError.self) {
            try await rig.cycle(try Sample.hosts(hosts))
        }
        let thrown = try #require(error)
        #expect(thrown.reason.contains("127.0.0.1:\(rig.server.port)"))
        #expect(!thrown.remedy.isEmpty)
        return ("\(thrown)", thrown.kind)
    }

    @Test(arguments: kinds) func aWrongSecretIsNamed(kind: UpdateServer.Kind) async throws {
        let found = try await error(kind) {
            $0.key = SharedKey.key(secret: Array("wrong wrong wrong wrong".utf8))
            $0.keyOrigin = .file("/the/key", host: "pve1")
        }
        #expect(found.kind == .permanent)
        #expect(found.text.contains("pipam.example."), "\(found)")
        #expect(found.text.contains("/the/key on pve1"), "\(found)")
        #expect(!found.text.contains("wrong wrong"))
    }

    @Test(arguments: kinds) func anUnknownKeyIsNamed(kind: UpdateServer.Kind) async throws {
        let found = try await error(kind) { $0.key = SharedKey.key(name: "other.example") }
        #expect(found.kind == .permanent)
        #expect(found.text.contains("other.example."), "\(found)")
        #expect(found.text.contains("dns.rfc2136.key"), "\(found)")
    }

    @Test(arguments: kinds) func anotherAlgorithmIsNamed(kind: UpdateServer.Kind) async throws {
        let found = try await error(kind) { $0.key = SharedKey.key(algorithm: .sha512) }
        #expect(found.kind == .permanent)
        #expect(found.text.contains("pipam.example."), "\(found)")
        #expect(found.text.contains("algorithm"), "\(found)")
    }

    @Test(arguments: kinds) func withoutAKeyNothingGoesAndThatIsSaid(
        kind: UpdateServer.Kind
    ) async throws {
        let rig = try await UpdateRig(kind) { $0.key = nil }
        let survey = try await rig.provider.survey(try Sample.hosts(1).map(\.key))
        let warning = try #require(survey.zones[HandMade.forward]?.warnings.first).description
        #expect(warning.contains("dns.rfc2136.key"))
        let error = await #expect(throws: ProviderError.self) {
            try await rig.provider.read(HandMade.forward, places: nil)
        }
        #expect(error?.kind == .permanent)
        #expect(error?.reason.contains("the transfer of example.net.") == true)
        #expect(error?.remedy.contains("transfer") == true)
    }

    @Test(arguments: kinds) func aRefusedTransferIsNamed(kind: UpdateServer.Kind) async throws {
        let found = try await error(kind, .init(transfers: false))
        #expect(found.kind == .permanent)
        #expect(found.text.contains("example.net."), "\(found)")
        #expect(found.text.contains("allow-transfer"), "\(found)")
    }

    @Test(arguments: kinds) func refusedUpdatesAreNamed(kind: UpdateServer.Kind) async throws {
        let found = try await error(kind, .init(updates: false))
        #expect(found.kind == .permanent)
        #expect(found.text.contains("an update of example.net."), "\(found)")
        #expect(found.text.contains("update-policy"), "\(found)")
    }

    /// Knot answers to a key without permission that it does not know the key.
    @Test(arguments: [UpdateServer.Kind.bind, .powerdns]) func aFewRefusedOnesAreRefusedEach(
        kind: UpdateServer.Kind
    ) async throws {
        let rig = try await UpdateRig(kind, .init(updates: false))
        let before = try rig.server.records()
        let desired = try Sample.hosts(3)
        let cycle = try await rig.cycle(desired)
        #expect(Set(cycle.refused.keys) == Set(desired.map(\.key)))
        #expect(cycle.refused.values.allSatisfy { $0.contains("update-policy") })
        #expect(try rig.server.records() == before)
    }

    @Test func oneGuardedNameIsRefusedAlone() async throws {
        let rig = try await UpdateRig(.bind, .init(guarded: "h7.example.net."))
        let desired = try Sample.hosts(60)
        let cycle = try await rig.cycle(desired)
        #expect(cycle.refused.keys.map(\.description) == ["h7.example.net. A"])
        let reason = try #require(cycle.refused.values.first)
        #expect(reason.contains("an update of example.net. with REFUSED"))
        #expect(reason.contains("update-policy"))
        #expect(cycle.done.count == 59)
        #expect(try await rig.cycle(desired).steps.map(\.key) == [desired[7].key])
    }

    /// BIND takes at most 100 records of a type under a name. It answers SERVFAIL to an update with
    /// more, whatever else the update contains.
    @Test func aNameWithMoreAddressesThanTheServerTakesKeepsNothingBack() async throws {
        let rig = try await UpdateRig(.bind)
        var desired = try Sample.hosts(40)
        let crowd = RecordSet(
            owner: try Sample.name("all.example.net."), type: .a, ttlSeconds: 60,
            data: (1...150).map { [10, 0, 0, $0] })
        let first = await #expect(throws: ProviderError.self) {
            try await rig.cycle(desired + [crowd])
        }
        #expect(first?.isTransient == true, "most failures pass by themselves")
        let second = try await rig.cycle(desired + [crowd])
        #expect(second.done.count == 40)
        #expect(second.refused.keys.map(\.self) == [crowd.key])
        let reason = try #require(second.refused.values.first)
        #expect(reason.contains("SERVFAIL") && reason.contains("150 records"), "\(reason)")
        #expect(reason.contains("max-records-per-type"), "\(reason)")
        // The refused set no longer delays others.
        desired.append(try Sample.set("new.example.net.", .a, "192.0.2.1"))
        let third = try await rig.cycle(desired + [crowd])
        #expect(third.done.count == 1 && third.refused.count == 1)
        // Nor is it a failure of the server if the set is sent alone.
        #expect(try await rig.cycle(desired + [crowd]).refused.count == 1)
    }

    /// BIND answers so for a zone whose file it cannot read.
    @Test(arguments: [HandMade.forward, HandMade.reverse4]) func aZoneThatFailsDelaysNoOther(
        zone: String
    ) async throws {
        let rig = try await UpdateRig(.bind, .init(unreadable: zone))
        let host = try Sample.set("web.example.net.", .a, "192.0.2.10")
        let pointer = try Sample.set("10.2.0.192.in-addr.arpa.", .ptr, "web.example.net.")
        let (stuck, other) = zone == HandMade.forward ? (host, pointer) : (pointer, host)
        let cycle = try await rig.cycle([host, pointer])
        #expect(cycle.done == [other.key])
        #expect(cycle.survey.withoutZone.isEmpty)
        #expect(cycle.survey.destinations[stuck.key] == nil)
        let obstacle = try #require(cycle.survey.zones[zone]?.obstacle)
        #expect(obstacle.description.contains("\(zone) with SERVFAIL"), "\(obstacle)")
        // A failure of the whole server would delay what the other zone gets next.
        let alone = try await rig.provider.survey([stuck.key])
        #expect(alone.zones[zone]?.obstacle == obstacle)
    }

    /// If such a zone is known from before, its records were placed elsewhere, and a comparison
    /// would remove them.
    @Test func whatTheServerDeniesIsInDoubt() async throws {
        let rig = try await UpdateRig(.bind)
        let inside = try Sample.set("9.2.0.192.in-addr.arpa.", .ptr, "web.example.net.")
        let outside = try Sample.set("9.3.0.192.in-addr.arpa.", .ptr, "web.example.net.")
        let deep = try Sample.set("a.b.c.example.net.", .a, "192.0.2.9")
        let survey = try await rig.provider.survey([inside.key, outside.key, deep.key])
        #expect(survey.withoutZone.keys.sorted() == [outside.key])
        #expect(survey.destinations[deep.key] == HandMade.forward)
        for zone in ["3.0.192.in-addr.arpa.", "b.c.example.net.", "c.example.net."] {
            #expect(survey.doubtful[zone] != nil)
        }
        #expect(survey.doubtful[HandMade.forward] == nil)
        #expect(survey.doubtful[HandMade.reverse4] == nil)
    }

    /// The agent goes on with the other zones after a permanent error only.
    @Test func aTransferThatFailsDelaysNoOtherZone() throws {
        let zone = try Sample.name(HandMade.forward)
        let failures = Failures(
            DynamicUpdateSettings(host: "127.0.0.1", cluster: Sample.cluster, zones: [zone]))
        #expect(failures.refused(2, to: .transfer(zone)).kind == .permanent)
        #expect(failures.refused(2, to: .update(zone)).kind == .transient)
    }

    @Test func aSecondaryIsNamed() async throws {
        let found = try await error(.bind, .init(isSecondary: true))
        #expect(found.kind == .permanent)
        #expect(found.text.contains("an update of example.net."), "\(found)")
        #expect(found.text.contains("the primary of the zone"), "\(found)")
    }

    @Test func aServerWithoutUpdatesIsNamed() async throws {
        let found = try await error(.nsd, hosts: 1)
        #expect(found.kind == .permanent)
        #expect(found.text.contains("NOTIMP"), "\(found)")
        #expect(found.text.contains("dynamic updates"), "\(found)")
    }
}
