import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// Addresses that NetBox allocates for claims, and addresses of others there.
@Suite(.serialized) struct AddressServerTests {
    private func place(_ rig: Rig, _ length: Int = 24) throws -> ClaimPool {
        ClaimPool(try #require(CIDR("\(rig.address(0))/\(length)")), in: .global)
    }

    /// A server with a prefix of its own.
    private func start(
        _ length: Int = 24
    ) async throws -> (rig: Rig, server: NetBoxAddresses, place: ClaimPool) {
        let rig = try await Rig()
        let place = try place(rig, length)
        try await rig.call(.post, .prefix, nil, "{\"prefix\":\"\(place.subnet)\"}")
        return (rig, try NetBoxAddresses(rig.settings), place)
    }

    private func host(_ rig: Rig, _ number: Int) throws -> IPAddress {
        try #require(IPAddress(rig.address(number)))
    }

    @Test(
        .enabled(if: !Rig.isReal), arguments: [(false, "as the rule requires"), (true, "plugin")])
    func aRowThatStaysHasItsOwnRemedy(fails: Bool, remedy: String) async throws {
        let (rig, server, place) = try await start()
        _ = try await server.allocate(nil, in: place, as: AddressLabel(1, for: "web"))
        try await rig.server?.command(
            "{\"do\":\"rule\",\"action\":\"delete\",\"model\":\"ipam.ipaddress\","
                + "\"field\":\"role\",\"fails\":\(fails)}")
        let error = await #expect(throws: ProviderError.self) { try await server.remove(1) }
        #expect(error?.kind == .permanent && error?.remedy.contains(remedy) == true)
    }

    @Test func whatOthersHoldIsKnown() async throws {
        var (rig, server, place) = try await start()
        try await rig.call(.post, .address, nil, "{\"address\":\"\(rig.address(7))/32\"}")
        for (first, last, status) in [(100, 120, "reserved"), (130, 140, "active")] {
            try await rig.call(
                .post, .addressRange, nil,
                "{\"start_address\":\"\(rig.address(first))/24\","
                    + "\"end_address\":\"\(rig.address(last))/24\",\"status\":\"\(status)\"}")
        }
        // Our own addresses are left out, since the replicated state has them.
        try rig.add(101, host: 8)
        try await rig.run()
        _ = try await server.allocate(nil, in: place, as: AddressLabel(1, for: "web"))
        let held = try await server.held(in: place)
        #expect(
            held == [
                try host(rig, 7)...host(rig, 7), try host(rig, 100)...host(rig, 120),
            ])
    }

    @Test func whatIsMarkedAsUtilizedIsHeld() async throws {
        let (rig, server, place) = try await start()
        #expect(try await server.choosesFreeAddress(in: place))
        let marked = "\"mark_utilized\":true}"
        try await rig.call(
            .post, .addressRange, nil,
            "{\"start_address\":\"\(rig.address(100))/24\","
                + "\"end_address\":\"\(rig.address(120))/24\"," + marked)
        try await rig.call(.post, .prefix, nil, "{\"prefix\":\"\(rig.address(32))/29\"," + marked)
        let held = try await server.held(in: place)
        #expect(held == [try host(rig, 100)...host(rig, 120), try host(rig, 32)...host(rig, 39)])
        #expect(try await !server.choosesFreeAddress(in: place))
        let inner = ClaimPool(try #require(CIDR("\(rig.address(32))/30")), in: .global)
        #expect(try await server.held(in: inner) == [host(rig, 32)...host(rig, 35)])
    }

    @Test func theNextAddressIsMadeAndFoundAgain() async throws {
        let (rig, server, place) = try await start()
        try await rig.call(.post, .address, nil, "{\"address\":\"\(rig.address(1))/24\"}")
        let label = AddressLabel(.max, for: "52:54:00:00:00:01")
        let made = try #require(try await server.allocate(nil, in: place, as: label))
        #expect(made.address == (try host(rig, 2)))
        #expect(try await server.find(label.number) == made)
        #expect(try await server.find(7) == nil)
        let row = try await rig.row(.address, "\(rig.address(2))/24")
        #expect(row["description"]?.text == "claimed for 52:54:00:00:00:01")
        try await server.remove(label.number)
        try await server.remove(label.number)
        #expect(try await server.find(label.number) == nil)
        #expect(try await rig.rows(.address).count == 1)
    }

    @Test func aCertainAddressIsMadeOnce() async throws {
        let (rig, server, place) = try await start()
        let address = try host(rig, 50)
        let made = try await server.allocate(address, in: place, as: AddressLabel(1, for: "a"))
        #expect(made?.address == address)
        #expect(try await server.allocate(address, in: place, as: AddressLabel(2, for: "b")) == nil)
        #expect(try await server.find(2) == nil)
        #expect(try await rig.rows(.address).count == 1)
    }

    @Test func manyAtOnceGetOneEach() async throws {
        let (rig, server, place) = try await start()
        let found = try await withThrowingTaskGroup(of: IPAddress?.self) { group in
            for number in 0..<20 {
                group.addTask {
                    try await server.allocate(
                        nil, in: place, as: AddressLabel(UInt64(number), for: "\(number)"))?.address
                }
            }
            return try await group.reduce(into: Set()) { $0.insert($1) }
        }
        #expect(found.count == 20 && !found.contains(nil))
        #expect(try await rig.rows(.address).count == 20)
    }

    @Test func aFullPrefixAndAMissingOneAreReported() async throws {
        let (rig, server, place) = try await start(30)
        for number in 1...2 {
            let label = AddressLabel(UInt64(number), for: "a")
            #expect(try await server.allocate(nil, in: place, as: label) != nil)
        }
        #expect(try await server.allocate(nil, in: place, as: AddressLabel(3, for: "a")) == nil)
        let other = try self.place(rig, 25)
        let error = await #expect(throws: ProviderError.self) {
            try await server.allocate(nil, in: other, as: AddressLabel(4, for: "a"))
        }
        #expect(error?.reason.contains("no prefix \(other.subnet)") == true)
        #expect(error?.isTransient == false && error?.remedy.isEmpty == false)
    }

