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
