import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// Guests are shown at NetBox as they are, and their changes follow.
@Suite(.serialized) struct ShowingTests {
    @Test(arguments: ["4.2", "4.6", "4.7"])
    func aSecondRunWritesNothing(version: String) async throws {
        var rig = try await Rig(version: version)
        for vmid in 101..<106 { try rig.add(vmid) }
        let steps = try await rig.run()
        #expect(steps.count { $0.object.kind == "VM" && $0.action == .create } == 5)
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "web101")
        #expect(vm["vcpus"]?.text.map { Double($0) } == 2)
        #expect(vm["memory"]?.integer == 2_048 && vm["disk"]?.integer == 32_768)
        #expect(vm["comments"]?.text == "notes of web101")
        #expect(vm["tags"]?.elements?.first?["slug"]?.text == "qemu")
        #expect(vm["primary_ip4"]?["address"]?.text == "\(rig.address(101))/24")
        let address = try await rig.row(.address, "\(rig.address(101))/24")
        #expect(address["dns_name"]?.text == "web101.example.com")
        let interfaces = try await rig.rows(.interface)
        #expect(interfaces.count == 5)
        #expect(interfaces.contains { $0["mac_address"]?.text == "BC:24:11:10:00:65" })
    }

    @Test func aGuestKeepsItsObjectsWhateverBecomesOfIt() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let number = try await rig.number(.machine, "web101")
        try rig.change(101) { guest, rig in
            guest.name = "shop"
            guest.virtualCPUs = 4
            guest.runState = .stopped
            guest.interfaces.append(try rig.interface("net1", Rig.mac(900), [200]))
        }
        try await rig.run()
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "shop")
        #expect(vm["id"]?.integer == number)
        #expect(vm["status"]?["value"]?.text == "offline")
        #expect(try await rig.rows(.interface).count == 2)
        rig.guests = [:]
        let steps = try await rig.run()
        #expect(steps.filter { $0.object.kind == "VM" }.map(\.action) == [.remove])
        #expect(try await rig.rows(.address).isEmpty)
        #expect(try await rig.rows(.machine).isEmpty)
    }

    @Test(arguments: ["4.2", "4.7"])
    func aNewMACAddressLeavesNoOldOne(version: String) async throws {
        var rig = try await Rig(version: version)
        try rig.add(101)
        try await rig.run()
        try rig.change(101) { guest, rig in
            guest.interfaces = [try rig.interface("net0", Rig.mac(7), [101])]
        }
        try await rig.run()
        let interface = try #require(try await rig.rows(.interface).first)
        #expect(interface["mac_address"]?.text == "BC:24:11:10:00:07")
        #expect(interface["mac_addresses"]?.elements?.count == 1)
    }

    @Test func anAddressMovesFromGuestToGuest() async throws {
        var rig = try await Rig()
        try rig.add(101, host: 50)
        try rig.add(102, host: 51)
        try await rig.run()
        let number = try await rig.number(.address, "\(rig.address(50))/24")
        try rig.change(101) { guest, rig in
            guest.interfaces = [try rig.interface("net0", Rig.mac(101), [])]
            guest.primary = []
        }
        try rig.change(102) { guest, rig in
            guest.interfaces = [try rig.interface("net0", Rig.mac(102), [50])]
            guest.primary = guest.interfaces[0].addresses.map(\.scoped)
        }
        try await rig.run(only: [101, 102])
        #expect(try await rig.isInStep())
        #expect(try await rig.number(.address, "\(rig.address(50))/24") == number)
        let vm = try await rig.row(.machine, "web102")
        #expect(vm["primary_ip4"]?["id"]?.integer == number)
    }

    /// Proxmox lets two guests have one name; NetBox does not.
    @Test func twoGuestsMayHaveOneName() async throws {
        var rig = try await Rig()
        try rig.add(101, "web")
        try rig.add(102, "WEB")
        try await rig.run()
        #expect(try await rig.isInStep())
        _ = try await rig.row(.machine, "WEB (102)")
    }

    @Test func guestsTakeEachOthersNames() async throws {
        var rig = try await Rig()
        try rig.add(101, "blue")
        try rig.add(102, "green")
        try await rig.run()
        let blue = try await rig.number(.machine, "blue")
        let green = try await rig.number(.machine, "green")
        rig.change(101) { guest, _ in guest.name = "green" }
        rig.change(102) { guest, _ in guest.name = "old" }
        // A new guest gets a name that is not free yet.
        try rig.add(103, "blue")
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await rig.number(.machine, "green") == blue)
        rig.change(101) { guest, _ in guest.name = "old" }
        rig.change(102) { guest, _ in guest.name = "green" }
        try await rig.run(only: [101, 102])
        #expect(try await rig.isInStep())
        #expect(try await rig.number(.machine, "green") == green)
    }

    /// Each machine is changed twice before its new name and address are free.
    @Test(arguments: ["4.5", "4.7"])
    func guestsTakeEachOthersNamesAndAddresses(version: String) async throws {
        var rig = try await Rig(version: version)
        try rig.add(101, "blue", host: 50)
        try rig.add(102, "green", host: 51)
        try await rig.run()
        for (vmid, name, host) in [(101, "green", 51), (102, "blue", 50)] {
            try rig.change(vmid) { guest, rig in
                guest.name = name
                guest.interfaces = [try rig.interface("net0", Rig.mac(vmid), [host], name: name)]
                guest.primary = guest.interfaces[0].addresses.map(\.scoped)
            }
        }
        try await rig.run()
        #expect(try await rig.isInStep())
    }

    /// NetBox lets no interface have a network's own address.
    @Test func aSmallerNetworkDoesNotClaimItsFirstAddress() async throws {
        var rig = try await Rig()
        try await rig.call(.post, .prefix, nil, "{\"prefix\":\"\(rig.address(64))/26\"}")
        try rig.add(101, host: 64)
        try rig.add(102, host: 127)
        try rig.add(103, host: 65)
        try await rig.run()
        #expect(try await rig.isInStep())
        _ = try await rig.row(.address, "\(rig.address(64))/24")
        _ = try await rig.row(.address, "\(rig.address(65))/26")
    }

    /// The number of a destroyed guest is used again, and so is its name.
    @Test func aGuestTakesThePlaceOfADestroyedOne() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let found = rig.guests.removeValue(forKey: rig.id(101))
        let former = try #require(found)
        let id = GuestID(vmid: 101, incarnation: "new")
        var guest = IPAMGuest(id: id, kind: .lxc, name: former.name, runState: .running)
        guest.interfaces = former.interfaces
        guest.primary = former.primary
        rig.guests[id] = guest
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await rig.rows(.machine).count == 1)
    }

    @Test func masksFollowNetBoxsPrefixes() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        try await rig.call(.post, .prefix, nil, "{\"prefix\":\"\(rig.address(64))/26\"}")
        try await rig.run()
        _ = try await rig.row(.address, "\(rig.address(101))/26")
        #expect(try await rig.isInStep())
    }

    @Test func oneChangeTakesFewRequests() async throws {
        var rig = try await Rig()
        for vmid in 101..<111 { try rig.add(vmid) }
        try await rig.run()
        _ = try await rig.plan()
        let before = rig.provider.requests
        rig.change(105) { guest, _ in guest.virtualCPUs = 8 }
        #expect(try await rig.run(only: [105]).count == 1)
        #expect(rig.provider.requests - before <= 5)
        let checked = rig.provider.requests
        #expect(try await rig.isInStep())
        #expect(rig.provider.requests - checked <= 10)
    }

    @Test func cleaningTakesAwayWhatIsOurs() async throws {
        var rig = try await Rig()
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rig.run()
        try await rig.run(.clean)
        #expect(try await rig.rows(.machine).isEmpty)
        #expect(try await rig.rows(.cluster).isEmpty)
    }
}
