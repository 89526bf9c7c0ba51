import ClusterState
import HostNetwork
import Inventory
import Problems
import Records
import Testing
import Zones

/// A heard IPv6 address belongs to its link, lasts no longer than its prefix or lease, and ends
/// when the VM no longer answers for it.
@Suite struct HeardIPv6Tests: WireTests {
    private static let own = "2001:db8:1:0:be24:11ff:fe00:64"
    private static let leased = "2001:db8:1::20"

    var hosts: ListeningHosts
    var alive = ["10.0.0.5", Self.own, Self.leased]

    init() throws { hosts = try ListeningHosts() }

    private var six: [String] { hosts.answer(100, .aaaa) }

    private mutating func boot(with ipv6: String? = Self.own) throws {
        try start()
        try advertise()
        try lease("10.0.0.5")
        if let ipv6 {
            try hosts.send([.linkLocalProbe, .neighbourDiscovery(try ip(ipv6))], from: 100)
        }
    }

    private mutating func advertise(valid: UInt32 = 86_400) throws {
        let prefix = RouterAdvertisement.Prefix(
            try #require(CIDR("2001:db8:1::/64")), validSeconds: valid, preferredSeconds: valid)
        try hosts.advertise([.init(router: try ip("fe80::1"), isDefault: true, prefixes: [prefix])])
    }

    private mutating func dhcp(
        _ kinds: DHCPv6Message.Kind..., of text: String = Self.leased, valid: UInt32 = 600,
        transaction: UInt32 = 1, from vmid: UInt32 = 100
    ) throws {
        let address = DHCPv6Message.Address(try ip(text), validSeconds: valid)
        let frames = kinds.map {
            PortFrame.dhcpv6(DHCPv6Message($0, transaction: transaction, addresses: [address]))
        }
        try hosts.send(frames, from: vmid)
    }

    // MARK: Asking

    @Test(arguments: [true, false])
    mutating func anAddressGoesHalfAMinuteAfterARebootAndReturnsWhenItAnswers(hasIPv6: Bool) throws
    {
        try boot()
        try wait(1_000)
        alive = ["10.0.0.5"]
        if hasIPv6 { try hosts.send([.linkLocalProbe], from: 100) }
        try lease("10.0.0.5")
        try wait(24)
        #expect(six == [Self.own])
        try wait(6)
        #expect(six == [] && hosts.answer(100) == ["10.0.0.5"] && codes == [])
        alive.append(Self.own)
        try wait(10)
        #expect(six == [Self.own])
    }

    @Test mutating func aSlowShutdownAndASlowRouterChangeNothing() throws {
        try boot()
        let index = hosts.state.index
        for (answering, seconds) in [(["10.0.0.5"], 20), ([], 200), (["10.0.0.5"], 22)] {
            alive = answering
            if seconds == 22 { try hosts.send([.linkLocalProbe], from: 100) }
            try wait(seconds)
        }
        alive.append(Self.own)
        try wait(60)
        #expect(six == [Self.own] && hosts.state.index <= index + 1)
    }

    @Test mutating func theSilenceOfTheWholeVMProvesNothingAndPausesGrow() throws {
        try boot()
        alive = []
        try wait(4_000)
        #expect(six == [Self.own] && codes == [])
        #expect((5...12).contains(hosts.questions.count { $0.isIPv6 }))
    }

    @Test mutating func anAddressThatAnswersCostsNoARPAndNoLogEntry() throws {
        try boot()
        try wait(200)
        let index = hosts.state.index
        try wait(4_000)
        #expect(hosts.state.index == index && hosts.questions.allSatisfy { $0.isIPv6 })
    }

    @Test mutating func theLastAddressStaysWithANotice() throws {
        let other = "2001:db8:1:0:9a1c:77e2:5b0d:e431"
        try mapIPv6()
        try start()
        try hosts.send([.neighbourDiscovery(try ip(Self.own))], from: 100)
        alive = [other]
        try hosts.send([.neighbourDiscovery(try ip(other))], from: 100)
        try wait(200)
        #expect(six == [Self.own] && codes == ["guest_address_silent"])
        try lease("10.0.0.5")
        try wait(1)
        #expect(six == [] && codes == [])
    }

    @Test mutating func nobodyIsAskedWithoutPermission() throws {
        hosts = try ListeningHosts(asks: false)
        try boot()
        alive = ["10.0.0.5"]
        try dhcp(.request, .reply)
        try wait(300)
        #expect(six == [Self.leased, Self.own])
        #expect(hosts.questions.isEmpty)
    }

    @Test mutating func whatAFormerGuestAgentReportedIsAskedForToo() throws {
        let reported = "2001:db8:1::9"
        hosts = try ListeningHosts()
        try start(["agent: 1"])
        try advertise()
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "\(reported)/64"])
        try hosts.agent(of: 100, says: nil)
        for answering in [["10.0.0.5", reported], [], ["10.0.0.5"], ["10.0.0.5", reported]] {
            alive = answering
            try hosts.send([.linkLocalProbe], from: 100)
            try wait(60)
            let isDead = answering == ["10.0.0.5"]
            #expect(six == (isDead ? [] : [reported]) && hosts.answer(100) == ["10.0.0.5"])
        }
    }

    @Test mutating func aFixedAddressReturnsBesideAnotherOne() throws {
        let both = ["2001:db8:1::10", "2001:db8:1::11"]
        try start(["agent: 1"])
        try advertise()
        try hosts.agent(of: 100, says: ["10.0.0.5/24"] + both.map { "\($0)/64" })
        try hosts.agent(of: 100, says: nil)
        for answering in [both, [both[1]], both] {
            alive = ["10.0.0.5"] + answering
            try hosts.send([.linkLocalProbe], from: 100)
            try wait(60)
            #expect(six == answering)
        }
    }

    // MARK: Link and prefix

    @Test(arguments: ["bridge=vmbr1", "bridge=vmbr0,tag=30"], [true, false])
    mutating func aMoveEndsItThoughTheVMStillHasIt(place: String, asks: Bool) throws {
        hosts = try ListeningHosts(asks: asks)
        try boot()
        let nic = "net0: virtio=\(ListeningHosts.mac(100)),"
        try hosts.write(100, [nic + place])
        try hosts.send([.neighbourDiscovery(try ip(Self.own))], from: 100)
        try wait(60)
        #expect(six == [] && hosts.answer(100) == ["10.0.0.5"])
        try hosts.write(100)
        try hosts.send([.neighbourDiscovery(try ip(Self.own))], from: 100)
        #expect(six == [Self.own])
    }

    @Test mutating func aStoppedVMLosesItWithItsTag() throws {
        try boot()
        try hosts.run(100, false)
        try hosts.write(100, ["net0: virtio=\(ListeningHosts.mac(100)),bridge=vmbr0,tag=30"])
        #expect(six == [] && hosts.answer(100) == ["10.0.0.5"])
    }

    @Test mutating func aMoveEndsALeaseToo() throws {
        try boot(with: nil)
        try dhcp(.request, .reply)
        try hosts.write(100, ["net0: virtio=\(ListeningHosts.mac(100)),bridge=vmbr1"])
        try dhcp(.renewal)
        #expect(six == [])
        try dhcp(.request, .reply)
        #expect(six == [Self.leased])
    }

    @Test(arguments: [true, false])
    mutating func aLeaseReturnsWithItsBridgeIfTheVMAnswers(answers: Bool) throws {
        try boot(with: nil)
        try dhcp(.request, .reply)
        try hosts.write(100, ["net0: virtio=\(ListeningHosts.mac(100)),bridge=vmbr1"])
        try wait(5)
        #expect(six == [])
        if !answers { alive = ["10.0.0.5"] }
        try hosts.write(100)
        try wait(5)
        #expect(six == (answers ? [Self.leased] : []))
        alive = ["10.0.0.5"]
        try wait(700)
        #expect(six == [] && codes == [])
    }

    @Test mutating func aMigrationIsNoMove() throws {
        try boot()
        try hosts.migrate(100)
        try wait(60)
        #expect(six == [Self.own])
    }

    @Test mutating func aPrefixThatRunsOutSparesALease() throws {
        try start()
        try advertise(valid: 100)
        try lease("10.0.0.5")
        try hosts.send([.neighbourDiscovery(try ip(Self.own))], from: 100)
        try dhcp(.request, .reply)
        try wait(99)
        #expect(six == [Self.leased, Self.own])
        try wait(2)
        #expect(six == [Self.leased] && codes == [])
        try advertise()
        #expect(six == [Self.leased, Self.own])
    }

    @Test mutating func whatAGuestReportsOutlastsItsPrefixAlsoThroughAStop() throws {
        try start(["agent: 1"])
        try advertise(valid: 100)
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "2001:db8:1::9/64", Self.own + "/64"])
        try wait(110)
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "2001:db8:1::9/64"])
        #expect(six == ["2001:db8:1::9"])
        try hosts.run(100, false)
        #expect(six == ["2001:db8:1::9"] && hosts.state.zones.brakes.isEmpty)
    }

    // MARK: DHCPv6

    @Test(arguments: [true, false])
    mutating func aLeaseLastsWhileItIsRenewed(asks: Bool) throws {
        hosts = try ListeningHosts(asks: asks)
        try boot(with: nil)
        try dhcp(.request, .reply)
        try wait(300)
        let index = hosts.state.index
        for _ in 0..<3 {
            try dhcp(.renewal)
            try wait(300)
        }
        #expect(six == [Self.leased] && hosts.state.index == index)
        try dhcp(.renewal, .repeatedRenewal)
        try wait(300)
        #expect(six == [Self.leased])
        alive = ["10.0.0.5"]
        try wait(95)
        #expect(six == [] && codes == [])
    }

    @Test mutating func aNewLeaseReplacesTheFormerAndAServerMayEndIt() throws {
        try boot(with: nil)
        try dhcp(.request, .reply)
        try dhcp(.request, .reply, of: "2001:db8:1::21")
        #expect(six == ["2001:db8:1::21"])
        try wait(1)
        try dhcp(.renewal, .reply, of: "2001:db8:1::21", valid: 0)
        #expect(six == [])
    }

    @Test mutating func aReleaseAtAShutdownKeepsTheNameUntilAnotherGuestLeasesTheAddress() throws {
        try mapIPv6()
        try boot(with: nil)
        try dhcp(.request, .reply, .release)
        try hosts.run(100, false)
        try wait(1_000)
        #expect(six == [Self.leased])
        try start([], 101)
        try dhcp(.request, .reply, from: 101)
        try wait(1)
        #expect(six == [] && hosts.answer(101, .aaaa) == [Self.leased])
    }

    @Test mutating func forgedMessagesTakeNothing() throws {
        try boot(with: nil)
        try dhcp(.request, .reply)
        try start([], 101)
        try lease("10.0.0.6", 101)
        try dhcp(.request, of: "2001:db8:1::21", from: 101)
        try dhcp(.reply, of: "2001:db8:1::21", transaction: 2, from: 101)
        try dhcp(.renewal, of: "2001:db9::1", from: 101)
        try dhcp(.renewal, from: 101)
        try dhcp(.request, .reply, from: 101)
        #expect(six == [Self.leased] && hosts.answer(101, .aaaa) == [])
        try hosts.run(101)
        try hosts.run(100, false)
        try dhcp(.renewal, from: 101)
        #expect(six == [Self.leased])
    }

    @Test mutating func aLeaseOfIPv6LeavesAFixedIPv4AddressAlone() throws {
        try start(Self.cloudInit)
        try dhcp(.request, .reply)
        #expect(hosts.answer(100) == ["10.0.0.9"] && six == [Self.leased])
    }
}
