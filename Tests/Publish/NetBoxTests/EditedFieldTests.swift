import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// One comparison with what pipam wrote decides about changes and about deletions.
@Suite(.serialized) struct EditedFieldTests {
    @Test(arguments: [
        (NetBoxModel.machine, #"{"vcpus":7}"#), (.machine, #"{"status":"planned"}"#),
        (.machine, #"{"comments":""}"#), (.machine, #"{"serial":"0"}"#),
        (.machine, #"{"tags":[]}"#), (.interface, #"{"enabled":false}"#),
        (.interface, #"{"mode":"access"}"#), (.address, #"{"dns_name":""}"#),
    ])
    func anEditedObjectOutlivesItsGuest(model: NetBoxModel, edit: String) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        let id = [.machine: vm.id, .interface: vm.interface][model] ?? vm.address
        try await rig.call(.patch, model, id, edit)
        rig.guests[rig.id(101)] = nil
        try await rig.run(only: [101])
        #expect(try await rig.isReleased(model, id))
        #expect(try await rig.isInStep())
    }

    /// 0.7.0 recorded no address when a guest took over a claim's row that had another mask.
    @Test(arguments: [24, 32]) func theChangeLogKnowsAnUnrecordedMask(length: Int) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        let fields = try await rig.call(.get, .address, vm.address)["custom_fields"]
        var written = try #require(fields?[GuestMark.writtenField]?.members)
        written["address"] = nil
        let body = JSONValue.object([
            "address": .string("\(rig.address(101))/\(length)"),
            "custom_fields": .object([GuestMark.writtenField: .object(written)]),
        ])
        let text = String(decoding: body.octets, as: UTF8.self)
        try await rig.call(.patch, .address, vm.address, text)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await rig.exists(.address, vm.address) == (length != 24))
    }

    @Test func aChosenPrimaryAddressIsAnEdit() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        try rig.renumber(101, to: [101, 102])
        try await rig.run()
        let other = try await rig.number(.address, "\(rig.address(102))/24")
        try await rig.call(.patch, .machine, vm.id, #"{"primary_ip4":\#(other)}"#)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await rig.isReleased(.machine, vm.id))
    }

    @Test func aVMFollowsItsGuestWithoutTheAddressThatSomebodyTookOff() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        try await rig.call(.patch, .machine, vm.id, #"{"primary_ip4":null}"#)
        try await rig.call(
            .patch, .address, vm.address,
            #"{"assigned_object_type":null,"assigned_object_id":null}"#)
        rig.change(101) { guest, _ in guest.memoryBytes = 3 << 30 }
        try await rig.run()
        #expect(try await rig.call(.get, .machine, vm.id)["memory"] == 3_072)
    }

    @Test(.enabled(if: !Rig.isReal)) func aMACAddressThatWasNeverMadeIsNoEdit() async throws {
        var rig = try await Rig(version: "4.4")
        try rig.add(101)
        try await rig.server?.command(#"{"do":"forbid","permission":"dcim.add_macaddress"}"#)
        let plan = try await rig.plan()
        _ = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        let vm = try await rig.number(.machine, "web101")
        rig.guests = [:]
        try await rig.run()
        #expect(try await !rig.exists(.machine, vm))
    }

    @Test func decommissioningAsksForTheDeletion() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        try await rig.call(.patch, .machine, vm.id, #"{"status":"decommissioning"}"#)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await !rig.exists(.machine, vm.id))
    }

    @Test(arguments: [1, 40]) func aFormsLineEndsAreNoEdit(lines: Int) async throws {
        var rig = try await Rig.started()
        let notes = Array(repeating: "notes", count: lines + 1)
        try rig.add(101) { guest, _ in guest.comment = notes.joined(separator: "\n") }
        try await rig.run()
        let vm = try await rig.number(.machine, "web101")
        let saved = notes.joined(separator: #"\r\n"#)
        try await rig.call(.patch, .machine, vm, #"{"comments":"\#(saved)"}"#)
        #expect(try await rig.isInStep())
        #expect(try await rig.plan().notes.isEmpty)
        rig.change(101) { guest, _ in guest.comment = nil }
        #expect(try await rig.isInStep(), "withheld notes empty no comments")
        rig.change(101) { guest, _ in guest.comment = "one\ntwo" }
        try await rig.run()
        #expect(try await rig.call(.get, .machine, vm)["comments"] == "one\ntwo")
        try await rig.call(.patch, .machine, vm, #"{"comments":"one\r\ntwo"}"#)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await !rig.exists(.machine, vm))
    }

    @Test func whatPipamIsNotToWriteIsNoEdit() async throws {
        var rig = try await Rig()
        var settings = rig.settings
        settings.fields = []
        rig.provider = try NetBoxProvider(settings)
        let plain = try await rig.addCreated(101)
        let renamed = try await rig.addCreated(102)
        try await rig.call(.patch, .machine, renamed.id, #"{"name":"hers"}"#)
        rig.guests = [:]
        try await rig.run()
        #expect(try await !rig.exists(.machine, plain.id))
        #expect(try await rig.isReleased(.machine, renamed.id))
    }

    /// NetBox gives a VM the site of its cluster, which the stand-in leaves to the test.
    @Test(arguments: [false, true]) func aSiteIsAnEditUnlessItIsTheClusters(isClusters: Bool)
        async throws
    {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        let site = try await rig.make("dcim/sites/", "hall")
        if isClusters {
            try await rig.call(
                .patch, .cluster, try await rig.number(.cluster, rig.settings.clusterName),
                #"{"scope_type":"dcim.site","scope_id":\#(site)}"#)
        }
        try await rig.call(.patch, .machine, vm.id, #"{"site":\#(site)}"#)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await rig.exists(.machine, vm.id) == !isClusters)
    }
}
