import ClusterState
import Inventory
import Planning
import Records
import Testing
import Zones

/// Guests that are seen with new addresses: their names follow, and the brake holds nothing.
@Suite struct RenumberingTests {
    /// Expects these guests at their new addresses only, with PTR records, and nothing held.
    private func expectMoved(
        _ vmids: Range<Int>, _ test: StateUnderTest, from old: String = "10.0.0",
        to new: String = "10.0.1"
    ) throws {
        for vmid in vmids {
            let name = "web\(vmid).example.com"
            #expect(try test.lookUp(name) == ["\(new).\(vmid + 1)"])
            #expect(try test.lookUp(reverse(new, vmid), .ptr) == [name + "."])
            #expect(try test.lookUp(reverse(old, vmid), .ptr).isEmpty)
        }
        #expect(test.state.zones.held.isEmpty)
    }

    private func reverse(_ network: String, _ vmid: Int) -> String {
        "\(vmid + 1)." + network.split(separator: ".").reversed().joined(separator: ".")
            + ".in-addr.arpa"
    }

    private func moved(
        _ vmids: Range<Int>, _ test: StateUnderTest, to network: String = "10.0.1",
        change: (inout Guest) -> Void = { _ in }
    ) throws -> [GuestReport] {
        try vmids.map { try test.report($0, nil, "\(network).\($0 + 1)", change: change) }
    }

    @Test(arguments: [8, 20])
    func newLeasesAfterAPowerCut(count: Int) throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        try test.apply(.reportGuests(try moved(0..<count, test)))
        try expectMoved(0..<count, test)
        // The brake counted nothing of this, so five guests may still go.
        #expect(test.state.zones.brakes.isEmpty)
        try test.destroy(0..<5)
        #expect(test.addressSets == 15 && test.state.zones.held.isEmpty)
    }

    @Test func newLeasesThatAreSeenOneByOne() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        for vmid in 0..<20 {
            try test.apply(.reportGuests(try moved(vmid..<vmid + 1, test)))
            if vmid.isMultiple(of: 3) { try test.restart() }
        }
        try expectMoved(0..<20, test)
        #expect(test.state.zones.brakes.isEmpty)
    }

    /// An address for cloud-init is only configured, as long as nobody sees it in the guest.
    @Test func anAddressThatNobodySeesIsNoSighting() throws {
        var test = try StateUnderTest()
        for network in ["10.0.0", "10.0.1"] {
            let reports = try moved(0..<20, test, to: network) { guest in
                guest.interfaces[0].addresses = guest.interfaces[0].addresses.map {
                    GuestAddress($0.address, origin: .cloudInit)
                }
            }
            try test.apply(
                .reportGuests(
                    reports.map { GuestReport(guest: $0.guest, addresses: .unknown(reason: "")) }))
        }
        #expect(try test.lookUp("web3.example.com") == ["10.0.0.4"])
        #expect(test.state.zones.held.map(\.sets.count) == [20, 20])
    }

    /// Containers whose addresses Proxmox sets: as long as they are stopped, nothing shows that the
    /// new ones are right.
    @Test func containersRenumberedWhileTheyWereStopped() throws {
        var test = try StateUnderTest()
        func reports(_ network: String, _ state: Guest.RunState) throws -> [GuestReport] {
            try moved(0..<8, test, to: network) { guest in
                guest.kind = .lxc
                guest.runState = state
                guest.interfaces[0].addresses = guest.interfaces[0].addresses.map {
                    GuestAddress($0.address, origin: .configured)
                }
            }.map { GuestReport(guest: $0.guest, addresses: .unknown(reason: "not asked")) }
        }
        try test.add(8..<20)
        try test.apply(.reportGuests(try reports("10.0.0", .running)))
        try test.apply(.reportGuests(try reports("10.0.1", .stopped)))
        #expect(try test.lookUp("web3.example.com") == ["10.0.0.4"])
        try test.restart()
        try test.apply(.reportGuests(try reports("10.0.1", .running)))
        try expectMoved(0..<8, test)
    }

    @Test func runningGuestsSwapTheirAddresses() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        let reports = try (0..<20).map { try test.report($0, nil, "10.0.0.\(($0 + 1) % 20 + 1)") }
        try test.apply(.reportGuests(reports))
        func expectSwapped() throws {
            for vmid in 0..<20 {
                let next = (vmid + 1) % 20
                #expect(try test.lookUp("web\(vmid).example.com") == ["10.0.0.\(next + 1)"])
                #expect(
                    try test.lookUp(reverse("10.0.0", next), .ptr) == ["web\(vmid).example.com."])
            }
            #expect(test.state.zones.brakes.isEmpty)
        }
        try expectSwapped()
        // The same with one report each: every new address still belongs to another guest.
        try test.apply(.reportGuests(try (0..<20).map { try test.report($0) }))
        for report in reports { try test.apply(.reportGuests([report])) }
        try expectSwapped()
    }

    @Test func guestsThatAllShowOneAddressKeepTheirNames() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        for vmid in 1..<20 {
            try test.apply(.reportGuests([try test.report(vmid, nil, "10.0.0.1")]))
        }
        #expect(test.addressSets >= 14 && !test.state.zones.held.isEmpty)
    }

    @Test func fromIPv4ToIPv6() throws {
        var test = try StateUnderTest { settings in
            settings.naming.mappings[0].networks += [CIDR("2001:db8::/32")].compactMap(\.self)
            settings.reverseNetworks = settings.naming.mappings[0].networks
        }
        try test.add(0..<20)
        try test.apply(.reportGuests(try (0..<20).map { try report($0, ["2001:db8:1::"], test) }))
        #expect(test.state.zones.brakes.isEmpty && test.addressSets == 0)
        #expect(try data("web3.example.com", test) == ["2001:db8:1::4"])
        #expect(try test.lookUp(reverse("10.0.0", 3), .ptr).isEmpty)
        // The internet provider assigns another /64; for a while guests have both.
        for prefixes in [["2001:db8:1::", "2001:db8:2::"], ["2001:db8:2::"], ["2001:db8:3::"]] {
            try test.apply(.reportGuests(try (0..<20).map { try report($0, prefixes, test) }))
            try test.restart()
            #expect(try data("web3.example.com", test) == prefixes.map { $0 + "4" })
            #expect(test.state.zones.brakes.isEmpty)
        }
    }

    private func report(
        _ vmid: Int, _ prefixes: [String], _ test: StateUnderTest
    ) throws -> GuestReport {
        let addresses = try prefixes.map { prefix in
            let address = try #require(InterfaceAddress("\(prefix)\(vmid + 1)/64"))
            return GuestAddress(address, origin: .agent)
        }
        return try test.report(vmid) { $0.interfaces[0].addresses = addresses }
    }

    private func data(_ name: String, _ test: StateUnderTest) throws -> [String] {
        let set = test.state.zones.set(try StateUnderTest.key(name, .aaaa))
        return (set?.data ?? []).compactMap { IPAddress(octets: $0)?.description }
    }

    @Test func theOnlyGuestAndTheOnlyPointerOfAZoneMove() throws {
        var test = try StateUnderTest { settings in
            settings.reverseNetworks = ["10.0.0.0/24", "10.0.1.0/24"].compactMap { CIDR($0) }
        }
        try test.add(0..<1)
        try test.apply(.reportGuests(try moved(0..<1, test)))
        try expectMoved(0..<1, test)
    }

    @Test func aNewGuestHasAnAddressOfOneThatIsHeld() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        try test.blank(0..<15)
        try test.apply(.reportGuests([try test.report(90, "heir", "10.0.0.5")]))
        #expect(try test.lookUp("heir.example.com") == ["10.0.0.5"])
        #expect(try test.lookUp("5.0.0.10.in-addr.arpa", .ptr) == ["heir.example.com."])
        #expect(try test.lookUp("web4.example.com") == ["10.0.0.5"])
        #expect(test.state.zones.held.map(\.sets.count) == [14, 15])
    }
}

