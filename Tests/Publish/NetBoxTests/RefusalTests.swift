import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// Objects that a NetBox refuses by the rules of its users: each is reported with a remedy, the
/// rest goes on, and the next run writes nothing. NetBox 4.7.3 behaves in the same way.
@Suite(.enabled(if: !Rig.isReal), .serialized) struct RefusalTests {
    /// Makes the server refuse objects that lack a field.
    private func rule(
        _ action: String, _ field: String?, isPermission: Bool = false, fails: Bool = false,
        in rig: Rig
    ) async throws {
        let field = field.map { "\"\($0)\"" } ?? "null"
        try await rig.server?.command(
            "{\"do\":\"rule\",\"action\":\"\(action)\","
                + "\"model\":\"\(NetBoxModel.machine.rawValue)\","
                + "\"field\":\(field),\"is_permission\":\(isPermission),\"fails\":\(fails)}")
    }

    private func carryOut(_ rig: Rig) async throws -> (IPAMOutcome, [IPAMStep]) {
        let plan = try await rig.plan()
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        return (outcome, plan.steps.map(\.shown))
    }

    /// A validator raises an exception for one machine; NetBox answers 500 for the whole list.
    @Test func whatNetBoxFailsAtStandsAlone() async throws {
        var rig = try await Rig()
        for vmid in 101..<120 {
            try rig.add(vmid) { guest, _ in if vmid == 110 { guest.comment = "" } }
        }
        try await rule("add", "comments", fails: true, in: rig)
        let (outcome, steps) = try await carryOut(rig)
        #expect(outcome.failure == nil && outcome.refused.count == 1)
        #expect(outcome.refused.keys.first.flatMap { steps[$0].guest } == rig.id(110))
        let reason = outcome.refused.values.first ?? ""
        #expect(reason.hasPrefix("NetBox fails at it: AttributeError: 'NoneType' object has no"))
        #expect(try await rig.rows(.machine).count == 18)
    }

    /// If the server fails for every object, none is at fault, and they are not tried one by one.
    @Test func aServerThatFailsAtAllIsAFailure() async throws {
        var rig = try await Rig()
        for vmid in 101..<160 { try rig.add(vmid) }
        try await rule("add", "tenant", fails: true, in: rig)
        let (outcome, _) = try await carryOut(rig)
        #expect(outcome.failure?.isTransient == true)
        #expect(outcome.refused.count < 10)
        try await rule("add", nil, in: rig)
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    /// The messages are those of NetBox 4.7.3.
    @Test(arguments: [
        (
            "NetBox is currently operating in maintenance mode and is unable to perform write "
                + "operations. Please try again later.", "turn maintenance mode off"
        ), ("cannot execute INSERT in a read-only transaction", "let NetBox write to its database"),
    ])
    func aDatabaseThatTakesNoWritesIsReported(error: String, remedy: String) {
        let body = "{\"error\":\"\(error)\",\"exception\":\"InternalError\"}"
        let response = HTTPResponse(status: 500, reason: "", headers: [], body: Array(body.utf8))
        let error = ProviderError(response, to: "POST", needing: "", token: .given)
        #expect(!NetBoxRefusal.mayBeObjects(response))
        #expect(error.isTransient && error.remedy.hasPrefix(remedy))
    }

    /// A validator, or the constraints of a permission, require a tenant.
    @Test(arguments: ["4.5", "4.7"], [false, true])
    func newObjectsGetWhatRulesAskFor(version: String, isPermission: Bool) async throws {
        var rig = try await Rig(version: version)
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rule("add", "tenant", isPermission: isPermission, in: rig)
        let (outcome, steps) = try await carryOut(rig)
        #expect(outcome.failure == nil && outcome.refused.count == 3)
        #expect(outcome.refused.values.allSatisfy { $0.contains("ipam.netbox.defaults") })
        #expect(steps.indices.filter { steps[$0].guest == nil }.allSatisfy(outcome.done.contains))
        var settings = rig.settings
        settings.defaults = NetBoxDefaults(["tenant": "sales"])
        rig.provider = try NetBoxProvider(settings)
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await rig.row(.machine, "web101")["tenant"]?["slug"]?.text == "sales")
    }

    /// The token may read the machine, but not change it.
    @Test func whatConstraintsLeaveOutIsNamed() async throws {
        var rig = try await Rig()
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rig.run()
        try await rule("change", "tenant", isPermission: true, in: rig)
        for id in rig.guests.keys { rig.guests[id]?.virtualCPUs = 7 }
        let (outcome, _) = try await carryOut(rig)
        #expect(outcome.refused.count == 3)
        #expect(
            outcome.refused.values.allSatisfy {
                $0.contains("constraints of the permission virtualization.change_virtualmachine")
            })
    }

    @Test func whatMayNotBeRemovedRunsNoMore() async throws {
        var rig = try await Rig()
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rig.run()
        try await rule("delete", "tenant", in: rig)
        rig.guests[rig.id(102)] = nil
        for _ in 0..<2 {
            let (outcome, steps) = try await carryOut(rig)
            #expect(steps.map(\.action) == [.remove] && outcome.done.isEmpty)
            #expect(outcome.refused[0]?.contains("as the rule requires") == true)
            #expect(
                try await rig.row(.machine, "web102")["status"]?["value"]?.text == "offline")
        }
        try await rule("delete", nil, in: rig)
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await rig.rows(.machine).count == 2)
    }

    /// Objects of others below a machine keep it at NetBox.
    @Test func whatHasToStayRunsNoMore() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let vm = try await rig.number(.machine, "web101")
        _ = try await rig.make(
            NetBoxModel.interface.path, ["name": "hers", "virtual_machine": .integer(vm)])
        rig.guests = [:]
        try await rig.run()
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.isEmpty)
        #expect(try await rig.row(.machine, "web101")["status"]?["value"]?.text == "offline")
    }

    /// Without one permission everything else is written, and only once.
    @Test(arguments: [
        "extras.add_tag", "ipam.add_ipaddress", "virtualization.add_vminterface",
        "dcim.add_macaddress",
    ])
    func withoutAPermissionTheRestGoesOn(permission: String) async throws {
        var rig = try await Rig()
        for vmid in 101..<103 { try rig.add(vmid) }
        let forbid = "\"do\":\"forbid\",\"permission\":\"\(permission)\""
        try await rig.server?.command("{\(forbid)}")
        for _ in 0..<2 {
            let (outcome, _) = try await carryOut(rig)
            #expect(outcome.failure?.remedy.contains(permission) == true)
            #expect(try await rig.rows(.machine).count == 2)
        }
        let before = try await rig.rows(.machine)
        _ = try await carryOut(rig)
        #expect(try await rig.rows(.machine) == before)
        try await rig.server?.command("{\(forbid),\"allow\":true}")
        try await rig.run()
        #expect(try await rig.isInStep())
    }
}

