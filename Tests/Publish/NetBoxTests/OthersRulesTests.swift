import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// What the users of a NetBox require of new objects, and their own objects that are in the way.
@Suite(.serialized) struct OthersRulesTests {
    /// Makes a custom field that new objects must have, for as long as `body` runs.
    private func require(
        _ name: String, of models: [NetBoxModel], default known: JSONValue?, in rig: Rig,
        _ body: () async throws -> Void
    ) async throws {
        var field: [String: JSONValue] = [
            "name": .string(name), "type": "text", "required": .bool(true),
            "object_types": .array(models.map { .string($0.rawValue) }),
        ]
        field["default"] = known
        let number = try await rig.make(NetBoxModel.customField.path, field)
        do { try await body() } catch {
            try await rig.call(.delete, .customField, number)
            throw error
        }
        try await rig.call(.delete, .customField, number)
    }

    @Test func requiredFieldsGetTheirDefaults() async throws {
        var rig = try await Rig()
        let name = "owner_\(rig.network)"
        try await require(
            name, of: [.cluster, .machine, .interface, .address], default: "nobody", in: rig
        ) {
            try rig.add(101)
            try await rig.run()
            #expect(try await rig.isInStep())
            let vm = try await rig.row(.machine, "web101")
            #expect(vm["custom_fields"]?[name]?.text == "nobody")
        }
    }

    @Test func theDefaultOfALaterFieldIsNobodysEdit() async throws {
        var rig = try await Rig()
        for vmid in 101...102 { try rig.add(vmid) }
        try await rig.run()
        let name = "stage_\(rig.network)"
        let models: [NetBoxModel] = [.machine, .interface, .address]
        let field = try await rig.make(
            NetBoxModel.customField.path,
            [
                "name": .string(name), "type": "text", "default": "production",
                "object_types": .array(models.map { .string($0.rawValue) }),
            ])
        #expect(try await rig.row(.machine, "web101")["custom_fields"]?[name] == "production")
        try await rig.call(
            .patch, .machine, try await rig.number(.machine, "web102"),
            #"{"custom_fields": {"\#(name)": "test"}}"#)
        rig.guests = [:]
        try await rig.run()
        #expect(try await rig.rows(.machine).map { $0["name"]?.text } == ["web102"])
        try await rig.call(.delete, .customField, field)
    }

    @Test func aRequiredFieldWithoutDefaultIsNamed() async throws {
        var rig = try await Rig()
        let name = "cost_\(rig.network)"
        try await require(name, of: [.machine], default: nil, in: rig) {
            try rig.add(101)
            let plan = try await rig.plan()
            #expect(plan.conflicts.count == 1 && !plan.steps.contains { $0.shown.guest != nil })
            #expect(plan.conflicts[0].reason.contains(name))
        }
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    @Test func aRangeThatIsFullTakesNoAddress() async throws {
        var rig = try await Rig()
        let range = try await rig.make(
            NetBoxModel.addressRange.path,
            [
                "start_address": .string("\(rig.address(10))/24"),
                "end_address": .string("\(rig.address(19))/24"), "mark_populated": .bool(true),
            ])
        try rig.add(101, host: 15)
        try await rig.run()
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty)
        #expect(plan.conflicts.map(\.object.kind) == ["address"])
        #expect(plan.conflicts.first?.reason.contains(rig.address(19)) == true)
        try await rig.call(.delete, .addressRange, range)
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    @Test func tagsForOtherObjectsAreLeftOut() async throws {
        var rig = try await Rig()
        let racks = "racks-\(rig.network)"
        let all = "all-\(rig.network)"
        _ = try await rig.make(
            NetBoxModel.tag.path, racks, ["object_types": .array(["ipam.prefix"])])
        _ = try await rig.make(NetBoxModel.tag.path, all)
        try rig.add(101) { guest, _ in guest.tags = [all, racks] }
        try await rig.run()
        #expect(try await rig.isInStep())
        let tags = try await rig.row(.machine, "web101")["tags"]?.elements ?? []
        #expect(tags.compactMap { $0["slug"]?.text }.sorted() == [all, "qemu"])
    }

    /// Makes a VM of somebody else, whose interface has the MAC address of a guest.
    private func makeVM(
        _ name: String, like vmid: Int, in cluster: Int, _ rig: Rig
    ) async throws {
        let vm = try await rig.make(
            NetBoxModel.machine.path, ["name": .string(name), "cluster": .integer(cluster)])
        let interface = try await rig.make(
            NetBoxModel.interface.path, ["name": "ens18", "virtual_machine": .integer(vm)])
        let mac = try #require(MACAddress(Rig.mac(vmid)))
        // As in NetBox 4.2: not the primary MAC address.
        _ = try await rig.make(
            NetBoxModel.macAddress.path,
            [
                "mac_address": .string(mac.description),
                "assigned_object_type": .string(NetBoxModel.interface.rawValue),
                "assigned_object_id": .integer(interface),
            ])
    }

    /// A VM with another name at NetBox, or in another cluster, is known by its MAC address.
    @Test func aVMIsKnownByItsMACAddress() async throws {
        var rig = try await Rig()
        try rig.add(1)
        try await rig.run()
        let cluster = try await rig.number(.cluster, rig.settings.clusterName)
        let elsewhere = try await rig.make(
            NetBoxModel.cluster.path,
            [
                "name": .string("old \(rig.network)"),
                "type": .integer(try await rig.number(ofFirst: .clusterType)),
            ])
        try await makeVM("Shop (production)", like: 101, in: cluster, rig)
        try await makeVM("x", like: 102, in: elsewhere, rig)
        for vmid in [101, 102] { try rig.add(vmid) }
        for only in [[101], nil] {
            let plan = try await rig.plan(only: only)
            #expect(plan.conflicts.map(\.object.name) == ["web101 (101)"])
            #expect(plan.conflicts.first?.isAdoptable == true)
        }
        let notes = try await rig.plan().notes
        #expect(notes.contains { $0.contains("in the cluster old \(rig.network)") })
        #expect(try await rig.run(.adopt).count == 2)
        try await rig.run()
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "Shop (production)")
        #expect(vm["vcpus"]?.text.flatMap { Double($0) } == 2)
        let nics = try await rig.rows(.interface)
        #expect(
            nics.first { $0["name"]?.text == "ens18" }?["mac_address"]?.text?.lowercased()
                == MACAddress(Rig.mac(101))?.description)
    }

