import ClusterState
import HostNetwork
import Inventory
import Migration
import Problems
import Testing

/// When a guest is asked for a sighting behind it, and what its silence ends.
@Suite struct OldEvidenceTests: WireTests {
    var hosts: ListeningHosts
    var alive = ["10.0.0.5", "10.0.0.6"]

    init() throws { hosts = try ListeningHosts() }

    private var pool: ClaimPool { get throws { ClaimPool(try #require(CIDR("10.0.0.0/24"))) } }

    /// Starts VM 100 at 10.0.0.5 with 10.0.0.10 behind it, and lets its first hour pass.
    private mutating func startServer() throws {
        try start()
        try speak("10.0.0.5")
        try wait(700)
        try hosts.send([.gratuitousARP(try ip("10.0.0.10"))], from: 100)
        try pass(3_600)
    }

    private mutating func restart() throws {
        try hosts.run(100, false)
        try hosts.run(100)
        try speak("10.0.0.5")
    }

    /// Lets time pass. 10.0.0.10 is no address of VM 100's unless `alive` has it.
    private mutating func pass(_ seconds: Int) throws {
        try hosts.pass(seconds) { [alive] vmid, target in
            alive.contains("\(target)") || vmid == 101 && "\(target)" == "10.0.0.10"
        }
    }

    private mutating func scan() throws {
        try hosts.scan { [alive] _, target in alive.contains("\(target)") }
    }

    private func isUsed(_ text: String = "10.0.0.10") throws -> Bool {
        hosts.state.addressTable.entry(of: ScopedAddress(try ip(text))).holder != nil
    }

    private mutating func claim(confirms: Bool = false, _ key: String, name: String? = nil) throws {
        var request = ClaimRequest(
            pool: try pool, key: .token(key),
            strategy: .exactly(try ip("10.0.0.10")), followsGuest: name != nil)
        request.guest = name.map { ClaimedGuest(name: $0, at: .lone) }
        try hosts.apply(.claim(request))
        guard confirms else { return }
        try hosts.apply(
            .settleClaim(ClaimAction(.confirm, pool: request.pool, key: request.key)))
    }

    @Test(arguments: [true, false])
    mutating func aRestartEndsItAfterTenMinutesIfHostsAsk(asks: Bool) throws {
        hosts = try ListeningHosts(asks: asks)
        try startServer()
        try restart()
        try pass(595)
        #expect(try isUsed() && hosts.sightings.sent.isEmpty)
        try pass(10)
        #expect(try isUsed() == !asks && hosts.sightings.sent.isEmpty == !asks)
        try scan()
        #expect(try !isUsed())
    }

    @Test mutating func aServiceThatStartsLateKeepsItsAddress() throws {
        try startServer()
        try restart()
        try pass(500)
        alive.append("10.0.0.10")
        try pass(200)
        alive.removeLast()
        try pass(7_200)
        #expect(try isUsed())
    }

    @Test mutating func aRestartOfPipamIsNoCauseAndForgetsNone() throws {
        try startServer()
        for isRestarted in [false, true] {
            if isRestarted { try restart() }
            hosts.stop()
            hosts.state = try ReplicatedState(snapshot: hosts.state.snapshot())
            try hosts.start()
            try pass(700)
            #expect(try isUsed() == !isRestarted)
        }
    }

    @Test mutating func aGuestThatAnswersNowhereIsAskedUntilItDoes() throws {
        try startServer()
        try restart()
        alive = []
        try pass(700)
        try scan()
        #expect(try isUsed())
        alive = ["10.0.0.5"]
        try pass(200)
        #expect(try !isUsed())
    }

    @Test mutating func aStoppedGuestIsNotAsked() throws {
        try startServer()
        try hosts.run(100, false)
        try scan()
        #expect(try isUsed())
    }

    @Test mutating func aMacvlanIsAskedAtItsOwnMACAddressAndVLAN() throws {
        try startServer()
        try hosts.sendFromMacvlan(try ip("10.0.20.7"), tag: VLANID(20), in: 100)
        alive.append("10.0.20.7")
        try restart()
        try pass(700)
        let own = BridgeRequest.Scan.Target(
            try ip("10.0.20.7"), mac: MACAddress("02:42:0a:00:14:07"), tag: VLANID(20))
        #expect(try isUsed("10.0.20.7") && hosts.sightings.sent.contains(own))
        alive.removeLast()
        try scan()
        #expect(try !isUsed("10.0.20.7"))
    }

    @Test(arguments: [true, false])
    mutating func aMacvlanThatHasMovedOutlastsItsFormerVM(toVM: Bool) throws {
        let address = try ip("10.0.0.20")
        try startServer()
        try start([], 101)
        try hosts.sendFromMacvlan(address, in: 100)
        try wait(5)
        var bridges = ListeningBridges()
        try toVM
            ? hosts.sendFromMacvlan(address, in: 101)
            : bridges.hear(address, from: "02:42:0a:00:00:14", in: try pool, on: &hosts)
        try hosts.destroy(100)
        #expect(try isUsed("10.0.0.20"))
        try hosts.destroy(101)
        #expect(try isUsed("10.0.0.20") == !toVM)
    }

    @Test mutating func aSilentGuestAgentBringsBackNoAddressThatWasLeft() throws {
        try start(["agent: 1"])
        for address in ["10.0.0.10", "10.0.0.5"] {
            try hosts.agent(of: 100, says: ["\(address)/24"])
            try speak(address)
            try wait(30)
        }
        try hosts.agent(of: 100, says: nil)
        #expect(try !isUsed())
    }

    @Test mutating func aFloatingAddressLeavesTheGuestThatIsOff() throws {
        for (vmid, own) in zip(UInt32(100)..., alive) {
            try start(["agent: 1"], vmid)
            try hosts.agent(of: vmid, says: ["\(own)/24"])
        }
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "10.0.0.10/32"])
        try hosts.run(100, false)
        try wait(2)
        #expect(try isUsed())
        try hosts.agent(of: 101, says: ["10.0.0.6/24", "10.0.0.10/32"])
        #expect(hosts.state.addressTable.conflicts.isEmpty)
        try wait(2)
        try hosts.run(100)
        #expect(hosts.state.guests(using: ScopedAddress(try ip("10.0.0.10"))).map(\.vmid) == [101])
    }

    @Test(arguments: [true, false])
    mutating func onlyAnAddedAddressIsTakenOver(isPrimary: Bool) throws {
        let both = isPrimary ? ["10.0.0.10/24", "10.0.0.5/24"] : ["10.0.0.5/24", "10.0.0.10/24"]
        try start(["agent: 1"])
        try start(["agent: 1"], 101)
        try hosts.agent(of: 100, says: both)
        try hosts.agent(of: 101, says: ["10.0.0.6/24"])
        try hosts.run(100, false)
        try hosts.agent(of: 101, says: ["10.0.0.6/24", "10.0.0.10/24"])
        try wait(2)
        #expect(hosts.state.addressTable.conflicts.count == (isPrimary ? 1 : 0))
        let users = hosts.state.guests(using: ScopedAddress(try ip("10.0.0.10"))).map(\.vmid)
        #expect(users.contains(100) == isPrimary)
    }

    @Test mutating func aStoppedVMWhoseOwnAddressIsSetContestsNoOther() throws {
        try start()
        try start(["agent: 1"], 101)
        try speak("10.0.0.10")
        try wait(30)
        var set = GuestOverrides()
        set.addresses = [.init(try #require(InterfaceAddress("10.0.0.5/24")), on: "net0")]
        let id = try #require(hosts.state.guest(numbered: 100)).guest.id
        try hosts.apply(.edit(.guest(GuestEdit(id, from: .init(), to: set, replaces: false))))
        try hosts.agent(of: 101, says: ["10.0.0.6/24", "10.0.0.10/24"])
        #expect(hosts.state.addressTable.conflicts.count == 1)
        try hosts.run(100, false)
        #expect(hosts.state.addressTable.conflicts.isEmpty)
    }

    @Test(arguments: ["00:80:77:00:00:01", "52:54:00:00:00:01"])
    mutating func aMachineThatAGuestBridgesOutlastsScanAndGuest(text: String) throws {
        try startServer()
        let mac = try #require(MACAddress(text))
        try hosts.send([.arpRequestFromOtherMAC(sender: try ip("10.0.0.20"), mac)], from: 100)
        try scan()
        try hosts.destroy(100)
        #expect(try isUsed("10.0.0.20"))
    }

    @Test(arguments: [false, true])
    mutating func aRivalEndsAClaimThatFollowsItUnlessConfirmed(confirms: Bool) throws {
        try startServer()
        try claim(confirms: confirms, "second", name: "g100")
        try start([], 101)
        try speak("10.0.0.10", 101)
        try pass(2)
        #expect(hosts.state.claims.map { $0.expiresAtSeconds == nil } == [confirms])
        try pass(600)
        try wait(2)
        #expect(hosts.answer(101) == (confirms ? [] : ["10.0.0.10"]))
    }

    @Test mutating func aGuestThatLetsGoAfterItsRivalCameIsAskedAgain() throws {
        try startServer()
        try claim("second", name: "g100")
        alive.append("10.0.0.10")
        try start([], 101)
        try speak("10.0.0.10", 101)
        try pass(20)
        #expect(hosts.state.claims.map(\.expiresAtSeconds) == [nil])
        alive.removeLast()
        try pass(20)
        #expect(hosts.state.claims.first?.expiresAtSeconds != nil)
    }

    @Test(arguments: ["g101", "other"])
    mutating func aClaimWhoseKeyIsTheVMsNameLetsItHaveTheAddress(key: String) throws {
        try claim(confirms: true, key)
        let claims = Array(hosts.state.claims)
        try start([], 101)
        try speak("10.0.0.10", 101)
        #expect(hosts.answer(101) == (key == "g101" ? ["10.0.0.10"] : []))
        #expect(Array(hosts.state.claims) == claims)
        let command = "pipamctl address release 10.0.0.0/24 --key other"
        #expect(hosts.notices.map { $0.remedy.hasSuffix(command) } == (key == "g101" ? [] : [true]))
    }

    @Test mutating func theRiseToLevelEightMakesSightingsOfWhatPortsHaveHeard() throws {
        hosts = try ListeningHosts(level: 7)
        try start()
        try speak("10.0.0.5")
        var guest = try #require(hosts.state.guest(numbered: 100)).reported
        guest.interfaces[0].heard.append(
            HeardAddress(try ip("10.0.0.10"), evidence: .traffic, sinceSeconds: hosts.now.seconds))
        try hosts.apply(.reportGuests([GuestReport(guest: guest, addresses: .observed)]))
        #expect(try isUsed() && hosts.state.deviceStore.behindGuests.addresses.isEmpty)
        hosts.state = Migration.finished(hosts.state)
        #expect(try isUsed() && hosts.state.deviceStore.behindGuests.addresses.count == 1)
    }
}