    @Test(.enabled(if: !Rig.isReal), arguments: ["ipam.add_ipaddress", "ipam.view_iprange"])
    func aMissingPermissionIsNamed(permission: String) async throws {
        let (rig, server, place) = try await start()
        try await rig.server?.command("{\"do\":\"forbid\",\"permission\":\"\(permission)\"}")
        let error = await #expect(throws: ProviderError.self) {
            _ = try await server.held(in: place)
            _ = try await server.allocate(nil, in: place, as: AddressLabel(1, for: "a"))
        }
        #expect(error?.remedy.contains(permission) == true)
    }

    /// The guest for which an address was claimed appears, and its entry takes the address over.
    @Test func aGuestTakesItsAddressOver() async throws {
        var (rig, server, place) = try await start()
        _ = try await server.allocate(nil, in: place, as: AddressLabel(1, for: "web"))
        _ = try await server.allocate(nil, in: place, as: AddressLabel(2, for: "db"))
        try rig.add(101, host: 1)
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(
            try await rig.row(.address, "\(rig.address(1))/24")["assigned_object_id"]?.integer
                != nil)
        // The claim ends, and the guest keeps its address.
        try await server.remove(1)
        #expect(try await rig.isInStep())
        #expect(try await server.find(2) != nil)
        #expect(try await rig.rows(.address).count == 2)
        try await rig.run(.clean)
        #expect(try await rig.rows(.address).isEmpty)
    }

    /// Nobody can tell which of two VRFs with one name is meant.
    @Test func inTwoVRFsWithOneNameNothingIsClaimedOrMoved() async throws {
        var rig = try await Rig()
        let name = "lab\(rig.network)"
        let lab = try #require(RoutingDomain(name))
        let vrf = try await rig.make(NetBoxModel.vrf.path, ["name": .string(name)])
        let network = try #require(CIDR("\(rig.address(0))/24"))
        _ = try await rig.make(
            NetBoxModel.prefix.path, ["prefix": .string("\(network)"), "vrf": .integer(vrf)])
        let place = ClaimPool(network, in: lab)
        let server = try NetBoxAddresses(rig.settings)
        #expect(
            try await server.allocate(nil, in: place, as: AddressLabel(1, for: "a"))?.address
                == (try host(rig, 1)))
        let address = ScopedAddress(try host(rig, 101), in: lab)
        try rig.add(101) { guest, _ in
            guest.interfaces = [
                IPAMGuest.Interface(
                    key: "net0", mac: guest.interfaces[0].mac, vlan: nil, isEnabled: true,
                    addresses: [.init(scoped: address, prefixLength: 24, name: nil)])
            ]
            guest.primary = [address]
        }
        try await rig.run()
        #expect(try await rig.isInStep())

        _ = try await rig.make(NetBoxModel.vrf.path, ["name": .string(name)])
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty, "\(plan.steps.map(\.shown))")
        #expect(
            plan.conflicts.map(\.reason) == ["NetBox has 2 VRFs named \(name); rename all but one"])
        await #expect(throws: ProviderError.self) {
            try await server.allocate(nil, in: place, as: AddressLabel(2, for: "b"))
        }
    }

    @Test func whatSomebodyUsesStays() async throws {
        let (rig, server, place) = try await start()
        _ = try await server.allocate(nil, in: place, as: AddressLabel(1, for: "web"))
        let cluster = try await rig.call(
            .post, .clusterType, nil, "{\"name\":\"t\(rig.network)\",\"slug\":\"t\(rig.network)\"}")
        let group = try await rig.call(
            .post, .cluster, nil,
            "{\"name\":\"c\(rig.network)\",\"type\":\(cluster["id"]?.integer ?? 0)}")
        let vm = try await rig.call(
            .post, .machine, nil,
            "{\"name\":\"m\(rig.network)\",\"cluster\":\(group["id"]?.integer ?? 0)}")
        let interface = try await rig.call(
            .post, .interface, nil,
            "{\"name\":\"eth0\",\"virtual_machine\":\(vm["id"]?.integer ?? 0)}")
        let number = try await rig.number(.address, "\(rig.address(1))/24")
        try await rig.call(
            .patch, .address, number,
            "{\"assigned_object_type\":\"virtualization.vminterface\","
                + "\"assigned_object_id\":\(interface["id"]?.integer ?? 0)}")
        try await server.remove(1)
        let row = try await rig.row(.address, "\(rig.address(1))/24")
        #expect(row["custom_fields"]?[GuestMark.field]?.text == nil)
        #expect(try await server.held(in: place).count == 1)
    }
}
