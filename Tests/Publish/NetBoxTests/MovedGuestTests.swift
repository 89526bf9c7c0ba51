import Planning
import Testing

@testable import NetBox

/// A guest that moves between two pipam clusters at one NetBox.
@Suite(.serialized) struct NetBoxMovedGuestTests {
    @Test(arguments: [true, false])
    func itsMACAddressTellsItFromAnotherGuest(hasSameMAC: Bool) async throws {
        var former = try await Rig()
        var new = try await Rig(sharing: former)
        try former.add(102, "wiki")
        try await former.run()
        let nic = try former.interface("net0", Rig.mac(hasSameMAC ? 102 : 106), [102])
        try new.add(106, "wiki") { guest, _ in
            guest.interfaces = [nic]
            guest.primary = nic.addresses.map(\.scoped)
        }
        try await new.run()
        for only in [nil, [106]] {
            let reason = try #require(try await new.plan(only: only).conflicts.first).reason
            #expect(reason.contains("seems to have moved here") == hasSameMAC)
            #expect(reason.contains("; give one of the two another address") != hasSameMAC)
        }
        former.guests = [:]
        try await former.run()
        try await new.run(only: [106])
        #expect(try await new.isInStep())
    }
}
