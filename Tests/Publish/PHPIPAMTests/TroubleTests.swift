import HTTPClient
import Inventory
import JSON
import Planning
import Synchronization
import TestServers
import Testing

@testable import PHPIPAM

/// Refusals, failures and writes that were interrupted.
@Suite(.serialized, .enabled(if: !Rig.isReal)) struct TroubleTests {
    private func logins(_ rig: Rig) async throws -> Int? {
        try await rig.server?.command("{\"do\":\"store\"}")["logins"]?.integer
    }

    @Test func aWrongPasswordIsTriedOnceInAWhile() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        try await rig.server?.command("{\"do\":\"password\",\"password\":\"new\"}")
        let before = try #require(try await logins(rig))
        for _ in 0..<5 {
            let error = await #expect(throws: ProviderError.self) { try await rig.plan() }
            #expect(error?.kind == .permanent)
            #expect(error?.reason.contains("Invalid username or password") == true)
            #expect(error?.remedy.contains("ipam.phpipam.user") == true)
            #expect(error?.remedy.contains("LDAP") == true)
        }
        #expect(try await logins(rig) == before + 1)
    }

    /// phpIPAM answers the same while it cannot reach the LDAP server that checks the password.
    @Test func aRefusedPasswordIsTriedAgainAfterAPause() async throws {
        let refusal = ProviderError(.permanent, reason: "no", remedy: "")
        let attempts = Atomic(0)
        let login = PHPIPAMLogin(pause: .zero) {
            let earlier = attempts.add(1, ordering: .relaxed).oldValue
            return earlier < 2 ? .refused(refusal) : .token("abc")
        }
        for _ in 0..<2 {
            await #expect(throws: refusal) { try await login.token(insteadOf: nil) }
        }
        #expect(try await login.token(insteadOf: nil) == "abc")
    }

    /// Behind a proxy, all share its address, and others' wrong passwords block pipam too.
    @Test func aBlockedAddressIsTriedAgain() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.server?.command("{\"do\":\"block\"}")
        let error = await #expect(throws: ProviderError.self) { try await rig.plan() }
        #expect(error?.isTransient == true && error?.reason.contains("5 minutes") == true)
        try await rig.server?.command("{\"do\":\"block\",\"blocked\":false}")
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    @Test func aTokenThatRanOutIsRenewed() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let before = try #require(try await logins(rig))
        try await rig.server?.command("{\"do\":\"expire\"}")
        #expect(try await rig.isInStep())
        #expect(try await logins(rig) == before + 1)
    }

    @Test(arguments: [[], ["--code", "abc"]])
    func anAppThatMayOnlyReadIsReported(server: [String]) async throws {
        var rig = try await Rig(server)
        try rig.add(101)
        try await rig.server?.command("{\"do\":\"app\",\"permissions\":1}")
        let error = await #expect(throws: ProviderError.self) { try await rig.run() }
        #expect(error?.remedy == "give the app the permission Read / Write (Administration, API)")
    }

    @Test func anAPIThatIsOffIsReported() async throws {
        let rig = try await Rig()
        try await rig.server?.command("{\"do\":\"app\",\"enabled\":false}")
        let error = await #expect(throws: ProviderError.self) { try await rig.plan() }
        #expect(error?.kind == .permanent && error?.remedy.hasPrefix("turn the API") == true)
    }

    /// The messages are those of phpIPAM 1.8.2.
    @Test(arguments: [
        (503, "SSL connection is required for API", "write https://"),
        (503, "Invalid enc_request", "pipam encrypts no requests"),
        (503, "Application disabled", "turn the API and the app on"),
        (503, "API server disabled", "turn the API and the app on"),
        (400, "Invalid application id", "create an app with this id"),
        (401, "Unauthorized", "put the code of the app into /the/file; if its security"),
    ])
    func eachRefusalHasItsRemedy(status: Int, message: String, remedy: String) throws {
        let body = "{\"code\":\(status),\"success\":false,\"message\":\"\(message)\"}"
        let response = HTTPResponse(status: status, reason: "", headers: [], body: Array(body.utf8))
        let answer = try #require(PHPIPAMAnswer(response, to: "GET sections/"))
        let error = ProviderError(refusal: answer, code: .clusterFile("/the/file"))
        #expect(error.remedy.contains(remedy))
    }

    /// The agent is killed, or PHP dies, after any of the writes.
    @Test func whatIsHalfDoneIsFinishedByWhoeverComesNext() async throws {
        for writes in 0..<3 {
            var rig = try await Rig()
            for vmid in 101..<104 { try rig.add(vmid) }
            try await rig.server?.command("{\"do\":\"fail\",\"after\":\(writes)}")
            let error = await #expect(throws: ProviderError.self) { try await rig.run() }
            #expect(error?.isTransient == true)
            try await rig.server?.command("{\"do\":\"fail\"}")
            rig.provider = try PHPIPAMProvider(rig.settings)
            #expect(try await rig.run().count == 3 - writes)
            #expect(try await rig.isInStep(), "after \(writes) writes")
        }
    }

    /// PHP dies at the first row, or phpIPAM refuses it as versions before 1.5 do.
    @Test(arguments: ["null", "404"]) func aRowThatStaysKeepsNoOther(status: String) async throws {
        var rig = try await Rig()
        for vmid in 101...103 { try rig.add(vmid) }
        try await rig.run()
        try await rig.server?.command(
            "{\"do\":\"stick\",\"ip\":\"\(rig.address(101))\",\"status\":\(status)}")
        let plan = try await rig.plan(.clean)
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.done.count == 2)
        #expect(outcome.failure != nil || outcome.refused.count == 1)
    }

    @Test func aClaimedRowThatStaysIsNotTakenForGone() async throws {
        let rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        let pool = ClaimPool(try #require(CIDR("\(rig.address(0))/24")))
        _ = try await server.allocate(nil, in: pool, as: AddressLabel(7, for: "web"))
        try await rig.server?.command(
            "{\"do\":\"stick\",\"ip\":\"\(rig.address(1))\",\"status\":404}")
        let error = await #expect(throws: ProviderError.self) { try await server.remove(7) }
        #expect(error?.reason.contains("Failed to delete address") == true)
    }

    /// Databases from before version 1.5 keep 32 characters of an owner, and some cut it silently.
    @Test func anOwnerThatIsTooShortForMarksLeavesNothing() async throws {
        var rig = try await Rig(["--field", "", "--owner-length", "32", "--cuts"])
        try rig.add(101)
        let error = await #expect(throws: ProviderError.self) { try await rig.run() }
        #expect(error?.remedy.hasPrefix("make a custom field pipam") == true)
        #expect(try await rig.row(101) == nil)
    }

    @Test func aCustomFieldThatHoldsNoMarkIsReported() async throws {
        let rig = try await Rig(["--field-type", "varchar(64)"])
        let error = await #expect(throws: ProviderError.self) { try await rig.plan() }
        #expect(error?.remedy == "make it varchar of 128 or longer")
    }

    @Test func aRequiredFieldWithoutDefaultIsNamed() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        try rig.add(102)
        try await rig.server?.command("{\"do\":\"require\",\"name\":\"custom_cost\"}")
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.settled == 1)
        #expect(plan.conflicts.map(\.guest) == [rig.id(102)])
        #expect(plan.conflicts.first?.reason.contains("custom_cost") == true)
        try await rig.server?.command("{\"do\":\"require\"}")
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    /// Marks move to the custom field once there is one, and people get the owner back.
    @Test func marksMoveToANewCustomField() async throws {
        var rig = try await Rig(["--field", ""])
        try rig.add(101)
        try await rig.run()
        #expect(try await rig.row(101)?["owner"]?.text?.hasPrefix("pipam/") == true)
        try await rig.server?.command("{\"do\":\"field\",\"name\":\"custom_pipam\"}")
        try await rig.run()
        let row = try #require(try await rig.row(101))
        #expect(row["owner"]?.text == "web101 (101)")
        #expect(row["custom_pipam"]?.text?.hasPrefix("pipam/") == true)
        #expect(try await rig.isInStep())
    }

    /// phpIPAM answers 500 when an empty list is asked for.
    @Test func aServerWithoutAddressesIsNoFailure() async throws {
        let rig = try await Rig(hasSubnet: false)
        #expect(try await rig.isInStep())
    }
}
