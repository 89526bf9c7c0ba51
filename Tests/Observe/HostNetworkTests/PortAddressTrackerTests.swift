import HostNetwork
import Inventory
import Testing

/// How the frames of one port are weighed over time.
@Suite struct PortAddressTrackerTests {
    private var now = ContinuousClock.now
    private var memory: PortAddressTracker
    private let old: IPAddress
    private let new: IPAddress

    init() throws {
        memory = PortAddressTracker(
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
        .dhcpRequest(address, transaction: 7, isRenewal: false, isFirmware: isFirmware)
    }

    @Test mutating func aLeaseNeedsTheGuestsOwnRequest() {
        hear(.dhcpAck(old, transaction: 7, prefixLength: 24))
        hear(asking(old), .dhcpAck(old, transaction: 8, prefixLength: 24))
        hear(.dhcpAck(new, transaction: 7, prefixLength: 24))
        #expect(heard.isEmpty)
        hear(.dhcpAck(old, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.5 grant"])
        hear(asking(new), .dhcpAck(new, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.6 grant"])
    }

    @Test mutating func aRefusalEndsOnlyTheLeaseThatWasAskedFor() {
        hear(asking(old), .dhcpAck(old, transaction: 7, prefixLength: 24))
        hear(.dhcpNak(transaction: 7))
        hear(asking(new), .dhcpNak(transaction: 7), .dhcpDecline(new))
        hear(.dhcpRequest(old, transaction: 7, isRenewal: false, isFirmware: false, server: 1))
        hear(.dhcpNak(transaction: 8, server: 1), .dhcpNak(transaction: 7, server: 2))
        #expect(heard == ["10.0.0.5 grant"] && memory.heard.checks[old] == nil)
        hear(asking(old), .dhcpNak(transaction: 7, server: 2))
        #expect(heard.isEmpty && memory.heard.leases.isEmpty)
        #expect(memory.heard.checks[old] == .leaseRunOut)
        hear(.dhcpAck(old, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.5 grant"] && memory.heard.checks[old] == nil)
    }

    @Test mutating func aRefusalLeavesAFixedAddress() {
        hear(.arpRequest(sender: old), asking(old), .dhcpNak(transaction: 7))
        #expect(heard == ["10.0.0.5 request"] && memory.heard.checks.isEmpty)
    }

    @Test mutating func aRapidCommitIsALease() {
        hear(.dhcpOther, .dhcpAck(old, transaction: 7, prefixLength: 24))
        #expect(heard.isEmpty)
        hear(
            .dhcpRapidCommitDiscover(transaction: 7),
            .dhcpAck(old, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.5 grant"])
    }

    @Test mutating func aRenewalLeavesWhatIsInUseAndANewLeaseDoesNot() {
        hear(.arpRequest(sender: old))
        hear(.dhcpRequest(new, transaction: 7, isRenewal: true, isFirmware: false), after: 60)
        #expect(heard == ["10.0.0.5 request", "10.0.0.6 lease"])
        hear(asking(new), .arpRequest(sender: new))
        #expect(heard == ["10.0.0.6 lease"])
    }

    @Test mutating func theLeaseOfFirmwareIsNotTheSystems() {
        hear(asking(old, isFirmware: true), .dhcpAck(old, transaction: 7, prefixLength: 24))
        hear(.arpRequest(sender: old), .gratuitousARP(old))
        #expect(heard.isEmpty)
    }

    @Test mutating func aSourceCountsInTheSecondSample() {
        hear(.packetSource(old), .packetSource(old))
        #expect(heard.isEmpty && !memory.wantsSample(at: now))
        hear(.packetSource(old), after: 10)
        #expect(heard == ["10.0.0.5 traffic"])
    }

    @Test mutating func silenceRemovesNothingAndAnotherAddressDoes() {
        hear(.arpRequest(sender: old))
        hear(after: 86_400)
        #expect(heard == ["10.0.0.5 request"])
        #expect(memory.nextDeadline(after: now) == nil && !memory.wantsDHCPReplies(at: now))
        memory.setChecks(
            PortChecks(changeChecks: [
                AddressChangeCheck(key: "net0", tag: nil, old: old, newAddresses: [new])
            ]))
        hear(.arpRequest(sender: new))
        hear(after: 299)
        #expect(heard.count == 2 && memory.heard.missing.isEmpty && memory.wantsSample(at: now))
        hear(after: 1)
        #expect(heard == ["10.0.0.6 request"] && memory.heard.missing == [old])
    }

    @Test mutating func anAddressInUseStaysBesideANewOne() {
        memory.setChecks(
            PortChecks(changeChecks: [
                AddressChangeCheck(key: "net0", tag: nil, old: old, newAddresses: [new])
            ]))
        hear(.arpRequest(sender: new))
        hear(after: 60)
        #expect(memory.heard.unconfirmedChanges.map(\.old) == [old])
        hear(.packetSource(old), after: 100)
        hear(after: 200)
        #expect(
            heard.count == 2 && memory.heard.unconfirmedChanges.isEmpty
                && memory.heard.missing.isEmpty)
    }

    @Test mutating func manyMachinesBehindAGuestChangeNothingOnceTheListIsFull() throws {
        let mac = try #require(MACAddress("02:00:00:00:00:99"))
        var lists: Set<[String]> = []
        for number in 1...50 {
            hear(
                .arpRequestFromOtherMAC(sender: try #require(IPAddress("10.0.1.\(number)")), mac),
                after: 1)
            lists.insert(heard)
        }
        hear(.arpRequest(sender: old))
        #expect(lists.count == HeardAddress.limit && heard.first == "10.0.0.5 request")
    }

    @Test mutating func aFloodOfAddressesIsBoundedAndKeepsTheLease() throws {
        hear(asking(old), .dhcpAck(old, transaction: 7, prefixLength: 24))
        for number in 1...200 {
            hear(.arpRequest(sender: try #require(IPAddress("10.0.1.\(number)"))))
        }
        #expect(heard.count == HeardAddress.limit && heard.first == "10.0.0.5 grant")
    }
}
