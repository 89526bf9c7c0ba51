import ClusterState
import Inventory
import SmartProxy
import Testing

@testable import Provisioning

/// The files that dnsmasq reads, its leases, and the kernel's table of neighbours.
@Suite struct DHCPFileTests {
    private func reservation(
        _ options: [String: String], nic: Int = 1, subnet: Int = 5, since: UInt64 = 0
    ) throws -> Reservation {
        Reservation(
            pool: ClaimPool(try #require(CIDR("10.0.\(subnet).0/24"))),
            key: .mac(try #require(MACAddress("52:54:00:00:00:0\(nic)"))),
            address: try #require(IPAddress("10.0.\(subnet).7")),
            options: options.map { .init($0.key, $0.value) }, requester: "foreman",
            sinceSeconds: since)
    }

    @Test func linesSayWhatAHostNeeds() throws {
        let whole = try reservation([
            "hostname": "h1.example.com", "filename": "pxelinux.0", "nextServer": "10.0.5.1",
        ])
        let lines = try #require(DHCPHostLines.all(for: [whole], hasOptions: true).first)
        #expect(lines.name == "525400000001")
        #expect(lines.host == "52:54:00:00:00:01,set:pipam-525400000001,10.0.5.7,h1\n")
        #expect(
            lines.options == """
                tag:pipam-525400000001,option:bootfile-name,pxelinux.0
                tag:pipam-525400000001,option:server-ip-address,10.0.5.1

                """)
        let plain = DHCPHostLines.all(for: [whole], hasOptions: false).first
        #expect(plain?.host == "52:54:00:00:00:01,10.0.5.7,h1\n")
    }

    @Test(arguments: ["ignore", "infinite", "1h", "a,b", "a\nb", ""])
    func namesThatMeanSomethingElseAreLeftOut(name: String) throws {
        let odd = try reservation(["hostname": name, "filename": "a\(name),\n"])
        let lines = DHCPHostLines.all(for: [odd], hasOptions: true).first
        #expect(lines?.host == "52:54:00:00:00:01,10.0.5.7\n")
        #expect(lines?.options == "")
    }

    @Test func theNICsOfABondShareALine() throws {
        let bond = [
            try reservation(["hostname": "h1", "filename": "a"], nic: 2), try reservation([:]),
        ]
        let lines = DHCPHostLines.all(for: bond, hasOptions: true)
        let tag = "pipam-525400000001"
        #expect(
            lines.map(\.host) == ["52:54:00:00:00:01,52:54:00:00:00:02,set:\(tag),10.0.5.7,h1\n"])
        #expect(lines.map(\.options) == ["tag:\(tag),option:bootfile-name,a\n"])
    }

    @Test func aNICHasALineInEachNetworkAndTheOldestKeepsItsName() throws {
        let both = [
            try reservation(["filename": "new"], since: 2),
            try reservation(["filename": "old"], subnet: 7, since: 1),
        ]
        let lines = DHCPHostLines.all(for: both, hasOptions: true)
        #expect(lines.map(\.name) == ["525400000001", "10.0.5.7-525400000001"])
        #expect(lines.first == DHCPHostLines.all(for: [both[1]], hasOptions: true).first)
        #expect(lines.last?.host == "52:54:00:00:00:01,set:pipam-10.0.5.7-525400000001,10.0.5.7\n")
        #expect(lines.last?.options == "tag:pipam-10.0.5.7-525400000001,option:bootfile-name,new\n")
    }

    @Test func anEditInOneNetworkLeavesTheLineInTheOtherAlone() throws {
        let other = try reservation([:], subnet: 7, since: 2)
        let before = DHCPHostLines.all(
            for: [try reservation([:], since: 1), other], hasOptions: true)
        let during = DHCPHostLines.all(
            for: [other], hasOptions: true, former: Set(before.map(\.name)))
        #expect(during == [before[1]])
        let after = DHCPHostLines.all(
            for: [try reservation([:], since: 3), other], hasOptions: true,
            former: Set(during.map(\.name)))
        #expect(after == [before[1], before[0]])
    }

