import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// Who gets a name or an address that several want.
@Suite(.serialized) struct HolderTests {
    /// A backup is restored under a lower VMID, and left off.
    @Test func aVMKeepsItsName() async throws {
        var rig = try await Rig.started()
        try rig.add(110, "web")
        try await rig.run()
        let running = try await rig.number(.machine, "web")
        try rig.add(105, "web") { guest, _ in guest.runState = .stopped }
        for only in [[105], [105], [110], nil] {
            try await rig.run(only: only)
            #expect(try await rig.number(.machine, "web") == running)
        }
        _ = try await rig.row(.machine, "web (105)")
        rig.guests[rig.id(110)] = nil
        try await rig.run()
        try await rig.run()
        #expect(try await rig.number(.machine, "web") != running)
    }

    @Test func aNewNameGoesToItsHolderInDNS() async throws {
        var rig = try await Rig()
        try rig.add(110, "web")
        try rig.add(105, "web") { guest, _ in
            guest.interfaces = []
            guest.primary = []
        }
        try await rig.run()
        _ = try await rig.row(.machine, "web (105)")
    }

    enum Address: CaseIterable { case untouched, edited, adopted, stillHeld }

    /// - Parameter isNew: the next guest comes with the lease; otherwise it has its VM already.
    @Test(arguments: Address.allCases, [false, true])
    func aTemplatesLeasePassesOnIfItIsOnlyOurs(address: Address, isNew: Bool) async throws {
        var rig = try await Rig.started()
        let template =
            address == .adopted ? try await rig.addAdopted(101) : try await rig.addCreated(101)
        if address == .edited {
            try await rig.call(.patch, .address, template.address, #"{"description":"hers"}"#)
        }
        rig.guests[rig.id(101)] = nil
        rig.leftOut = [rig.id(101)]
        if !isNew { try rig.add(120) }
        try await rig.run()
        try rig.add(120, host: 101) { guest, _ in
            guard address == .stillHeld, let scoped = guest.primary.first else { return }
            let held = IPAMGuest.Address(
                scoped: scoped, prefixLength: 24, name: nil, rival: "guest 101")
            let nic = guest.interfaces[0]
            guest.interfaces = [
                .init(key: nic.key, mac: nic.mac, vlan: nil, isEnabled: true, addresses: [held])
            ]
        }
        try await rig.run(only: [120])
        let holder = address == .untouched ? "web120" : "web101"
        let primary = try await rig.row(.machine, holder)["primary_ip4"]
        #expect(primary?["id"]?.integer == template.address)
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.count == (address == .untouched ? 0 : 1))
    }

    @Test func aRefusalBesideAVirtualAddressNamesARemedy() async throws {
        var rig = try await Rig.started()
        _ = try await rig.make(
            NetBoxModel.address.path, ["address": .string("\(rig.address(101))/24"), "role": "vip"])
        try rig.add(101)
        let plan = try await rig.plan()
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.refused.values.contains { $0.contains("role vip there; if it is this") })
        let vip = try await rig.number(.address, "\(rig.address(101))/24")
        try await rig.call(.patch, .address, vip, #"{"role":null}"#)
        try await rig.run(.adopt)
        try await rig.run()
        #expect(try await rig.isInStep())
    }
}
