import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// What people set stays, and so do the objects of others.
@Suite(.serialized) struct OwnershipTests {
    @Test func whatAColleagueSetsStaysWhileFactsFollow() async throws {
        var rig = try await Rig()
        try rig.add(101) { guest, rig in
            guest.interfaces = [
                try rig.interface("net0", Rig.mac(101), [101, 102], name: "web101")
            ]
            guest.primary = Array(guest.interfaces[0].addresses.map(\.scoped).prefix(1))
        }
        try await rig.run()
        let number = try await rig.number(.machine, "web101")
        let other = try await rig.number(.address, "\(rig.address(102))/24")
        let slug = "by-hand-\(rig.network)"
        try await rig.call(.post, .tag, nil, "{\"name\":\"\(slug)\",\"slug\":\"\(slug)\"}")
        try await rig.call(
            .patch, .machine, number,
            """
            {"comments":"ask Ann","description":"hers","primary_ip4":\(other),
             "tags":[{"slug":"\(slug)"}]}
            """)
        for count in 3..<8 {
            rig.change(101) { guest, rig in
                guest.virtualCPUs = count
                guest.comment = "round \(count)"
            }
            #expect(try await rig.run().map(\.fields.count) == [1])
        }
        let vm = try await rig.row(.machine, "web101")
        #expect(vm["vcpus"]?.text.flatMap { Double($0) } == 7)
        #expect(vm["comments"]?.text == "ask Ann" && vm["description"]?.text == "hers")
        #expect(vm["primary_ip4"]?["id"]?.integer == other)
        #expect(vm["tags"]?.elements?.compactMap { $0["slug"]?.text } == [slug])
        let notes = try await rig.plan().notes.joined()
        #expect(notes.contains("comments of web101") && notes.contains("primary_ip4"))
    }

    @Test(.enabled(if: !Rig.isReal)) func virtualDisksOfAnotherSizeAreReported() async throws {
        var rig = try await Rig()
        try rig.add(101, host: 1)
        try await rig.run()
        let number = try await rig.number(.machine, "web101")
        try await rig.call(.patch, .machine, number, "{\"virtual_disk_count\":1,\"disk\":8192}")
        #expect(try await rig.plan().notes.contains { $0.hasSuffix("32768 MiB in Proxmox") })
    }

    /// Somebody adds an object after the plan was made.
    @Test func whatCameSinceThePlanKeepsAVMToo() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let vm = try await rig.number(.machine, "web101")
        rig.guests = [:]
        let plan = try await rig.plan()
        try await rig.call(
            .post, .interface, nil, "{\"virtual_machine\":\(vm),\"name\":\"eth9\"}")
        let outcome = await rig.provider.write(plan.steps) { () throws(ProviderError) in }
        #expect(outcome.refused.values.contains { $0.contains("eth9") })
        #expect(try await rig.rows(.machine).count == 1)
    }

    @Test func othersObjectsAreInTheWayOrTakenOver() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try rig.add(102)
        try await rig.run()
        let cluster = try await rig.number(.cluster, rig.settings.clusterName)
        let made = try await rig.call(
            .post, .machine, nil, "{\"name\":\"Shop\",\"cluster\":\(cluster),\"vcpus\":4}")
        let held = try await rig.call(
            .post, .address, nil, "{\"address\":\"\(rig.address(60))/24\",\"dns_name\":\"nas\"}")
        try rig.add(103, "shop", host: 61)
        try rig.add(104, "db", host: 60)
        let plan = try await rig.plan()
        #expect(plan.conflicts.map(\.object.name) == ["db (104) \(rig.address(60))", "shop (103)"])
        #expect(plan.conflicts.count(where: { $0.isAdoptable }) == 2)
        try await rig.run()
        let before = try await rig.row(.address, "\(rig.address(60))/24")
        #expect(before["last_updated"] == held["last_updated"])
        let adopted = try await rig.run(.adopt)
        #expect(adopted.map(\.action) == [.adopt, .adopt])
        try await rig.run()
        #expect(try await rig.isInStep())
        let vm = try await rig.row(.machine, "Shop")
        #expect(vm["id"] == made["id"])
        #expect(vm["vcpus"]?.text.flatMap { Double($0) } == 2)
    }

    @Test func twoClustersLeaveEachOtherAlone() async throws {
        var first = try await Rig()
        var second = try await Rig(sharing: first)
        try first.add(101)
        try second.add(101)
        try await first.run()
        try await second.run()
        #expect(try await first.isInStep())
        #expect(try await second.isInStep())
        // An address of guests in both clusters belongs to the first one.
        let address = first.guests[first.id(101)]?.interfaces ?? []
        second.change(101) { guest, _ in guest.interfaces = address }
        let plan = try await second.plan()
        #expect(plan.conflicts.contains { $0.reason.contains("of the cluster test") })
        try await second.run(.clean)
        #expect(try await first.isInStep())
    }

    @Test func aRestoredClusterKnowsItsObjects() async throws {
        var rig = try await Rig()
        for vmid in 101..<104 { try rig.add(vmid) }
        try await rig.run()
        rig.restore()
        for vmid in 101..<104 { try rig.add(vmid) }
        #expect(try await rig.isInStep())
        rig.guests[rig.id(103)] = nil
        rig.change(102) { guest, _ in guest.virtualCPUs = 9 }
        let steps = try await rig.run(only: [102, 103])
        #expect(steps.map(\.action) == [.change, .remove])
        #expect(steps.map(\.guest) == [rig.id(102), rig.id(103)])
        #expect(try await rig.isInStep())
    }

    @Test func copiesOfAMarkAreReported() async throws {
        var rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let vm = try await rig.row(.machine, "web101")
        let cluster = try #require(vm["cluster"]?["id"]?.integer)
        let mark = try #require(vm["custom_fields"]?[GuestMark.field]?.text)
        try await rig.call(
            .post, .machine, nil,
            """
            {"name":"copy","cluster":\(cluster),"custom_fields":{"\(GuestMark.field)":"\(mark)"}}
            """)
        let plan = try await rig.plan()
        #expect(plan.steps.isEmpty && plan.conflicts.map(\.object.name) == ["copy"])
    }
}
