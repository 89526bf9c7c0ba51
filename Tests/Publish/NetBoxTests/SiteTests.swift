import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import Testing

@testable import NetBox

/// Each site has a cluster of its own. Office was there first, and both have a guest 101, web101.
@Suite(.serialized) struct SiteTests {
    private var rig: Rig
    private let lab: SiteID
    private let labs: GuestID

    init() async throws {
        rig = try await Rig()
        try rig.add(101)
        try await rig.run()
        let office = try #require(SiteID("office"))
        lab = try #require(SiteID("lab\(rig.network)"))
        labs = GuestID(vmid: VMID(101, at: lab), incarnation: "i101")
        let offices = GuestID(vmid: VMID(101, at: office), incarnation: "i101")
        var own = try #require(rig.guests[rig.id(101)]).copy(as: offices)
        rig.guests = [offices: own]
        own = own.copy(as: labs)
        own.interfaces = [try rig.interface("net0", Rig.mac(9_101), [7], name: "web101-lab")]
        own.primary = own.interfaces[0].addresses.map(\.scoped)
        rig.guests[labs] = own
        rig.sites = [office, lab]
    }

    private func labsMachines() async throws -> [JSONValue] {
        try await rig.client.list(.machine, fields: "").filter {
            $0["cluster"]?["name"]?.text == lab.name
        }
    }

    @Test func aSiteThatJoinsChangesNothingOfTheFirst() async throws {
        let before = try await rig.row(.machine, "web101")
        #expect(Set(try await rig.run().map(\.action)) == [.create])
        #expect(try await rig.isInStep())
        #expect(try await rig.row(.machine, "web101") == before)
        #expect(try await labsMachines().map { $0["name"] } == ["web101"])
    }

    @Test mutating func aDestroyedGuestTakesOnlyItsOwnVM() async throws {
        try await rig.run()
        rig.guests[labs] = nil
        try await rig.run()
        #expect(try await labsMachines() == [])
        #expect(try await rig.rows(.machine).count == 1)
    }

    @Test(arguments: [false, true], [false, true])
    mutating func aVMFollowsItsGuest(hasOwnVM: Bool, wasReleased: Bool) async throws {
        try await rig.run()
        let number = try #require(try await labsMachines().first?["id"]?.integer)
        try await rig.call(.patch, .machine, number, #"{"description": "the owner's"}"#)
        let moved = GuestID(vmid: VMID(104, at: rig.sites[0]), incarnation: "i101")
        var guest = try #require(rig.guests[labs]).copy(as: moved)
        var stopped = guest.copy(as: labs)
        stopped.interfaces = [try rig.interface("net0", Rig.mac(9_101), [], name: "web101")]
        stopped.primary = []
        rig.guests = wasReleased ? [:] : [labs: stopped]
        try await rig.run()
        guest.node = "pve"
        if hasOwnVM {
            rig.guests[moved] = guest
            try await rig.run()
        }
        rig.guests = [moved: guest]
        rig.predecessors = [moved: labs]
        try await rig.run()
        rig.predecessors = [:]
        try await rig.run()
        #expect(try await rig.isInStep())
        #expect(try await labsMachines() == [])
        let machines = try await rig.rows(.machine)
        #expect(machines.map { [$0["id"], $0["name"]] } == [[.integer(number), "web101"]])
        #expect(machines.first?["primary_ip4"]?["id"]?.integer != nil)
    }

    @Test mutating func aSiteKeepsTheClusterAndTheVMsThatItHadAlone() async throws {
        var alone = try await Rig(sharing: rig)
        try alone.add(101)
        try await alone.run()
        let before = try await alone.row(.machine, "web101")
        var settings = rig.settings
        settings.former.add(alone.settings.cluster, of: lab)
        rig.provider = try NetBoxProvider(settings)
        rig.guests[labs] = alone.guests[alone.id(101)]?.copy(as: labs)
        #expect(Set(try await rig.run().map(\.action)) == [.change])
        #expect(try await rig.isInStep())
        let after = try await rig.call(.get, .machine, before["id"]?.integer)
        #expect(after["cluster"]?["id"] == before["cluster"]?["id"])
        #expect(after["custom_fields"]?[GuestMark.field]?.text?.contains("/\(lab):101/") == true)
    }

    @Test mutating func theVMsOfARemovedSiteAreReleased() async throws {
        try await rig.run()
        rig.guests[labs] = nil
        rig.sites.removeLast()
        // The change takes the mark off the site's cluster.
        #expect(Set(try await rig.run().map(\.action)) == [.change, .release])
        #expect(try await rig.isInStep())
        let machine = try #require(try await labsMachines().first?["id"]?.integer)
        #expect(try await rig.isReleased(.machine, machine))
    }
}

extension IPAMGuest {
    fileprivate func copy(as id: GuestID) -> IPAMGuest {
        var copy = IPAMGuest(id: id, kind: kind, name: name, runState: runState)
        copy.virtualCPUs = virtualCPUs
        copy.memoryBytes = memoryBytes
        copy.diskBytes = diskBytes
        copy.comment = comment
        copy.interfaces = interfaces
        copy.primary = primary
        return copy
    }
}
