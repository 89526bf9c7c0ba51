import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// A machine's primary address: who owns it, and what happens when the address comes and goes.
@Suite(.serialized) struct PrimaryAddressTests {
    /// A person removes it, or a script that an event rule runs after each of our writes.
    @Test func whoTakesItAwayHasHisWay() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let number = try await rig.number(.machine, "web101")
        try await rig.call(.patch, .machine, number, "{\"primary_ip4\":null}")
        for cores in 3..<6 {
            rig.change(101) { guest, _ in guest.virtualCPUs = cores }
            try await rig.run()
            #expect(try await rig.isInStep())
            #expect(try await rig.row(.machine, "web101")["primary_ip4"] == nil)
        }
        #expect(try await rig.plan().notes.joined().contains("primary_ip4 of web101"))
        // If somebody sets it again, it is ours again.
        let address = try await rig.number(.address, "\(rig.address(101))/24")
        try await rig.call(.patch, .machine, number, "{\"primary_ip4\":\(address)}")
        #expect(try await rig.isInStep())
        #expect(try await !rig.plan().notes.joined().contains("primary_ip4"))
    }

    /// The same if the agent is killed after any of the requests that bring the address back.
    @Test(.enabled(if: !Rig.isReal), arguments: 0..<5)
    func itComesAgainWithItsAddress(writes: Int) async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let interface = try await rig.number(.interface, "net0")
        try await rig.call(.delete, .interface, interface)
        try await rig.server?.command("{\"do\":\"fail\",\"after\":\(writes)}")
        _ = try? await rig.run()
        try await rig.server?.command("{\"do\":\"fail\"}")
        try await rig.run()
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "web101")
        #expect(vm["primary_ip4"]?["address"]?.text == "\(rig.address(101))/24")
    }

    @Test func itStaysWhileItsAddressMovesToAnotherNIC() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        try rig.change(101) { guest, rig in
            guest.interfaces = [
                try rig.interface("net0", Rig.mac(101), []),
                try rig.interface("net1", Rig.mac(102), [101], name: "web101"),
            ]
        }
        try await rig.run()
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "web101")
        #expect(vm["primary_ip4"]?["address"]?.text == "\(rig.address(101))/24")
    }

    @Test func itGoesWhenTheGuestNamesANICWithoutItsFamily() async throws {
        var rig = try await Rig()
        try rig.add(101)
        let six = ScopedAddress(try #require(IPAddress("2001:db8:61::1")), in: .global)
        rig.change(101) { guest, _ in
            guest.interfaces.append(
                IPAMGuest.Interface(
                    key: "net1", mac: nil, vlan: nil, isEnabled: true,
                    addresses: [.init(scoped: six, prefixLength: 64, name: nil)]))
        }
        try await rig.run()
        rig.change(101) { guest, _ in guest.primary = [six] }
        try await rig.run()
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "web101")
        #expect(vm["primary_ip4"] == nil)
        #expect(vm["primary_ip6"]?["address"]?.text == "2001:db8:61::1/64")
    }

    /// The plan announces no primary address that another cluster has.
    @Test func itIsNotPromisedWhereAnotherClusterHasIt() async throws {
        var first = try await Rig()
        var second = try await Rig(sharing: first)
        try first.add(101)
        try await first.run()
        try second.add(101)
        let address = first.guests[first.id(101)]
        second.change(101) { guest, _ in
            guest.interfaces = address?.interfaces ?? []
            guest.primary = address?.primary ?? []
        }
        let plan = try await second.plan()
        #expect(!plan.steps.flatMap(\.shown.fields).contains { $0.name == "primary_ip4" })
        let reason = try #require(plan.conflicts.first?.reason)
        #expect(reason.contains("guest 101 of the cluster \(first.settings.clusterName)"))
        #expect(reason.contains("proxmox.routing_domains"))
    }
}
