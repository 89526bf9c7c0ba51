import ClusterState
import Inventory
import Records
import Testing
import Zones

/// A restart, a rename or an early report does not take a guest's name or address from it.
@Suite struct GuestPastTests {
    private var test: StateUnderTest

    init() throws {
        test = try StateUnderTest { settings in
            let networks = ["10.0.0.0/8", "2001:db8::/32"].compactMap { CIDR($0) }
            settings.naming.mappings[0].networks = networks
        }
        try test.add(1..<9)
    }

    private mutating func see(_ reports: GuestReport...) throws {
        try test.apply(.reportGuests(reports))
    }

    private func stop(_ guest: inout Guest) { guest.runState = .stopped }

    // MARK: Restarts

    @Test mutating func aRestartPassesNoNameOn() throws {
        try see(try test.report(101, "web", "10.20.0.1"))
        try see(try test.report(102, "web", "10.20.0.2"))
        try see(try test.report(101, "web", "10.20.0.1", change: stop))
        try test.restart()
        #expect(try test.lookUp("web.example.com") == ["10.20.0.1"])
        try see(try test.report(101, "web", "10.20.0.1"))
        try test.apply(.advance, after: 500)
        #expect(try test.lookUp("web.example.com") == ["10.20.0.1"])
        // A guest that stays stopped leaves its name to the one that runs, until it runs again.
        try see(try test.report(101, "web", "10.20.0.1", change: stop))
        try test.apply(.advance, after: 119)
        #expect(try test.lookUp("web.example.com") == ["10.20.0.1"])
        try test.apply(.advance, after: 1)
        #expect(try test.lookUp("web.example.com") == ["10.20.0.2"])
        try see(try test.report(101, "web", "10.20.0.1"))
        #expect(try test.lookUp("web.example.com") == ["10.20.0.1"])
    }

    /// Containers are stopped while they migrate.
    @Test mutating func aMigrationPassesNoNameOn() throws {
        try see(try test.report(101, "web", "10.20.0.1"), try test.report(102, "web", "10.20.0.2"))
        let moving = try test.report(101, "web", "10.20.0.1") {
            $0.runState = .stopped
            $0.lock = "migrate"
        }
        try see(moving)
        for _ in 0..<9 { try test.apply(.advance, after: 120) }
        try test.restart()
        #expect(try test.lookUp("web.example.com") == ["10.20.0.1"])
        try see(try test.report(101, "web", "10.20.0.1") { $0.node = "pve2" })
        #expect(try test.lookUp("web.example.com") == ["10.20.0.1"])
    }

    /// The guest agent answers before DHCP does: for a moment the guest has no address.
    @Test mutating func aCheckDuringTheStartCostsNoSeniority() throws {
        try see(try test.report(101, "web", "10.20.0.1"))
        try see(try test.report(102, "web", "10.20.0.2"), try test.report(103, "x", "10.20.0.1"))
        try see(try test.report(101, "web", "10.20.0.1") { $0.interfaces[0].addresses = [] })
        #expect(try test.lookUp("x.example.com") == ["10.20.0.1"])
        try test.restart()
        try see(try test.report(101, "web", "10.20.0.1"))
        #expect(try test.lookUp("web.example.com") == ["10.20.0.1"])
        #expect(try test.lookUp("x.example.com").isEmpty)
        // A name that a guest gave up for another one is not kept for it.
        try see(try test.report(101, "new", "10.20.0.1"))
        try see(try test.report(101, "web", "10.20.0.1"))
        #expect(try test.lookUp("web.example.com") == ["10.20.0.2"])
    }

    // MARK: Names

    /// While a machine is renamed, its configuration has no name for a moment.
    @Test mutating func anEmptyNameForOneAnswerChangesNothing() throws {
        try see(try test.report(101, "web", "10.20.0.1"))
        let serials = test.state.zones.serials
        let nameless = try test.report(101, "web", "10.20.0.1") { $0.name = nil }
        try see(nameless)
        #expect(test.state.zones.serials == serials && test.findings(101).isEmpty)
        try test.restart()
        try see(try test.report(101, "shop", "10.20.0.1"))
        #expect(try test.lookUp("shop.example.com") == ["10.20.0.1"])
        // A guest that stays nameless loses its name.
        try see(nameless)
        try test.apply(.advance, after: 59)
        #expect(try test.lookUp("shop.example.com") == ["10.20.0.1"])
        try test.apply(.advance, after: 1)
        #expect(try test.lookUp("shop.example.com").isEmpty)
        #expect(test.findings(101) == [.noName(synthetic: "VM 101")])
    }

    // MARK: Addresses that move

    private func router(_ vmid: Int, _ singles: String...) throws -> GuestReport {
        try test.report(vmid, "r\(vmid)", "10.20.0.\(vmid)") { guest in
            let own = "2001:db8:5::\(vmid)/64"
            for text in [own] + singles.map({ "2001:db8:5::\($0)/128" }) {
                guard let address = InterfaceAddress(text) else { continue }
                guest.interfaces[0].addresses.append(GuestAddress(address, origin: .agent))
            }
        }
    }

    private func published(_ vmid: Int) throws -> Int {
        try test.lookUp("r\(vmid).example.com", .aaaa).count
    }

    /// keepalived hands an address over as a /128.
    @Test(arguments: [false, true])
    mutating func anAddressThatMovesIsNobodysOwn(isSeenOnBoth: Bool) throws {
        try see(try router(101, "100"), try router(102))
        #expect(try published(101) == 2 && published(102) == 1)
        if isSeenOnBoth {
            try see(try router(102, "100"))
            try see(try router(101))
        } else {
            try see(try router(101))
            try test.restart()
            try see(try router(102, "100"))
        }
        #expect(try published(101) == 1 && published(102) == 1)
        #expect(test.findings(102) == [.movesAbout])
        try test.restart()
        // The address counts as moving from now on, however long the next guest has it.
        try test.apply(.advance, after: 86_400)
        try see(try router(102))
        try see(try router(101, "100"))
        #expect(try published(101) == 1 && published(102) == 1)
        #expect(test.findings(101) == [.movesAbout])
    }

    /// After a power cut, guests get one another's leases.
    @Test mutating func leasesThatChangePlacesArePublished() throws {
        try see(try router(101, "1a1"), try router(102, "1a2"))
        // Reported before DHCPv6 has answered, then with each other's address.
        try see(try router(101), try router(102))
        try see(try router(101, "1a2"))
        try see(try router(102, "1a1"))
        #expect(try published(101) == 2 && published(102) == 2)
        // The brake counts changes for an hour, which is over then.
        try test.apply(.advance, after: 3_600)
        try see(try router(102, "1a2"))
        try see(try router(101, "1a1"))
        #expect(try published(101) == 2 && published(102) == 2)
    }
}
