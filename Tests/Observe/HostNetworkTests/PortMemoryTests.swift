import HostNetwork
import Inventory
import Testing

/// How the frames of one port are weighed over time.
@Suite struct PortMemoryTests {
    private var now = ContinuousClock.now
    private var memory: PortMemory
    private let old: IPAddress
    private let new: IPAddress

    init() throws {
        memory = PortMemory(
            of: try #require(MACAddress("bc:24:11:00:00:64")), at: now)
        old = try #require(IPAddress("10.0.0.5"))
        new = try #require(IPAddress("10.0.0.6"))
    }

    private var heard: [String] { memory.heard.addresses.map { "\($0.address) \($0.evidence)" } }

    private mutating func hear(_ frames: PortFrame..., after seconds: Int = 0) {
        now += .seconds(seconds)
        for frame in frames { memory.record(frame, at: Moment(now, seconds: 1)) }
        #expect(memory.advance(to: Moment(now, seconds: 1)).isEmpty)
    }

    private func asking(_ address: IPAddress, isFirmware: Bool = false) -> PortFrame {
        .leaseRequest(address, transaction: 7, isRenewal: false, isFirmware: isFirmware)
    }

    @Test mutating func aLeaseNeedsTheGuestsOwnRequest() {
        hear(.leaseGrant(old, transaction: 7, prefixLength: 24))
        hear(asking(old), .leaseGrant(old, transaction: 8, prefixLength: 24))
        hear(.leaseGrant(new, transaction: 7, prefixLength: 24))
        #expect(heard.isEmpty)
        hear(.leaseGrant(old, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.5 grant"])
        hear(asking(new), .leaseGrant(new, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.6 grant"])
    }

    @Test mutating func aRefusalEndsOnlyTheLeaseThatWasAskedFor() {
        hear(asking(old), .leaseGrant(old, transaction: 7, prefixLength: 24))
        hear(.leaseRefusal(transaction: 7))
        hear(asking(new), .leaseRefusal(transaction: 7), .leaseDecline(new))
        hear(.leaseRequest(old, transaction: 7, isRenewal: false, isFirmware: false, server: 1))
        hear(.leaseRefusal(transaction: 8, server: 1), .leaseRefusal(transaction: 7, server: 2))
        #expect(heard == ["10.0.0.5 grant"] && memory.heard.checks[old] == nil)
        hear(asking(old), .leaseRefusal(transaction: 7, server: 2))
        #expect(heard.isEmpty && memory.heard.leases.isEmpty)
        #expect(memory.heard.checks[old] == .leaseRunOut)
        hear(.leaseGrant(old, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.5 grant"] && memory.heard.checks[old] == nil)
    }

    @Test mutating func aRefusalLeavesAFixedAddress() {
        hear(.request(sender: old), asking(old), .leaseRefusal(transaction: 7))
        #expect(heard == ["10.0.0.5 request"] && memory.heard.checks.isEmpty)
    }

    @Test mutating func aRapidCommitIsALease() {
        hear(.leaseSearch, .leaseGrant(old, transaction: 7, prefixLength: 24))
        #expect(heard.isEmpty)
        hear(.rapidSearch(transaction: 7), .leaseGrant(old, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.5 grant"])
    }

    @Test mutating func aRenewalLeavesWhatIsInUseAndANewLeaseDoesNot() {
        hear(.request(sender: old))
        hear(.leaseRequest(new, transaction: 7, isRenewal: true, isFirmware: false), after: 60)
        #expect(heard == ["10.0.0.5 request", "10.0.0.6 lease"])
        hear(asking(new), .request(sender: new))
        #expect(heard == ["10.0.0.6 lease"])
    }

    @Test mutating func theLeaseOfFirmwareIsNotTheSystems() {
        hear(asking(old, isFirmware: true), .leaseGrant(old, transaction: 7, prefixLength: 24))
        hear(.request(sender: old), .announcement(old))
        #expect(heard.isEmpty)
    }

    @Test mutating func aSourceCountsInTheSecondSample() {
        hear(.source(old), .source(old))
        #expect(heard.isEmpty && !memory.wantsSample(at: now))
        hear(.source(old), after: 10)
        #expect(heard == ["10.0.0.5 traffic"])
    }

    @Test mutating func silenceRemovesNothingAndAnotherAddressDoes() {
        hear(.request(sender: old))
        hear(after: 86_400)
        #expect(heard == ["10.0.0.5 request"])
        #expect(memory.nextChange(after: now) == nil && !memory.wantsDHCPReplies(at: now))
        memory.hold(
            PortOrders(changeChecks: [
                AddressChangeCheck(key: "net0", tag: nil, old: old, newAddresses: [new])
            ]))
        hear(.request(sender: new))
        hear(after: 299)
        #expect(heard.count == 2 && memory.heard.missing.isEmpty && memory.wantsSample(at: now))
        hear(after: 1)
        #expect(heard == ["10.0.0.6 request"] && memory.heard.missing == [old])
    }

    @Test mutating func anAddressInUseStaysBesideANewOne() {
        memory.hold(
            PortOrders(changeChecks: [
                AddressChangeCheck(key: "net0", tag: nil, old: old, newAddresses: [new])
            ]))
        hear(.request(sender: new))
        hear(after: 60)
        #expect(memory.heard.unconfirmedChanges.map(\.old) == [old])
        hear(.source(old), after: 100)
        hear(after: 200)
        #expect(
            heard.count == 2 && memory.heard.unconfirmedChanges.isEmpty
                && memory.heard.missing.isEmpty)
    }

    @Test mutating func manyMachinesBehindAGuestChangeNothingOnceTheListIsFull() throws {
        let mac = try #require(MACAddress("02:00:00:00:00:99"))
        var lists: Set<[String]> = []
        for number in 1...50 {
            hear(.otherRequest(sender: try #require(IPAddress("10.0.1.\(number)")), mac), after: 1)
            lists.insert(heard)
        }
        hear(.request(sender: old))
        #expect(lists.count == HeardAddress.limit && heard.first == "10.0.0.5 request")
    }

    @Test mutating func aFloodOfAddressesIsBoundedAndKeepsTheLease() throws {
        hear(asking(old), .leaseGrant(old, transaction: 7, prefixLength: 24))
        for number in 1...200 {
            hear(.request(sender: try #require(IPAddress("10.0.1.\(number)"))))
        }
        #expect(heard.count == HeardAddress.limit && heard.first == "10.0.0.5 grant")
    }
}
