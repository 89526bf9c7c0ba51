import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import PHPIPAM

/// The provider leaves alone what others made or changed.
@Suite(.serialized) struct OwnershipTests {
    @Test(arguments: [[], ["--nested"], ["--field", ""]])
    func whatColleaguesSetSurvives(server: [String]) async throws {
        var rig = try await Rig(server)
        try rig.add(101)
        try await rig.run()
        let edits: [String: JSONValue] = [
            "note": .string("call her first"), "port": .string("ge-0/0/1"),
            "description": .string("shop"), "hostname": .string("shop.example.org"),
            "tag": .integer(3),
        ]
        try await rig.edit(101, edits)
        #expect(try await rig.isInStep())
        for round in 0..<10 {
            try rig.change(101) { guest, rig in
                guest.runState = round % 2 == 0 ? .stopped : .running
                guest.interfaces = [try rig.interface("net0", round, [101], name: "n\(round)")]
            }
            try await rig.run(only: [101])
            let row = try #require(try await rig.row(101))
            #expect(row["mac"]?.text == "bc:24:11:10:00:0\(round)")
            for (name, value) in edits { #expect(row[name]?.text == value.text, "\(name)") }
        }
        let notes = try await rig.plan().notes
        #expect(notes.first?.contains("hostname of web101 (101)") == true)
    }

    @Test func othersAddressesAreConflictsAndNeverTouched() async throws {
        var rig = try await Rig()
        try await rig.makeAddress(101, ["mac": .string("00:11:22:33:44:55")])
        try await rig.makeAddress(102, ["is_gateway": .integer(1)])
        try await rig.makeAddress(103, ["hostname": .string("printer")])
        try await rig.makeAddress(104, ["owner": .string("Ann"), "tag": .integer(3)])
        for vmid in 101..<106 { try rig.add(vmid) }
        var before: [JSONValue?] = []
        for host in 101..<105 { before.append(try await rig.row(host)) }
        let steps = try await rig.run()
        #expect(steps.map(\.guest) == [rig.id(105)])
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty)
        #expect(plan.conflicts.map(\.isAdoptable) == [false, false, false, true])
        try await rig.run(only: [101, 102, 103, 104, 105])
        rig.guests = [:]
        try await rig.run()
        for (host, row) in zip(101..., before) { #expect(try await rig.row(host) == row) }
    }

    @Test func whatFitsAGuestIsTakenOver() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.makeAddress(
            101,
            [
                "mac": .string("BC-24-11-10-00-65"), "hostname": .string("old-name"),
                "tag": .integer(3), "note": .string("hers"),
            ])
        #expect(try await rig.run().isEmpty)
        #expect(try await rig.run(.adopt).map(\.action) == [.adopt])
        _ = try await rig.run()
        let row = try #require(try await rig.row(101))
        #expect(row["hostname"]?.text == "old-name" && row["tag"]?.integer == 3)
        #expect(row["note"]?.text == "hers" && row["owner"]?.text == "web101 (101)")
        #expect(try await rig.isInStep())
    }

    @Test func capitalsMakeNoOtherName() async throws {
        var rig = try await Rig()
        try rig.add(102)
        try await rig.makeAddress(102, ["hostname": .string("Web102.Example.COM")])
        try await rig.run(.adopt)
        try await rig.run()
        let notes = try await rig.plan().notes
        #expect(!notes.contains { $0.contains("hostname") }, "\(notes)")
        #expect(try await rig.isInStep())
    }

    @Test func twoClustersShareAServer() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let before = try await rig.row(101)
        var other = rig
        other.settings.cluster = ClusterID(high: 1, low: UInt64(rig.network))
        other.provider = try PHPIPAMProvider(other.settings)
        other.guests = [:]
        #expect(try await other.run().isEmpty)
        try other.add(101)
        let plan = try await other.plan()
        #expect(plan.steps.isEmpty)
        #expect(plan.conflicts.first?.reason.contains("another pipam cluster") == true)
        #expect(try await other.run(.adopt).isEmpty)
        #expect(try await other.run(.clean).isEmpty)
        #expect(try await rig.row(101) == before)
    }

    @Test func aRestoredClusterKnowsItsAddresses() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try rig.add(102)
        try await rig.run()
        rig.restore()
        try rig.add(101)
        try rig.add(102)
        #expect(try await rig.isInStep())
        rig.guests[rig.id(102)] = nil
        let steps = try await rig.run()
        #expect(steps.map(\.action) == [.remove] && steps.first?.guest == rig.id(102))
    }

    /// phpIPAM's web pages copy an address with its custom fields.
    @Test func aCopyOfOursIsNotOurs() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let mark = try #require(try await rig.row(101)?["custom_pipam"])
        try await rig.makeAddress(77, ["custom_pipam": mark, "hostname": .string("hers")])
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty)
        #expect(
            plan.conflicts.map(\.reason)
                == ["it bears the mark of another address; empty its custom_pipam"])
        try await rig.run(.clean)
        #expect(try await rig.row(77)?["hostname"]?.text == "hers")
    }

    /// Somebody changes an address between the plan and the write.
    @Test func whatChangedMeanwhileIsNotWritten() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try rig.add(102)
        try await rig.run()
        rig.change(101) { guest, _ in guest.runState = .stopped }
        rig.guests[rig.id(102)] = nil
        let plan = try await rig.plan()
        try await rig.edit(101, ["tag": .integer(4)])
        try await rig.edit(102, ["custom_pipam": .string("")])
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.done.isEmpty && outcome.refused.isEmpty && outcome.failure == nil)
        #expect(try await rig.row(101)?["tag"]?.integer == 4)
        #expect(try await rig.row(102) != nil)
    }
}
