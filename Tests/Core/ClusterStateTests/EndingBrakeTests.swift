import ClusterState
import Inventory
import Planning
import Records
import Testing
import Zones

/// No brake counts an address that ends with its prefix or lease, or that returns.
@Suite struct EndingBrakeTests {
    private static let old = "2001:db8:1::"
    private static let new = "2001:db8:2::"
    private static let local = "fd00::"
    private static let four = "10.0.0."
    private var test: StateUnderTest

    init() throws {
        test = try StateUnderTest { settings in
            settings.naming.mappings[0].networks += [Self.old, Self.local].compactMap {
                CIDR($0 + "/64")
            }
            settings.reverseNetworks = settings.naming.mappings[0].networks
            settings.providers = ["dns": ProviderSettings()]
        }
    }

    /// Reports guests with an address in each prefix. Those from 30 on are stopped.
    private mutating func report(_ vmids: Range<Int>, _ has: [String], ended: [String] = []) throws
    {
        for vmid in vmids {
            let found = { (prefixes: [String]) in
                prefixes.compactMap {
                    InterfaceAddress("\($0)\(vmid + 1)/\($0 == Self.four ? 8 : 64)")
                }.map { GuestAddress($0, origin: .agent) }
            }
            let report = try test.report(vmid) { guest in
                guest.runState = vmid < 30 ? .running : .stopped
                guest.settings.aliases = ["alias\(vmid)"]
                guest.interfaces[0].addresses = found(has)
                guest.interfaces[0].ended = found(ended).map { EndedAddress($0, .prefixEnded) }
            }
            try test.apply(.reportGuests([report]))
        }
    }

    /// Reports the guests, and expects changes that count neither here nor at the provider.
    private mutating func expectUncounted(
        _ vmids: Range<Int>, _ has: [String], ended: [String] = []
    ) throws {
        let before = test.state.zones.contents
        let ledger = try #require(test.state.providers["dns"])
        let written = WriteReport(
            provider: "dns", zone: "", plannedAtIndex: test.state.index,
            done: Array(ledger.pending.keys), counted: 0)
        try test.apply(.recordWrites(written))
        try report(vmids, has, ended: ended)
        let zones = test.state.zones
        let changed = Set(before.filter { zones.set($0.key) != $0 }.map(\.key))
        #expect(zones.brakes.isEmpty && Set(zones.contents) != Set(before))
        #expect(changed.isSubset(of: test.state.providers["dns"]?.sightings ?? []))
    }

    @Test(arguments: [false, true])
    mutating func aPrefixIsReplacedAndReturns(hasULA: Bool) throws {
        let rest = hasULA ? [Self.four, Self.local] : [Self.four]
        try report(0..<40, rest + [Self.old])
        try expectUncounted(0..<10, rest + [Self.old, Self.new])
        try expectUncounted(0..<20, rest + [Self.new], ended: [Self.old])
        try expectUncounted(20..<40, rest, ended: [Self.old])
        try test.restart()
        try expectUncounted(0..<30, rest + [Self.new])
        try expectUncounted(0..<30, rest + [Self.old], ended: [Self.new])
        try expectUncounted(30..<40, rest + [Self.old])
    }

    @Test mutating func addressesOfASecondRouterRunOut() throws {
        try report(0..<30, [Self.four, Self.local])
        try expectUncounted(0..<30, [Self.four, Self.local, Self.old])
        try expectUncounted(0..<30, [Self.four, Self.local])
    }

    @Test mutating func theLossOfTheLastIPv6AddressCounts() throws {
        try report(0..<30, [Self.four, Self.old])
        try report(0..<30, [Self.four])
        #expect(try test.lookUp("web29.example.com", .aaaa) == [Self.old + "30"])
    }

    @Test mutating func aliasesAndInheritedNamesGoWithTheAddress() throws {
        try report(30..<40, [Self.four, Self.new])
        try expectUncounted(30..<40, [Self.new], ended: [Self.four])
        #expect(try test.lookUp("alias30.example.com", .cname).isEmpty)
        let id = try #require(test.state.guest(numbered: 30)).guest.id
        let shown = try #require(test.state.ipamGuest(id))
        #expect(shown.interfaces[0].addresses.map { shown.hasEndedName($0) } == [true])
        #expect(shown.endedAddresses.map(\.description) == ["10.0.0.31"])
    }

    @Test mutating func anAddressThatIsOnlyMissingStillCounts() throws {
        try report(0..<40, [Self.four, Self.old])
        try report(0..<40, [], ended: [Self.old])
        #expect(test.addressSets == 35)
        #expect(try test.lookUp("web39.example.com", .aaaa).isEmpty)
        #expect(try test.lookUp("alias39.example.com", .cname) == ["web39.example.com."])
    }
}
