import ClusterState
import HostNetwork
import Inventory
import Problems
import Testing

/// The rule for an interface's address, row by row.
@Suite struct GuestAddressSelectionTests: WireTests {
    var hosts: ListeningHosts
    var alive: [String] = []

    init() throws { hosts = try ListeningHosts() }

    // MARK: Leases

    @Test mutating func twoRunningVMsSwapTheirLeases() throws {
        try start()
        try start([], 101)
        try lease("10.0.0.5")
        try lease("10.0.0.6", 101)
        try lease("10.0.0.6")
        #expect(hosts.answer(100) == [] && hosts.answer(101) == ["10.0.0.6"])
        #expect(
            hosts.notices.map(\.message) == [
                "g100 (VM 100) was leased 10.0.0.6 on net0 and has no name for it: "
                    + "g101 (VM 101) has it"
            ])
        try lease("10.0.0.5", 101)
        #expect(
            hosts.answer(100) == ["10.0.0.6"] && hosts.answer(101) == ["10.0.0.5"] && codes == [])
    }

    @Test(arguments: [[], ["10.0.0.9"]])
    mutating func aLeaseGoesBeforeCloudInitUnlessThatAnswers(inUse: [String]) throws {
        try start(Self.cloudInit)
        alive = inUse + ["10.0.0.5"]
        try lease("10.0.0.5")
        #expect(hosts.answer(100) == ["10.0.0.5"])
        try wait(15)
        try hosts.run(100, false)
        try hosts.run(100)
        #expect(hosts.answer(100) == [alive[0]] && codes == [])
    }

    @Test mutating func twoClientsThatRenewDoNotMoveTheName() throws {
        try start()
        alive = ["10.0.0.5", "10.0.0.6"]
        for address in alive { try lease(address) }
        for address in alive + alive {
            try renew(address)
            try wait(400)
            #expect(hosts.answer(100) == ["10.0.0.6"] && codes == [])
        }
        alive = ["10.0.0.7"]
        try lease("10.0.0.7")
        try wait(1)
        #expect(hosts.answer(100) == ["10.0.0.7"])
    }

    @Test mutating func aRenewalEndsTheOldLeaseIfOnlyItsAddressAnswers() throws {
        try start()
        try lease("10.0.0.5")
        try lease("10.0.0.6")
        alive = ["10.0.0.5"]
        try renew("10.0.0.5")
        try wait(15)
        #expect(hosts.answer(100) == ["10.0.0.5"])
        alive = ["10.0.0.8"]
        try renew("10.0.0.8")
        try wait(1)
        #expect(hosts.answer(100) == ["10.0.0.8"])
    }

    @Test(arguments: ["0.0.0.0", "127.0.1.1", "240.0.0.9"])
    mutating func anAddressThatNoGuestCanHaveIsNotContested(address: String) throws {
        try start(["ipconfig0: ip=\(address)/24"])
        try speak("10.0.0.5")
        try wait(15)
        try lease("10.0.0.6")
        try wait(15)
        #expect(hosts.questions.isEmpty)
    }

    @Test mutating func aNewCloudInitAddressGoesBeforeAnEarlierLease() throws {
        try start(Self.cloudInit)
        try lease("10.0.0.5")
        try hosts.run(100, false)
        try hosts.write(100, ["ipconfig0: ip=10.0.0.10/24"])
        #expect(hosts.answer(100) == ["10.0.0.10"])
    }

    @Test mutating func aLeaseCountsOnlyIfItCameAfterTheGuestAgentsLastAnswer() throws {
        try start(["agent: 1"])
        try lease("10.0.0.5")
        try wait(5)
        try hosts.agent(of: 100, says: ["10.0.0.7/24"])
        try hosts.agent(of: 100, says: nil)
        try wait(400)
        #expect(hosts.answer(100) == ["10.0.0.7"] && hosts.questions.isEmpty)
        try lease("10.0.0.6")
        try wait(1)
        #expect(hosts.answer(100) == ["10.0.0.6"])
    }

    @Test(arguments: [true, false])
    mutating func onlyAServersAnswerTakesTheAddressOfAStoppedGuest(isHeard: Bool) throws {
        try hosts.start()
        try hosts.write(101, Self.cloudInit)
        try start()
        try lease("10.0.0.9", isHeard: isHeard)
        #expect(hosts.answer(isHeard ? 100 : 101) == ["10.0.0.9"])
        #expect(hosts.answer(isHeard ? 101 : 100) == [])
        #expect(codes == (isHeard ? [] : ["guest_address_refused"]))
        try hosts.run(100, false)
        try wait(200)
        #expect(hosts.answer(isHeard ? 100 : 101) == ["10.0.0.9"])
    }

    @Test mutating func aLeaseTakesNothingFromAHostOrAClaim() throws {
        try hosts.apply(.reportHosts([Host(name: "pve1", addresses: [try ip("10.0.0.2")])]))
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        try hosts.apply(
            .claim(
                ClaimRequest(pool: pool, key: .token("x"), strategy: .exactly(try ip("10.0.0.3")))))
        try start(Self.cloudInit)
        for (address, holder) in ["10.0.0.2": "host pve1", "10.0.0.3": "the claim of x"] {
            try lease(address)
            #expect(hosts.answer(100) == [])
            #expect(hosts.notices.map { $0.message.hasSuffix("\(holder) has it") } == [true])
        }
    }

    @Test mutating func aLeaseInANetworkWithoutADomainEndsTheOldAddress() throws {
        try start()
        try lease("10.0.0.5")
        try lease("192.168.7.5")
        #expect(hosts.answer(100) == [] && codes == ["network_unmapped"])
    }

    @Test(arguments: [true, false])
    mutating func onlyAKnownPrefixMakesABroadcastAddress(isKnown: Bool) throws {
        if isKnown { try start(Self.cloudInit, 101) }
        try start()
        try speak("10.0.0.255")
        #expect(hosts.answer(100) == (isKnown ? [] : ["10.0.0.255"]))
    }

    // MARK: Asking

    @Test mutating func aFixedAddressFollowsALeaseOnceItsCheckIsOver() throws {
        try start()
        try lease("10.0.0.5")
        alive = ["10.0.0.6"]
        try hosts.send(
            [.arpProbe(try ip("10.0.0.6")), .gratuitousARP(try ip("10.0.0.6"))], from: 100)
        try wait(9)
        #expect(hosts.questions.isEmpty)
        try wait(16)
        #expect(hosts.answer(100) == ["10.0.0.6"])
        #expect(Set(hosts.senders.map(\.description)) == ["192.0.0.8", "10.0.0.0"])
    }

    @Test mutating func anAddressThatAnswersStaysAndIsAskedForLessAndLess() throws {
        try start()
        try speak("10.0.0.5")
        alive = ["10.0.0.5", "10.0.0.6"]
        var inquiries: [Int] = []
        for _ in 0..<3 {
            for _ in 0..<60 {
                try speak("10.0.0.6")
                try wait(60)
            }
            inquiries.append(hosts.questions.count { "\($0)" == "10.0.0.5" } / 3)
        }
        #expect(inquiries == [9, 10, 11] && hosts.state.index < 12)
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == [])
    }

    @Test(arguments: [(false, ["10.0.0.6"]), (true, []), (true, ["any"])])
    mutating func withoutAnAnswerThereIsADoubtAndFiveMinutesToWait(asks: Bool, answers: [String])
        throws
    {
        hosts = try ListeningHosts(asks: asks)
        alive = answers
        try start()
        try speak("10.0.0.5")
        try hosts.run(100)
        try speak("10.0.0.6")
        try wait(59)
        #expect(codes == [] && hosts.questions.isEmpty != asks)
        try wait(2)
        let message = try #require(hosts.notices.first).message
        #expect(
            message.hasPrefix("g100 (VM 100) is published with 10.0.0.5")
                && message.contains("10.0.0.6"))
        try wait(238)
        #expect(hosts.answer(100) == ["10.0.0.5"])
        try wait(2)
        #expect(hosts.answer(100) == ["10.0.0.6"] && codes == [])
    }

    @Test mutating func waitingEndsNoConfiguredAddressAndHearingItEndsTheDoubt() throws {
        hosts = try ListeningHosts(asks: false)
        try start(Self.cloudInit)
        try speak("10.0.0.6")
        try wait(400)
        try hosts.migrate(100)
        #expect(hosts.answer(100) == ["10.0.0.9"] && codes == ["guest_address_doubted"])
        try hosts.send([.arpReply(sender: try ip("10.0.0.9"), to: try ip("10.0.0.1"))], from: 100)
        #expect(codes == [])
    }

    @Test(arguments: [true, false])
    mutating func anotherMACCountsOnlyIfTheVMAnswersForIt(isOwnBridge: Bool) throws {
        try start()
        alive = isOwnBridge ? ["10.0.0.5"] : []
        let mac = try #require(MACAddress("02:00:00:00:00:99"))
        try hosts.send([.arpRequestFromOtherMAC(sender: try ip("10.0.0.5"), mac)], from: 100)
        try wait(15)
        #expect(hosts.answer(100) == alive)
        #expect(hosts.notices.contains { $0.message.contains("\(mac)") } != isOwnBridge)
    }

    // MARK: Evidence

    @Test mutating func aRequestGoesBeforeASourceAndNotTheReverse() throws {
        hosts = try ListeningHosts(asks: false)
        try start()
        for own in [nil, "10.0.0.5", nil] {
            try hosts.send([.packetSource(try ip("10.0.0.200"))], from: 100)
            try wait(10)
            try hosts.send([.packetSource(try ip("10.0.0.200"))], from: 100)
            if let own {
                #expect(hosts.answer(100) == ["10.0.0.200"])
                try speak(own)
            }
        }
        #expect(hosts.answer(100) == ["10.0.0.5"])
    }

    @Test(arguments: [true, false])
    mutating func aNameStaysWithASourceThatAnswers(answers: Bool) throws {
        try start()
        alive = ["10.0.0.6"] + (answers ? ["10.0.0.5"] : [])
        for _ in 0..<2 {
            try hosts.send([.packetSource(try ip("10.0.0.5"))], from: 100)
            try wait(10)
        }
        try speak("10.0.0.6")
        #expect(hosts.answer(100) == ["10.0.0.5"])
        for seconds in [15, 400] {
            try wait(seconds)
            #expect(hosts.answer(100) == [answers ? "10.0.0.5" : "10.0.0.6"])
            #expect(codes == (answers ? ["guest_address_doubted"] : []))
        }
    }

    /// Has a VM that was known by the source of its packets send an ARP request from 10.0.0.6.
    private mutating func hearTwoAddresses(announcing announced: [String]) throws {
        try start()
        alive = ["10.0.0.5", "10.0.0.6"]
        for _ in 0..<2 {
            try hosts.send([.packetSource(try ip("10.0.0.5"))], from: 100)
            try wait(10)
        }
        try hosts.send(announced.map { .gratuitousARP(try ip($0)) }, from: 100)
        try speak("10.0.0.6")
    }

    @Test mutating func aJailThatAnnouncesItsAddressIsNoNotice() throws {
        try hearTwoAddresses(announcing: ["10.0.0.6"])
        for seconds in [0, 400] {
            try wait(seconds)
            #expect(hosts.answer(100) == ["10.0.0.5"] && codes == [])
        }
    }

    @Test(arguments: [[], ["10.0.0.5"], ["10.0.0.5", "10.0.0.6"]])
    mutating func twoAddressesThatLookAlikeAreOneNotice(announced: [String]) throws {
        try hearTwoAddresses(announcing: announced)
        let notice = try #require(hosts.notices.first)
        #expect(
            notice.message == """
                g100 (VM 100) is published with 10.0.0.5, but its net0 uses 10.0.0.6 too, and its \
                traffic does not show which is its own
                """)
        #expect(notice.remedy.contains("pipamctl guest set 100 --address 10.0.0.6"))
        try wait(400)
        #expect(hosts.notices.count == 1)
        try speak("10.0.0.5")
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == [])
    }

    @Test(arguments: [UInt32(3), 4, Level.v090])
    mutating func aFurtherAddressOfAVMIsNotGivenOut(level: UInt32) throws {
        hosts = try ListeningHosts(level: level)
        try start()
        alive = ["10.0.0.5", "10.0.0.6"]
        for address in alive { try speak(address) }
        try wait(15)
        let holder = hosts.state.addressTable.entry(of: ScopedAddress(try ip("10.0.0.6"))).holder
        #expect(holder?.description == (level >= 4 ? "something behind net0 of guest 100" : nil))
        let request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/24"))), key: .token("x"),
            range: AddressRange(text: "10.0.0.5-10.0.0.9"), strategy: .sequential)
        try hosts.apply(.claim(request))
        #expect(
            hosts.state.claims.map { "\($0.address)" } == [level >= 4 ? "10.0.0.7" : "10.0.0.6"])
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == [])
    }

    @Test mutating func aSecondNICThatOnlyRepliesIsReported() throws {
        let mac = try #require(MACAddress("BC:24:11:00:01:64"))
        let second = try ip("10.0.0.6")
        try start(["net1: virtio=\(mac),bridge=vmbr0"])
        try speak("10.0.0.5")
        #expect(codes == [])
        var guest = try #require(hosts.state.guest(numbered: 100)).guest
        guest.interfaces[1].heard = [HeardAddress(second, evidence: .reply, sinceSeconds: 1)]
        var report = GuestReport(guest: guest, addresses: .unknown(reason: .agentDisabled))
        report.isChosen = true
        try hosts.apply(.reportGuests([report]))
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == ["guest_address_refused"])
        let command = "pipamctl guest set 100 --address 10.0.0.5 --address 10.0.0.6"
        #expect(hosts.notices.allSatisfy { $0.remedy.hasSuffix(command) })
    }

    @Test mutating func eachVLANThatThePortCarriesHasAnAddress() throws {
        try start()
        try speak("10.0.60.1", tag: 60)
        #expect(
            hosts.answer(100) == [] && hosts.notices.map { $0.remedy.contains("VLAN 60") } == [true]
        )
        try speak("10.0.20.1", tag: 20)
        try speak("10.0.21.1", tag: 21)
        try lease("10.0.0.5")
        #expect(hosts.answer(100) == ["10.0.0.5", "10.0.20.1", "10.0.21.1"])
    }

    @Test mutating func aNeighbourIsAHintThatStaysUntilMoreIsKnown() throws {
        hosts = try ListeningHosts(hints: true)
        try start()
        for (hint, wanted) in [
            ("10.0.0.7/24", "10.0.0.7"), (nil, "10.0.0.7"), ("10.0.0.8/24", "10.0.0.8"),
        ] {
            try hosts.hint(hint, of: 100)
            #expect(hosts.answer(100) == [wanted])
        }
        try lease("10.0.0.5")
        #expect(hosts.answer(100) == ["10.0.0.5"])
        try start(Self.cloudInit, 101)
        try hosts.hint("10.0.0.17/24", of: 101)
        #expect(hosts.answer(101) == ["10.0.0.9"])
    }

    @Test mutating func aNeighbourCountsOnlyIfThatIsWanted() throws {
        try start()
        try hosts.hint("10.0.0.7/24", of: 100)
        #expect(hosts.answer(100) == [])
    }
}
