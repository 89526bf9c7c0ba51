import Inventory
import JSON
import Planning
import Testing

@testable import PHPIPAM

/// pipam deletes only what it created and nobody has added to.
@Suite(.serialized) struct ReleaseTests {
    /// pipam creates the addresses 101 and 102, somebody describes 102, and 103 is Proxmox SDN's.
    private func rig() async throws -> Rig {
        var rig = try await Rig()
        try await rig.makeAddress(
            103, ["hostname": .string("web103"), "description": .string("vmid:103")])
        for vmid in 101...103 { try rig.add(vmid) }
        try await rig.run(.adopt)
        try await rig.run()
        try await rig.edit(102, ["description": .string("rule 17")])
        return rig
    }

    private func present(_ rig: Rig) async throws -> [Int] {
        var hosts: [Int] = []
        for host in 101...103 where try await rig.row(host) != nil { hosts.append(host) }
        return hosts
    }

    @Test func whatPeopleMadeOutlivesTheGuests() async throws {
        var rig = try await rig()
        rig.guests = [:]
        #expect(try await rig.run().map(\.action) == [.release, .release, .remove])
        #expect(try await rig.isInStep())
        #expect(try await present(rig) == [102, 103])
        #expect(try await rig.row(102)?["tag"]?.text == PHPIPAMComparison.offline)
        #expect(try await rig.row(103)?["description"]?.text == "vmid:103")
    }

    @Test func anyEditKeepsAGuestsRow() async throws {
        var rig = try await Rig()
        for vmid in 101...105 { try rig.add(vmid) }
        try await rig.run()
        try await rig.edit(101, ["tag": .integer(3)])
        try await rig.edit(102, ["hostname": .string("")])
        try await rig.edit(103, ["mac": .string(""), "note": .string("mine")])
        // So does phpIPAM after a ping without an answer.
        try await rig.edit(104, ["tag": .integer(1)])
        try await rig.run()
        rig.guests = [:]
        #expect(
            try await rig.run().compactMap(\.reasonToKeep) == [
                "somebody set tag", "somebody emptied hostname",
                "somebody set note and emptied mac",
            ])
        #expect(try await rig.row(101)?["tag"]?.integer == 3)
        for host in 101...105 { #expect((try await rig.row(host) != nil) == (host < 104)) }
    }

    /// - Parameter formerMAC: what is left in the released row; 0.3.0 left the former guest's.
    @Test(arguments: [nil, "bc:24:11:00:00:01"])
    func aRebuiltGuestGetsItsRowAgain(formerMAC: String?) async throws {
        var rig = try await rig()
        rig.guests[rig.id(102)] = nil
        try await rig.run()
        #expect(try await (rig.row(102)?["mac"]?.text ?? "") == "")
        if let formerMAC { try await rig.edit(102, ["mac": .string(formerMAC)]) }
        try rig.add(120, "web102", host: 102)
        #expect(try await rig.run(.adopt).map(\.action) == [.adopt])
        try await rig.run()
        let row = try #require(try await rig.row(102))
        #expect(row["mac"]?.text == rig.guests[rig.id(120)]?.interfaces.first?.mac?.description)
        #expect(row["tag"]?.text == PHPIPAMComparison.used && row["owner"]?.text == "web102 (120)")
        #expect(row["description"]?.text == "rule 17")
    }

    @Test(arguments: [
        (IPAMPlanRequest.Purpose.clean, [102, 103]), (.purge, []),
        (.undoAdoption, [101, 102, 103]),
    ])
    func aPersonTakesPipamOut(purpose: IPAMPlanRequest.Purpose, staying: [Int]) async throws {
        let rig = try await rig()
        #expect(try await rig.run(purpose).count == (purpose == .undoAdoption ? 1 : 3))
        #expect(try await present(rig) == staying)
    }

    @Test func aGuestThatIsLeftOutKeepsItsAddress() async throws {
        let rig = try await rig()
        var request = IPAMPlanRequest(.bringIntoStep, guests: [:])
        request.leftOut = Set(rig.guests.keys)
        let steps = try await rig.provider.plan(request).steps
        #expect(steps.map(\.shown.action) == [.release, .release, .release])
    }

    @Test(arguments: [false, true])
    func theAddressOfAStoppedGuestCountsUnlessItEnded(hasEnded: Bool) async throws {
        var rig = try await rig()
        for vmid in 101...102 {
            try rig.change(vmid) { guest, rig in
                guest.interfaces = []
                guest.runState = .stopped
                if hasEnded { guest.endedAddresses = [try #require(IPAddress(rig.address(vmid)))] }
            }
        }
        #expect(try await rig.run().map(\.isCounted) == [!hasEnded, !hasEnded])
    }

    @Test func losingANameCountsAndGettingOneDoesNot() async throws {
        var rig = try await rig()
        let named = rig.guests
        rig.change(101) { guest, _ in
            guest.interfaces = guest.interfaces.map { nic in
                IPAMGuest.Interface(
                    key: nic.key, mac: nic.mac, vlan: nic.vlan, isEnabled: true,
                    addresses: nic.addresses.map {
                        .init(scoped: $0.scoped, prefixLength: $0.prefixLength, name: nil)
                    })
            }
        }
        #expect(try await rig.run().map(\.isCounted) == [true])
        rig.guests = named
        #expect(try await rig.run().map(\.isCounted) == [false])
    }

    @Test func aMissingAddressWaits() async throws {
        var rig = try await rig()
        try rig.change(101) { guest, rig in
            guest.interfaces = []
            guest.missingAddresses = [try #require(IPAddress(rig.address(101)))]
        }
        #expect(try await rig.isInStep())
    }
}
