import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// A claim's address is deleted only while it is as pipam wrote it, with any release's mark.
@Suite(.serialized) struct NetBoxClaimEditTests {
    @Test(arguments: [true, false])
    func anEmptiedFieldCountsAfterAGuestTookOver(isEmptied: Bool) async throws {
        var rig = try await Rig.started()
        let pool = ClaimPool(try #require(CIDR("\(rig.address(0))/24")))
        _ = try await rig.make(NetBoxModel.prefix.path, ["prefix": .string("\(pool.subnet)")])
        _ = try await NetBoxAddresses(rig.settings).allocate(
            IPAddress(rig.address(101)), in: pool, as: AddressLabel(1, for: "door"))
        let vm = try await rig.addCreated(101)
        if isEmptied { try await rig.call(.patch, .address, vm.address, #"{"description":""}"#) }
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await rig.exists(.address, vm.address) == isEmptied)
    }

    @Test(arguments: [true, false])
    func whatSomebodyChangedStays(isRecorded: Bool) async throws {
        let rig = try await Rig()
        let name = "lab\(rig.network)"
        let vrf = try await rig.make(NetBoxModel.vrf.path, ["name": .string(name)])
        let other = try await rig.make(NetBoxModel.vrf.path, ["name": .string("\(name)b")])
        let pool = ClaimPool(
            try #require(CIDR("\(rig.address(0))/24")), in: try #require(RoutingDomain(name)))
        _ = try await rig.make(
            NetBoxModel.prefix.path, ["prefix": .string("\(pool.subnet)"), "vrf": .integer(vrf)])
        if Rig.isReal { _ = try await rig.make("tenancy/tenants/", "sales") }
        var settings = rig.settings
        settings.defaults = NetBoxDefaults(["tenant": "sales-\(rig.network)"])
        let edits = [
            "\"address\":\"\(rig.address(1))/32\"", "\"vrf\":\(other)", "\"description\":\"\"",
            "\"tenant\":null",
        ]
        for (host, edit) in zip(1..., edits + ["\"status\":\"active\""]) {
            let claim = ClaimedAddress(
                UInt64(host), in: pool, at: IPAddress(rig.address(host)), for: ["door"])
            let server = try NetBoxAddresses(settings) { _ in ClaimedAddresses([claim]) }
            let label = AddressLabel(claim.number, for: "door")
            let made = try await server.allocate(claim.address, in: pool, as: label)
            let id = try #require(made.flatMap { Int($0.object) })
            if !isRecorded {
                let cleared = "{\"custom_fields\":{\"\(GuestMark.writtenField)\":null}}"
                try await rig.call(.patch, .address, id, cleared)
            }
            try await rig.call(.patch, .address, id, "{\(edit)}")
            let kept = try await server.remove(claim.number)
            #expect(kept.count == (edits.contains(edit) ? 1 : 0), "\(edit)")
            #expect(try await rig.exists(.address, id) == edits.contains(edit), "\(edit)")
        }
    }

    @Test func aNewGuestLeavesARowWhereSomebodyAssignedIt() async throws {
        var rig = try await Rig.started()
        let hers = try await rig.makeByHand("hers", host: 7)
        let pool = ClaimPool(try #require(CIDR("\(rig.address(0))/24")))
        _ = try await rig.make(NetBoxModel.prefix.path, ["prefix": .string("\(pool.subnet)")])
        let made = try await NetBoxAddresses(rig.settings).allocate(
            IPAddress(rig.address(101)), in: pool, as: AddressLabel(1, for: "door"))
        let id = try #require(made.flatMap { Int($0.object) })
        let type = NetBoxModel.interface.rawValue
        try await rig.call(
            .patch, .address, id,
            #"{"assigned_object_type":"\#(type)","assigned_object_id":\#(hers.interface)}"#)
        try rig.add(101)
        try await rig.run()
        let row = try await rig.call(.get, .address, id)
        #expect(row["assigned_object_id"]?.integer == hers.interface)
        #expect(try await rig.plan().steps.isEmpty)
    }

    /// The network has grown since the claim, and the settings name a tenant now.
    @Test func ourOwnChangesAreNoEdit() async throws {
        let rig = try await Rig()
        let grown = ClaimPool(try #require(CIDR("\(rig.address(0))/24")))
        _ = try await rig.make(NetBoxModel.prefix.path, ["prefix": .string("\(grown.subnet)")])
        let made = try await NetBoxAddresses(rig.settings).allocate(
            nil, in: grown, as: AddressLabel(1, for: "door"))
        let first = ClaimPool(try #require(CIDR("\(rig.address(0))/25")))
        let claim = ClaimedAddress(1, in: first, at: made?.address, for: ["door"])
        var settings = rig.settings
        settings.defaults = NetBoxDefaults(["tenant": "sales"])
        let server = try NetBoxAddresses(settings) { _ in ClaimedAddresses([claim]) }
        #expect(try await server.remove(1).isEmpty)
        #expect(try await server.find(1) == nil)
    }
}
