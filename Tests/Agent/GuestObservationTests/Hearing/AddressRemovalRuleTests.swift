import ClusterState
import Foundation
import HostNetwork
import Inventory
import Problems
import Records
import Testing

@testable import GuestObservation

/// When leases and prefixes end addresses, and when there is only a notice.
@Suite struct AddressRemovalRuleTests: WireTests {
    var hosts: ListeningHosts
    var alive: [String] = []

    init() throws { hosts = try ListeningHosts() }

    private mutating func phone(at text: String, isReply: Bool = false) throws {
        try hosts.hear(
            Device(
                try ip(text), mac: try #require(MACAddress("02:00:00:00:00:77")), isReply: isReply))
    }

    private mutating func advertise(_ preferred: [Int: UInt32]) throws {
        let prefixes = try preferred.map {
            RouterAdvertisement.Prefix(
                try #require(CIDR("2001:db8:\($0.key)::/64")), validSeconds: 7_200,
                preferredSeconds: $0.value)
        }
        try hosts.advertise([
            RouterAdvertisement(router: try ip("fe80::1"), isDefault: true, prefixes: prefixes)
        ])
    }

    @Test func theManualHasTheSameEndsInTheSameOrder() throws {
        let manual = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("../../../../docs/reference/name-rules.md")
        let rows = try String(contentsOf: manual, encoding: .utf8).components(separatedBy: "\n")
            .drop { !$0.hasPrefix("| end |") }.dropFirst(2).prefix { !$0.isEmpty }
        #expect(
            rows.map { $0.components(separatedBy: " | ")[0] }
                == AddressRemovalRule.allCases.map { "| \($0.rawValue)" })
    }

    @Test(arguments: [true, false])
    mutating func aRefusedOrDeclinedLeaseEndsAtOnce(isDeclined: Bool) throws {
        let address = try ip("10.0.0.5")
        try start()
        try lease("10.0.0.5", seconds: 86_400)
        try wait(1)
        #expect(hosts.answer(100) == ["10.0.0.5"])
        let refused: [PortFrame] = [
            .dhcpRequest(address, transaction: 8, isRenewal: true, isFirmware: false),
            .dhcpNak(transaction: 8),
        ]
        try hosts.send(isDeclined ? [.dhcpDecline(address)] : refused, from: 100)
        for _ in 0..<3 {
            try wait(1)
            #expect(hosts.answer(100) == [])
        }
        try lease(isDeclined ? "10.0.0.6" : "10.0.0.5")
        try wait(1)
        #expect(hosts.answer(100) == [isDeclined ? "10.0.0.6" : "10.0.0.5"])
    }

    // MARK: Stopped guests

    @Test(arguments: [UInt32(300), nil])
    mutating func aDeviceEndsOnlyALeaseThatIsOver(seconds: UInt32?) throws {
        try start()
        try lease("10.0.0.5", seconds: seconds)
        try wait(200)
        try hosts.run(100, false)
        try phone(at: "10.0.0.5")
        try wait(299)
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == ["guest_address_reused"])
        try wait(2)
        #expect(hosts.answer(100).isEmpty == (seconds != nil) && codes.isEmpty == (seconds != nil))
    }

    @Test(arguments: [("dhcp", true), ("manual", false), ("10.0.0.5/24", false)])
    mutating func aDeviceTakesAStoppedContainersLease(setting: String, isLost: Bool) throws {
        try hosts.start()
        let nic = "name=eth0,bridge=vmbr0,hwaddr=\(ListeningHosts.mac(100)),ip=\(setting)"
        try hosts.write(100, .lxc, ["hostname": "g100", "net0": nic])
        try hosts.run(100)
        try hosts.look(into: 100, [["10.0.0.5/24"]])
        try hosts.run(100, false)
        try wait(10)
        #expect(hosts.answer(100) == ["10.0.0.5"])
        try phone(at: "10.0.0.5")
        try wait(1)
        #expect(hosts.answer(100) == (isLost ? [] : ["10.0.0.5"]))
        try hosts.run(100)
        try hosts.look(into: 100, [["10.0.0.5/24"]])
        #expect(hosts.answer(100) == ["10.0.0.5"])
    }

    @Test(arguments: [true, false])
    mutating func aDeviceTakesAStoppedVMsUnheardLease(usesDHCP: Bool) throws {
        try start(["agent: 1"] + (usesDHCP ? ["ipconfig0: ip=dhcp"] : []))
        try hosts.agent(of: 100, says: ["10.0.0.5/24"])
        try hosts.run(100, false)
        try phone(at: "10.0.0.5")
        try wait(1)
        #expect(hosts.answer(100) == (usesDHCP ? [] : ["10.0.0.5"]))
        #expect(codes == (usesDHCP ? [] : ["guest_address_reused"]))
    }

    @Test mutating func aReleasedLeaseIsOverAndDoesNotReturnAtTheStart() throws {
        try start()
        try lease("10.0.0.5", seconds: 86_400)
        try hosts.send([.dhcpRelease(try ip("10.0.0.5"))], from: 100)
        try hosts.run(100, false)
        try wait(10)
        #expect(hosts.answer(100) == ["10.0.0.5"])
        try phone(at: "10.0.0.5")
        try wait(1)
        try hosts.run(100)
        #expect(hosts.answer(100) == [] && codes == [])
    }

