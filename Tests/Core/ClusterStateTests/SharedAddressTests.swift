import ClusterState
import Inventory
import Testing

/// An address with the prefix of its network that moves between guests, as keepalived's does.
@Suite struct SharedAddressTests {
    private var test: StateUnderTest

    init() throws {
        test = try StateUnderTest()
        try report(1, "10.0.0.11", "10.0.0.10")
        try report(2, "10.0.0.12")
    }

    private mutating func report(_ vmid: Int, _ addresses: String..., configured: String = "")
        throws
    {
        let report = try test.report(vmid) { guest in
            guest.interfaces[0].addresses = [InterfaceAddress(configured + "/24")].compactMap(
                \.self
            )
            .map { GuestAddress($0, origin: .cloudInit) }
            guest.interfaces[0].add(
                seen: addresses.compactMap { InterfaceAddress($0 + "/24") }
                    .map { GuestAddress($0, origin: .agent) })
        }
        try test.apply(.reportGuests([report]))
    }

    private var answers: [[String]] {
        get throws { [try test.lookUp("web1.example.com"), try test.lookUp("web2.example.com")] }
    }

    @Test(arguments: [true, false])
    mutating func onceItHasMovedItIsInNeitherName(isLossSeenFirst: Bool) throws {
        if isLossSeenFirst { try report(1, "10.0.0.11") }
        try report(2, "10.0.0.12", "10.0.0.10")
        try report(1, "10.0.0.11")
        #expect(try answers == [["10.0.0.11"], ["10.0.0.12"]])
        try test.restart()
        try test.apply(.advance, after: 90 * 86_400)
        try test.configure { $0.isClassless = true }
        #expect(try answers == [["10.0.0.11"], ["10.0.0.12"]])
        try report(2, "10.0.0.12")
        try report(1, "10.0.0.11", "10.0.0.10")
        #expect(try answers == [["10.0.0.11"], ["10.0.0.12"]])
    }

    @Test mutating func aConfiguredAddressAlwaysCounts() throws {
        try report(1, "10.0.0.11")
        try report(2, "10.0.0.12", "10.0.0.10", configured: "10.0.0.10")
        #expect(try answers == [["10.0.0.11"], ["10.0.0.10", "10.0.0.12"]])
    }

    @Test mutating func anOnlyAddressCountsAndStaysTheGuestsOwn() throws {
        try report(1, "10.0.0.11")
        try report(2, "10.0.0.12", "10.0.0.10")
        try report(2, "10.0.0.10")
        #expect(try answers == [["10.0.0.11"], ["10.0.0.10"]])
        try report(2, "10.0.0.10", "10.0.0.13")
        #expect(try answers == [["10.0.0.11"], ["10.0.0.10", "10.0.0.13"]])
    }

    @Test mutating func borrowingAnAddressDoesNotTakeItFromItsHolder() throws {
        try report(2, "10.0.0.12", "10.0.0.10")
        try report(2, "10.0.0.12")
        #expect(try answers == [["10.0.0.10", "10.0.0.11"], ["10.0.0.12"]])
    }
}
