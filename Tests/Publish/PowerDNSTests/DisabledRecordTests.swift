import HTTPClient
import Inventory
import JSON
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import PowerDNS

/// Records that somebody disabled are not served, but still belong to that person. A server before
/// 5.0 leaves them out when it is asked for one name.
@Suite(.serialized) struct DisabledRecordTests {
    private func put(
        _ records: [(String, isDisabled: Bool)], at owner: String, _ type: String = "A", on rig: Rig
    ) async throws {
        let texts = records.map { "{\"content\":\"\($0.0)\",\"disabled\":\($0.isDisabled)}" }
        try await rig.server.call(
            .patch, "/zones/example.net.",
            "{\"rrsets\":[{\"name\":\"\(owner)\",\"type\":\"\(type)\",\"ttl\":60,"
                + "\"changetype\":\"REPLACE\",\"records\":[\(texts.joined(separator: ","))]}]}")
    }

    /// In a large zone the provider searches for the name; a small zone it reads whole.
    @Test(arguments: [0, 600], [PowerDNSServer.Backend.sqlite, .lmdb])
    func aDisabledRecordAtAGuestsNameStays(
        others: Int, backend: PowerDNSServer.Backend
    ) async throws {
        let rig = try await Rig(backend)
        let desired = try Sample.hosts(others)
        for _ in 0..<2 { try await rig.cycle(desired) }
        let owner = "web1.example.net."
        try await put([("10.20.0.99", isDisabled: true)], at: owner, on: rig)
        let before = try #require(try await rig.sets()["\(owner) A"])
        let wanted = try Sample.set(owner, .a, "192.0.2.1")
        for _ in 0..<3 {
            let plan = try #require(try await rig.cycle([wanted], places: [owner]).plans.first)
            #expect(plan.groups.isEmpty)
            #expect(plan.conflicts.map(\.reason) == [.unmarked(isEqual: false)])
        }
        #expect(await rig.provider.disabledSets == [wanted.key])
        #expect(try await rig.sets()["\(owner) A"] == before)
        // Once the record is removed, ours is created.
        try await put([], at: owner, on: rig)
        #expect(try await rig.cycle([wanted], places: [owner]).steps == 1)
    }

    @Test(arguments: [0, 600])
    func aDisabledRecordBesideOursStays(others: Int) async throws {
        let rig = try await Rig()
        let owner = "web1.example.net."
        let hosts = try Sample.hosts(others)
        for _ in 0..<2 { try await rig.cycle(hosts + [try Sample.set(owner, .a, "192.0.2.1")]) }
        try await put(
            [("192.0.2.1", isDisabled: false), ("192.0.2.9", isDisabled: true)], at: owner, on: rig)
        let before = try #require(try await rig.sets()["\(owner) A"])
        for set in [try Sample.set(owner, .a, "192.0.2.1"), try Sample.set(owner, .a, "192.0.2.2")]
        {
            let plan = try #require(try await rig.cycle([set], places: [owner]).plans.first)
            #expect(plan.conflicts.map(\.reason) == [.edited(isWanted: true)])
        }
        try await rig.cycle([], places: [owner])
        #expect(try await rig.sets()["\(owner) A"] == before)
    }

    @Test func aDisabledTextWhereAMarkGoesStays() async throws {
        let rig = try await Rig(.lmdb) { $0.forcesRegistry = true }
        let place = "_pipam.a.h0.example.net."
        try await put([("\\\"by hand\\\"", isDisabled: true)], at: place, "TXT", on: rig)
        let before = try #require(try await rig.sets()["\(place) TXT"])
        let desired = try Sample.hosts(1)
        let plan = try await rig.cycle(desired, places: ["h0.example.net."]).plans.first
        #expect(plan?.conflicts.map(\.key) == [desired[0].key])
        #expect(try await rig.sets()["\(place) TXT"] == before)
    }

    /// Since 5.0 a server includes disabled records on request, so that reading one name is enough.
    @Test func aNewerServerIsAskedForThemByName() async throws {
        let server = try await TestServer("http_server.py")
        let base = "/api/v1/servers/localhost"
        let answers = [
            "": #"{"version": "5.0.1", "daemon_type": "authoritative"}"#,
            "/zones": #"[{"name": "example.net.", "id": "example.net.", "kind": "Native"}]"#,
            "/zones/example.net.": """
            {"dnssec": false, "soa_edit_api": "DEFAULT", "rrsets": [{"name": "a.example.net.", \
            "type": "A", "ttl": 60, "records": [{"content": "192.0.2.1", "disabled": true}]}]}
            """,
        ]
        for (path, body) in answers {
            let text = body.replacing("\"", with: "\\\"")
            try await server.command(
                "{\"do\": \"answer\", \"path\": \"\(base)\(path)\", \"body\": \"\(text)\"}")
        }
        let provider = try PowerDNSProvider(
            PowerDNSSettings(
                baseURL: try server.text("url"), apiKey: try #require(Secret("k")),
                cluster: Sample.cluster, zones: [try Sample.name("example.net.")]))
        _ = try await provider.survey([])
        _ = try await server.command("{\"do\": \"requests\"}")
        let owner = try Sample.name("a.example.net.")
        let entries = try await provider.read("example.net.", places: [owner]).entries
        #expect(entries.values.map(\.self) == [FoundEntry(nil, .unmarked)])
        let requests = try await server.command("{\"do\": \"requests\"}")["requests"]?.elements
        let targets = (requests ?? []).compactMap { $0["target"]?.text }
        #expect(!targets.isEmpty)
        #expect(targets.allSatisfy { $0.contains("include_disabled=true&rrset_name=") })
    }
}
