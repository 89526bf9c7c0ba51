import ClusterState
import HostNetwork
import Inventory
import Problems
import Records
import Testing

/// What `status` says of a guest without an A record, and when.
@Suite struct GuestAdviceTests: WireTests {
    private static let six = "2001:db8:1::5/64"

    var hosts: ListeningHosts
    var alive: [String] = []

    init() throws {
        hosts = try ListeningHosts()
        try mapIPv6()
        try hosts.start()
    }

    @Test(arguments: [
        ("ip=dhcp", [], ["guest_dhcp_unanswered"]),
        ("ip=dhcp", ["169.254.3.4/16"], ["guest_dhcp_unanswered"]),
        ("ip=dhcp", ["192.168.9.5/24"], ["network_unmapped"]),
        ("ip=10.0.0.5/24", [], ["guest_no_address"]), ("ip=dhcp", ["10.0.0.5/24"], []),
        ("ip=manual", [], []), ("ip6=auto", [], []),
    ])
    mutating func anIPv6AddressHidesNoMissingARecord(option: String, ipv4: [String], told: [String])
        throws
    {
        let nic = "name=eth0,bridge=vmbr0,hwaddr=\(ListeningHosts.mac(100)),\(option)"
        try hosts.write(100, .lxc, ["hostname": "g100", "net0": nic])
        try hosts.run(100)
        try hosts.look(into: 100, [ipv4 + [Self.six]])
        try wait(70)
        #expect(hosts.answer(100, .aaaa) == ["2001:db8:1::5"] && codes == told)
        #expect(hosts.notices.allSatisfy { $0.message.contains("no A record") })
    }

    @Test(arguments: [true, false])
    mutating func theLossOfTheOnlyIPv4AddressIsToldForAWeek(returns: Bool) throws {
        try start(["agent: 1"])
        try hosts.agent(of: 100, says: ["10.0.0.5/24", Self.six])
        try hosts.agent(of: 100, says: [Self.six])
        try wait(70)
        hosts.state = try ReplicatedState(snapshot: hosts.state.snapshot())
        hosts.skip(6 * 86_400)
        try wait(1)
        #expect(
            hosts.notices.map(\.message) == [
                "g100 (VM 100) has no A record: its net0 (vmbr0) has lost 10.0.0.5, and has no "
                    + "other IPv4 address"
            ])
        if returns {
            try hosts.agent(of: 100, says: ["10.0.0.6/24", Self.six])
        } else {
            hosts.skip(86_400)
        }
        try wait(1)
        #expect(codes == [])
    }

    @Test(arguments: ["ip=dhcp", "ip=10.0.0.5/24"])
    mutating func aLossThatTheConfigurationAsksForIsNotTold(option: String) throws {
        let nic = "name=eth0,bridge=vmbr0,hwaddr=\(ListeningHosts.mac(100)),ip6=auto"
        try hosts.write(100, .lxc, ["hostname": "g100", "net0": "\(nic),\(option)"])
        try hosts.run(100)
        try hosts.look(into: 100, [["10.0.0.5/24", Self.six]])
        try hosts.write(100, .lxc, ["hostname": "g100", "net0": nic])
        try hosts.look(into: 100, [[Self.six]])
        try wait(70)
        #expect(hosts.answer(100) == [] && codes == [])
    }

    @Test mutating func aVMThatMovesToAnUnmappedNetworkIsTold() throws {
        try start()
        try hosts.send([.neighbourDiscovery(try ip("2001:db8:1:0:be24:11ff:fe00:64"))], from: 100)
        try lease("192.168.9.5")
        #expect(hosts.answer(100, .aaaa).count == 1 && codes == ["network_unmapped"])
    }

    @Test mutating func aReloadLeavesAVMItsTwoMinutes() throws {
        try start()
        try wait(60)
        try hosts.reload()
        try wait(59)
        #expect(codes == [])
        try wait(2)
        #expect(codes == ["guest_no_agent"])
    }

    @Test(arguments: [true, false])
    mutating func noAdvicePinsWhatMayBeALease(usesDHCP: Bool) throws {
        try start(usesDHCP ? ["ipconfig0: ip=dhcp"] : [])
        try hosts.send([.arpReply(sender: try ip("10.0.0.5"), to: try ip("10.0.0.2"))], from: 100)
        for isOffered in [false, !usesDHCP] {
            let notice = try #require(hosts.notices.first)
            #expect(notice.remedy.contains("not from DHCP, run pipamctl guest set") == isOffered)
            #expect(notice.remedy.contains("guest set") == isOffered)
            #expect((notice.action == .setAddress) == isOffered)
            try wait(120)
        }
    }

    @Test mutating func aRenewalAtAStoppedGuestsAddressIsNotPinned() throws {
        try start([], 101)
        try speak("10.0.0.5", 101)
        try hosts.run(101, false)
        try start()
        try lease("10.0.0.5", isHeard: false)
        #expect(hosts.notices.map { $0.remedy.contains("guest set") } == [false])
    }
}