    @Test func aBondsLineMakesWayForItsAddressAndForEachOfItsNICs() {
        let bond = ["1": "m1,m2,set:t,10.0.5.7,a\n"]
        var schedule = DHCPHostSchedule(present: bond)
        let passed = schedule.next(wanted: ["3": "m3,10.0.5.7\n"], nowSeconds: 100)
        #expect(passed == .init(removed: ["1"], dueSeconds: 105))
        schedule = DHCPHostSchedule(present: bond)
        let moved = ["2": "m2,10.0.5.8\n"]
        #expect(
            schedule.next(wanted: moved, nowSeconds: 100) == .init(removed: ["1"], written: moved))
    }

    @Test func anAddressChangesHandsOverARestart() {
        let first = "m1,10.0.5.7,a\n"
        let second = "m2,set:t,10.0.5.7,b\n"
        var schedule = DHCPHostSchedule(present: [:])
        #expect(schedule.next(wanted: ["1": first], nowSeconds: 100).written == ["1": first])
        // The file of a host that is set up again within 30 s stays.
        let gone = schedule.next(wanted: [:], nowSeconds: 200)
        #expect(gone == .init(dueSeconds: 230))
        #expect(schedule.next(wanted: ["1": first], nowSeconds: 201) == .init())
        let passed = schedule.next(wanted: ["2": second], nowSeconds: 300)
        #expect(passed == .init(removed: ["1"], dueSeconds: 305))
        #expect(schedule.next(wanted: ["2": second], nowSeconds: 304).written.isEmpty)
        #expect(schedule.next(wanted: ["2": second], nowSeconds: 305).written == ["2": second])
        #expect(schedule.next(wanted: [:], nowSeconds: 400).removed.isEmpty)
        #expect(schedule.next(wanted: [:], nowSeconds: 430).removed == ["2"])
    }

    @Test func leasesAreRead() {
        let leases = DHCPLeaseFiles.leases(
            in: """
                1795910400 52:54:00:00:00:01 10.0.5.7 h1 01:52:54:00:00:00:01
                0 52:54:00:00:00:02 10.0.5.8 * *
                duid 00:01:00:01:2e
                1795910400 1234 2001:db8::7 h1 00:01
                nonsense
                """)
        #expect(leases.map { "\($0.address)" } == ["10.0.5.7", "10.0.5.8"])
        #expect(leases.map(\.name) == ["h1", nil])
        #expect(leases.map(\.endsSeconds) == [1_795_910_400, nil])
    }

    @Test func aHostWithTwoLeasesClaimsOneAddress() throws {
        let network = try #require(CIDR("10.0.5.0/24"))
        let mac = try #require(MACAddress("52:54:00:00:00:01"))
        let leases = ["10.0.5.7", "10.0.5.8"].compactMap { IPAddress($0) }
            .map { HostLease(mac: mac, address: $0, name: nil, endsSeconds: 5_000) }
        var state = ReplicatedState()
        _ = try state.apply(Command(.found(ClusterID(high: 1, low: 1)), atSeconds: 1_000))
        var claimed: [IPAddress] = []
        for lease in leases + leases {
            let request = LeaseWatch.claim(for: lease, among: leases, [network], state, 1_000)
            guard let request else { continue }
            _ = try state.apply(Command(.claim(request), atSeconds: 1_000))
            claimed.append(lease.address)
        }
        #expect(claimed.map { "\($0)" } == ["10.0.5.7"])
    }

    @Test func neighboursAreKnown() throws {
        let table = """
            IP address       HW type     Flags       HW address            Mask     Device
            10.0.5.7         0x1         0x2         52:54:00:00:00:01     *        eth0
            10.0.5.8         0x1         0x0         00:00:00:00:00:00     *        eth0
            """
        let found = ["10.0.5.7", "10.0.5.8", "10.0.5.9"].compactMap { IPAddress($0) }
            .filter { AddressProbe.isNeighbour($0, in: table) }
        #expect(found.map { "\($0)" } == ["10.0.5.7"])
    }
}
