import ClusterState
import Inventory
import Records
import TestSupport
import Testing
import Zones

/// An entry stays whole through changes of its records, and is compared with its device.
@Suite struct EntryFollowingTests {
    private func address(_ last: Int) throws -> ScopedAddress {
        ScopedAddress(try #require(IPAddress("10.0.0.\(last)")))
    }

    private func mac(_ number: Int) throws -> MACAddress {
        try #require(MACAddress("00:00:5e:00:53:0\(number)"))
    }

    /// Device N has the address 10.0.0.N, the name dN and the note N.
    private func cluster(devices: Int, level: UInt32 = 5) throws -> StateUnderTest {
        var cluster = try StateUnderTest(level: level)
        for number in 1...devices {
            let entry = ManualEntry(
                try address(number), name: try StateUnderTest.name("d\(number).example.com"),
                mac: try mac(number), note: "\(number)")
            try cluster.apply(.edit(.entries(EntryEdit([.init(from: nil, to: entry)]))))
        }
        return cluster
    }

    private func record(_ number: Int, at last: Int) throws -> RecordSet {
        RecordSet(
            owner: try StateUnderTest.name("d\(number).example.com"), type: .a, ttlSeconds: 300,
            data: [try address(last).address.octets])
    }

    @Test(arguments: [(UInt32(4), 1), (5, 9)])
    func anEntryFollowsItsRecordFromLevelFiveOn(level: UInt32, last: Int) throws {
        var cluster = try cluster(devices: 1, level: level)
        let set = try record(1, at: 9)
        try cluster.apply(.editRecords(RecordEdit([.init(set.key, set)])))
        #expect(cluster.state.manualEntries.map(\.address) == [try address(last)])
        #expect(try cluster.lookUp("\(last).0.0.10.in-addr.arpa", .ptr) == ["d1.example.com."])
    }

    @Test(arguments: [(UInt32(5), "new", [String]()), (6, "d1", ["10.0.0.1"])])
    func aPointerRenamesItsEntryOnlyAtLevelFive(level: UInt32, name: String, old: [String]) throws {
        var cluster = try cluster(devices: 1, level: level)
        let set = RecordSet(
            owner: try StateUnderTest.name("1.0.0.10.in-addr.arpa"), type: .ptr, ttlSeconds: 300,
            data: [try StateUnderTest.name("new.example.com").wire])
        try cluster.apply(.editRecords(RecordEdit([.init(set.key, set)])))
        #expect(cluster.state.manualEntries.first?.name?.description == "\(name).example.com.")
        #expect(try cluster.lookUp("new.example.com") == ["10.0.0.1"])
        #expect(try cluster.lookUp("d1.example.com") == old)
    }

    @Test(arguments: [(UInt32(5), 2, 9), (6, 2, 1), (6, 1, 9)])
    func anEntryDoesNotFollowItsRecordOntoAnotherDevice(level: UInt32, seen: Int, last: Int) throws
    {
        var cluster = try cluster(devices: 1, level: level)
        let device = Device(try address(9).address, mac: try mac(seen), isReply: false)
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        try cluster.apply(.reportDevices(DeviceReport([device], in: pool)))
        let set = try record(1, at: 9)
        try cluster.apply(.editRecords(RecordEdit([.init(set.key, set)])))
        try cluster.restart()
        #expect(cluster.state.manualEntries.map(\.address) == [try address(last)])
        #expect((cluster.state.endedClaim(on: try address(1)) != nil) == (level == 6 && last == 9))
    }

    @Test(arguments: [("anna", true), ("ben", false)])
    func onlyOnesOwnClaimFollowsAnEdit(claimant: String, isNoted: Bool) throws {
        var state = try cluster(devices: 1, level: Level.v090).state
        func apply(_ body: Command.Body, by name: String) throws {
            let author = CommandAuthor(user: .init(number: 1, name: name), request: "asked")
            _ = try state.apply(Command(body, atSeconds: state.clockSeconds, author: author))
        }
        try apply(.edit(.entries(EntryEdit([.init(from: try address(1), to: nil)]))), by: "anna")
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        try apply(
            .claim(ClaimRequest(pool: pool, key: .token("k"), strategy: .sequential)), by: claimant)
        let revisions = try ReplicatedState(snapshot: state.snapshot()).revisions
        #expect(revisions.map(\.laterIrreversibleRequest) == [nil, isNoted ? "asked" : nil])
    }

    @Test func aRepetitionDoesNotFollowAnEdit() throws {
        let cluster = try cluster(devices: 1, level: Level.v090)
        var state = cluster.state
        /// Whether the command keeps `undo` from an edit just before it.
        func blocksUndo(_ body: Command.Body) throws -> Bool {
            let author = CommandAuthor(user: .init(number: 1, name: "anna"), request: "asked")
            let entry = ManualEntry(try address(1), note: "\(state.index)")
            let edit = EntryEdit([.init(from: entry.address, to: entry)])
            for body in [.edit(.entries(edit)), body] {
                _ = try state.apply(
                    Command(body, atSeconds: state.clockSeconds + 1, author: author))
            }
            return state.revisions.last?.laterIrreversibleRequest != nil
        }
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        var settings = cluster.settings
        settings.graceSeconds += 1
        let commands: [Command.Body] = [
            .claim(ClaimRequest(pool: pool, key: .token("k"), strategy: .sequential)),
            .settleClaim(ClaimAction(.confirm, pool: pool, key: .token("k"))),
            .pausePublishing(true), .pausePublishing(false),
            .configure(settings, ConfigureConditions(isApproved: true)),
        ]
        for body in commands {
            #expect(try blocksUndo(body), "\(body)")
            #expect(try !blocksUndo(body), "\(body)")
        }
    }

    @Test(arguments: UInt64(1)...100) func anyImportKeepsEntriesWholeAndIsUndone(seed: UInt64)
        throws
    {
        var cluster = try cluster(devices: 4)
        var random = SeededRandom(seed: seed)
        let before = cluster.state
        let sets = try (1...6).filter { _ in !random.oneIn(3) }.map {
            try record($0, at: Int.random(in: 1...7, using: &random))
        }
        try cluster.apply(
            .importZone(ZoneImport(try StateUnderTest.name("example.com"), sets: sets)))
        #expect(cluster.state.manualEntries.map(\.note).sorted() == ["1", "2", "3", "4"])
        for last in 1...7 {
            let name = cluster.state.manualEntry(at: try address(last))?.name?.description
            #expect(try cluster.lookUp("\(last).0.0.10.in-addr.arpa", .ptr).first == name)
        }
        try cluster.restart()
        try cluster.apply(.edit(.undo(order: try #require(cluster.state.revisions.last).order)))
        #expect(Set(cluster.state.manualEntries) == Set(before.manualEntries))
        #expect(Set(cluster.state.zones.contents) == Set(before.zones.contents))
    }

    @Test func aDeviceWithTwoAddressesInDailyUseHasNotMoved() throws {
        var cluster = try cluster(devices: 1)
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")), in: .global)
        func see(at lasts: Int...) throws -> [String] {
            let seen = try lasts.map {
                Device(try address($0).address, mac: try mac(1), isReply: false)
            }
            try cluster.apply(.reportDevices(DeviceReport(seen, in: pool)), after: 86_400)
            return MovedDevice.all(in: cluster.state).map { "\($0.seen.address)" }
        }
        #expect(try see(at: 1).isEmpty)
        #expect(try see(at: 9) == ["10.0.0.9"])
        #expect(try see(at: 1, 9).isEmpty)
        #expect(try see(at: 9).isEmpty)
        #expect(try see(at: 9).isEmpty)
        #expect(try see(at: 9) == ["10.0.0.9"])
        // A repeater, whose first client is switched off.
        #expect(try see(at: 1, 8, 9).isEmpty)
        for _ in 1...4 { #expect(try see(at: 8, 9).isEmpty) }
    }

    /// The repeater's own address is 8.
    @Test(arguments: [[[8], [1, 8]], [[1, 8]], [[1], [1, 8], [1, 8], [1, 8]]])
    func theOnlyClientOfARepeaterIsSwitchedOff(days: [[Int]]) throws {
        var cluster = try cluster(devices: 1)
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")), in: .global)
        var isClientKnown = false
        for day in days + Array(repeating: [8], count: 5) {
            let seen = try day.map {
                Device(try address($0).address, mac: try mac(1), isReply: false)
            }
            try cluster.apply(.reportDevices(DeviceReport(seen, in: pool)), after: 86_400)
            if day.contains(1) { isClientKnown = true }
            withKnownIssue(
                """
                Until its client is heard, a repeater sends the same frames as a device that has \
                left its entry's address, so pipam reports a move that did not happen.
                """
            ) {
                #expect(MovedDevice.all(in: cluster.state).isEmpty)
            } when: {
                !isClientKnown
            }
        }
    }

    @Test func recordsAreStrandedWhileTheirNetworkIsLeft() throws {
        var cluster = try cluster(devices: 2)
        func see(in network: String) throws -> [String] {
            let pool = ClaimPool(try #require(CIDR("\(network).0/24")), in: .global)
            let address = try #require(IPAddress("\(network).1"))
            let report = DeviceReport([Device(address, mac: try mac(1), isReply: false)], in: pool)
            try cluster.apply(.reportDevices(report), after: 86_400)
            return RecordsInOldNetwork.all(in: cluster.state).map { "\($0.address)" }
        }
        var link = HostLink(name: "vmbr0", kind: .bridge(hasVLANs: false))
        link.addresses = [try #require(InterfaceAddress("10.0.7.2/24"))]
        try cluster.apply(
            .reportLinks(HostLinks(node: "pve1", links: [link], hasPendingChanges: false)))
        #expect(try see(in: "10.0.0").isEmpty)
        #expect(try see(in: "10.0.7") == ["10.0.0.1", "10.0.0.2"])
        #expect(try see(in: "10.0.0").isEmpty)
    }
}
