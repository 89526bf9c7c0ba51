import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// In which routing table, on which card and on which device things are.
@Suite(.serialized) struct PlaceTests {
    @Test func anAddressInAVRFIsNotMadeAgain() async throws {
        var rig = try await Rig.started()
        let name = "Customer \(rig.network)"
        let vrf = try await rig.make(NetBoxModel.vrf.path, ["name": .string(name)])
        let vm = try await rig.makeByHand("web101", host: 101, vrf: vrf)
        try rig.add(101)
        try await rig.run(.adopt)
        try await rig.run()
        #expect(try await rig.plan().conflicts.map { $0.reason.contains("VRF \(name)") } == [true])
        #expect(try await rig.rows(.address).count == 2)
        let domain = try #require(RoutingDomain(spelled: name))
        rig.change(101) { guest, _ in
            let nic = guest.interfaces[0]
            let scoped = ScopedAddress(nic.addresses[0].scoped.address, in: domain)
            guest.primary = [scoped]
            guest.interfaces = [
                .init(
                    key: nic.key, mac: nic.mac, vlan: nil, isEnabled: true,
                    addresses: [.init(scoped: scoped, prefixLength: 24, name: nil)])
            ]
        }
        try await rig.run(.adopt)
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await !rig.isReleased(.address, vm.address))
    }

    /// - `isBare`: the card has no address in between.
    @Test(arguments: [false, true]) func thePrimaryAddressFollowsItsNIC(isBare: Bool) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addAdopted(101)
        try rig.change(101) { guest, rig in
            guest.interfaces.append(try rig.interface("net1", "02:00:00:00:00:77", [7]))
        }
        for hosts in [[101], isBare ? [] : [101], [111]] {
            try rig.renumber(101, to: hosts)
            try await rig.run(only: [101])
        }
        #expect(try await rig.isInStep())
        let primary = try await rig.call(.get, .machine, vm.id)["primary_ip4"]?["address"]
        #expect(primary?.text == "\(rig.address(111))/24")
    }

    @Test func theDeviceIsTheGuestsHost() async throws {
        var rig = try await Rig.started()
        var fields: [String: JSONValue] = [
            "cluster": .integer(try await rig.number(.cluster, rig.settings.clusterName)),
            "site": .integer(try await rig.make("dcim/sites/", "hall")),
        ]
        if Rig.isReal {
            let maker = try await rig.make("dcim/manufacturers/", "maker")
            fields["role"] = .integer(try await rig.make("dcim/device-roles/", "host"))
            fields["device_type"] = .integer(
                try await rig.make(
                    "dcim/device-types/", "server",
                    ["manufacturer": .integer(maker), "model": "1U"]))
        }
        for name in ["pve1", "PVE2.example.com"] {
            _ = try await rig.make(
                NetBoxModel.device.path, fields.merging(["name": .string(name)]) { $1 })
        }
        for (node, device) in [
            ("pve1", "pve1"), ("pve2", "PVE2.example.com"), ("pve3", nil), ("pve1", "pve1"),
        ] {
            rig.change(1) { guest, _ in guest.node = node }
            try await rig.run()
            #expect(try await rig.row(.machine, "web1")["device"]?["name"]?.text == device)
        }
        rig.guests = [:]
        #expect(try await rig.run().map(\.action) == [.remove])
    }
}
