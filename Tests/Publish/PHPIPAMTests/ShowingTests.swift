import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import PHPIPAM

/// phpIPAM shows guests' addresses, and follows their changes.
@Suite(.serialized) struct ShowingTests {
    /// Versions, formats of numbers and custom fields, and no custom field. A real server has one
    /// form.
    static let servers: [[String]] =
        Rig.isReal
        ? [[]]
        : [
            [], ["--version", "1.3"], ["--version", "1.4"], ["--strings"], ["--nested"],
            ["--field", ""], ["--field", "pipam"], ["--code", "0123456789abcdef0123456789abcdef"],
        ]

    @Test(arguments: servers)
    func aSecondRunWritesNothing(server: [String]) async throws {
        var rig = try await Rig(server)
        for vmid in 101..<106 { try rig.add(vmid) }
        let steps = try await rig.run()
        #expect(steps.count == 5 && steps.allSatisfy { $0.action == .create })
        #expect(try await rig.isInStep())
        // A new provider, which knows nothing yet, finds its entries again.
        rig.provider = try PHPIPAMProvider(rig.settings)
        #expect(try await rig.isInStep())
        #expect(try await rig.run(only: [101]).isEmpty)

        let row = try #require(try await rig.row(101))
        #expect(row["hostname"]?.text == "web101.example.com" && row["tag"]?.integer == 2)
        #expect(row["mac"]?.text == "bc:24:11:10:00:65")
        let hasField = server != ["--field", ""]
        #expect(row["owner"]?.text.map { $0 == "web101 (101)" } == hasField)
    }

    @Test(arguments: [[], ["--nested"], ["--version", "1.4"]])
    func aGuestKeepsItsAddressWhateverBecomesOfIt(server: [String]) async throws {
        var rig = try await Rig(server)
        try rig.add(101)
        try await rig.run()
        let number = try await rig.row(101)?["id"]?.integer
        try rig.change(101) { guest, rig in
            guest.name = "shop"
            guest.runState = .stopped
            guest.interfaces = [try rig.interface("net0", 7, [101, 102], name: "shop")]
        }
        let steps = try await rig.run(only: [101])
        #expect(steps.map(\.action).sorted { "\($0)" < "\($1)" } == [.change, .create])
        #expect(try await rig.isInStep())
        let row = try #require(try await rig.row(101))
        #expect(row["id"]?.integer == number && row["tag"]?.integer == 1)
        #expect(row["hostname"]?.text == "shop.example.com")
        #expect(row["mac"]?.text == "bc:24:11:10:00:07" && row["owner"]?.text == "shop (101)")

        rig.guests = [:]
        let removals = try await rig.run()
        #expect(removals.map(\.object.description) == ["guest shop.example.com (101)"])
        #expect(removals.first?.isCounted == true)
        #expect(try await rig.row(101) == nil)
        #expect(try await rig.row(102) == nil)
    }

    @Test func anAddressMovesFromGuestToGuest() async throws {
        var rig = try await Rig()
        try rig.add(101, host: 50)
        try rig.add(102, host: 51)
        try await rig.run()
        let number = try await rig.row(50)?["id"]?.integer
        try rig.change(101) { guest, rig in
            guest.interfaces = [try rig.interface("net0", 101, [])]
        }
        try rig.change(102) { guest, rig in
            guest.interfaces = [try rig.interface("net0", 102, [50], name: "web102")]
        }
        try await rig.run(only: [101, 102])
        #expect(try await rig.isInStep())
        let row = try #require(try await rig.row(50))
        #expect(row["id"]?.integer == number && row["owner"]?.text == "web102 (102)")
        #expect(try await rig.row(51) == nil)
    }

    @Test func twoGuestsWithOneAddressAreReported() async throws {
        var rig = try await Rig()
        try rig.add(101, host: 50)
        try rig.add(102, host: 50)
        try await rig.run()
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.map(\.guest) == [rig.id(102)])
        #expect(plan.conflicts.first?.reason.contains("guest 101 has it too") == true)
    }

    @Test func oneChangeTakesFewRequests() async throws {
        var rig = try await Rig()
        for vmid in 101..<111 { try rig.add(vmid) }
        try await rig.run()
        let before = rig.provider.requests
        rig.change(105) { guest, _ in guest.runState = .stopped }
        #expect(try await rig.run(only: [105]).count == 1)
        // One request lists our entries, one reads the address again, one changes it.
        #expect(rig.provider.requests - before == 3)
    }

    @Test func cleaningTakesAwayWhatIsOurs() async throws {
        var rig = try await Rig()
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rig.makeAddress(9)
        try await rig.run()
        try await rig.run(.clean)
        #expect(try await rig.row(101) == nil)
        #expect(try await rig.row(9) != nil)
    }
}