/// The brake holds what follows from wrong settings, whatever guests do meanwhile.
@Suite struct WrongSettingsTests {
    private static func translation() -> [SelectionRules.Translation] {
        guard let seen = CIDR("10.0.0.0/24"), let published = CIDR("10.9.0.0/24") else { return [] }
        return [SelectionRules.Translation(seen: seen, published: published)].compactMap(\.self)
    }

    struct Mistake: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let make: @Sendable (inout ClusterSettings) -> Void
    }

    static let mistakes = [
        Mistake(testDescription: "ip_map") { $0.naming.selection.translations = translation() },
        Mistake(testDescription: "skip_cidrs") {
            $0.naming.selection.skipped = [CIDR("10.0.0.0/24")].compactMap(\.self)
        },
        Mistake(testDescription: "mapping") {
            $0.naming.mappings[0].networks = [CIDR("10.0.1.0/24")].compactMap(\.self)
        },
        Mistake(testDescription: "domain of a mapping") {
            $0.naming.mappings[0].domain = DomainName("lab.example.com") ?? .root
        },
    ]

    @Test(arguments: mistakes, DerivationRules.knownLevels)
    func whatFollowsFromThemIsHeld(mistake: Mistake, level: UInt32) throws {
        var test = try StateUnderTest(level: level)
        try test.add(0..<20)
        try test.configure(mistake.make)
        func expectNames() throws {
            for vmid in 0..<20 {
                #expect(try test.lookUp("web\(vmid).example.com") == ["10.0.0.\(vmid + 1)"])
                let pointer = try test.lookUp("\(vmid + 1).0.0.10.in-addr.arpa", .ptr)
                #expect(pointer == ["web\(vmid).example.com."])
            }
        }
        func expectHeld() throws {
            try expectNames()
            #expect(test.state.zones.held.map(\.sets.count) == [20, 20])
        }
        try expectHeld()
        // Every guest is restarted, and its guest agent reports nothing at first.
        for state in [Guest.RunState.stopped, .running] {
            try test.restart()
            try test.apply(
                .reportGuests(try (0..<20).map { try test.report($0) { $0.runState = state } }))
            try expectHeld()
        }
        try test.apply(
            .reportGuests(
                try (0..<20).map { try test.report($0) { $0.interfaces[0].addresses = [] } }))
        try test.add(0..<20)
        try expectHeld()
        try test.apply(.reportHosts([]))
        try expectHeld()
        try test.configure {
            $0.naming.selection = SelectionRules()
            $0.naming.mappings[0].networks = $0.reverseNetworks
            $0.naming.mappings[0].domain = $0.naming.zones[0]
        }
        try expectNames()
        #expect(test.findings(3).isEmpty)
    }

    /// The guest's former address is right under no settings.
    @Test func aGuestThatMovesMeanwhileIsBelieved() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        try test.configure { $0.naming.selection.translations = Self.translation() }
        try test.apply(.reportGuests([try test.report(3, nil, "10.0.0.99")]))
        #expect(try test.lookUp("web3.example.com") == ["10.9.0.99"])
        #expect(try test.lookUp("web4.example.com") == ["10.0.0.5"])
        #expect(test.state.zones.held.map(\.sets.count) == [19, 19])
    }
}
