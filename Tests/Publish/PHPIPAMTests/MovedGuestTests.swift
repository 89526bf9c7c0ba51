import Inventory
import JSON
import Planning
import Testing

@testable import PHPIPAM

/// A guest that moves between two pipam clusters at one phpIPAM.
@Suite(.serialized) struct PHPIPAMMovedGuestTests {
    @Test(arguments: [true, false])
    func itsMACAddressTellsItFromAnotherGuest(hasSameMAC: Bool) async throws {
        var former = try await Rig()
        try former.add(102, "wiki")
        try await former.run()
        try await former.edit(102, ["note": .string("room 4")])
        var new = former
        new.settings.cluster = ClusterID(high: 1, low: 2)
        new.provider = try PHPIPAMProvider(new.settings)
        try new.change(102) { guest, rig in
            let mac = hasSameMAC ? 102 : 106
            guest.interfaces = [try rig.interface("net0", mac, [102], name: "wiki.office")]
        }
        let reason = try #require(try await new.plan().conflicts.first).reason
        #expect(reason.contains("seems to have moved here") == hasSameMAC)
        #expect(reason.contains("; give one of the two another address") != hasSameMAC)
        former.guests = [:]
        try await former.run()
        #expect(try await new.plan().conflicts.map(\.isAdoptable) == [true])
    }
}