    @Test func whoHasAnAddressIsReported() async throws {
        var rig = try await Rig()
        var other = try await Rig(sharing: rig)
        try other.add(7, "gateway")
        try await other.run()
        let mark = try await other.number(.address, "\(other.address(7))/24")
        try await rig.call(
            .patch, .address, mark, "{\"custom_fields\":{\"pipam_guest\":null}}")
        let taken = try #require(other.guests[other.id(7)]?.interfaces[0].addresses)
        try rig.add(101) { guest, rig in
            guest.interfaces = [
                IPAMGuest.Interface(
                    key: "net0", mac: nil, vlan: nil, isEnabled: true, addresses: taken)
            ]
        }
        let plan = try await rig.plan()
        #expect(plan.conflicts.contains { $0.reason.contains("belongs to gateway net0") })
    }

    /// An import past the API, or a person, may have written the address in another form.
    @Test func theSameInOtherLettersIsTheSame() throws {
        let row = try #require(
            NetBoxRow.address(
                .object([
                    "id": .integer(1), "address": "2001:DB8:0::5/128",
                    "dns_name": "Web.Example.COM.",
                ])))
        #expect(row.fields[.address] == "2001:db8::5/128")
        #expect(row.fields[.dnsName] == "web.example.com")
    }
}

extension Rig {
    fileprivate func number(ofFirst model: NetBoxModel) async throws -> Int {
        try #require(try await client.list(model, fields: "id").first?["id"]?.integer)
    }
}
