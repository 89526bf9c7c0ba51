import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// Machines that people make by hand, with Ansible or with Terraform: with names as in DNS, and an
/// `eth0` without a MAC address.
@Suite(.serialized) struct HandMadeTests {
    /// Makes a machine in the rig's cluster. Returns its id and those of its interfaces.
    private func make(
        _ name: String, interfaces: [String], address: String? = nil, in cluster: Int, _ rig: Rig
    ) async throws -> (vm: Int, interfaces: [Int]) {
        let vm = try await rig.make(
            NetBoxModel.machine.path, ["name": .string(name), "cluster": .integer(cluster)])
        var numbers: [Int] = []
        for name in interfaces {
            numbers.append(
                try await rig.make(
                    NetBoxModel.interface.path,
                    ["name": .string(name), "virtual_machine": .integer(vm)]))
        }
        if let address {
            _ = try await rig.make(
                NetBoxModel.address.path,
                [
                    "address": .string("\(address)/24"), "assigned_object_id": .integer(numbers[0]),
                    "assigned_object_type": .string(NetBoxModel.interface.rawValue),
                ])
        }
        return (vm, numbers)
    }

    @Test func theyAreTakenOverAndNothingIsThereTwice() async throws {
        var rig = try await Rig()
        try rig.add(1)
        try await rig.run()
        let cluster = try await rig.number(.cluster, rig.settings.clusterName)
        _ = try await make(
            "web101.example.com", interfaces: ["eth0"], address: rig.address(101), in: cluster, rig)
        _ = try await make(
            "web102.lan", interfaces: ["ens18"], address: rig.address(102), in: cluster, rig)
        _ = try await make("web103", interfaces: ["eth0", "eth1"], in: cluster, rig)
        for vmid in 101...102 { try rig.add(vmid) }
        try rig.add(103) { guest, rig in
            guest.interfaces.append(try rig.interface("net1", "02:00:00:00:00:77", [77]))
        }
        for only in [[101], [102], [103], nil] {
            let plan = try await rig.plan(only: only)
            #expect(plan.conflicts.count == (only?.count ?? 3), "\(plan.conflicts)")
            #expect(plan.conflicts.allSatisfy(\.isAdoptable) && plan.steps.isEmpty)
        }
        try await rig.run(.adopt)
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await rig.rows(.machine).count == 4)
        #expect(try await rig.rows(.interface).count == 5)
        let names = try await rig.rows(.interface).compactMap { $0["name"]?.text }
        #expect(Set(names) == ["net0", "eth0", "ens18", "eth1"])
    }

    /// A machine with the same first label in another domain is another machine.
    @Test func aNameInAnotherDomainSaysNothingAlone() async throws {
        var rig = try await Rig()
        try rig.add(1)
        try await rig.run()
        let cluster = try await rig.number(.cluster, rig.settings.clusterName)
        _ = try await make("web101.other.example", interfaces: ["eth0"], in: cluster, rig)
        try rig.add(101)
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await rig.rows(.machine).count == 3)
    }
}

/// The first plan for a NetBox that people have filled.
@Suite(.serialized) struct FirstPlanTests {
    @Test func itReportsWhatTakingOverDoes() async throws {
        var rig = try await Rig()
        try rig.add(1)
        try await rig.run()
        let cluster = try await rig.number(.cluster, rig.settings.clusterName)
        _ = try await rig.make(
            NetBoxModel.machine.path,
            [
                "name": "WEB101", "cluster": .integer(cluster), "vcpus": 4, "memory": 2048,
                "comments": "ask Eve",
            ])
        _ = try await rig.make(
            NetBoxModel.address.path, ["address": .string("\(rig.address(102))/24")])
        for vmid in 101...102 { try rig.add(vmid) }
        let plan = try await rig.plan()
        #expect(
            plan.conflicts.map(\.reason) == [
                "somebody made this VM; pipamctl adopt \(plan.place) takes it over and sets "
                    + "vcpus 2 (now 4), disk 32768, primary_ip4 \(rig.address(101)); these stay: "
                    + "comments, name",
                "somebody made this address; after pipamctl plan apply, pipamctl adopt "
                    + "\(plan.place) takes it over",
            ])
        #expect(plan.notes.first?.hasPrefix("people made 2 of these objects already") == true)
        // Carrying the plan out does what it says.
        try await rig.run()
        try await rig.run(.adopt)
        try await rig.run()
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "WEB101")
        #expect(vm["comments"]?.text == "ask Eve")
        #expect(vm["vcpus"]?.text.flatMap { Double($0) } == 2)
    }

    @Test func guestsInOtherClustersAreReported() async throws {
        var rig = try await Rig()
        let other = try await Rig(sharing: rig)
        _ = try await other.run()
        let number = try await other.number(.cluster, other.settings.clusterName)
        let vm = try await rig.make(
            NetBoxModel.machine.path, ["name": "dc1.example.com", "cluster": .integer(number)])
        let nic = try await rig.make(
            NetBoxModel.interface.path, ["name": "eth0", "virtual_machine": .integer(vm)])
        _ = try await rig.make(
            NetBoxModel.address.path,
            [
                "address": .string("\(rig.address(101))/24"), "assigned_object_id": .integer(nic),
                "assigned_object_type": .string(NetBoxModel.interface.rawValue),
            ])
        try rig.add(101, "dc1")
        let notes = try await rig.plan().notes
        #expect(notes.count == 1, "\(notes)")
        #expect(notes.first?.contains("in the cluster \(other.settings.clusterName)") == true)
        #expect(notes.first?.contains("dc1.example.com") == true)
    }

    /// People type a cluster's name to `pipamctl adopt`, which expects names as in DNS.
    @Test func aClustersNameIsWrittenAsAZones() {
        #expect(IPAMPlan<Void>.place(of: "Old ESX_1") == "old-esx_1")
    }
}
