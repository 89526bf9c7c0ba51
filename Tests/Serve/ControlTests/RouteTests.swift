import HTTPClient
import Inventory
import JSON
import Testing
import control_fixture

@testable import Control
@testable import ControlServing

/// Each route, with good and bad requests.
@Suite struct RouteTests {
    @Test func everyRequestHasAnAnswer() async throws {
        let paths = [
            "/v1/status", "/v1/health", "/v1/guests", "/v1/guests/101", "/v1/zones",
            "/v1/zones/example.com", "/v1/zones/EXAMPLE.com.", "/v1/zones/%65xample.com",
            "/v1/records", "/v1/records?type=nsap-ptr",
            "/v1/records?zone=example.com&name=web1.example.com&type=a",
            "/v1/plan", "/v1/plan?provider=powerdns&zone=example.com.", "/v1/conflicts",
            "/v1/cluster", "/v1/cluster?stale=false", "/v1/cluster/members",
            "/v1/cluster/members?stale=true", "/v1/config/difference", "/v1/addresses",
            "/v1/addresses?subnet=10.0.0.0/24&routing_domain=global&stale=true",
            "/v1/addresses/export", "/v1/keys", "/v1/problems", "/v1/sites", "/v1/sites/settings",
            "/v1/provisioned", "/v1/networks", "/v1/networks/addresses?network=10.0.0.0/24",
            "/v1/search?text=web", "/v1/hosts", "/v1/inventory", "/v1/targets?port=9100",
            "/v1/plan?", "/v1/zones/example.com/file", "/v1/openapi.yaml", "/v1/events",
            "/v1/signing", "/v1/signing?zone=example.com&stale=true", "/v1/forwarding",
            "/v1/resolvers/recipes", "/v1/resolvers/firewall?address=10.0.0.53",
            "/v1/providers", "/v1/providers?probe=false",
            "/v1/history", "/v1/history?about=10.0.0.1&since=7&after=8&limit=9&own=true&wait=true",
        ]
        try await RunningServer.with { server in
            for path in paths {
                let (status, _, response) = try await server.send(.get, path)
                #expect(status == 200, "\(path): \(String(decoding: response.body, as: UTF8.self))")
            }
        }
    }

