import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// Refusals, failures, and work that is left half done.
@Suite(.serialized) struct TroubleTests {
    /// The agent is killed after any of its requests.
    @Test(.enabled(if: !Rig.isReal), arguments: [("4.2", 9), ("4.7", 7)])
    func whatIsHalfDoneIsFinishedByWhoeverComesNext(version: String, requests: Int) async throws {
        for writes in 0..<requests {
            var rig = try await Rig(version: version)
            for vmid in 101..<104 { try rig.add(vmid) }
            try await rig.server?.command("{\"do\":\"fail\",\"after\":\(writes)}")
            await #expect(throws: ProviderError.self) { try await rig.run() }
            try await rig.server?.command("{\"do\":\"fail\"}")
            rig.provider = try NetBoxProvider(rig.settings)
            try await rig.run()
            #expect(try await rig.isInStep(), "after \(writes) writes")
        }
    }

    @Test(
        .enabled(if: !Rig.isReal),
        arguments: [
            "virtualization.add_virtualmachine", "ipam.add_ipaddress", "ipam.view_prefix",
        ])
    func aMissingPermissionIsNamed(permission: String) async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.server?.command("{\"do\":\"forbid\",\"permission\":\"\(permission)\"}")
        let error = await #expect(throws: ProviderError.self) { try await rig.run() }
        #expect(error?.remedy.contains(permission) == true, "\(String(describing: error))")
        #expect(try await NetBoxSetup(rig.settings).missingPermissions() == [permission])
        try await rig.server?.command(
            "{\"do\":\"forbid\",\"permission\":\"\(permission)\",\"allow\":true}")
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    /// The server refuses one object among many.
    @Test func whatIsRefusedStandsAlone() async throws {
        var rig = try await Rig()
        for vmid in 101..<120 { try rig.add(vmid) }
        let plan = try await rig.plan()
        let cluster = plan.steps.filter { $0.shown.guest == nil }
        _ = await rig.provider.write(cluster) { () throws(ProviderError) in }
        let next = try await rig.plan()
        let number = try await rig.number(.cluster, rig.settings.clusterName)
        // Somebody makes a machine of that name meanwhile.
        try await rig.call(.post, .machine, nil, "{\"name\":\"WEB110\",\"cluster\":\(number)}")
        let outcome = await rig.provider.write(next.steps) { () throws(ProviderError) in }
        #expect(outcome.failure == nil)
        #expect(Set(outcome.refused.keys.compactMap { next.steps[$0].shown.guest?.vmid }) == [110])
        #expect(try await rig.rows(.machine).count == 19)
        #expect(try await rig.plan().conflicts.map(\.object.name) == ["web110 (110)"])
    }

    /// NetBox refuses a query for the interfaces of a machine that does not exist.
    @Test func somebodyDeletesWhatIsToGo() async throws {
        var rig = try await Rig()
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rig.run()
        let number = try await rig.number(.machine, "web102")
        rig.guests = [:]
        let plan = try await rig.plan()
        try await rig.call(.delete, .machine, number)
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.failure == nil && outcome.refused.isEmpty)
        #expect(try await rig.rows(.machine).isEmpty)
        #expect(try await rig.isInStep())
    }

    /// Before 4.7, NetBox skips what is gone, and accepts the rest of a list.
    @Test(.enabled(if: !Rig.isReal), arguments: ["4.5", "4.7"])
    func whatIsGoneDoesNotCountAsWritten(version: String) async throws {
        var rig = try await Rig(version: version)
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rig.run()
        for id in rig.guests.keys { rig.guests[id]?.virtualCPUs = 7 }
        let plan = try await rig.plan()
        try await rig.call(.delete, .machine, try await rig.number(.machine, "web102"))
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.failure == nil && outcome.done.count == 2)
        #expect(outcome.refused.keys.map { plan.steps[$0].shown.guest } == [rig.id(102)])
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    @Test func withoutCustomFieldsNothingIsWritten() async throws {
        guard !Rig.isReal else { return }
        let rig = try await Rig()
        for row in try await rig.client.list(.customField, fields: "id") {
            try await rig.call(.delete, .customField, row["id"]?.integer)
        }
        let error = await #expect(throws: ProviderError.self) { _ = try await rig.plan() }
        #expect(error?.remedy == "run pipam setup netbox to create it")
    }

    // MARK: A proxy in front of NetBox

    private func refuse(
        _ rig: Rig, _ status: Int, times: Int = 1, headers: String = "{}"
    ) async throws {
        let page = "<html><head><title>\(status) of a proxy</title></head></html>"
        try await rig.server?.command(
            """
            {"do":"refuse","status":\(status),"times":\(times),"page":"\(page)",
             "headers":\(headers)}
            """.replacing("\n", with: ""))
    }

    /// Reading everything takes several requests, and would never end if each refusal restarted it.
    @Test(.enabled(if: !Rig.isReal)) func tooManyRequestsWaitAsTheyAreTold() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await refuse(rig, 429, times: 3, headers: "{\"Retry-After\":\"0\"}")
        try await rig.run()
        #expect(try await rig.isInStep())
        try await refuse(rig, 429, headers: "{\"Retry-After\":\"3600\"}")
        let error = await #expect(throws: ProviderError.self) { try await rig.plan() }
        #expect(error?.isTransient == true)
        #expect(
            error?.remedy == "let the server in front of NetBox accept more requests from pipam")
    }

    @Test(
        .enabled(if: !Rig.isReal),
        arguments: [(502, "check that NetBox runs"), (503, "check that"), (504, "wait longer")])
    func whatAProxySaysIsReported(status: Int, remedy: String) async throws {
        let rig = try await Rig()
        try await refuse(rig, status)
        let error = await #expect(throws: ProviderError.self) { try await rig.plan() }
        #expect(error?.isTransient == true && error?.remedy.contains(remedy) == true)
        #expect(try await rig.run().count == 1)
    }

    /// A proxy refuses a body of this length, so it is sent in two parts.
    @Test(.enabled(if: !Rig.isReal)) func aBodyThatIsTooLongIsHalved() async throws {
        var rig = try await Rig()
        for vmid in 101..<111 { try rig.add(vmid) }
        let plan = try await rig.plan()
        let cluster = plan.steps.filter { $0.shown.guest == nil }
        _ = await rig.provider.write(cluster) { () throws(ProviderError) in }
        let next = try await rig.plan()
        try await refuse(rig, 413)
        let outcome = await rig.provider.write(next.steps) { () throws(ProviderError) in }
        #expect(outcome.failure == nil && outcome.refused.isEmpty)
        #expect(try await rig.isInStep())
    }
}

@Suite struct ETagTests {
    /// The API has times in NetBox's own time zone.
    @Test(arguments: [
        ("2026-07-01T12:05:09.000120Z", "2026-07-01T12:05:09.000120"),
        ("2026-07-01T14:05:09.5+02:00", "2026-07-01T12:05:09.5"),
        ("2026-01-01T00:30:00+01:00", "2025-12-31T23:30:00"),
        ("2024-02-28T20:15:00-05:30", "2024-02-29T01:45:00"),
        ("2025-12-31T20:00:00-08:00", "2026-01-01T04:00:00"),
    ])
    func anETagHasItsTimeInUTC(time: String, expected: String) {
        #expect(NetBoxETag(lastUpdated: time)?.text == "W/\"\(expected)+00:00\"")
    }

    @Test(arguments: ["", "Z", "yesterday", "2026-13-01T00:00:00Z", "2026-01-01T00:00:00"])
    func whatIsNoTimeMakesNoETag(time: String) {
        #expect(NetBoxETag(lastUpdated: time) == nil)
    }
}
