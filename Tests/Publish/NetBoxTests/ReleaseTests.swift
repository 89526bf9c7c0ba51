import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// pipam deletes only what it created and nobody has added to.
@Suite(.serialized) struct ReleaseTests {
    @Test func theSizeGoesWithTheLastDisk() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        #expect(try await rig.row(.machine, "web101")["disk"]?.integer == 32_768)
        rig.change(101) { guest, _ in guest.diskBytes = 0 }
        try await rig.run()
        #expect(try await rig.row(.machine, "web101")["disk"] == nil)
        #expect(try await rig.isInStep())
    }

    @Test func whatPipamAloneMadeIsDeleted() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        rig.guests[rig.id(101)] = nil
        #expect(try await rig.run(only: [101]).map(\.action) == [.remove])
        #expect(try await !rig.exists(.address, vm.address))
    }

    @Test func anAdoptedVMOutlivesItsGuest() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addAdopted(101)
        rig.guests[rig.id(101)] = nil
        #expect(try await rig.run(only: [101]).map(\.action) == [.release, .release, .release])
        #expect(try await rig.isInStep())
        #expect(try await rig.isReleased(.interface, vm.interface))
        #expect(try await rig.call(.get, .machine, vm.id)["status"]?["value"] == "offline")
        #expect(try await rig.call(.get, .address, vm.address)["assigned_object_id"] == nil)
    }

    /// Something that a person adds, and the object that has to stay for it.
    enum Addition: CaseIterable {
        case description, comments, tag, journal, contact, service, interface
        case addressDescription, addressJournal, nat, interfaceDescription, fhrp, tunnel, l2vpn
    }

    /// The stand-in has only some of NetBox's kinds of objects.
    @Test(
        arguments: Addition.allCases.filter { Rig.isReal || ![.nat, .fhrp, .l2vpn].contains($0) })
    func whatSomebodyAddedToIsReleased(addition: Addition) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        let (model, id) = try await add(addition, to: vm, rig)
        rig.guests[rig.id(101)] = nil
        #expect(try await rig.run(only: [101]).first?.action == .release)
        #expect(try await rig.isReleased(model, id))
        #expect(try await rig.isReleased(.machine, vm.id))
        #expect(try await rig.isInStep())
    }

    private func add(
        _ addition: Addition, to vm: Rig.VM, _ rig: Rig
    ) async throws -> (NetBoxModel, Int) {
        let (model, id): (NetBoxModel, Int) =
            switch addition {
            case .addressDescription, .addressJournal, .nat: (.address, vm.address)
            case .interfaceDescription, .fhrp, .tunnel, .l2vpn: (.interface, vm.interface)
            default: (.machine, vm.id)
            }
        let relate = { (path: String, prefix: String, more: [String: JSONValue]) in
            let target: [String: JSONValue] = [
                "\(prefix)_type": .string(model.rawValue), "\(prefix)_id": .integer(id),
            ]
            _ = try await rig.make(path, more.merging(target) { $1 })
        }
        // The stand-in checks no references.
        let other = { (path: String, more: [String: JSONValue]) -> JSONValue in
            Rig.isReal ? .integer(try await rig.make(path, "other", more)) : 1
        }
        switch addition {
        case .description, .addressDescription, .interfaceDescription:
            try await rig.call(.patch, model, id, "{\"description\":\"rule 17\"}")
        case .comments: try await rig.call(.patch, model, id, "{\"comments\":\"ask Eve\"}")
        case .tag:
            _ = try await rig.make(NetBoxModel.tag.path, "hers-\(rig.network)")
            try await rig.call(.patch, model, id, "{\"tags\":[{\"slug\":\"hers-\(rig.network)\"}]}")
        case .journal, .addressJournal:
            try await relate(
                NetBoxModel.journalEntry.path, "assigned_object", ["comments": "fixed"])
        case .contact:
            try await relate(
                NetBoxModel.contactAssignment.path, "object",
                [
                    "contact": try await other("tenancy/contacts/", [:]),
                    "role": Rig.isReal ? try await other("tenancy/contact-roles/", [:]) : .null,
                ])
        case .service:
            try await relate(
                NetBoxModel.service.path, "parent_object",
                ["name": "ssh", "protocol": "tcp", "ports": .array([22])])
        case .interface:
            _ = try await rig.make(
                NetBoxModel.interface.path, ["name": "wg0", "virtual_machine": .integer(id)])
        case .nat:
            _ = try await rig.make(
                NetBoxModel.address.path,
                ["address": .string("\(rig.address(250))/24"), "nat_inside": .integer(id)])
        case .fhrp:
            let group = try await other("ipam/fhrp-groups/", ["protocol": "vrrp3", "group_id": 1])
            try await relate(
                "ipam/fhrp-group-assignments/", "interface", ["group": group, "priority": 1])
        case .tunnel:
            let tunnel = try await other(
                "vpn/tunnels/", ["status": "active", "encapsulation": "gre"])
            try await relate(
                NetBoxModel.tunnelTermination.path, "termination",
                ["tunnel": tunnel, "role": "peer"])
        case .l2vpn:
            let network = try await other("vpn/l2vpns/", ["type": "vxlan"])
            try await relate("vpn/l2vpn-terminations/", "assigned_object", ["l2vpn": network])
        }
        return (model, id)
    }

    @Test func aJournalEntrySinceThePlanKeepsAVM() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addCreated(101)
        rig.guests[rig.id(101)] = nil
        let plan = try await rig.plan()
        _ = try await add(.addressJournal, to: vm, rig)
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.refused.values.contains { $0.contains("journal entry") })
        #expect(try await rig.exists(.address, vm.address))
    }

    @Test func aGuestThatIsLeftOutIsReleasedAndComesBack() async throws {
        var rig = try await Rig.started()
        let vms = [try await rig.addCreated(101), try await rig.addAdopted(102)]
        let all = rig.guests
        rig.leftOut = [rig.id(101), rig.id(102)]
        rig.guests = all.filter { !rig.leftOut.contains($0.key) }
        #expect(try await rig.run(only: [101, 102]).allSatisfy { $0.action == .release })
        for vm in vms {
            #expect(try await rig.isReleased(.address, vm.address))
            let row = try await rig.call(.get, .machine, vm.id)
            #expect(row["status"]?["value"] == "active" && row["primary_ip4"] != nil)
        }
        rig.guests = all
        rig.leftOut = []
        #expect(try await rig.run(only: [101, 102]).allSatisfy { $0.action == .change })
        #expect(try await rig.isInStep())
    }

    @Test(arguments: [false, true])
    func theAddressOfAStoppedGuestCountsUnlessItEnded(hasEnded: Bool) async throws {
        var rig = try await Rig.started()
        _ = try await rig.addAdopted(101)
        try rig.renumber(101, to: [])
        try rig.change(101) { guest, rig in
            guest.runState = .stopped
            if hasEnded { guest.endedAddresses = [try #require(IPAddress(rig.address(101)))] }
        }
        let steps = try await rig.run(only: [101])
        #expect(steps.filter(\.isCounted).map(\.action) == (hasEnded ? [] : [.release]))
    }

    @Test func aMissingAddressWaits() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addAdopted(101)
        try rig.renumber(101, to: [])
        try rig.change(101) { $0.missingAddresses = [try #require(IPAddress($1.address(101)))] }
        #expect(try await rig.isInStep())
        rig.change(101) { guest, _ in guest.missingAddresses = [] }
        #expect(try await rig.run(only: [101]).map(\.action) == [.release])
        try rig.renumber(101, to: [101])
        try await rig.run(only: [101])
        #expect(try await rig.isInStep())
        #expect(
            try await rig.call(.get, .machine, vm.id)["primary_ip4"]?["id"]
                == .integer(vm.address))
    }

    /// Terraform destroys a guest and makes it anew, with another VMID.
    @Test(arguments: ["web101", "web101.example.com"])
    func aGuestMadeAnewGetsTheSameVM(name: String) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addAdopted(101, as: name)
        rig.change(101) { guest, _ in
            guest.isDestroyed = true
            guest.runState = .stopped
        }
        try await rig.run(only: [101])
        try rig.add(102, "web101", host: 101)
        #expect(try await rig.run(only: [102]).allSatisfy { $0.action == .change })
        #expect(try await rig.isInStep())
        rig.guests[rig.id(101)] = nil
        #expect(try await rig.isInStep())
        let row = try await rig.call(.get, .machine, vm.id)
        #expect(row["name"]?.text == name && row["status"]?["value"] == "active")
    }

    @Test func aVMWaitsWhileItsNumberIsBeingCreatedAnew() async throws {
        var rig = try await Rig.started()
        _ = try await rig.addCreated(101)
        rig.guests[rig.id(101)] = nil
        rig.unsettled = [101]
        #expect(try await rig.isInStep())
    }

    @Test func undoingAnAdoptionDeletesNothing() async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addAdopted(101)
        try rig.renumber(101, to: [101, 111])
        try await rig.run()
        let steps = try await rig.run(.undoAdoption)
        #expect(steps.map(\.action) == [.release, .release, .release, .release])
        #expect(try await rig.call(.get, .address, vm.address)["assigned_object_id"] != nil)
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.map(\.object.name) == ["web101 (101)"])
    }

    @Test(arguments: [IPAMPlanRequest.Purpose.clean, .purge])
    func cleaningDeletesPeoplesObjectsOnlyIfAsked(purpose: IPAMPlanRequest.Purpose) async throws {
        var rig = try await Rig.started()
        let vm = try await rig.addAdopted(101)
        try await rig.run(purpose)
        #expect(try await rig.rows(.machine).count == (purpose == .clean ? 1 : 0))
        #expect(try await rig.exists(.address, vm.address) == (purpose == .clean))
    }

    /// Version 0.2.0 did not write down who made an object.
    @Test func theChangeLogReportsWhoMadeWhatHasAnOlderMark() async throws {
        var rig = try await Rig.started()
        let created = try await rig.addCreated(101)
        let adopted = try await rig.addAdopted(102)
        for vm in [created, adopted] {
            for (model, id) in [
                (NetBoxModel.machine, vm.id), (.interface, vm.interface),
                (.address, vm.address),
            ] {
                var written = try await rig.call(.get, model, id)["custom_fields"]?[
                    GuestMark.writtenField]?.members
                written?[NetBoxRow.originName] = nil
                let body = JSONValue.object([
                    "custom_fields": .object([GuestMark.writtenField: .object(written ?? [:])])
                ])
                try await rig.call(.patch, model, id, String(decoding: body.octets, as: UTF8.self))
            }
        }
        #expect(try await rig.isInStep())
        rig.guests = rig.guests.filter { $0.key.vmid == 1 }
        try await rig.run()
        #expect(try await !rig.exists(.machine, created.id))
        #expect(try await rig.isReleased(.machine, adopted.id))
    }

    @Test(.enabled(if: !Rig.isReal)) func whatCannotBeCheckedIsReleased() async throws {
        var rig = try await Rig.started()
        let permissions = NetBoxInspector.optionalModels.map { $0.permission(to: "view") }
        for permission in permissions {
            try await rig.server?.command("{\"do\":\"forbid\",\"permission\":\"\(permission)\"}")
        }
        let vm = try await rig.addCreated(101)
        rig.guests[rig.id(101)] = nil
        try await rig.run()
        #expect(try await rig.isReleased(.machine, vm.id))
        #expect(try await rig.plan().missingPermissions == permissions.sorted())
        // What pipam had created goes to the next guest with that name and address.
        try rig.add(102, "web101", host: 101)
        try await rig.run(only: [102])
        #expect(try await rig.isInStep())
        #expect(try await !rig.isReleased(.address, vm.address))
    }
}
