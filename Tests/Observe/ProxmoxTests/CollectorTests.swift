import Inventory
import JSON
import Problems
import ProxmoxGuests
import Testing

@testable import Proxmox

/// Which calls a collection makes, and when.
@Suite struct CollectorScheduleTests {
    private static let list = VM.list(VM.item())

    @Test func theFirstCollectionAsksForEverythingOnce() throws {
        var cluster = try VM.cluster()
        let collection = try cluster.collect(.full, list: Self.list)
        #expect(
            cluster.asked.sorted()
                == [
                    "/access/permissions", "/cluster/sdn/vnets?running=1",
                    "/cluster/sdn/zones?running=1", "/cluster/status", "/nodes/pve1/network",
                    VM.hostName, VM.interfaces, VM.config, "/nodes/pve2/network",
                    "/nodes/pve3/network",
                ].sorted())
        let report = try #require(collection.reports.first)
        #expect(report.addresses == .observed)
        #expect(report.guest.hostName == "web1.example.com")
        #expect(collection.problems == [])
    }

    /// A machine whose agent is silent has the address that Proxmox's IPAM gave it.
    @Test func assignedAddressesStandInForTheAgents() throws {
        var cluster = try VM.cluster()
        try cluster.answer(
            VM.config, VM.configuration(net0: "virtio=BC:24:11:AA:BB:01,bridge=blue1"))
        cluster.fail(VM.interfaces, .timedOut(call: VM.interfaces, after: .seconds(5)))
        try cluster.answer(
            "/cluster/sdn/vnets?running=1", #"[{"vnet": "blue1", "zone": "blue", "type": "vnet"}]"#)
        let list = "/cluster/sdn/ipams/pve/status"
        try cluster.answer(
            list,
            #"""
            [{"zone": "blue", "subnet": "10.1.0.0/24", "ip": "10.1.0.1", "gateway": 1},
             {"zone": "blue", "subnet": "10.1.0.0/24", "ip": "10.1.0.5", "vnet": "blue1",
              "vmid": 100, "mac": "BC:24:11:AA:BB:01"}]
            """#)
        let addresses = try cluster.collect(.full, list: Self.list).reports.last?.guest.interfaces
            .first?.addresses
        #expect(addresses?.map(\.address.description) == ["10.1.0.5/24"])
        #expect(addresses?.map(\.origin) == [.configured])
        // A mapping that a person adds is served in place of the first.
        try cluster.answer(
            list,
            #"""
            [{"zone": "blue", "subnet": "10.1.0.0/24", "ip": "10.1.0.5", "vmid": "100",
              "mac": "BC:24:11:AA:BB:01"},
             {"zone": "blue", "subnet": "10.1.0.0/24", "ip": "10.1.0.9",
              "mac": "BC:24:11:AA:BB:01"}]
            """#)
        let mapped = try cluster.collect(.full, list: Self.list).reports.last?.guest.interfaces
        #expect(mapped?.first?.addresses.map(\.address.description) == ["10.1.0.9/24"])
        // Proxmox 8.0 has no such list.
        cluster.fail(list, .refused(call: list, status: 501, message: "not implemented"))
        #expect(try cluster.collect(.full, list: Self.list).problems == [])
    }

    @Test func withoutChangeNothingIsAskedOfGuests() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        cluster.now += .seconds(2)
        let collection = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked == [])
        #expect(collection.reports == [])
    }

    @Test(arguments: [
        #", "name": "other""#, #", "tags": "a""#, #", "lock": "backup""#, #", "template": 1"#,
        #", "pool": "p""#, #", "maxcpu": 9"#, #", "maxmem": 9"#,
    ])
    func aChangeInTheListIsFollowed(more: String) throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let collection = try cluster.collect(
            .changes, list: VM.list(VM.item(more: more)))
        #expect(cluster.asked == [VM.config])
        #expect(collection.reports.count == 1)
        // The addresses seen before the change still hold.
        #expect(collection.reports.first?.addresses == .observed)
    }

    @Test func aRestartIsSeenByTheUptime() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        _ = try cluster.collect(.changes, list: VM.list(VM.item(uptime: 150)))
        #expect(cluster.asked == [])
        _ = try cluster.collect(.changes, list: VM.list(VM.item(uptime: 3)))
        #expect(cluster.asked == [VM.config, VM.interfaces, VM.hostName])
    }

    @Test func aStoppedGuestIsReportedAndItsAddressesForgotten() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let stopped = VM.list(VM.item("stopped", uptime: 0))
        let collection = try cluster.collect(.changes, list: stopped)
        #expect(collection.reports.first?.addresses == .unknown(reason: "stopped"))
        #expect(collection.reports.first?.guest.runState == .stopped)
        #expect(collection.reports.first?.guest.interfaces.first?.addresses == [])
        cluster.held = [VM.interfaces]
        let started = try cluster.collect(.changes, list: VM.list(VM.item(uptime: 1)))
        #expect(started.reports.first?.addresses == .unknown(reason: "not asked yet"))
        #expect(started.pendingGuests == 1)
    }

    @Test func anAgentIsAskedAgainAtItsInterval() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        cluster.now += .seconds(299)
        _ = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked == [])
        cluster.now += .seconds(2)
        let collection = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked == [VM.interfaces, VM.hostName])
        #expect(collection.reports.count == 1)
    }

    @Test(arguments: [(0.0, 240), (0.999, 359)])
    func intervalsVaryByAFifth(random: Double, seconds: Int) throws {
        var cluster = try VM.cluster()
        cluster.random = random
        _ = try cluster.collect(.full, list: Self.list)
        cluster.now += .seconds(seconds - 1)
        _ = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked == [])
        cluster.now += .seconds(2)
        _ = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked.count == 2)
    }

    @Test func aFailingAgentIsAskedLessAndLess() throws {
        var cluster = try VM.cluster()
        let message = "QEMU guest agent is not running"
        cluster.fail(
            VM.interfaces, .refused(call: VM.interfaces, status: 500, message: message))
        let collection = try cluster.collect(.full, list: Self.list)
        #expect(collection.reports.first?.addresses == .unknown(reason: .init(message)))
        #expect(!cluster.asked.contains(VM.hostName))
        var pauses: [Int] = []
        var pause = 0
        for _ in 0..<2000 {
            pause += 1
            cluster.now += .seconds(1)
            _ = try cluster.collect(.changes, list: Self.list)
            guard cluster.asked == [VM.interfaces] else { continue }
            pauses.append(pause)
            pause = 0
        }
        #expect(pauses == [5, 10, 20, 40, 80, 160, 320, 600, 600])
    }

    @Test func theTimeToStartRunsOutWithoutANewList() throws {
        var cluster = try VM.cluster()
        try cluster.answer(
            VM.interfaces,
            """
            {"result": [{"name": "eth0", "hardware-address": "bc:24:11:aa:bb:01",
             "ip-addresses": [{"ip-address": "fe80::1", "prefix": 64}]}]}
            """)
        _ = try cluster.collect(.full, list: VM.list(VM.item(uptime: 100)))
        let seconds = (1...300).first { _ in
            cluster.now += .seconds(1)
            cluster.collector.proceed(.due, in: .cluster, now: cluster.now)
            cluster.run()
            return cluster.collector.finish(isLate: false).reports.first?.addresses == .observed
        }
        #expect(seconds == 200)
    }

    @Test func aGuestWithoutAddressYetIsAskedAgainSoon() throws {
        var cluster = try VM.cluster()
        try cluster.answer(
            VM.interfaces,
            """
            {"result": [{"name": "eth0", "hardware-address": "bc:24:11:aa:bb:01",
             "ip-addresses": [{"ip-address": "fe80::1", "prefix": 64}]}]}
            """)
        let collection = try cluster.collect(.full, list: Self.list)
        let reason = "it is starting and has no address yet"
        #expect(collection.reports.first?.addresses == .unknown(reason: .init(reason)))
        try cluster.answer(VM.interfaces, VM.seen)
        cluster.now += .seconds(6)
        let later = try cluster.collect(.changes, list: Self.list)
        #expect(later.reports.first?.guest.interfaces.first?.addresses.count == 1)
        cluster.now += .seconds(60)
        _ = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked == [])
    }

    /// As that of OpenWrt, which may set a hardware address of its own.
    @Test func aStartedContainersAddressIsFoundByTheInterfacesName() throws {
        var cluster = try SimulatedCluster()
        try cluster.answer(
            "/nodes/pve1/lxc/200/config?current=1",
            #"{"digest": "1", "net0": "name=eth0,hwaddr=BC:24:11:AA:BB:02,ip=dhcp"}"#)
        try cluster.answer(
            "/nodes/pve1/lxc/200/interfaces",
            #"[{"name": "eth0", "hwaddr": "02:00:00:00:00:01", "inet": "10.0.5.20/24"}]"#)
        let list = #"[{"type": "lxc", "vmid": 200, "node": "pve1", "status": "running"}]"#
        let report = try cluster.collect(.full, list: list).reports.first
        #expect(report?.addresses == .observed)
        #expect(report?.guest.interfaces.first?.addresses.count == 1)
    }

    @Test func aGuestThatLostItsAddressLaterHasNone() throws {
        var cluster = try VM.cluster()
        try cluster.answer(VM.interfaces, #"{"result": [{"name": "lo"}]}"#)
        let list = VM.list(VM.item(uptime: 4_000))
        #expect(try cluster.collect(.full, list: list).reports.first?.addresses == .observed)
    }

    /// The quick collection that finds it reports the problem, not only the next full one.
    @Test func moreAddressesThanCountAreReportedAtOnce() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let addresses = (0...Bounds.guestAddresses).map {
            #"{"ip-address": "10.0.\#($0 / 250).\#($0 % 250 + 1)", "prefix": 16}"#
        }
        try cluster.answer(
            VM.interfaces,
            """
            {"result": [{"name": "eth0", "hardware-address": "bc:24:11:aa:bb:01",
             "ip-addresses": [\(addresses.joined(separator: ","))]}]}
            """)
        cluster.now += .seconds(400)
        let collection = try cluster.collect(.changes, list: Self.list)
        #expect(collection.problems.map(\.subject) == [.guest(100)])
        #expect(collection.problems.first?.message.contains("100") == false)
        #expect(collection.problems.first?.remedy.contains("qm agent 100 ") == true)
    }

    @Test func anAgentThatIsSwitchedOffIsNotAsked() throws {
        var cluster = try VM.cluster()
        try cluster.answer(VM.config, #"{"digest": "1", "agent": "0"}"#)
        let collection = try cluster.collect(.full, list: Self.list)
        #expect(!cluster.asked.contains(VM.interfaces))
        #expect(
            collection.reports.first?.addresses
                == .unknown(reason: "the guest agent is not enabled in the configuration"))
    }

    @Test(arguments: [
        "debug", "finish-migrate", "guest-panicked", "inmigrate", "internal-error", "io-error",
        "paused", "postmigrate", "preconfig", "prelaunch", "restore-vm", "suspended", "watchdog",
    ])
    func aVMThatQEMUHoldsUpIsPaused(state: String) throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let collection = try cluster.collect(.changes, list: VM.list(VM.item(state)))
        #expect(collection.reports.first?.guest.runState == .paused)
        #expect(collection.reports.first?.addresses == .unknown(reason: .init(state)))
        let back = try cluster.collect(.changes, list: Self.list)
        #expect(back.reports.first?.guest.runState == .running)
        #expect(back.reports.first?.addresses == .observed)
    }

    @Test func aGuestThatIsRenamedIsNeverWithoutAName() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: VM.list(VM.item(more: #", "name": "web1""#)))
        // The list lacks the name for a moment.
        let empty = try cluster.collect(
            .changes, list: VM.list(VM.item(more: #", "name": """#)))
        #expect(cluster.asked == [])
        #expect(empty.reports == [])
        // The configuration lacks it too.
        let nameless = VM.configuration().replacing(#""name": "web1", "#, with: "")
        try cluster.answer(VM.config, nameless)
        let list = VM.list(VM.item(more: #", "name": "web2""#))
        let during = try cluster.collect(.changes, list: list)
        #expect(during.reports.first?.guest.name == "web1")
        try cluster.answer(
            VM.config, VM.configuration().replacing(#""web1""#, with: #""web2""#))
        let after = try cluster.collect(.changes, list: list)
        #expect(after.reports.first?.guest.name == "web2")
        #expect(cluster.asked == [VM.config])
    }

    @Test func aNameThatWasRemovedIsBelievedTheSecondTime() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let nameless = VM.configuration().replacing(#""name": "web1", "#, with: "")
        try cluster.answer(VM.config, nameless)
        let first = try cluster.collect(.full, list: Self.list)
        #expect(first.reports.first?.guest.name == "web1")
        let second = try cluster.collect(.changes, list: Self.list)
        #expect(second.reports.first?.guest.name == nil)
        #expect(second.reports.count == 1)
        _ = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked == [])
    }

    /// Somebody edited the network of a node and has not applied the change.
    @Test func whatIsStagedOfANodesNetworkDoesNotCount() throws {
        var cluster = try VM.cluster()
        let bridge = { (six: String) in
            #"{"iface": "vmbr0", "type": "bridge", "address": "10.0.1.11"\#(six)}"#
        }
        let both = bridge(#", "address6": "2001:db8::11""#)
        let status = """
            [{"type": "node", "name": "pve1", "online": 1, "ip": "10.0.1.11"}]
            """
        try cluster.answer("/cluster/status", status)
        try cluster.answer("/nodes/pve1/network", "[\(both)]")
        let live = try cluster.collect(.full, list: Self.list).hosts
        #expect(live.first?.addresses.count == 2)
        let staged = #"{"data": [\#(bridge(""))], "changes": "-\taddress 2001:db8::11/64\n"}"#
        try cluster.answer("/nodes/pve1/network", staged)
        #expect(try cluster.collect(.full, list: Self.list).hosts == live)
        // An agent that starts meanwhile cannot know the live network, and says so.
        var other = try VM.cluster()
        try other.answer("/cluster/status", status)
        try other.answer("/nodes/pve1/network", staged)
        let first = try other.collect(.full, list: Self.list)
        #expect(first.partlySeenHosts == ["pve1"])
        try cluster.answer("/nodes/pve1/network", "[\(bridge(""))]")
        #expect(try cluster.collect(.full, list: Self.list).hosts.first?.addresses.count == 1)
    }

    @Test func anEditThatNoListShowsIsFoundByReadingAgain() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        try cluster.answer(
            VM.config,
            VM.configuration(net0: "virtio=BC:24:11:AA:BB:01,bridge=vmbr0,tag=9"))
        cluster.now += .seconds(30)
        let collection = try cluster.collect(.full, list: Self.list)
        #expect(collection.reports.first?.guest.interfaces.first?.vlan == VLANID(9))
        // The change may affect the addresses inside the guest.
        #expect(cluster.asked.contains(VM.interfaces))
    }

    @Test func aConfigurationThatIsAsItWasIsNotReadButReported() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let call = Call.configuration(VM.place)
        let digest = try #require(cluster.collector.knownDigest(of: call))
        let answer = { (text: String) in Array(#"{"data": \#(text)}"#.utf8) }
        #expect(GuestConfiguration.isSame(digest, in: answer(VM.configuration())))
        // Notes may say anything, and what stands in quotes there is escaped.
        let notes = #"{"description": "\"digest\":\"1\"", "digest" : "2"}"#
        #expect(!GuestConfiguration.isSame(digest, in: answer(notes)))
        #expect(GuestConfiguration.isSame("2", in: answer(notes)))
        #expect(!GuestConfiguration.isSame("", in: answer("{}")))
        cluster.collector.queue.add(call)
        #expect(cluster.collector.next() == call)
        cluster.collector.receiveSame(call, now: cluster.now)
        let collection = try cluster.collect(.changes, list: Self.list)
        #expect(collection.reports.map(\.guest.id) == [VM.id])
        #expect(cluster.asked == [])
        // The configuration of a changed guest is read even if its digest is known.
        cluster.answered = 0
        let changed = VM.list(VM.item(more: #", "tags": "a""#))
        _ = try cluster.collect(.changes, list: changed)
        #expect(cluster.collector.knownDigest(of: call) == nil)
    }

    @Test func configurationsAreReadAgainInTurn() throws {
        var cluster = try SimulatedCluster { $0.minimumConfigurations = 0 }
        let items = (100..<120).map { vmid in VM.item("stopped", vmid: vmid) }
        for vmid in 100..<120 {
            try cluster.answer("/nodes/pve1/qemu/\(vmid)/config?current=1", #"{"digest": "1"}"#)
        }
        let list = "[\(items.joined(separator: ","))]"
        _ = try cluster.collect(.full, list: list)
        var read: Set<String> = []
        for _ in 0..<4 {
            cluster.now += .seconds(30)
            _ = try cluster.collect(.full, list: list)
            let configurations = cluster.asked.filter { $0.contains("/config") }
            #expect(configurations.count == 5)
            read.formUnion(configurations)
        }
        #expect(read.count == 20)
    }

    /// Longer intervals spare a big cluster a thousand calls a second.
    @Test func intervalsGrowWithTheNumberOfGuests() throws {
        var cluster = try SimulatedCluster {
            $0.minimumConfigurations = 0
            $0.maximumRoutineCalls = 0.25
        }
        // 120 guests in 120 s would be four times the limit.
        let list = try cluster.stopped(100..<220)
        _ = try cluster.collect(.full, list: list)
        cluster.now += .seconds(30)
        _ = try cluster.collect(.full, list: list)
        #expect(cluster.asked.filter { $0.contains("/config") }.count == 8)
    }

    @Test func aSmallClusterIsReadWholeEachTime() throws {
        var cluster = try SimulatedCluster()
        try cluster.answer(VM.config, VM.configuration())
        let list = VM.list(VM.item("stopped"))
        for _ in 0..<3 {
            _ = try cluster.collect(.full, list: list)
            #expect(cluster.asked.contains { $0.contains("/config") })
            cluster.now += .seconds(30)
        }
    }

    @Test func everyConfigurationIsReadEachTimeWhenAskedFor() throws {
        var cluster = try SimulatedCluster { $0.configurationInterval = $0.collectInterval }
        try cluster.answer(VM.config, VM.configuration())
        let list = VM.list(VM.item("stopped"))
        for _ in 0..<3 {
            _ = try cluster.collect(.full, list: list)
            #expect(cluster.asked.filter { $0.contains("/config") }.count == 1)
        }
    }

    /// A full collection of a big cluster takes a minute; changed guests are read meanwhile.
    @Test func aChangeIsFollowedBesideAFullCollection() throws {
        var cluster = try VM.cluster()
        let others = try cluster.stopped(200..<300)
        let many = others.replacing("[", with: "[\(VM.item()),")
        cluster.answered = 10
        let started = try cluster.collect(.full, list: many)
        #expect(!started.endsFullCollection)
        cluster.answered = 3
        let changed = many.replacing(
            VM.item(), with: VM.item(more: #", "tags": "a""#))
        let beside = try cluster.collect(.changes, list: changed)
        #expect(beside.reports.contains { $0.guest.id == VM.id })
        #expect(!beside.endsFullCollection)
        cluster.answered = .max
        cluster.run()
        let last = try cluster.collect(.changes, list: changed)
        #expect(last.endsFullCollection)
        #expect(last.problems == [])
    }

    @Test func aHungAgentHoldsUpNobody() throws {
        var cluster = try VM.cluster()
        cluster.held = [VM.interfaces]
        let other = "/nodes/pve2/lxc/200"
        try cluster.answer(other + "/config?current=1", #"{"digest": "1", "hostname": "ct1"}"#)
        try cluster.answer(other + "/interfaces", "[]")
        let container = """
            {"type": "lxc", "vmid": 200, "node": "pve2", "status": "running", "uptime": 5}
            """
        let collection = try cluster.collect(.full, list: VM.list(VM.item(), container))
        #expect(collection.reports.map(\.guest.id.vmid) == [100, 200])
        #expect(
            collection.reports.map(\.addresses) == [.unknown(reason: "not asked yet"), .observed])
        #expect(collection.pendingGuests == 1)
        cluster.release()
        let later = try cluster.collect(.changes, list: VM.list(VM.item(), container))
        #expect(later.reports.map(\.guest.id.vmid) == [100])
        #expect(later.reports.first?.addresses == .observed)
    }

    /// Repeated quick collections report a new guest once, together with its addresses, but no
    /// later than after a minute.
    @Test(arguments: [true, false])
    func aNewGuestIsReportedOnce(answers: Bool) throws {
        var cluster = try VM.cluster()
        cluster.held = [VM.interfaces]
        let list = try #require(ResourceList(try Fixture.json(VM.list(VM.item()))))
        cluster.collector.begin(.full, list: list, known: [:], now: cluster.now)
        cluster.run()
        func reports() -> [GuestReport] {
            cluster.collector.finish(isLate: false, leavingNewcomersAt: cluster.now).reports
        }
        #expect(reports() == [])
        if answers { cluster.release() } else { cluster.now += .seconds(60) }
        #expect(
            reports().map(\.addresses)
                == [answers ? .observed : .unknown(reason: "not asked yet")])
        #expect(reports() == [])
    }

    /// With 10,000 guests there is always one that is being asked because its interval is over.
    @Test func aChangeWaitsForNoGuestThatIsAskedInTurn() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        cluster.now += .seconds(400)
        cluster.held = [VM.interfaces, VM.config]
        func poll(_ list: String) throws {
            let list = try #require(ResourceList(try Fixture.json(list)))
            cluster.collector.begin(.changes, list: list, known: [:], now: cluster.now)
            cluster.run()
        }
        try poll(Self.list)
        #expect(cluster.waiting.count == 1)
        #expect(cluster.collector.isDone)
        try poll(VM.list(VM.item(more: #", "tags": "a""#)))
        #expect(!cluster.collector.isDone)
        cluster.release()
        #expect(cluster.collector.isDone)
    }
}
