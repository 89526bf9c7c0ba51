import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// What people make at NetBox by hand.
extension Rig {
    /// The ids of a machine, of its first interface and of the address on it.
    struct VM {
        let id: Int
        let interface: Int
        let address: Int
    }

    /// A rig whose cluster exists, with one guest that keeps it from being empty.
    static func started() async throws -> Rig {
        var rig = try await Rig()
        try rig.add(1)
        try await rig.run()
        return rig
    }

    /// Makes a machine with an `eth0` and a primary address.
    func makeByHand(_ name: String, host: Int, vrf: Int? = nil) async throws -> VM {
        let cluster = try await number(.cluster, settings.clusterName)
        let vm = try await make(
            NetBoxModel.machine.path, ["name": .string(name), "cluster": .integer(cluster)])
        let interface = try await make(
            NetBoxModel.interface.path, ["name": "eth0", "virtual_machine": .integer(vm)])
        let address = try await make(
            NetBoxModel.address.path,
            [
                "address": .string("\(address(host))/24"),
                "vrf": vrf.map(JSONValue.integer) ?? .null,
                "assigned_object_type": .string(NetBoxModel.interface.rawValue),
                "assigned_object_id": .integer(interface),
            ])
        try await call(.patch, .machine, vm, "{\"primary_ip4\":\(address)}")
        return VM(id: vm, interface: interface, address: address)
    }

    /// Adds a guest whose machine people have made, and adopts that.
    mutating func addAdopted(_ vmid: Int, as name: String? = nil) async throws -> VM {
        let vm = try await makeByHand(name ?? "web\(vmid)", host: vmid)
        try add(vmid)
        try await run(.adopt)
        try await run()
        return vm
    }

    /// Adds a guest whose machine pipam creates.
    mutating func addCreated(_ vmid: Int) async throws -> VM {
        try add(vmid)
        try await run()
        let address = try await row(.address, "\(address(vmid))/24")
        return VM(
            id: try await number(.machine, "web\(vmid)"),
            interface: try #require(address["assigned_object_id"]?.integer),
            address: try #require(address["id"]?.integer))
    }

    /// Gives a guest's first interface other addresses.
    mutating func renumber(_ vmid: Int, to hosts: [Int]) throws {
        try change(vmid) { guest, rig in
            guest.interfaces[0] = try rig.interface("net0", Self.mac(vmid), hosts, name: guest.name)
            let isOnlyNIC = guest.interfaces.count == 1
            guest.primary = isOnlyNIC ? guest.interfaces[0].addresses.map(\.scoped) : []
        }
    }

    func exists(_ model: NetBoxModel, _ id: Int) async throws -> Bool {
        try await client.send(.get, "\(model.path)\(id)/").isSuccess
    }

    /// The object exists, and has no mark.
    func isReleased(_ model: NetBoxModel, _ id: Int) async throws -> Bool {
        try await call(.get, model, id)["custom_fields"]?[GuestMark.field] == nil
    }
}
