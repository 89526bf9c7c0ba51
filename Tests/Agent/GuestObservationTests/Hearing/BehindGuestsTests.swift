import ClusterState
import HostNetwork
import Inventory
import Testing

/// An IPv4 address that a guest's MAC address uses, and that is not its own, counts as a device's.
@Suite struct BehindGuestsTests: WireTests {
    var hosts: ListeningHosts
    var alive = ["10.0.0.5", "10.0.0.6"]

    init() throws { hosts = try ListeningHosts() }

    private var pool: ClaimPool { get throws { ClaimPool(try #require(CIDR("10.0.0.0/24"))) } }

    /// Starts VM 100 at 10.0.0.5 and VM 101 at 10.0.0.6, both with a guest agent.
    private mutating func startNodes() throws {
        for (vmid, address) in zip(UInt32(100)..., alive) {
            try start(["agent: 1"], vmid)
            try hosts.agent(of: vmid, says: ["\(address)/24"])
        }
    }

    private mutating func announce(_ numbers: ClosedRange<Int>, from vmid: UInt32 = 100) throws {
        try hosts.send(numbers.map { .gratuitousARP(try ip("10.0.0.\($0)")) }, from: vmid)
    }

    private mutating func reply(for numbers: ClosedRange<Int>) throws {
        let frames = try numbers.map {
            PortFrame.arpReply(sender: try ip("10.0.0.\($0)"), to: try ip("10.0.0.1"))
        }
        try hosts.send(frames, from: 100)
    }

    private func uses(_ number: Int) throws -> [String] {
        let entry = hosts.state.addressTable.entry(of: ScopedAddress(try ip("10.0.0.\(number)")))
        return ([entry.holder].compactMap(\.self) + entry.others).map(\.description)
    }

    /// What a claim would get from an address on, after a restart of pipam.
    private func nextFree(from number: Int = 10) throws -> String? {
        var copy = hosts
        copy.state = try ReplicatedState(snapshot: hosts.state.snapshot())
        let request = ClaimRequest(
            pool: try pool, key: .token("next"),
            range: AddressRange(text: "10.0.0.\(number)-10.0.0.254"), strategy: .sequential)
        try copy.apply(.claim(request))
        return copy.state.claim(of: request.key, in: request.pool)?.address.description
    }

    private mutating func pass(minutes: Int) throws {
        hosts.skip(60 * minutes)
        try hosts.apply(.advance)
    }

    @Test mutating func aGuestAgentHidesNoAddress() throws {
        try startNodes()
        try announce(10...10)
        #expect(try nextFree() == "10.0.0.11")
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == [])
    }

    @Test mutating func itOutlastsAStopByThirtyDays() throws {
        try start()
        try speak("10.0.0.5")
        try speak("10.0.0.10")
        try hosts.run(100, false)
        try pass(minutes: 30 * 1_440)
        #expect(try uses(10) == ["something behind net0 of guest 100"])
        #expect(try nextFree() == "10.0.0.11")
        try pass(minutes: 1_440)
        #expect(try nextFree() == "10.0.0.10")
    }

    @Test mutating func itEndsWithItsGuestButNotWithItsNIC() throws {
        try startNodes()
        try announce(10...10)
        try announce(11...11, from: 101)
        try hosts.destroy(100)
        #expect(try nextFree() == "10.0.0.10" && nextFree(from: 11) == "10.0.0.12")
        try hosts.run(101, false)
        try hosts.write(101, ["net0: virtio=BC:24:11:00:09:09,bridge=vmbr0"])
        #expect(try nextFree(from: 11) == "10.0.0.12")
        #expect(try nextFree(from: 6) == "10.0.0.7")
        try hosts.destroy(101)
        #expect(try nextFree(from: 11) == "10.0.0.11" && nextFree(from: 6) == "10.0.0.6")
    }

    @Test mutating func anOwnAddressIsFreeOnceItIsLeftThoughFramesComeEarlyOrLate() throws {
        try startNodes()
        try speak("10.0.0.10")
        try hosts.agent(of: 100, says: ["10.0.0.10/24"])
        #expect(try uses(10) == ["guest 100"])
        try hosts.agent(of: 100, says: ["10.0.0.5/24"])
        try wait(3)
        try speak("10.0.0.10")
        #expect(try nextFree() == "10.0.0.10")
        try wait(10)
        try speak("10.0.0.10")
        #expect(try nextFree() == "10.0.0.11")
    }

    @Test mutating func aLoadBalancerMovesFortyAddressesWithoutANotice() throws {
        alive += ["10.0.0.7", "10.0.0.8", "10.0.0.9"]
        try startNodes()
        for vmid in [UInt32(100), 101, 100, 102, 103, 104, 101] {
            try announce(10...49, from: vmid)
            #expect(try uses(49) == ["something behind net0 of guest \(vmid)"])
            #expect(try nextFree() == "10.0.0.50" && codes == [])
            try wait(2)
        }
    }

    @Test mutating func twoGuestsThatBothUseItCostFewLogEntries() throws {
        try startNodes()
        let index = hosts.state.index
        for turn in UInt32(0)..<360 {
            try speak("10.0.0.10", 100 + turn % 2)
            hosts.skip(10)
        }
        #expect(hosts.state.index - index < 30)
    }

    @Test mutating func repliesCountUnlessTheGuestAnswersForNearlyAll() throws {
        try startNodes()
        try reply(for: 6...49)
        #expect(try nextFree() == "10.0.0.50" && uses(6) == ["guest 101"] && codes == [])
        try reply(for: 50...128)
        #expect(try nextFree() == "10.0.0.10" && codes == ["too_many_devices"])
    }

    @Test mutating func aFloodTakesNothingFromOtherGuestsOrFromDevices() throws {
        try startNodes()
        try announce(10...49)
        try announce(50...250, from: 101)
        let mac = try #require(MACAddress("02:00:00:00:00:01"))
        try hosts.hear(Device(try ip("10.0.0.50"), mac: mac, isReply: false))
        #expect(try nextFree() == "10.0.0.51" && codes == ["too_many_devices"])
    }

    @Test mutating func itTakesNothingFromAHolder() throws {
        try startNodes()
        try speak("10.0.0.6")
        #expect(try uses(6) == ["guest 101", "something behind net0 of guest 100"])
        #expect(hosts.answer(101) == ["10.0.0.6"] && hosts.answer(100) == ["10.0.0.5"])
    }

    @Test(arguments: ["g100", "g101"], [true, false])
    mutating func aClaimLastsWhileItsOwnGuestUsesTheAddress(name: String, isDestroyed: Bool) throws
    {
        try startNodes()
        var request = ClaimRequest(
            pool: try pool, key: .token("second"), strategy: .exactly(try ip("10.0.0.10")),
            followsGuest: true)
        request.guest = ClaimedGuest(name: name, at: .lone)
        try hosts.apply(.claim(request))
        for _ in 0..<3 {
            try announce(10...10)
            try pass(minutes: 20 * 1_440)
        }
        #expect(hosts.state.claims.count == (name == "g100" ? 1 : 0))
        if isDestroyed { try hosts.destroy(100) } else { try pass(minutes: 11 * 1_440) }
        try pass(minutes: 11)
        #expect(hosts.state.claims.isEmpty)
    }
}
