import ClusterState
import Foundation
import Inventory
import Planning
import TestSupport
import Testing
import Zones

/// Who holds an address, and what claims keep away from.
@Suite struct AddressTableTests {
    private var cluster: ClusterUnderTest
    private let pool: ClaimPool

    init() throws {
        cluster = try ClusterUnderTest(["pve1"])
        pool = ClaimPool(try #require(CIDR("10.0.5.0/28")))
    }

    private func entry(_ text: String) throws -> AddressEntry {
        cluster.state.addressTable.entry(of: ScopedAddress(try #require(IPAddress(text))))
    }

    private mutating func start(
        _ vmid: UInt32, _ address: String, _ change: (inout Guest) -> Void = { _ in }
    ) throws {
        var guest = try ClusterUnderTest.report(vmid, on: "pve1", address).guest
        change(&guest)
        try cluster.apply(.reportGuests([GuestReport(guest: guest, addresses: .observed)]), by: 1)
    }

    private mutating func destroy(_ vmid: UInt32) throws {
        let id = try ClusterUnderTest.report(vmid, on: "pve1", "10.0.0.1").guest.id
        try cluster.apply(.reportGone([id]), by: 1)
    }

    private mutating func claim(_ key: ClaimKey, followsGuest: Bool = false) throws -> String {
        let request = ClaimRequest(
            pool: pool, key: key, strategy: .sequential, followsGuest: followsGuest)
        guard case .claimed(let claim) = try cluster.apply(.claim(request), by: 1) else {
            return "refused"
        }
        return "\(claim.address)"
    }

    @Test mutating func aClaimAvoidsEveryKindOfUse() throws {
        var network = Network(pool.subnet)
        network.nameServers = [try #require(IPAddress("10.0.5.2"))]
        network.dhcpRanges = [try #require(AddressRange(text: "10.0.5.3-10.0.5.4"))]
        cluster.settings.networks = [network]
        try cluster.apply(.configure(cluster.settings), by: 1)
        let gateway = try #require(IPAddress("10.0.5.1"))
        try start(100, "10.0.5.5") { $0.interfaces[0].gateways = [gateway] }
        try start(101, "10.0.5.6") { $0.settings.isIgnored = true }
        let host = Inventory.Host(name: "pve1", addresses: [try #require(IPAddress("10.0.5.7"))])
        try cluster.apply(.reportHosts([host]), by: 1)
        try cluster.restart()
        #expect(try claim(.token("new")) == "10.0.5.8")
        let holders = try (1...8).map { try entry("10.0.5.\($0)").holder.map { "\($0)" } }
        #expect(
            holders == [
                "a gateway", "a name server", "in the DHCP range 10.0.5.3-10.0.5.4",
                "in the DHCP range 10.0.5.3-10.0.5.4", "guest 100", "guest 101", "host pve1",
                "the claim of new",
            ])
    }

    @Test mutating func aHostsFurtherAddressesOnlyKeepClaimsAway() throws {
        #expect(try claim(.token("backup")) == "10.0.5.1")
        try start(100, "10.0.5.2")
        let networks = cluster.state.networks.all()
        var links = HostLinks(node: "pve1", links: [], hasPendingChanges: false)
        links.furtherAddresses = ["10.0.5.1", "10.0.5.2", "10.0.5.3", "172.17.0.1"].compactMap {
            IPAddress($0)
        }
        try cluster.apply(.reportLinks(links), by: 1)
        try cluster.restart()
        #expect(try claim(.token("new")) == "10.0.5.4")
        #expect(try claim(.token("backup")) == "10.0.5.1")
        let holders = try (1...3).map { try entry("10.0.5.\($0)").holder.map { "\($0)" } }
        #expect(holders == ["the claim of backup", "guest 100", "host pve1"])
        #expect(cluster.state.addressTable.conflicts.isEmpty)
        #expect(cluster.state.networks.all() == networks)
        links.furtherAddresses = []
        try cluster.apply(.reportLinks(links), by: 1)
        #expect(try claim(.token("next")) == "10.0.5.3")
    }

    @Test mutating func aFirewallIsTheGatewayAndKeepsItsName() throws {
        let gateway = try #require(IPAddress("10.0.5.1"))
        try start(100, "10.0.5.1")
        try start(101, "10.0.5.9") { $0.interfaces[0].gateways = [gateway] }
        let found = try entry("10.0.5.1")
        #expect(found.holder?.guest?.vmid == 100 && !found.isConflict)
        #expect(found.others.map(\.usedBy) == [.gateway(.guests(1))])
        #expect(cluster.state.zones.namedOwner(of: found.address) == found.holder?.guest)
    }

    @Test mutating func aCloneIsAConflictAndADestroyedGuestIsNone() throws {
        try start(100, "10.0.5.5")
        try start(101, "10.0.5.5")
        #expect(try entry("10.0.5.5").holder?.guest?.vmid == 100)
        #expect(
            cluster.state.addressTable.conflicts.map(\.address) == [try entry("10.0.5.5").address])
        try destroy(100)
        #expect(try entry("10.0.5.5").holder?.guest?.vmid == 101)
        #expect(cluster.state.addressTable.conflicts.isEmpty)
    }

    @Test mutating func aClaimFollowsItsGuestAndTheNextOne() throws {
        let key = ClaimKey.owned("web", by: "ci@pve!tofu")
        #expect(try claim(key, followsGuest: true) == "10.0.5.1")
        try start(100, "10.0.5.1")
        try cluster.advance(by: 7_200)
        #expect(cluster.state.claim(of: key, in: pool)?.expiresAtSeconds == nil)
        #expect(try claim(key, followsGuest: true) == "10.0.5.1")
        try destroy(100)
        try cluster.advance(by: 590)
        try cluster.restart()
        try start(101, "10.0.5.1")
        try cluster.advance(by: 7_200)
        #expect(cluster.state.claim(of: key, in: pool) != nil)
        try destroy(101)
        try cluster.advance(by: 590)
        #expect(cluster.state.claim(of: key, in: pool) != nil)
        try cluster.advance(by: 20)
        #expect(cluster.state.claim(of: key, in: pool) == nil)
    }

    @Test mutating func aClaimEndsIfNoGuestComes() throws {
        #expect(try claim(.owned("web", by: "a@pve"), followsGuest: true) == "10.0.5.1")
        #expect(try claim(.owned("web", by: "b@pve"), followsGuest: true) == "10.0.5.2")
        #expect(try claim(.token("web")) == "10.0.5.3")
        try cluster.advance(by: 1_801)
        #expect(cluster.state.claims.isEmpty)
    }

    @Test mutating func anAddressClaimedForAnotherNICIsNotTheGuests() throws {
        let mac = try #require(ClusterUnderTest.mac(101))
        #expect(try claim(.mac(mac)) == "10.0.5.1")
        try start(100, "10.0.5.1")
        let found = try entry("10.0.5.1")
        #expect(found.holder?.guest == nil && found.isConflict)
        try destroy(100)
        try start(101, "10.0.5.1")
        #expect(try entry("10.0.5.1").holder?.guest?.vmid == 101)
    }

    @Test func theManualPrintsTheMatrix() throws {
        let manual = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("../../../docs/reference/address-rules.md")
        let text = try String(contentsOf: manual, encoding: .utf8)
        #expect(text.contains(AddressTable.printedRows.joined(separator: "\n") + "\n\n"))
    }

    @Test mutating func anAddressFromDHCPv6ShowsItsNetwork() throws {
        let singles = ["fd00:5::2/128", "10.9.0.2/32"].compactMap { InterfaceAddress($0) }
        try start(100, "10.0.5.5") { guest in
            guest.interfaces[0].addresses += singles.map { GuestAddress($0, origin: .host) }
            guest.interfaces[0].addresses.sort()
        }
        let known = cluster.state.networks.all().map { "\($0.network.prefix)" }
        #expect(known.contains("fd00:5::/64") && !known.contains { $0.hasPrefix("10.9.") })
    }

    @Test mutating func rowsJoinGapsAndEndAtRanges() throws {
        var network = Network(pool.subnet)
        network.dhcpRanges = [try #require(AddressRange(text: "10.0.5.10-10.0.5.12"))]
        cluster.settings.networks = [network]
        try cluster.apply(.configure(cluster.settings), by: 1)
        try start(100, "10.0.5.5")
        let usage = NetworkUsage(of: cluster.state.networks[network.pool], in: cluster.state)
        #expect((usage.size, usage.usedCount, usage.availableCount) == (14, 1, 8))
        let rows = usage.rows(from: nil, limit: 4)
        let texts = rows.rows.map { row in
            switch row {
            case .address(let address): "\(address.address)"
            case .gap(let range, let kept): "\(range)" + (kept == nil ? "" : " kept")
            }
        }
        #expect(
            texts == [
                "10.0.5.1-10.0.5.4", "10.0.5.5", "10.0.5.6-10.0.5.9", "10.0.5.10-10.0.5.12 kept",
            ])
        #expect(rows.next == IPAddress("10.0.5.13"))
    }
}

/// Whatever commands were applied, everybody names the same holder.
@Suite struct AddressTablePropertyTests {
    @Test(arguments: seeds(1...12))
    func everyReaderNamesTheSameHolder(seed: UInt64) throws {
        var state = ReplicatedState()
        var compared = 0
        for (step, command) in RandomCommands.list(seed: seed, count: 150).enumerated() {
            let before = state
            _ = try state.follow(command)
            if case .claim(let request) = command.body { expectAlone(request, state, before) }
            guard step.isMultiple(of: 5) else { continue }
            compared += expectAgreement(state)
            // What was kept up by commands is what follows from the state alone.
            let read = try ReplicatedState(snapshot: state.snapshot())
            let addresses = state.usedAddresses { _ in true }
            #expect(read.usedAddresses { _ in true } == addresses)
            #expect(
                addresses.map(read.addressTable.entry) == addresses.map(state.addressTable.entry))
        }
        #expect(compared > 0)
    }

    /// A new claim shares its address only with its own interface, or with what has ended.
    private func expectAlone(
        _ request: ClaimRequest, _ state: ReplicatedState, _ before: ReplicatedState
    ) {
        guard let claim = state.claim(of: request.key, in: request.pool),
            before.claim(of: request.key, in: request.pool)?.address != claim.address
        else { return }
        let entry = state.addressTable.entry(of: claim.scopedAddress)
        for use in [entry.holder].compactMap(\.self) + entry.others {
            switch use.usedBy {
            case .claim(let found): #expect(found == claim)
            case .guest(let id, _, let mac, _):
                #expect(
                    state.guests[id]?.goneAtSeconds != nil || mac != nil && mac == claim.key.mac)
            default: Issue.record("\(claim.address) was given out, and is \(use.usedBy)")
            }
        }
    }

    /// Returns how many addresses of guests were compared.
    private func expectAgreement(_ state: ReplicatedState) -> Int {
        var count = 0
        for (id, guest) in state.ipamGuests where !guest.isDestroyed {
            for address in guest.interfaces.flatMap(\.addresses) {
                count += 1
                let entry = state.addressTable.entry(of: address.scoped)
                // IPAM servers show the address with its holder, and with nobody else.
                #expect((address.rival == nil) == (entry.holder?.guest == id), "\(entry)")
                // Foreman is told of the same guest.
                if address.rival == nil {
                    #expect(state.addressTable.answeringGuest(of: address.scoped)?.guest == id)
                }
                // DNS names the holder, unless a host, claim or reservation is that.
                guard address.name != nil, let holder = entry.holder?.guest else { continue }
                #expect(holder == id, "\(entry)")
            }
        }
        return count
    }
}
