import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Two guests that want one name, one address, or both.
@Suite struct TwinTests {
    private var test: StateUnderTest

    init() throws {
        test = try StateUnderTest { $0.graceSeconds = 600 }
        // Other guests, since the brake keeps the last records of a zone.
        try test.add(1..<9)
    }

    private func stop(_ guest: inout Guest) { guest.runState = .stopped }

    private func unplug(_ guest: inout Guest) { guest.interfaces[0].isLinkDown = true }

    private mutating func see(_ reports: GuestReport...) throws {
        try test.apply(.reportGuests(reports))
    }

    private func id(_ vmid: UInt32) throws -> GuestID {
        try #require(test.state.guests.keys.first { $0.vmid.number == vmid })
    }

    /// A stopped predecessor has the name and the address of the guest that runs.
    @Test(arguments: [(220, 221), (221, 220)])
    mutating func aStoppedTwinTakesNothingFromTheOneThatRuns(stopped: Int, running: Int) throws {
        try see(
            try test.report(stopped, "pihole", "10.20.0.53", change: stop),
            try test.report(running, "pihole", "10.20.0.53"))
        #expect(try test.lookUp("pihole.example.com") == ["10.20.0.53"])
        #expect(try test.lookUp("53.0.20.10.in-addr.arpa", .ptr) == ["pihole.example.com."])
        #expect(test.findings(running).isEmpty)
        let name = try StateUnderTest.name("pihole.example.com")
        #expect(test.findings(stopped) == [.nameHeld(name, by: try id(UInt32(running)))])
    }

    @Test mutating func aTwinWithAnotherAddressGetsTheNameWithItsOwn() throws {
        try see(
            try test.report(220, "pihole", "10.20.0.53", change: stop),
            try test.report(221, "pihole", "10.20.0.54"))
        #expect(try test.lookUp("pihole.example.com") == ["10.20.0.54"])
        #expect(try test.lookUp("53.0.20.10.in-addr.arpa", .ptr).isEmpty)
        #expect(try test.lookUp("54.0.20.10.in-addr.arpa", .ptr) == ["pihole.example.com."])
    }

    /// A clone or a restored backup runs with its network cable unplugged.
    @Test mutating func anUnpluggedCloneTakesNothingAway() throws {
        try see(
            try test.report(109, "app", "10.20.0.20", change: unplug),
            try test.report(110, "app", "10.20.0.20"),
            try test.report(111, "app-test", "10.20.0.20", change: unplug))
        #expect(try test.lookUp("app.example.com") == ["10.20.0.20"])
        #expect(try test.lookUp("app-test.example.com").isEmpty)
        #expect(try test.lookUp("20.0.20.10.in-addr.arpa", .ptr) == ["app.example.com."])
        #expect(test.findings(111) == [.addressHeld(by: try id(110))])
        // An unplugged guest without rivals is published as usual.
        try see(try test.report(112, "idle", "10.20.0.21", change: unplug))
        #expect(try test.lookUp("idle.example.com") == ["10.20.0.21"])
    }

    /// Terraform destroys a machine and makes it anew, with another VMID.
    @Test(arguments: ["10.20.0.112", "10.20.0.12"])
    mutating func aVMMadeAnewHasItsNameAtOnce(address: String) throws {
        try see(try test.report(102, "api", "10.20.0.12"))
        try see(try test.report(202, "api", address))
        #expect(try test.lookUp("api.example.com") == ["10.20.0.12"])
        try test.apply(.reportGone([try id(102)]))
        #expect(try test.lookUp("api.example.com") == [address])
        let last = address.split(separator: ".").last ?? ""
        #expect(try test.lookUp("\(last).0.20.10.in-addr.arpa", .ptr) == ["api.example.com."])
        #expect(test.findings(202).isEmpty)
    }

