import Inventory
import Testing

@testable import ClusterState

/// Entries of SDN's IPAM whose guest is gone.
@Suite struct OrphanedSDNEntryTests {
    /// A person has entered 10.0.5.1, and Proxmox has given 10.0.5.2 to guest 100.
    private func report(lacksDHCP: Bool) throws -> SDNReport {
        let subnet = SDNLayout.Subnet(
            vnet: "vnet1", prefix: try #require(CIDR("10.0.5.0/24")), gateway: nil, dhcpRanges: [])
        let entries = [
            SDNEntry(try #require(IPAddress("10.0.5.1")), zone: "lab", mac: MACAddress(bits: 7)),
            SDNEntry(
                try #require(IPAddress("10.0.5.2")), zone: "lab",
                mac: MACAddress(bits: 0xBC24_1100_0064), vmid: 100),
        ]
        let vnet = SDNLayout.VNet(zone: "lab", vlan: nil, lacksDHCP: lacksDHCP)
        return SDNReport(
            layout: SDNLayout(vnets: ["vnet1": vnet], subnets: [subnet]),
            entries: SDNEntry.keyed(entries.compactMap(\.self)))
    }

    private func lab(level: UInt32 = 5, lacksDHCP: Bool = true) throws -> StateUnderTest {
        var lab = try StateUnderTest(level: level)
        try lab.add(100..<101)
        let changes = lab.state.sdn.changes(
            by: try report(lacksDHCP: lacksDHCP), at: .lone, routingDomains: [:])
        for change in changes { try lab.apply(.changeSDN(change)) }
        try lab.restart()
        return lab
    }

    @Test(arguments: [(5, true, "10.0.5.2"), (5, false, "10.0.5.4"), (4, true, "10.0.5.4")])
    func aClaimGetsTheAddressOnlyWithoutDHCP(level: Int, lacksDHCP: Bool, wanted: String) throws {
        var lab = try lab(level: UInt32(level), lacksDHCP: lacksDHCP)
        let pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
        try lab.apply(.claim(ClaimRequest(pool: pool, key: .token("a"), strategy: .sequential)))
        #expect(lab.state.claim(of: .token("a"), in: pool)?.address == IPAddress("10.0.5.3"))
        try lab.destroy(100..<101)
        try lab.apply(.claim(ClaimRequest(pool: pool, key: .token("b"), strategy: .sequential)))
        #expect(lab.state.claim(of: .token("b"), in: pool)?.address == IPAddress(wanted))
    }

    @Test func theConflictEndsThoughTheVMIDIsUsedAgain() throws {
        var lab = try lab()
        try lab.apply(.reportGuests([try lab.report(101, "heir", "10.0.5.2")]))
        #expect(lab.state.addressTable.conflicts.count == 1)
        try lab.destroy(100..<101)
        #expect(lab.state.addressTable.conflicts.isEmpty)
        let next = try lab.report(100) { $0.interfaces[0].mac = MACAddress(bits: 8) }
        try lab.apply(.reportGuests([next]))
        #expect(lab.state.addressTable.conflicts.isEmpty)
    }
}
