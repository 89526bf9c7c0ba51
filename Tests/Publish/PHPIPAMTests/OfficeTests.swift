import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import PHPIPAM

/// A phpIPAM with custom fields of its own, and with more addresses than PHP can list.
@Suite(.serialized, .enabled(if: !Rig.isReal)) struct OfficeTests {
    /// Columns as phpIPAM 1.8.2 with MariaDB 10.11 shows them, and a person's value for each.
    private static let columns: [(String, String?)] = [
        (#""kind": "varchar(32)", "default": "production", "filled": "production""#, "test"),
        (#""kind": "tinyint(1)", "default": "1", "filled": 1"#, "0"),
        (#""kind": "text", "default": "'it\\'s <b>'", "filled": "it's <b>""#, "mine"),
        (#""kind": "enum('a','b')", "default": null, "filled": "a", "null": "NO""#, "b"),
        (#""kind": "datetime", "default": "current_timestamp()", "filled": "2026-12-31""#, nil),
    ]

    @Test(arguments: columns, [[], ["--nested"]])
    func aDefaultIsNobodysEdit(column: (String, String?), arguments: [String]) async throws {
        var rig = try await Rig(arguments)
        try await rig.server?.command(#"{"do": "column", "name": "custom_x", \#(column.0)}"#)
        for vmid in 101...102 { try rig.add(vmid) }
        try await rig.run()
        rig.change(101) { guest, _ in guest.runState = .stopped }
        try await rig.run()
        if let edit = column.1 { try await rig.edit(102, ["custom_x": .string(edit)]) }
        rig.guests = [:]
        let reasons = try await rig.run().compactMap(\.reasonToKeep)
        #expect(reasons == (column.1 == nil ? [] : ["somebody set custom_x"]))
        #expect(try await rig.row(101) == nil)
        let note = "\(rig.address(102)) (somebody set custom_x)"
        #expect(try await rig.plan().notes.count { $0.hasSuffix(note) } == reasons.count)
    }

    /// PHP lists three addresses at most, and a colleague has as many in a second subnet.
    private func crowdedRig() async throws -> (rig: Rig, second: Int) {
        let rig = try await Rig(hasSubnet: false)
        try await rig.makeSubnet("\(rig.address(0))/25")
        let second = try await rig.makeSubnet("\(rig.address(128))/25")
        for host in 201...203 { try await rig.makeAddress(host, in: second) }
        try await rig.server?.command(#"{"do": "memory", "rows": 3}"#)
        return (rig, second)
    }

    @Test func guestsAreFollowedWithoutTheWholeList() async throws {
        var rig = try await crowdedRig().rig
        for vmid in 101...102 { try rig.add(vmid) }
        try await rig.run()
        try rig.add(101, host: 50)
        #expect(try await rig.run(only: [101]).map(\.action) == [.create, .remove])
        rig.guests[rig.id(101)] = nil
        #expect(try await rig.run(only: [101]).map(\.action) == [.remove])
        // A new leader knows neither the guest nor its subnet.
        rig.provider = try PHPIPAMProvider(rig.settings)
        rig.guests = [:]
        #expect(try await rig.run(.clean).map(\.action) == [.remove])
        for host in [50, 101, 102] { #expect(try await rig.row(host) == nil) }
    }

    /// pipam wrote 102 and 103 into another section, before `sections` kept it out of there.
    @Test func aLargeSubnetOutsideTheSectionsStopsNothing() async throws {
        var rig = try await Rig(hasSubnet: false)
        try await rig.makeSubnet("\(rig.address(0))/28")
        try await rig.makeSubnet("\(rig.address(16))/28", section: 1)
        let large = try await rig.makeSubnet("\(rig.address(0))/24", section: 1)
        var everywhere = rig.settings
        everywhere.sections = nil
        rig.provider = try PHPIPAMProvider(everywhere)
        try rig.add(102, host: 20)
        try rig.add(103)
        try await rig.run()
        for host in [9, 201, 202] { try await rig.makeAddress(host, in: large) }
        try await rig.server?.command(#"{"do": "memory", "rows": 3}"#)
        rig.provider = try PHPIPAMProvider(rig.settings)
        try rig.add(101, host: 1)
        #expect(try await rig.run().map(\.action) == [.create])
        #expect(try await rig.isInStep())
        let pool = ClaimPool(try #require(CIDR("\(rig.address(0))/28")))
        let held = try await PHPIPAMAddresses(rig.settings).held(in: pool)
        #expect(held.map { "\($0.lowerBound)" } == [rig.address(9)])
        #expect(try await rig.plan(.clean).conflicts.map(\.object.name) == ["\(rig.address(0))/24"])
        try await rig.run(.clean)
        for host in [1, 20, 103] { #expect(try await rig.row(host) == nil) }
    }

    @Test func aSubnetThatCannotBeReadIsNotEmpty() async throws {
        var (rig, second) = try await crowdedRig()
        try await rig.makeAddress(204, in: second)
        let error = await #expect(throws: ProviderError.self) { _ = try await rig.plan() }
        #expect(error?.reason.contains("\(rig.address(128))/25") == true)
        #expect(error?.remedy.contains("memory_limit") == true)
        let pools = try [0, 128].map { ClaimPool(try #require(CIDR("\(rig.address($0))/25"))) }
        rig.settings.claimNetworks = [pools[0].subnet]
        let server = try PHPIPAMAddresses(rig.settings)
        await #expect(throws: ProviderError.self) { try await server.held(in: pools[1]) }
        #expect(try await server.held(in: pools[0]).isEmpty)
        let made = try await server.allocate(nil, in: pools[0], as: AddressLabel(7, for: "web"))
        #expect(try await server.find(7) == made && made != nil)
        try await server.remove(7)
        #expect(try await rig.row(1) == nil)
    }
}