    @Test mutating func whatNobodyWantsStaysForTheGraceTime() throws {
        try see(try test.report(102, "api", "10.20.0.12"), try test.report(103, "db", "10.20.0.13"))
        try test.apply(.reportGone([try id(102), try id(103)]))
        // Another guest gets the address of `api`, and a stopped one the name of `db`.
        try see(
            try test.report(202, "new", "10.20.0.12"),
            try test.report(203, "db", "10.20.0.14", change: stop))
        #expect(try test.lookUp("new.example.com") == ["10.20.0.12"])
        #expect(try test.lookUp("api.example.com").isEmpty)
        #expect(try test.lookUp("db.example.com") == ["10.20.0.14"])
        try see(try test.report(104, "other", "10.20.0.15"))
        try test.apply(.reportGone([try id(104)]))
        try test.apply(.advance, after: 599)
        #expect(try test.lookUp("other.example.com") == ["10.20.0.15"])
        try test.apply(.advance, after: 1)
        #expect(try test.lookUp("other.example.com").isEmpty)
    }

    @Test mutating func aDestroyedGuestLeavesAServiceToTheOthers() throws {
        let serve = { (guest: inout Guest) in guest.settings.service = "www" }
        try see(
            try test.report(102, nil, "10.20.0.2", change: serve),
            try test.report(103, nil, "10.20.0.3", change: serve))
        try test.apply(.reportGone([try id(102)]))
        #expect(try test.lookUp("www.example.com") == ["10.20.0.3"])
        // Without another guest, both addresses stay for the grace time.
        try test.apply(.reportGone([try id(103)]))
        #expect(try test.lookUp("www.example.com") == ["10.20.0.2", "10.20.0.3"])
    }

    /// An alias goes to the guest that has its own name, whoever asked for the alias first.
    @Test mutating func anAliasGoesWithItsName() throws {
        let ask = { (guest: inout Guest) in guest.settings.aliases = ["shop"] }
        try see(try test.report(102, "early", "10.20.0.2", change: ask))
        try see(try test.report(103, "web", "10.20.0.3", change: ask))
        #expect(try test.lookUp("shop.example.com", .cname) == ["early.example.com."])
        try see(try test.report(102, "web", "10.20.0.2", change: ask))
        #expect(try test.lookUp("web.example.com") == ["10.20.0.3"])
        #expect(try test.lookUp("shop.example.com", .cname) == ["web.example.com."])
    }

    /// A guest that cannot have its name does not keep others from the address.
    @Test mutating func whoHasNoNameHoldsNoAddress() throws {
        let owner = try StateUnderTest.key("taken.example.com")
        let set = RecordSet(
            owner: owner.owner, type: .a, ttlSeconds: 300, data: [[10, 9, 9, 9]])
        try test.apply(.editRecords(RecordEdit([.init(owner, set, comment: "")])))
        try see(try test.report(102, "taken", "10.20.0.2"))
        try see(try test.report(103, "web", "10.20.0.2"))
        #expect(try test.lookUp("web.example.com") == ["10.20.0.2"])
        // The guest that had the address first has a name again.
        try test.apply(.editRecords(RecordEdit([.init(owner, nil, comment: "")])))
        #expect(try test.lookUp("taken.example.com") == ["10.20.0.2"])
        #expect(try test.lookUp("web.example.com").isEmpty)
    }

    // MARK: Levels

    @Test func theRunningOneOfTwinsIsPublished() throws {
        var cluster = try ClusterUnderTest()
        var old = try ClusterUnderTest.report(220, on: "pve1", "10.0.0.53")
        old.guest.runState = .stopped
        var new = try ClusterUnderTest.report(221, on: "pve1", "10.0.0.53")
        old.guest.name = "pihole"
        new.guest.name = "pihole"
        try cluster.apply(.reportGuests([old, new]), by: 1)
        let key = try StateUnderTest.key("pihole.example.com")
        #expect(cluster.state.zones.set(key)?.data == [[10, 0, 0, 53]])
        try cluster.restart()
        #expect(cluster.state.zones.set(key)?.data == [[10, 0, 0, 53]])
    }
}
