import Problems
import Testing

@testable import Proxmox

@Suite struct PrivilegeCheckTests {
    private static func gaps(_ permissions: String, version: String = "9.2.11") throws -> [String] {
        let permissions = try #require(Permissions(try Fixture.json(permissions)))
        return RequiredPrivileges.gaps(permissions, version: version).map {
            "\($0.privileges[0]) \($0.path)"
        }
    }

    @Test func theAuditorsRoleIsEnoughOnProxmox9() throws {
        let permissions = try Fixture.data("access_permissions_pveauditor_token")
        let read = try #require(Permissions(permissions))
        #expect(RequiredPrivileges.gaps(read, version: "9.2.11") == [])
    }

    @Test func proxmox8NeedsMonitor() throws {
        let role = #"{"/": {"VM.Audit": 1, "Sys.Audit": 1, "SDN.Audit": 1}}"#
        #expect(try Self.gaps(role, version: "8.4.1") == ["VM.Monitor /vms"])
        #expect(try Self.gaps(role, version: "9.0.3") == ["VM.GuestAgent.Audit /vms"])
        let more = #"{"/": {"VM.Audit": 1, "Sys.Audit": 1, "SDN.Audit": 1, "VM.Monitor": 1}}"#
        #expect(try Self.gaps(more, version: "8.4.1") == [])
    }

    /// VM.Monitor also allows to set passwords and run commands in guests, so it may be left out.
    @Test func doingWithoutMonitorIsNoProblem() throws {
        let role = #"{"/": {"VM.Audit": 1, "Sys.Audit": 1, "SDN.Audit": 1}}"#
        let permissions = try #require(Permissions(try Fixture.json(role)))
        let test = PrivilegeCheck(
            version: "8.4.1", clusterName: nil, nodes: [],
            gaps: RequiredPrivileges.gaps(permissions, version: "8.4.1"))
        #expect(test.problems == [])
        #expect(test.cautions.first?.remedy.contains("set passwords") == true)
    }