/// Answers of NetBox, or of a proxy in front of it, to a request that is not admitted.
@Suite struct LoginTests {
    private func remedy(_ status: Int, _ body: String, token: SecretOrigin = .given) -> String {
        let response = HTTPResponse(status: status, reason: "", headers: [], body: Array(body.utf8))
        return ProviderError(response, to: "GET x", needing: "ipam.view_prefix", token: token)
            .remedy
    }

    @Test(arguments: [
        ("Source IP 10.0.0.1 is not permitted to authenticate using this token.", "allowed IPs"),
        ("Client IP address could not be determined for validation.", "X-Forwarded-For"),
        ("Token expired", "renew or enable it"), ("Token disabled", "renew or enable it"),
        ("User inactive", "renew or enable it"), ("Invalid v2 token", "give a valid token"),
        ("Authentication credentials were not provided.", "give a valid token"),
        ("You do not have permission to perform this action.", "permission ipam.view_prefix"),
    ])
    func eachRefusalHasItsRemedy(text: String, remedy: String) {
        #expect(self.remedy(403, "{\"detail\":\"\(text)\"}").contains(remedy))
    }

    @Test(arguments: ["Token expired", "Invalid v2 token"])
    func theRemedyNamesThePlaceOfTheToken(text: String) {
        let remedy = remedy(403, "{\"detail\":\"\(text)\"}", token: .variable("T", host: "pve2"))
        #expect(remedy.contains("variable T on pve2, and run systemctl restart pipam there"))
    }

    @Test func aPageInFrontOfNetBoxIsDistinguishedFromIt() {
        #expect(remedy(401, "<html><title>401</title></html>").contains("in front of NetBox"))
    }

    /// A proxy that wants https, another path, or a login of its own.
    @Test(arguments: [
        ("https://nb.example.com/api/status/", "set ipam.netbox.url to https://nb.example.com"),
        ("/netbox/api/status/", "set ipam.netbox.url to http://127.0.0.1:"),
        ("https://sso.example.com/login?next=/api/status/", "without another login"),
    ])
    func aRedirectionSaysWhatTheURLShouldBe(target: String, remedy: String) async throws {
        let server = try await TestServer("http_server.py")
        try await server.command(
            "{\"do\":\"answer\",\"path\":\"/api/status/\",\"status\":301,"
                + "\"headers\":{\"Location\":\"\(target)\"}}")
        let settings = NetBoxSettings(
            baseURL: try server.text("url"), token: try #require(Secret("x")),
            cluster: ClusterID(high: 0, low: 1), clusterName: "pve1")
        let client = try NetBoxClient(settings)
        let error = await #expect(throws: ProviderError.self) {
            _ = try await client.send(.get, "status/")
        }
        #expect(error?.remedy.contains(remedy) == true, "\(String(describing: error))")
    }
}