    @Test(arguments: [true, false])
    mutating func neitherProxyARPNorAnEarlierDeviceEndsALease(isProxy: Bool) throws {
        try phone(at: isProxy ? "10.0.0.1" : "10.0.0.5")
        try wait(5)
        try start()
        try lease("10.0.0.5", seconds: 60)
        try hosts.run(100, false)
        if isProxy { try phone(at: "10.0.0.5", isReply: true) }
        try wait(100)
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == [])
        try phone(at: "10.0.0.5")
        try wait(1)
        #expect(hosts.answer(100) == [])
    }

    @Test mutating func aRebuiltVMIsToldHowToTakeItsAddress() throws {
        try start([], 101)
        try speak("10.0.0.5", 101)
        try hosts.run(101, false)
        try start()
        try speak("10.0.0.5")
        let command = "pipamctl guest set 100 --address 10.0.0.5 --replace"
        #expect(hosts.notices.map { $0.remedy.contains(command) } == [true])
    }

    // MARK: Running VMs

    @Test mutating func renewalsChangeNothing() throws {
        try start()
        try lease("10.0.0.5", seconds: 120)
        let index = hosts.state.index
        for left: UInt32 in [120, 97, 120, 101] {
            try wait(60)
            try renew("10.0.0.5", seconds: left)
        }
        #expect(hosts.state.index == index && hosts.questions.isEmpty)
    }

    @Test mutating func aVMThatStopsRenewingIsAskedUnlessItIsPaused() throws {
        try start()
        try lease("10.0.0.5", seconds: 120)
        try hosts.agent(of: 100, says: nil, in: .paused)
        try wait(300)
        #expect(hosts.questions.isEmpty && codes == [])
        try hosts.agent(of: 100, says: nil)
        try wait(20)
        #expect(hosts.answer(100) == ["10.0.0.5"] && codes == ["guest_address_silent"])
        try renew("10.0.0.5", seconds: 120)
        #expect(codes == [])
    }

    @Test mutating func aCloudInitAddressIsAskedForUntilItAnswers() throws {
        try start(Self.cloudInit)
        try wait(119)
        #expect(hosts.questions.isEmpty && codes == [])
        try wait(20)
        try hosts.migrate(100)
        #expect(hosts.notices.map { $0.message.hasSuffix("from cloud-init") } == [true])
        alive = ["10.0.0.9"]
        try wait(20)
        let count = hosts.questions.count
        try wait(4_000)
        #expect(hosts.answer(100) == alive && codes == [] && hosts.questions.count == count)
    }

    @Test mutating func anIPv6AddressThatWasNotTakenAtBootIsTold() throws {
        try start(["ipconfig0: ip=dhcp,ip6=2001:db8:1::9/64"])
        try lease("10.0.0.5")
        try wait(300)
        #expect(codes == ["guest_address_silent"] && hosts.questions.isEmpty)
        try hosts.send([.neighbourDiscovery(try ip("2001:db8:1::9"))], from: 100)
        #expect(codes == [])
    }

    @Test(arguments: [(0, false, true), (0, true, true), (1, true, false)])
    mutating func unansweredDHCPIsToldWhereItMatters(nic: Int, hasName: Bool, isTold: Bool) throws {
        try start(["net1: virtio=\(ListeningHosts.mac(100, nic: 1)),bridge=vmbr0"])
        if hasName { try lease("10.0.0.5") }
        for _ in 0..<5 {
            try hosts.send([.dhcpDiscover], from: 100, nic: nic)
            try wait(30)
        }
        #expect(codes == (isTold ? ["guest_dhcp_unanswered"] : []))
        try lease("10.0.0.5")
        #expect(codes == [])
    }

    @Test mutating func aVMHasTwoMinutesToBoot() throws {
        try start()
        try hosts.send([.neighbourDiscovery(try ip("2001:db8:1::be24:11ff:fe00:64"))], from: 100)
        try wait(119)
        #expect(codes == [])
        try wait(2)
        #expect(codes == ["guest_no_agent"])
    }

    @Test(arguments: [true, false], [3, 10, 16, 25, 40])
    mutating func anAddressStaysWhileItAnswersAndGoesSoonAfter(isBesideLease: Bool, seconds: Int)
        throws
    {
        try start()
        try speak("10.0.0.5")
        try wait(1)
        alive = ["10.0.0.5", "10.0.0.6"]
        if isBesideLease { try lease("10.0.0.6") }
        // In these ticks of a second an inquiry takes 14 s, not 11.5.
        for second in 0..<seconds + 35 {
            if second == seconds { alive = ["10.0.0.6"] }
            try speak("10.0.0.6")
            try wait(1)
            #expect(second >= seconds || hosts.answer(100) == ["10.0.0.5"])
        }
        #expect(hosts.answer(100) == ["10.0.0.6"] && codes == [])
    }

    @Test mutating func aQuietVMIsAskedAgainAfterBothAnswered() throws {
        try start()
        try speak("10.0.0.5")
        try wait(1)
        alive = ["10.0.0.5", "10.0.0.6"]
        try lease("10.0.0.6")
        try wait(18)
        alive = ["10.0.0.6"]
        try wait(30)
        #expect(hosts.answer(100) == alive)
    }

    @Test mutating func oneOfTwoAddressesIsReplaced() throws {
        try start(["agent: 1"])
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "192.168.9.5/24"])
        try hosts.agent(of: 100, says: nil)
        alive = ["10.0.0.6", "192.168.9.5"]
        try speak("10.0.0.6")
        try wait(20)
        #expect(hosts.answer(100) == ["10.0.0.6"])
    }

    @Test(arguments: [["10.0.0.5"], []])
    mutating func unansweredDHCPIsNotToldBesideAnAddressThatAnswers(inUse: [String]) throws {
        try start()
        alive = inUse
        for turn in 0..<12 {
            try hosts.send([.dhcpDiscover], from: 100)
            if turn == 0 { try speak("10.0.0.5") }
            try wait(3)
        }
        #expect(codes == (inUse.isEmpty ? ["guest_dhcp_unanswered"] : []))
    }

    @Test(arguments: [true, false])
    mutating func theIPv6AddressOfAnInstallerGoesAtTheNextBoot(asks: Bool) throws {
        hosts = try ListeningHosts(asks: asks)
        for (suffix, count) in [("be24:11ff:fe00:64", 1), ("9a1c:77e2:5b0d:e431", 0)] {
            try start()
            try lease("10.0.0.5")
            alive = ["10.0.0.5", "2001:db8:1:0:\(suffix)"]
            try hosts.send([.neighbourDiscovery(try ip(alive[1]))], from: 100)
            try wait(125)
            try hosts.run(100, false)
            #expect(hosts.answer(100, .aaaa).count == count)
        }
    }

    @Test mutating func aReplyIsAUseAndNoName() throws {
        try start()
        try hosts.send([.arpReply(sender: try ip("10.0.0.5"), to: try ip("10.0.0.2"))], from: 100)
        let holder = hosts.state.addressTable.entry(of: ScopedAddress(try ip("10.0.0.5"))).holder
        #expect(holder != nil && hosts.answer(100) == [])
        try wait(120)
        #expect(hosts.notices.map { $0.remedy.contains("set 100 --address 10.0.0.5") } == [true])
    }

    // MARK: Prefixes

    @Test(arguments: [true, false])
    mutating func anAddressEndsAndReturnsWithItsPrefixUnlessItIsConfigured(runs: Bool) throws {
        try start(["agent: 1", "ipconfig0: ip=dhcp,ip6=2001:db8:1::9/64"])
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "2001:db8:1::9/64", "2001:db8:1::a/128"])
        if !runs { try hosts.run(100, false) }
        try advertise([1: 0, 2: 3_600])
        #expect(hosts.answer(100, .aaaa) == ["2001:db8:1::9"] && codes == ["guest_prefix_ended"])
        try advertise([1: 3_600])
        #expect(hosts.answer(100, .aaaa) == ["2001:db8:1::9", "2001:db8:1::a"] && codes == [])
    }

    @Test mutating func aHeardAddressReturnsAfterForgedPrefixes() throws {
        try start()
        try lease("10.0.0.5")
        for prefix in 1..<8 {
            try advertise([prefix - 1: 0, prefix: 3_600])
            try hosts.send(
                [.neighbourDiscovery(try ip("2001:db8:\(prefix):0:be24:11ff:fe00:64"))], from: 100)
            try wait(5)
        }
        try advertise([1: 3_600])
        try wait(15)
        #expect(hosts.answer(100, .aaaa) == ["2001:db8:1:0:be24:11ff:fe00:64"])
    }

    @Test func thePrefixOfAFixedAddressIsRememberedAfterAMonth() throws {
        var list = PrefixList(at: hosts.now.instant)
        list.staticAddresses = [try ip("2001:db8:1::9")]
        for night in 1...31 {
            let network = try #require(CIDR("2001:db8:\(night)::/64"))
            let prefix = RouterAdvertisement.Prefix(
                network, validSeconds: 7_200, preferredSeconds: 3_600)
            let now = hosts.now.instant + .seconds(night * 86_400)
            list.record(
                .init(router: try ip("fe80::1"), isDefault: true, prefixes: [prefix]), at: now)
            list.expirePrefixes(at: now)
        }
        #expect(list.prefixes.first.map { "\($0.prefix) \($0.status)" } == "2001:db8:1::/64 ended")
    }

    @Test mutating func anAddressThatIsDroppedWhileTheWANIsDownStays() throws {
        try start(["agent: 1"])
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "fd00::5/64", "2001:db8:1::5/64"])
        try hosts.agent(of: 100, says: ["10.0.0.5/24", "fd00::5/64"])
        try advertise([1: 0])
        try wait(7_190)
        #expect(hosts.answer(100, .aaaa) == ["2001:db8:1::5"])
        try wait(20)
        #expect(hosts.answer(100, .aaaa) == [])
    }
}
