import ClusterState
import Inventory
import Planning
import Records
import Testing
import Zones

/// The brake in our own zones.
@Suite struct ZoneBrakeTests {
    @Test func sixHundredOfTwoThousandStay() throws {
        var test = try StateUnderTest()
        try test.add(0..<2_000)
        let serials = test.state.zones.serials
        try test.blank(0..<600)
        #expect(test.changes.isEmpty && test.state.zones.serials == serials)
        #expect(test.addressSets == 2_000)
        let held = test.state.zones.held
        #expect(held.map(\.apex.description) == ["10.in-addr.arpa.", "example.com."])
        for zone in held {
            #expect(zone.sets.count == 600 && zone.sets.allSatisfy { $0.wanted == nil })
            #expect(zone.sets.map(\.key) == zone.sets.map(\.key).sorted())
            #expect(zone.reason == .tooMany(asked: 600, entries: 2_000, allowed: 100))
            #expect(zone.sinceSeconds == test.time)
        }
        // Nothing was removed within the hour, so waiting does not help.
        #expect(test.state.zones.nextDueSeconds == nil)
    }

    @Test func aThirdInEveryCycleGetsNowhere() throws {
        var test = try StateUnderTest()
        try test.add(0..<500)
        var left = 500
        for cycle in 0..<10 {
            try test.blank(500 - left..<500 - left + left * 29 / 100)
            left -= left * 29 / 100
            try test.apply(.advance, after: cycle.isMultiple(of: 2) ? 10 : 4_000)
            #expect(test.addressSets == 500)
        }
    }

    @Test func theWindowRollsWithTheClockOfTheCommands() throws {
        var test = try StateUnderTest()
        try test.add(0..<10)
        let start = test.time
        try test.blank(0..<3)
        try test.apply(.advance, after: 600)
        try test.blank(3..<6)
        #expect(test.addressSets == 7)
        #expect(
            test.state.zones.held.map(\.reason).first
                == .tooMany(asked: 6, entries: 10, allowed: 5))
        // The three earlier removals count for an hour.
        let due = try #require(test.state.nextDueSeconds)
        #expect(due == start + 1 + Brake.windowSeconds)
        try test.apply(.advance, after: due - test.time - 1)
        #expect(test.addressSets == 7 && test.state.nextDueSeconds == due)
        try test.apply(.advance)
        #expect(test.addressSets == 4 && test.state.zones.held.isEmpty)
        #expect(test.state.zones.nextDueSeconds == nil)
    }

    @Test func aPersonLetsEverythingThrough() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        try test.blank(0..<15)
        try test.apply(.releaseBrake(.provider("powerdns", zone: "example.com")))
        #expect(test.addressSets == 20)
        try test.apply(.releaseBrake(.zones))
        #expect(test.addressSets == 5 && test.state.zones.held.isEmpty)
        #expect(test.changes.map(\.apex.description) == ["10.in-addr.arpa.", "example.com."])
        // Forced changes do not count.
        #expect(test.state.zones.brakes.isEmpty)
        try test.blank(15..<19)
        #expect(test.addressSets == 1)
        try test.blank(19..<20)
        try test.apply(.releaseBrake(.zones))
        #expect(test.addressSets == 0)
    }

    @Test func aRestartInTheMiddleChangesNothing() throws {
        var test = try StateUnderTest()
        try test.add(0..<20)
        try test.blank(0..<3)
        try test.blank(3..<15)
        let zones = test.state.zones.zones
        let held = test.state.zones.held
        let due = test.state.nextDueSeconds
        try test.restart()
        #expect(test.state.zones.zones == zones && test.state.zones.held == held)
        #expect(test.state.nextDueSeconds == due && due != nil)
        try test.add(3..<12)
        try test.restart()
        #expect(test.state.zones.held.map(\.sets.count) == [3, 3])
        try test.apply(.advance, after: 3_600)
        #expect(test.addressSets == 14 && test.state.zones.held.isEmpty)
    }

    @Test func settingsThatTakeTooMuchAreHeldToo() throws {
        var test = try StateUnderTest()
        try test.add(0..<200)
        let network = try #require(CIDR("10.0.0.0/24"))
        try test.configure { $0.naming.selection.skipped = [network] }
        #expect(test.addressSets == 200 && test.state.zones.held.map(\.sets.count) == [200, 200])
        try test.restart()
        try test.apply(
            .reportHosts([Host(name: "pve1", addresses: [try #require(IPAddress("10.9.0.1"))])]))
        #expect(test.addressSets == 201 && test.state.zones.held.map(\.sets.count) == [200, 200])
        try test.configure { $0.naming.selection.skipped = [] }
        #expect(test.addressSets == 201 && test.state.zones.held.isEmpty)
    }

    @Test func otherTTLsAreTheOperatorsAct() throws {
        var test = try StateUnderTest()
        try test.add(0..<50)
        try test.configure { $0.zones.times.guest = 120 }
        let set = test.state.zones.set(try StateUnderTest.key("web7.example.com"))
        #expect(set?.ttlSeconds == 120 && test.state.zones.brakes.isEmpty)
    }

    @Test func aZoneThatLeavesTakesItsNamesAlong() throws {
        var test = try StateUnderTest()
        try test.add(0..<50)
        try test.configure {
            $0.naming.zones = []
            $0.reverseNetworks = []
        }
        #expect(test.state.zones.zones.isEmpty && test.state.zones.brakes.isEmpty)
    }
}