    /// As Proxmox answers for PVEAuditor on / and NoAccess on /vms: that path is left out.
    @Test func aRoleWithoutAccessIsSeenByWhatIsLeftOut() throws {
        let auditor = #"{"VM.Audit": 1, "Sys.Audit": 1, "SDN.Audit": 1, "VM.GuestAgent.Audit": 1}"#
        let paths = ["/", "/access", "/access/groups", "/nodes", "/pool", "/sdn", "/storage"]
        let listed = paths.map { "\"\($0)\": \(auditor)" }.joined(separator: ",")
        let permissions = try #require(Permissions(try Fixture.json("{\(listed)}")))
        #expect(
            RequiredPrivileges.gaps(permissions, version: "9.1").map(\.path) == ["/vms", "/vms"])
        #expect(!permissions.mayShowGuests)
        let whole = try #require(
            Permissions(try Fixture.json("{\(listed), \"/vms\": \(auditor)}")))
        #expect(RequiredPrivileges.gaps(whole, version: "9.1") == [])
        #expect(whole.mayShowGuests)
        let single = try #require(
            Permissions(try Fixture.json("{\(listed), \"/vms/7\": \(auditor)}")))
        #expect(single.mayShowGuests)
    }

    @Test func trustedPoolsHaveToBeSeen() throws {
        let role = #""VM.Audit": 1, "Sys.Audit": 1, "SDN.Audit": 1, "VM.GuestAgent.Audit": 1"#
        let without = try #require(Permissions(try Fixture.json("{\"/\": {\(role)}}")))
        let gaps = RequiredPrivileges.gaps(without, version: "9", pools: ["ops", "dmz"])
        #expect(gaps.map(\.path) == ["/pool/dmz", "/pool/ops"])
        #expect(RequiredPrivileges.gaps(without, version: "9") == [])
        let one = try #require(
            Permissions(try Fixture.json("{\"/\": {\(role)}, \"/pool/ops\": {\"Pool.Audit\": 0}}")))
        #expect(
            RequiredPrivileges.gaps(one, version: "9", pools: ["ops", "dmz"]).map(\.path)
                == ["/pool/dmz"])
    }

    @Test(arguments: [
        ("{}", ["admin", "ops"]), (#"{"registered-tags": ["ops"]}"#, ["admin"]),
        (#"{"registered-tags": "ops;admin"}"#, []),
        (#"{"user-tag-access": {"user-allow": "none"}}"#, []),
        (#"{"user-tag-access": {"user-allow": "existing"}}"#, ["admin", "ops"]),
        (#"{"user-tag-access": {"user-allow": "list", "user-allow-list": ["OPS"]}}"#, ["ops"]),
        (#"{"user-tag-access": "user-allow=list,user-allow-list=ops;x"}"#, ["ops"]),
    ])
    func whoeverEditsAGuestMayGiveItTags(options: String, open: [String]) throws {
        let access = TagAccess(try Fixture.json(options))
        #expect(access.open(among: ["ops", "admin"]) == open)
        #expect((access.caution(trusted: ["ops", "admin"]) == nil) == open.isEmpty)
    }

    @Test func aTokenWithoutRightsLacksEverything() throws {
        let all = [
            "Sys.Audit /", "SDN.Audit /sdn/zones", "VM.Audit /vms", "VM.GuestAgent.Audit /vms",
        ]
        #expect(try Self.gaps("{}") == all)
    }

    @Test func aPrivilegeThatDoesNotExtendIsNotThereBelow() throws {
        let permissions = try #require(
            Permissions(try Fixture.json(#"{"/": {"VM.Audit": 0, "Sys.Audit": 1}}"#)))
        #expect(permissions.holds("Sys.Audit", on: "/vms/100"))
        #expect(!permissions.holds("VM.Audit", on: "/vms/100"))
    }

    @Test func anExceptionBelowIsNamed() throws {
        let permissions = """
            {"/": {"VM.Audit": 1, "Sys.Audit": 1, "SDN.Audit": 1, "VM.GuestAgent.Audit": 1},
             "/vms/105": {"Sys.Audit": 1}}
            """
        #expect(
            try Self.gaps(permissions) == ["VM.Audit /vms/105", "VM.GuestAgent.Audit /vms/105"])
    }

    @Test func gapsAreProblemsWithARemedy() throws {
        let permissions = try #require(Permissions(try Fixture.json("{}")))
        let test = PrivilegeCheck(
            version: "9", clusterName: nil, nodes: [],
            gaps: RequiredPrivileges.gaps(permissions, version: "9"))
        #expect(!test.gaps.isEmpty)
        let message = "the token lacks VM.Audit on /vms: pipam cannot see guests"
        // While no guests are seen, other missing privileges do not matter.
        let problem = try #require(test.problems.first)
        #expect(problem.message == message)
        #expect(problem.remedy.contains("grant VM.Audit on /vms"))
    }

    @Test(arguments: [
        (#"{"/": {"VM.Audit": 1}}"#, #"{"/": {"VM.Audit": 1, "B": 1}}"#, nil),
        (#"{"/": {"VM.Audit": 1}}"#, #"{"/": {}}"#, "VM.Audit on /vms"),
        (#"{"/vms": {"VM.Audit": 1}}"#, "{}", "VM.Audit on /vms"),
        (#"{"/vms": {"VM.Audit": 1}}"#, #"{"/": {"VM.Audit": 1}}"#, nil),
        (#"{"/": {"VM.Audit": 1, "B": 1}}"#, #"{"/": {"VM.Audit": 1}}"#, nil),
        (#"{"/vms/7": {"VM.Audit": 1}}"#, "{}", nil),
        (#"{"/pool/a": {"VM.Audit": 1}, "/storage/b": {"C": 1}}"#, "{}", nil),
    ])
    func whatHidesGuestsIsNoticed(before: String, after: String, loss: String?) throws {
        let earlier = try #require(Permissions(try Fixture.json(before)))
        let now = try #require(Permissions(try Fixture.json(after)))
        #expect(now.lostSight(since: earlier) == loss)
    }

    @Test(arguments: ["user@pam!a", "user@pve!token-1", "a@b@pve!x"])
    func tokensAreRead(id: String) {
        #expect(APIToken(id: id, secret: "x")?.description == id)
    }

    @Test(arguments: [
        "", "user", "user@pam", "user!a", "@pam!a", "user@!a", "user@pam!", "a b@c!d",
    ])
    func otherTokensAreNot(id: String) {
        #expect(APIToken(id: id, secret: "x") == nil)
    }

    @Test func aSecretIsNeverPrinted() throws {
        let token = try #require(APIToken(id: "user@pam!a", secret: "s3cret"))
        let settings = ProxmoxSettings(baseURLs: ["https://a"], token: token)
        #expect(!"\(token) \(settings)".contains("s3cret"))
        #expect(!String(reflecting: settings).contains("s3cret"))
    }
}
