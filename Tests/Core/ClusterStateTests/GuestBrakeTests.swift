import ClusterState
import Inventory
import Planning
import Records
import Testing
import Zones

/// The brake in our own zones from level 3 on: it counts guests, and holds nothing that was seen.
@Suite struct GuestBrakeTests {
    private var test: StateUnderTest

    /// Twenty guests, each with an IPv6 address and two aliases.
    init() throws {
        test = try StateUnderTest()
        try report(0..<20)
    }

    private mutating func report(_ vmids: Range<Int>, change: (inout Guest) -> Void = { _ in })
        throws
    {
        let reports = try vmids.map { vmid in
            let six = try #require(InterfaceAddress("2001:db8::\(vmid + 1)/64"))
            return try test.report(vmid) { guest in
                guest.interfaces[0].addresses.append(GuestAddress(six, origin: .agent))
                guest.settings.aliases = ["a\(vmid)", "b\(vmid)"]
                change(&guest)
            }
        }
        try test.apply(.reportGuests(reports))
    }

    @Test mutating func fiveGuestsPassWithAllTheirRecordsAndTheSixthIsHeld() throws {
        try report(0..<5) { $0.interfaces[0].addresses = [] }
        #expect(test.state.zones.held.isEmpty && test.addressSets == 15)
        try report(5..<6) { $0.interfaces[0].addresses = [] }
        try test.restart()
        let reasons = test.state.zones.held.map(\.reason)
        #expect(reasons == Array(repeating: .tooMany(asked: 6, entries: 20, allowed: 5), count: 2))
        #expect(try test.lookUp("web5.example.com") == ["10.0.0.6"])
    }

    /// Gives guests other addresses while they are stopped, which the brake counts.
    private mutating func readdress(_ vmids: Range<Int>, to network: Int) throws {
        try report(vmids) { guest in
            let address = InterfaceAddress("10.0.\(network).\(guest.id.vmid.number + 1)/8")
            guest.runState = .stopped
            guest.interfaces[0].addresses = address.map { [GuestAddress($0, origin: .agent)] } ?? []
        }
    }

    @Test mutating func eachGuestCountsOnce() throws {
        for network in 1...3 { try readdress(0..<5, to: network) }
        #expect(test.state.zones.held.isEmpty)
        try readdress(4..<8, to: 4)
        try test.restart()
        let reason = try #require(test.state.zones.held.first?.reason)
        #expect("\(reason)" == "8 of 20 guests removed or changed within an hour, more than 5")
    }

    @Test mutating func aGuestThatIsSeenAgainNoLongerCounts() throws {
        try report(0..<5) { $0.interfaces[0].addresses = [] }
        try report(0..<5)
        #expect(test.state.zones.brakes.isEmpty)
    }

    @Test mutating func whileGuestsReturnTheLastAreHeldForTenMinutes() throws {
        try report(0..<13) { $0.interfaces[0].addresses = [] }
        for vmid in 0..<12 {
            try report(vmid..<vmid + 1)
            #expect(test.addressSets == 20)
        }
        try test.restart()
        #expect(
            test.state.zones.held.map(\.reason)
                == Array(repeating: .recovering(waiting: 1), count: 2))
        try test.apply(.advance, after: 599)
        #expect(test.addressSets == 20)
        try test.apply(.advance, after: 1)
        #expect(test.addressSets == 19 && test.state.zones.held.isEmpty)
    }

    @Test(arguments: [true, false])
    mutating func whatIsLostWithAMovePassesIfTheGuestIsSeenThere(isSeen: Bool) throws {
        try report(0..<10) { guest in
            let nic = guest.interfaces[0]
            guest.interfaces[0].addressesBeforeMove = nic.addresses.map(\.address.address)
            guest.interfaces[0].addresses = isSeen ? nic.addresses(of: .ipv4) : []
        }
        #expect(try test.lookUp("web0.example.com", .aaaa).isEmpty == isSeen)
        #expect(test.state.zones.brakes.isEmpty == isSeen)
    }

    @Test mutating func renamedAndDestroyedGuestsAreNeitherHeldNorCounted() throws {
        try report(0..<10) { $0.name = "new\($0.id)" }
        try test.destroy(10..<20)
        #expect(test.state.zones.brakes.isEmpty && test.addressSets == 10)
        #expect(try test.lookUp("1.0.0.10.in-addr.arpa", .ptr) == ["new0.example.com."])
    }

    @Test mutating func whatIsSeenPassesWhileOthersAreHeld() throws {
        let second = GuestAddress(try #require(InterfaceAddress("10.0.1.1/8")), origin: .agent)
        try report(11..<12) { $0.interfaces[0].addresses.append(second) }
        try report(0..<10) { $0.interfaces[0].addresses = [] }
        try report(10..<11) { $0.name = "web0" }
        try report(11..<12)
        try test.destroy(12..<13)
        #expect(try test.lookUp("web0.example.com") == ["10.0.0.11"])
        #expect(try test.lookUp("web10.example.com") == [])
        #expect(try test.lookUp("web11.example.com") == ["10.0.0.12"])
        #expect(try test.lookUp("1.1.0.10.in-addr.arpa", .ptr) == [])
        #expect(try test.lookUp("web12.example.com") == [])
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
    }

    @Test mutating func theOnlyGuestMayBecomeATemplate() throws {
        try test.destroy(1..<20)
        try report(0..<1) { $0.isTemplate = true }
        #expect(test.state.zones.held.isEmpty && test.addressSets == 0)
    }
}
