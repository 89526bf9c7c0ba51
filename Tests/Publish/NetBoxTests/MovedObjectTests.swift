import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// VMs that get another cluster, and addresses that get another VRF, from people or from pipam.
@Suite(.serialized) struct MovedObjectTests {
    @Test(arguments: [IPAMPlanRequest.Purpose.bringIntoStep, .clean])
    func aMigratedVMIsReleasedUnchanged(purpose: IPAMPlanRequest.Purpose) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        try await rig.moveToOtherCluster(vm)
        try rig.renumber(101, to: [])
        rig.change(101) { guest, _ in guest.runState = .stopped }
        #expect(try await rig.isInStep())
        rig.guests[rig.id(101)] = nil
        try await rig.run(purpose)
        let row = try await rig.call(.get, .machine, vm.id)
        #expect(row["status"]?["value"] == "active")
        #expect(row["primary_ip4"]?["id"]?.integer == vm.address)
        #expect(try await rig.isReleased(.machine, vm.id))
        #expect(try await rig.isReleased(.interface, vm.interface))
        #expect(try await rig.isReleased(.address, vm.address))
    }

    @Test(arguments: [false, true])
    func noLaterGuestInheritsAMigratedVM(isReleased: Bool) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        try await rig.moveToOtherCluster(vm)
        rig.change(101) { guest, _ in
            guest.isDestroyed = true
            guest.runState = .stopped
        }
        if isReleased { rig.guests[rig.id(101)] = nil }
        try await rig.run()
        try rig.add(102, "web101", host: 101)
        try await rig.run(only: [102])
        try await rig.run()
        #expect(try await rig.number(.machine, "web101") != vm.id)
        #expect(try await rig.call(.get, .machine, vm.id)["primary_ip4"] != nil)
        #expect(try await rig.plan().conflicts.count == 1)
    }

    @Test func vmsFollowOurOwnNewCluster() async throws {
        var rig = try await Rig.started()
        let gone = try await rig.addCreated(101)
        let former = try await rig.number(.cluster, rig.settings.clusterName)
        try await rig.call(
            .patch, .cluster, former,
            #"{"name":"old \#(rig.network)","custom_fields":{"pipam_guest":null}}"#)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        try await rig.run()
        #expect(try await !rig.exists(.machine, gone.id))
        #expect(try await rig.row(.machine, "web1")["cluster"]?["id"]?.integer != former)
    }

    @Test(arguments: [false, true])
    func anAddressStaysInTheVRFThatSomebodyChose(hasOlderMark: Bool) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        if hasOlderMark { try await rig.forgetTable(of: vm.address) }
        try await rig.run(only: [1])
        let (vrf, domain) = try await rig.makeVRF()
        try await rig.call(.patch, .address, vm.address, #"{"vrf":\#(vrf)}"#)
        for only in [[101], nil] {
            let plan = try await rig.plan(only: only)
            #expect(plan.steps.isEmpty)
            #expect(
                plan.conflicts.map(\.reason) == [
                    "somebody moved it to the VRF \(domain); name that VRF for the guest's bridge "
                        + "or VLAN in proxmox.routing_domains, or move it back"
                ])
        }
        rig.route(101, in: domain)
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await rig.row(.machine, "web101")["primary_ip4"]?["id"]?.integer == vm.address)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await !rig.exists(.address, vm.address))
    }

    @Test func aMovedAddressStaysWithAGuestThatIsMadeAnew() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        let (vrf, _) = try await rig.makeVRF()
        try await rig.call(.patch, .address, vm.address, #"{"vrf":\#(vrf)}"#)
        rig.guests[rig.id(101)] = nil
        try rig.add(102, "web101", host: 101)
        try await rig.run()
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.count == 1)
        #expect(try await rig.row(.machine, "web101")["primary_ip4"]?["id"]?.integer == vm.address)
    }

    @Test(arguments: [false, true])
    func anAddressFollowsOurOwnRoutingDomains(hasOlderMark: Bool) async throws {
        var rig = try await Rig.started()
        var address = try await rig.addCreated(101).address
        let (vrf, domain) = try await rig.makeVRF()
        for (domain, vrf) in [(domain, vrf), (.global, nil)] as [(RoutingDomain, Int?)] {
            if hasOlderMark { try await rig.forgetTable(of: address) }
            rig.route(101, in: domain)
            try await rig.run()
            #expect(try await rig.isInStep())
            let row = try await rig.row(.address, "\(rig.address(101))/24")
            #expect(row["vrf"]?["id"]?.integer == vrf)
            #expect(try await rig.row(.machine, "web101")["primary_ip4"]?["id"] == row["id"])
            #expect(try await !rig.exists(.address, address))
            address = try #require(row["id"]?.integer)
        }
    }

    @Test func aCopyInAVRFStaysThePrimaryAddress() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        let (vrf, _) = try await rig.makeVRF()
        let copy = try await rig.make(
            NetBoxModel.address.path,
            [
                "address": .string("\(rig.address(101))/24"), "vrf": .integer(vrf),
                "assigned_object_type": .string(NetBoxModel.interface.rawValue),
                "assigned_object_id": .integer(vm.interface),
            ])
        try await rig.call(.patch, .machine, vm.id, #"{"primary_ip4":\#(copy)}"#)
        #expect(try await rig.isInStep())
    }

    /// Neither the mark nor the change log says where pipam put the address.
    @Test(.enabled(if: !Rig.isReal)) func doubtAboutTheVRFDeletesNothing() async throws {
        var rig = try await Rig.started()
        let moved = try await rig.addCreated(101)
        let plain = try await rig.addCreated(102)
        try await rig.server?.command(#"{"do":"forbid","permission":"core.view_objectchange"}"#)
        for vm in [moved, plain] { try await rig.forgetTable(of: vm.address) }
        let (vrf, _) = try await rig.makeVRF()
        try await rig.call(.patch, .address, moved.address, #"{"vrf":\#(vrf)}"#)
        let plan = try await rig.plan()
        #expect(plan.conflicts.map { $0.reason.hasPrefix("somebody may have moved") } == [true])
        #expect(plan.steps.map(\.shown.guest) == [rig.id(102)])
        rig.guests = rig.guests.filter { $0.key.vmid == 1 }
        try await rig.run()
        #expect(try await rig.isReleased(.address, moved.address))
        #expect(try await !rig.exists(.address, plain.address))
    }
}

extension Rig {
    fileprivate func moveToOtherCluster(_ vm: VM) async throws {
        let type = try await make(NetBoxModel.clusterType.path, "type")
        let other = try await make(NetBoxModel.cluster.path, "other", ["type": .integer(type)])
        try await call(.patch, .machine, vm.id, #"{"cluster":\#(other)}"#)
    }

    fileprivate func makeVRF() async throws -> (Int, RoutingDomain) {
        let name = "office\(network)"
        return (
            try await make(NetBoxModel.vrf.path, ["name": .string(name)]),
            try #require(RoutingDomain(spelled: name))
        )
    }

    /// Gives an address the mark that 0.7.0 wrote.
    fileprivate func forgetTable(of address: Int) async throws {
        let fields = try await call(.get, .address, address)["custom_fields"]
        var written = try #require(fields?[GuestMark.writtenField]?.members)
        #expect(written.removeValue(forKey: "vrf") != nil)
        let body = JSONValue.object([
            "custom_fields": .object([GuestMark.writtenField: .object(written)])
        ])
        try await call(.patch, .address, address, String(decoding: body.octets, as: UTF8.self))
    }

    /// Puts a guest's only address into a routing domain.
    fileprivate mutating func route(_ vmid: Int, in domain: RoutingDomain) {
        change(vmid) { guest, _ in
            let nic = guest.interfaces[0]
            let scoped = ScopedAddress(nic.addresses[0].scoped.address, in: domain)
            guest.primary = [scoped]
            guest.interfaces = [
                .init(
                    key: nic.key, mac: nic.mac, vlan: nil, isEnabled: true,
                    addresses: [.init(scoped: scoped, prefixLength: 24, name: nil)])
            ]
        }
    }
}
