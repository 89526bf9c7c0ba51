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
            of: try #require(MACAddress("bc:24:11:00:00:64")), isStart: false, at: now)
        old = try #require(IPAddress("10.0.0.5"))
        new = try #require(IPAddress("10.0.0.6"))
    }

    private var heard: [String] { memory.heard.addresses.map { "\($0.address) \($0.evidence)" } }

    private mutating func hear(_ frames: PortFrame..., after seconds: Int = 0) {
        now += .seconds(seconds)
        memory.advance(to: now)
        for frame in frames { memory.record(frame, at: now, seconds: 1) }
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
        #expect(heard == ["10.0.0.5 lease"] && memory.heard.newest == old)
        hear(asking(new), .leaseGrant(new, transaction: 7, prefixLength: 24))
        #expect(heard == ["10.0.0.6 lease"] && memory.heard.newest == new)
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
        #expect(memory.nextChange(after: now) == nil && !memory.wantsAnswers(at: now))
        hear(.request(sender: new))
        hear(after: 299)
        #expect(heard.count == 2 && !memory.heard.isComplete)
        hear(after: 1)
        #expect(heard == ["10.0.0.6 request"] && memory.heard.isComplete)
    }

    @Test mutating func anAddressInUseStaysBesideANewOne() {
        hear(.request(sender: old))
        hear(.request(sender: new), after: 1_000)
        hear(.source(old), after: 100)
        hear(after: 200)
        #expect(heard.count == 2)
    }

    @Test mutating func aFloodOfAddressesIsBoundedAndKeepsTheLease() throws {
        hear(asking(old), .leaseGrant(old, transaction: 7, prefixLength: 24))
        for number in 1...200 {
            hear(.request(sender: try #require(IPAddress("10.0.1.\(number)"))))
        }
        #expect(heard.count == HeardAddress.limit && heard.first == "10.0.0.5 lease")
    }
}