    @Test func everyActionHasAnAnswer() async throws {
        let bodies = [
            ("/v1/plan/apply", nil), ("/v1/plan/apply", "{}"),
            ("/v1/plan/apply", #"{"force": true, "provider": "powerdns", "zone": "example.com"}"#),
            ("/v1/adopt", #"{"zone": "example.com", "dry_run": true}"#), ("/v1/collect", nil),
            ("/v1/publishing/pause", nil), ("/v1/publishing/resume", "{}"),
            ("/v1/reconcile", #"{"dry_run": false}"#),
            ("/v1/clean", #"{"collect": true, "dry_run": true}"#),
            ("/v1/config/apply", nil), ("/v1/config/withdraw", "{}"),
            (
                "/v1/records/add",
                #"{"name": "@", "zone": "example.com", "type": "mx", "data": ["10", "mail"]}"#
            ),
            (
                "/v1/records/set",
                #"{"name": "a.example", "type": "TXT", "data": ["a"], "old": ["b"]}"#
            ),
            ("/v1/records/remove", #"{"name": "example.com", "type": "TXT", "data": ["a b"]}"#),
            ("/v1/records/add", #"{"name": "a.example.com", "type": "TXT", "data": ["é"]}"#),
            ("/v1/static-zones/import?zone=example.com&dry_run=true", "@ 60 IN A 10.0.0.1"),
            ("/v1/static-zones/add", #"{"zone": "static.example"}"#),
            ("/v1/static-zones/remove", #"{"zone": "example.com", "with_records": true}"#),
            ("/v1/static-zones/undo", #"{"zone": "example.com"}"#),
            (
                "/v1/signing/enable",
                #"{"zone": "new.example", "algorithm": "ed25519", "denial": "nsec3", "key_ttl": 0}"#
            ),
            ("/v1/signing/roll", #"{"zone": "example.com", "tag": 4711}"#),
            ("/v1/signing/roll", #"{"zone": "example.com", "algorithm": "ed25519"}"#),
            ("/v1/signing/parent", #"{"zone": "example.com"}"#),
            ("/v1/signing/disable", #"{"zone": "example.com", "parent_removed": true}"#),
            ("/v1/signing/allow-unsigned", #"{"zone": "other.example"}"#),
            ("/v1/backup", nil), ("/v1/backup", #"{"recipient": "MCowBQYDK2VuAyEA"}"#),
            ("/v1/backup/saved", nil), ("/v1/restore?dry_run=true", "pipam backup 1\n"),
            ("/v1/guests/101/hide", #"{"comment": "a test"}"#), ("/v1/guests/101/unhide", nil),
            ("/v1/notify/test", nil), ("/v1/resolvers/dismiss", nil),
            ("/v1/resolvers/watch", #"{"address": "[fd00::53]:5353"}"#),
            ("/v1/resolvers/unwatch", #"{"address": "10.0.0.53", "dry_run": true}"#),
            ("/v1/web/link", nil), ("/v1/undo", nil), ("/v1/missing-guests/forget", nil),
            ("/v1/problems/mute", #"{"code": "guest_locked", "subjects": ["101"]}"#),
            ("/v1/problems/unmute", #"{"code": "two_hosts", "subjects": [""]}"#),
            ("/v1/guests/101/set", #"{"name": "series", "aliases": ["*.küche"]}"#),
            ("/v1/guests/101/unset", #"{"only_aliases": ["*.apps"]}"#),
            ("/v1/addresses/add", #"{"address": "lan", "note": "second floor"}"#),
            ("/v1/addresses/set", #"{"address": "10.0.0.30", "new_address": "10.0.0.44"}"#),
            ("/v1/addresses/remove", #"{"address": "10.0.0.30", "dry_run": true}"#),
            ("/v1/addresses/import?dry_run=true", "10.0.0.30 printer\n"),
            ("/v1/networks/add", #"{"network": "lan", "prefix": "10.0.0.0/24", "vlan": 5}"#),
            ("/v1/networks/scan", #"{"network": "10.0.0.0/24", "from": "10.0.0.129"}"#),
            ("/v1/networks/set", #"{"network": "lan", "domain": "example.com"}"#),
            ("/v1/networks/remove", #"{"network": "lan"}"#),
            ("/v1/keys/add", #"{"name": "router", "client": "kea"}"#),
            ("/v1/keys/set", #"{"name": "router", "zones": ["dhcp.example.com"]}"#),
            ("/v1/keys/remove", #"{"name": "router"}"#),
            ("/v1/sites/invite", #"{"site": "lab", "home": "office"}"#),
            ("/v1/sites/join", #"{"token": "pipam1-abc", "separate": ["10.0.0.0/24"]}"#),
            ("/v1/sites/set", #"{"site": "lab", "logins": "look"}"#),
            ("/v1/sites/set-home", #"{"site": "lab"}"#),
            ("/v1/guests/101/move", #"{"to_vmid": 102}"#),
            ("/v1/sites/leave", nil), ("/v1/sites/remove", #"{"site": "lab"}"#),
        ]
        try await RunningServer.with { server in
            for (path, body) in bodies {
                let (status, json, _) = try await server.send(.post, path, body: body)
                #expect(status == 200, "\(path) \(body ?? ""): \(json)")
            }
        }
    }

    @Test func theRoutesOfThisTestAreAllThereAre() {
        #expect(FakeService().router.routes.filter { $0.endpoint.kind == .read }.count == 35)
        #expect(FakeService().router.routes.filter { $0.endpoint.kind == .action }.count == 67)
    }

    @Test func badRequestsAreRefused() async throws {
        let cases = [
            ("/v1/status?a=1", 400), ("/v1/guests/abc", 400), ("/v1/guests/-1", 400),
            ("/v1/guests/4294967296", 400), ("/v1/guests/7", 404), ("/v1/guests/", 400),
            ("/v1/zones/a..b", 400), ("/v1/zones/.a", 400), ("/v1/zones/a%20b", 400),
            ("/v1/zones/a%0Ab", 400), ("/v1/zones/%C3%A4", 404), ("/v1/zones/%GG", 404),
            ("/v1/zones/%FF", 404), ("/v1/zones/other.example", 404),
            ("/v1/zones/" + String(repeating: "a", count: 1005), 400),
            ("/v1/zones/other.example/file", 404), ("/v1/records?type=A%20", 400),
            ("/v1/records?zone=a&zone=b", 400), ("/v1/records?zone=%F", 400),
            ("/v1/records?zone", 400), ("/v1/plan?provider=", 400),
            ("/v1/plan?provider=" + String(repeating: "a", count: 65), 400),
            ("/v1/events?from=-1", 400), ("/v1/events?from=99999999999999999999", 400),
            ("/v1/events?limit=0", 400), ("/v1/events?follow=yes", 400),
            ("/v1/events?from=4", 410), ("/v1/status?" + String(repeating: "a", count: 9000), 400),
            ("/", 404), ("/v1", 404), ("/v1/status/", 404), ("/v2/status", 404), ("//", 404),
        ]
        try await RunningServer.with { server in
            for (path, expected) in cases {
                let (status, json, _) = try await server.send(.get, path)
                #expect(status == expected, "\(path)")
                #expect(json["error"]?.text?.isEmpty == false, "\(path)")
                #expect(json["remedy"] != nil, "\(path)")
            }
        }
    }

    @Test func badActionsAreRefused() async throws {
        let cases = [
            ("/v1/plan/apply", "{", 400), ("/v1/plan/apply", "[]", 400),
            ("/v1/plan/apply", "null", 400), ("/v1/plan/apply", #"{"force": 1}"#, 400),
            ("/v1/plan/apply", #"{"force": "true"}"#, 400),
            ("/v1/plan/apply", #"{"zone": null}"#, 400), ("/v1/plan/apply", #"{"zone": 1}"#, 400),
            ("/v1/plan/apply", #"{"forse": true}"#, 400),
            ("/v1/plan/apply?force=true", "{}", 400), ("/v1/adopt", "{}", 400),
            ("/v1/adopt", #"{"zone": ""}"#, 400), ("/v1/adopt", #"{"zone": "a b"}"#, 400),
            ("/v1/adopt", #"{"zone": "busy.example"}"#, 409),
            ("/v1/adopt", #"{"zone": "other.example"}"#, 404), ("/v1/collect", #"{"a": 1}"#, 400),
            ("/v1/collect", String(repeating: "[", count: 100), 400),
            ("/v1/clean", String(repeating: " ", count: (1 << 20) + 1), 413),
            ("/v1/signing/enable", "{}", 400), ("/v1/signing/roll", #"{"tag": 1}"#, 400),
            ("/v1/signing/enable", #"{"zone": "a.b", "algorithm": "rsasha256"}"#, 400),
            ("/v1/signing/enable", #"{"zone": "a.b", "signature_life": 86399}"#, 400),
            ("/v1/signing/enable", #"{"zone": "a.b", "zone_key_days": 3651}"#, 400),
            ("/v1/signing/enable", #"{"zone": "example.com"}"#, 409),
            ("/v1/signing/parent", #"{"zone": "example.com", "tag": 65536}"#, 400),
            ("/v1/signing/parent", #"{"zone": "example.com", "tag": 1}"#, 404),
            ("/v1/signing/disable", #"{"zone": "other.example"}"#, 404),
        ]
        try await RunningServer.with { server in
            for (path, body, expected) in cases {
                let (status, json, _) = try await server.send(.post, path, body: body)
                #expect(status == expected, "\(path) \(body.prefix(60))")
                #expect(json["error"]?.text?.isEmpty == false, "\(path) \(body.prefix(60))")
            }
        }
    }

    @Test func aMethodThatAPathDoesNotHaveIsNamed() async throws {
        try await RunningServer.with { server in
            for (method, path, allowed) in [
                (HTTPRequest.Method.post, "/v1/status", "GET"), (.delete, "/v1/zones/a", "GET"),
                (.get, "/v1/adopt", "POST"), (.head, "/v1/status", "GET"),
                (.put, "/v1/clean", "POST"),
            ] {
                let (status, _, response) = try await server.send(method, path)
                #expect(status == 405)
                #expect(response.header("allow") == allowed)
            }
        }
    }

    @Test func ailingIsAnAnswerOfItsOwnStatus() async throws {
        var faults = FakeService.Faults()
        faults.isAiling = true
        try await RunningServer.with(FakeService(faults: faults)) { server in
            let (status, _, _) = try await server.send(.get, "/v1/health")
            #expect(status == 503)
            let health = try await server.client.answer(to: StatusAPI.health())
            #expect(!health.isHealthy)
            #expect(health.checks.map(\.isHealthy) == [true, false])
        }
    }

    @Test func aRequestHasADeadline() async throws {
        var faults = FakeService.Faults()
        faults.delay = .seconds(60)
        try await RunningServer.with(FakeService(faults: faults)) {
            $0.readDeadline = .milliseconds(50)
        } _: { server in
            let (status, json, _) = try await server.send(.get, "/v1/status")
            #expect(status == 503)
            #expect(json["error"]?.text?.contains("longer than") == true)
        }
    }

    /// It takes longer to read a provider with many entries.
    @Test func aPlanHasTheTimeOfAnAction() async throws {
        var faults = FakeService.Faults()
        faults.delay = .milliseconds(500)
        try await RunningServer.with(FakeService(faults: faults)) {
            $0.readDeadline = .milliseconds(50)
        } _: { server in
            let (status, json, _) = try await server.send(.get, "/v1/plan")
            #expect(status == 200, "\(json)")
        }
    }

    private func expect<Answer: Equatable>(_ read: Answer, _ given: Answer) {
        #expect(read == given)
    }

    @Test func theClientReadsWhatTheServiceGave() async throws {
        try await RunningServer.with { server in
            let client = server.client
            let service = server.service
            let zone = "example.com."
            try await expect(client.answer(to: StatusAPI.status()), service.status())
            try await expect(
                client.answer(to: GuestAPI.list(.init())), service.guests(GuestQuery()))
            try await expect(
                client.answer(to: GuestAPI.show(.init(101))), service.guest(.init(101)))
            try await expect(client.answer(to: ZoneAPI.list()), service.zones())
            try await expect(client.answer(to: ZoneAPI.show("EXAMPLE.com")), service.zone(zone))
            try await expect(client.answer(to: ZoneAPI.file("example.com")), service.zoneFile(zone))
            let query = RecordQuery(name: "web1.example.com.", type: "A")
            try await expect(client.answer(to: RecordAPI.list(query)), service.records(query))
            let plan = PlanQuery(provider: "powerdns")
            try await expect(client.answer(to: ProviderAPI.plan(plan)), service.plan(plan))
            try await expect(client.answer(to: ProviderAPI.conflicts()), service.conflicts())
            let apply = ApplyRequest(force: true, zone: zone)
            try await expect(client.answer(to: ProviderAPI.apply(apply)), service.apply(apply))
            let adopt = AdoptRequest(zone: zone, dryRun: true)
            try await expect(client.answer(to: ProviderAPI.adopt(adopt)), service.adopt(adopt))
            try await expect(client.answer(to: GuestAPI.collect()), service.collect())
            let publishing = try await client.answer(to: ProviderAPI.pause())
            #expect(publishing.isPaused)
            try await expect(client.answer(to: StatusAPI.status()).isPublishingPaused, true)
            let reconcile = ReconcileRequest(dryRun: true)
            try await expect(
                client.answer(to: ProviderAPI.reconcile(reconcile)), service.reconcile(reconcile))
            try await expect(client.answer(to: ProviderAPI.clean(.init())), service.clean(.init()))
        }
    }

    @Test func theClientReadsErrors() async throws {
        try await RunningServer.with { server in
            await #expect(
                throws: ControlError.notFound("there is no guest 7", remedy: "see GET /v1/guests")
            ) { try await server.client.answer(to: GuestAPI.show(.init(7))) }
            await #expect(
                throws: ControlError.conflict(
                    "busy.example. is being written", remedy: "try again")
            ) { try await server.client.answer(to: ProviderAPI.adopt(.init(zone: "busy.example"))) }
        }
    }
}
